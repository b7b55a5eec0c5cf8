// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.machine;

import java.io.Serializable;

/**
 * One command of a {@link CommandScript}.
 *
 * @param number the command's place in the script, from 1; also used as its log slot
 * @param input a description of the command for failure messages
 * @param isValid whether the state machine's {@code validate} accepts the command; only valid commands are applied
 * @param isRead whether the state machine's {@code query} can answer the command
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record ScriptedCommand(int number, String input, byte[] bytes, boolean isValid, boolean isRead)
        implements Serializable {

    /** Returns the same command in another slot. */
    ScriptedCommand at(int slot) {
        return new ScriptedCommand(slot, input, bytes, isValid, isRead);
    }

    @Override
    public String toString() {
        return "command " + number + ", " + input + ", encoded as " + ByteSummary.of(bytes);
    }
}
