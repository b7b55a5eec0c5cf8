// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import java.io.Serializable;

/**
 * One command of a {@link CommandScript}.
 *
 * @param number its place in the script, from 1; also its slot
 * @param input describes it for messages
 * @param isValid whether {@code validate} accepts it; only then does it reach {@code apply}
 * @param isRead whether {@code query} can answer it
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record ScriptedCommand(int number, String input, byte[] bytes, boolean isValid, boolean isRead)
        implements Serializable {

    @Override
    public String toString() {
        return "command " + number + ", " + input + ", encoded as " + ByteSummary.of(bytes);
    }
}
