// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.message;

import java.util.List;

/** Gives tests in other packages at least one message of every type. */
public final class SampleMessages {
    private SampleMessages() {}

    public static List<Message> all() {
        return SampleFrames.messages();
    }
}
