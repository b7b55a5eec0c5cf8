// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply;

import java.io.DataOutput;
import java.io.IOException;

/** The application's state at one slot. The apply thread captures it and continues while another thread writes it. */
@FunctionalInterface
public interface CapturedState {

    /** Writes the whole state. Called at most once. */
    void writeTo(DataOutput out) throws IOException;

    /** Frees the captured resources. Called exactly once, after {@link #writeTo} or instead of it. Must not throw. */
    default void release() {}
}
