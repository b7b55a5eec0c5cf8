// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.group.exchange;

import io.paxos.internal.base.EventOverflow;
import io.paxos.internal.base.GroupRange;
import io.paxos.internal.base.LockedInputs;
import io.paxos.internal.node.failure.FailedCall;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The state machine and the current slot, as one {@link ExchangeCommand} sees them. */
public interface ExchangeMachine {

    /**
     * The end of one command.
     *
     * @param result null if it was too large, or if there is an overflow
     * @param overflow null unless the library has ended the command, for example for oversized events
     * @param isRefused whether the command was skipped or has refused itself, although no check had refused it
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Execution(byte @Nullable [] result, @Nullable EventOverflow overflow, boolean isRefused) {
        boolean isUndone() {
            return isRefused || (overflow != null && overflow != EventOverflow.INCOMPLETE);
        }
    }

    long slot();

    long agreedTimeMillis();

    /** Returns the group's hash slots, or null if it has never taken part in a split. */
    @Nullable
    GroupRange range();

    /** Returns the distinct hash slots of the commands, in ascending order. Returns none if a command has no keys. */
    List<Integer> hashSlotsOf(List<byte[]> commands);

    /**
     * Returns why the state machine refuses the commands, or null.
     *
     * @param firstEntry that of {@link #apply}, so that a trial has the same positions; 0 before a lock
     */
    @Nullable
    String check(List<byte[]> commands, int firstEntry);

    /** Returns null in version 1, whose locks keep no inputs. */
    @Nullable
    LockedInputs inputsOfLastCheck();

    /** Returns the inputs for a locked part. They keep their origin only if the part fails at its real positions. */
    LockedInputs inputsAtCommit(List<byte[]> commands, int firstEntry, LockedInputs locked);

    /**
     * Applies a command, and adds its messages to the outbox.
     *
     * @param entry its index in {@link ExchangeCommand#entries}; it must rise from call to call
     * @param kind decides what a skip needs, if the state machine throws
     * @param inputs null for those of the current slot
     */
    Execution apply(int entry, byte[] command, FailedCall.Kind kind, int resultBytesMax, @Nullable LockedInputs inputs);
}
