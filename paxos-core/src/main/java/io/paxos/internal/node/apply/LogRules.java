// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply;

import io.paxos.internal.base.GroupRange;
import io.paxos.internal.model.Command;
import io.paxos.model.GroupMessage;
import io.paxos.model.Position;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The rules that a higher layer adds to one log: which commands and reads may run, and what its own commands do. The
 * rules have replicated tables, so they must decide alike on every replica. One object serves one start of a replica.
 *
 * <p>The applying thread makes all calls, unless a method names another thread. Any exception stops the node.
 *
 * <pre>
 *   batch:    slot* endBatch [hasMessagesToDeliver [nextDelivery]]
 *   slot:     beginSlot command* [endSlot afterSlot]
 *   command:  admit [onMessages]  |  apply onMessages*  |  entriesOf
 *   restore:  readSections [slot* [leaveOldCluster]] onStateReplaced
 * </pre>
 *
 * <p>Reads and snapshots occur between batches. A slot lacks its last two calls if it comes from an old cluster, or is
 * <em>replayed</em>: the store includes it already. The rules then get the <em>tape</em> that {@link #endSlot} once
 * returned, and must not call the state machine. A witness applies no commands, so it begins no slot.
 */
public interface LogRules {

    // ---- commands -------------------------------------------------------------------------------------------

    /** Precedes the commands of a slot. The rules may use the argument until that slot ends. */
    void beginSlot(CurrentSlot slot);

    /**
     * Decides about an ordinary command that is next in its session. Returns null if it runs, and allocates nothing
     * then. In a replayed slot, the command has no payload, and this call also replaces {@link #onMessages}.
     */
    @Nullable
    Admission admit(Position position, Command command);

    /** Returns whether all replicas know commands with a {@link Command#predecessor}. Once true, it stays so. */
    boolean allowsDeferrals();

    /** Takes the messages that the state machine has just sent from this position. There is at least one. */
    void onMessages(Position position, List<GroupMessage> messages);

    /**
     * Applies a command of a kind that belongs to the rules, and returns the result for its session. The command is
     * next in its session, or has none. The rules must execute or skip each of its {@linkplain #entriesOf entries}.
     */
    byte[] apply(Position position, Command command);

    /**
     * Returns the commands for the state machine that a command carries; most carry none. They have the positions after
     * it, even if they are skipped. Any thread may call this, because it uses no table.
     */
    List<byte[]> entriesOf(Command command);

    // ---- slots and batches ----------------------------------------------------------------------------------

    /** Follows the commands of a slot, before the store gets its results. Returns the tape for them, often empty. */
    byte[] endSlot(LogApplier log);

    /** Follows when the store has the results of the slot. The rules may now commit the store, and copy the state. */
    void afterSlot(LogApplier log);

    /** Follows the commit of a batch of slots, and precedes the delivery of their results. */
    void endBatch(LogApplier log);

    // ---- reads ----------------------------------------------------------------------------------------------

    /** A read whose answer did not count. */
    @FunctionalInterface
    interface DelayedRead {
        /** Runs the read again, after a later slot. The result means the same as that of its first run. */
        @Nullable
        DelayedRead retry();
    }

    /** Runs a read that {@linkplain ReadTask#isCurrent is current}, but does not answer it. Null means it counts. */
    @Nullable
    DelayedRead runRead(ReadTask read, LogApplier log);

    /**
     * Runs a read that has a {@link ReadTask#time}. No later slot can have that time. This method, or a retry, returns
     * null once it has answered or failed the read.
     */
    @Nullable
    DelayedRead runReadAtTime(ReadTask read, LogApplier log);

    /** Returns whether {@link #runRead} could delay any read. If so, no read may pass the proposals in flight. */
    boolean hasLocks();

    // ---- commands that the node submits for the rules -------------------------------------------------------

    /** Returns whether {@link #nextDelivery} may have a command. Only a node without a host asks, after each batch. */
    boolean hasMessagesToDeliver();

    /** Returns the payload of a command that delivers the log's messages to itself, or null. May call validation. */
    byte @Nullable [] nextDelivery(int commandBytesMax);

    /** Returns the delivery in the version that a lone log writes. The driver's thread calls this. */
    byte[] inNewestFormat(byte[] delivery);

    /**
     * Returns the payload of a command that prevents new locks for this long, or null if the log needs none. The
     * driver's thread calls this, for a read at a time. No hash slots stand for the whole log.
     */
    byte @Nullable [] pauseCommand(int millis, List<Integer> hashSlots);

    // ---- snapshots and stores -------------------------------------------------------------------------------

    /** Encodes the tables of the rules. These sections precede all other tables, and are empty while unused. */
    byte[] encodeSections();

    /**
     * Replaces the tables of the rules, and advances the buffer past their sections. A missing section resets its
     * table. Other threads see the old tables until {@link #onStateReplaced}.
     *
     * @throws IOException if a section is malformed
     */
    void readSections(ByteBuffer tables) throws IOException;

    /** Drops what only an old cluster could use. Follows its log, unless the restore has added a command for that. */
    void leaveOldCluster();

    /**
     * Follows when the log continues at another slot. The log has forgotten its waiting commands.
     *
     * @param rangeOfStore null unless a store is ahead of the tables, and has recorded a later range
     */
    void onStateReplaced(LogApplier log, @Nullable GroupRange rangeOfStore);
}
