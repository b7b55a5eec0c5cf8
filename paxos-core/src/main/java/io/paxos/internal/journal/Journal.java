// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.journal;

import io.paxos.internal.hostlog.HostLog;
import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.model.DurableState;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.SlotRange;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The write-ahead log that holds one member's promises, votes and chosen values. Internal: applications must not depend
 * on this interface. The test {@code JournalContract} checks implementations.
 *
 * <p>Any thread may call {@link #readChosen}, {@link #damage}, {@link #unknown} and {@link #space}, even during an
 * append. Only one thread at a time may call the other methods.
 */
public interface Journal extends AutoCloseable {

    /** Time without an append after which the writer calls {@link #markIdle}. */
    long IDLE_MARK_MILLIS = 50;

    /** Interval at which an idle writer calls {@link #prepare} while {@link #space} reports a shortage. */
    long SPACE_RETRY_MILLIS = 500;

    /** Interval at which the writer calls {@link #checkOwnership}. */
    long OWNERSHIP_CHECK_MILLIS = 1_000;

    /**
     * Returns the state at the time of opening. Damaged slots are in {@link DurableState#unknown()}. For such a slot,
     * the node has lost the chosen value if the slot is known to be chosen. Otherwise it has lost its vote.
     */
    DurableState recovered();

    /** Returns the damage that recovery and later reads have found, oldest first. */
    List<JournalDamage> damage();

    /** Returns the damaged slots that no new vote or chosen value has repaired, in ascending order. */
    List<SlotRange> unknown();

    /**
     * Writes the records in order, and returns when they are forced (fsynced). They share one force, so a caller gets
     * group commit by passing all queued records.
     *
     * @throws IOException if a write or force fails, or a resource is missing. The journal then rejects all calls, and
     *     the caller must not acknowledge any record of the batch
     */
    void append(List<DurableRecord> records) throws IOException;

    /**
     * Like {@link #append}, but stops before the first record that lacks space, an inode or a file descriptor.
     * {@link #space} then reports a shortage. The caller offers the remaining records again, before any newer ones,
     * when {@link #prepare} has ended the shortage.
     *
     * @return the number of leading records that are forced
     */
    default int tryAppend(List<DurableRecord> records) throws IOException {
        append(records);
        return records.size();
    }

    /**
     * Passes the records to the host log, without I/O and without waiting. Any later append also forces them.
     *
     * @return false if the caller must append them instead
     */
    default boolean tryShare(List<DurableRecord> records, HostLog.Waiter waiter) throws IOException {
        return false;
    }

    /** Returns whether {@link #tryShare} can ever succeed. */
    default boolean hasHostLog() {
        return false;
    }

    /** Returns whether a writer without appends must still call {@link #prepare} and {@link #checkOwnership}. */
    default boolean needsIdleChecks() {
        return true;
    }

    /**
     * Renews the directory's lock, and checks that no other process has used the directory.
     *
     * @throws IOException if this process no longer owns the directory, or the journal has failed. All later writes
     *     fail too
     */
    default void checkOwnership() throws IOException {}

    /**
     * Durably marks the directory as an outdated copy, such as a restored backup, so that it cannot be opened again. If
     * that fails, only logs the error. Thread-safe.
     */
    default void markAsCopy() {}

    /** Returns the bytes of the last {@link #writeAddresses}, or none. They are hints, and may be damaged. */
    default ByteBuffer readAddresses() throws IOException {
        return ByteBuffer.allocate(0);
    }

    /**
     * Stores the members' last known addresses next to the log. A crash may undo this. One thread at a time may call
     * it, also during other calls.
     */
    default void writeAddresses(ByteBuffer content) throws IOException {}

    /**
     * Appends a record which confirms that the last batch was forced. Without a confirmation on disk, recovery would
     * mistake damage to that batch for a write that a crash interrupted, and discard the batch. Does nothing if the
     * batch is already confirmed or space is short.
     *
     * @throws IOException if the write or force fails, as in {@link #append}
     */
    void markIdle() throws IOException;

    /**
     * Does one step of reserving resources for later appends. Call it after an append has been acknowledged. It reports
     * failures through {@link #space}.
     */
    void prepare();

    /** Returns whether the journal has the resources to continue. */
    JournalSpace space();

    /**
     * Reads the chosen values of consecutive slots from the start of the range. Returns none above the last forced
     * commit index ({@link DurableRecord.KnownChosen}), and never returns bytes with a wrong checksum.
     *
     * @param slots the requested slots
     * @param bytesMax bound on the total length of the values; the first value may exceed it
     * @throws UnknownSlotsException if the value of the first slot is unreadable. Appending it as chosen repairs the
     *     slot
     * @throws io.paxos.internal.storage.ResourceShortageException if a file cannot be opened at the moment
     * @throws IOException if the journal has failed or is closed
     */
    List<Proposal> readChosen(SlotRange slots, int bytesMax) throws IOException;

    /**
     * Returns whether all segments are verified. Until then, {@link #readChosen} returns no values of unverified
     * segments, and the journal deletes no segment. Any thread may call this.
     */
    default boolean isVerified() {
        return true;
    }

    /**
     * Verifies a segment that the start has skipped, preferably one that a read needs. The last call adds all findings
     * to {@link #damage} and {@link #unknown}. One thread at a time may call this, even during an append.
     *
     * @throws JournalException if a finding would have prevented the start
     */
    default void verifyNextSegment() throws IOException {}

    /** Releases the files and the directory lock, without a force. Idempotent. */
    @Override
    void close() throws IOException;
}
