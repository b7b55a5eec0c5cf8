// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.member;

import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Command;

/**
 * The largest command that a node accepts.
 *
 * @param setting names the setting from which the limit follows, and the member that has it
 */
public record CommandLimit(int bytesMax, String setting) {

    static CommandLimit ofSlot(int slotBytes, String setting) {
        return new CommandLimit(slotBytes - Batch.HEADER_BYTES - Command.OVERHEAD_BYTES, setting);
    }

    /** Returns the lower limit, or this one if they are equal. */
    CommandLimit orLower(CommandLimit other) {
        return other.bytesMax < bytesMax ? other : this;
    }
}
