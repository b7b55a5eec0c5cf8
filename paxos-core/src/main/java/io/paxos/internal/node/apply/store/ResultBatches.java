// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply.store;

import io.paxos.internal.base.GroupRange;
import io.paxos.internal.message.Skip;
import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.node.apply.StateHashChain;
import io.paxos.internal.node.event.EventRecord;
import io.paxos.internal.node.failure.SkipCodec;
import io.paxos.internal.node.failure.SkipTable;
import io.paxos.internal.session.SessionTable;
import io.paxos.model.FoundingId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Commits the results of applied slots with the state, and returns them when the log is replayed. The state machine
 * therefore never sees a command that its store includes. Used only by the applying thread.
 *
 * <p>A <em>result batch</em> holds the {@linkplain StoredSlot slots} of one commit.
 */
public final class ResultBatches {
    private static final byte[] NO_TAPE = new byte[0];

    /** A commit follows the slot with which the result batch reaches this size. */
    static final int BATCH_BYTES_DUE = 1 << 20;

    /**
     * The bytes that each command counts towards the next flush, besides its size. After a crash, the number of lost
     * commands determines the time of the restart.
     */
    private static final int COMMAND_WEIGHT_BYTES = 128;

    private static final long RANGE_KEY = -1_027;

    private final StoreMetadata metadata;
    private final Supplier<FoundingId> founding;
    private final StoredHashes hashes;

    /** The slots of the last batch that was read, which are not replayed yet. */
    private ByteBuffer unread = ByteBuffer.allocate(0);

    private long nextToRead;
    private byte[] lastTape = NO_TAPE;
    private SkipTable skips = new SkipTable();

    // The open transaction.
    private final List<StoredSlot> slots = new ArrayList<>();
    private final TreeMap<Integer, byte[]> payloads = new TreeMap<>();
    private final List<EventRecord> slotEvents = new ArrayList<>();
    private int batchBytes;
    private long batchResultBytes;

    private long uncountedBytes;

    /** The store's last change of the range and its slot, or null and 0. */
    private @Nullable GroupRange range;

    private long rangeSlot;

    /** Begins the replay at the store's base. */
    ResultBatches(StoreMetadata metadata, Supplier<FoundingId> founding, StoredHashes hashes) {
        this.hashes = hashes;
        this.metadata = metadata;
        this.founding = founding;
        this.nextToRead = metadata.head().batchAfterBase();
    }

    public StoredHashes hashes() {
        return hashes;
    }

    /** Returns the last slot that the store has committed. */
    public long storeSlot() {
        return metadata.head().slot();
    }

    /** Returns the number of the result batch with the next slot to replay or to apply. Call it between commits. */
    public long batchOfNextSlot() {
        return unread.hasRemaining() ? nextToRead - 1 : nextToRead;
    }

    void loadRange() throws IOException {
        ByteBuffer stored = metadata.readOptional(RANGE_KEY);
        if (stored.remaining() == Long.BYTES + GroupRange.BYTES) {
            byte[] encoded = new byte[GroupRange.BYTES];
            rangeSlot = stored.getLong();
            stored.get(encoded);
            range = GroupRange.decode(encoded);
        }
    }

    /** Returns the range of the store's state if a slot after this one has changed it, and otherwise null. */
    public @Nullable GroupRange rangeAfter(long slot) {
        return rangeSlot > slot ? range : null;
    }

    // ---- replaying ------------------------------------------------------------------------------------------

    /** Sets the table that gets the skips of each slot that is read. A copy of the store comes without their file. */
    public void passSkipsTo(SkipTable table) {
        skips = table;
    }

    /** Returns the next slot to replay, which is at most {@link #storeSlot}. */
    public StoredSlot read(long slot) {
        return read(slot, events -> {});
    }

    /** Returns the tape of the slot that was read last. */
    public byte[] lastTape() {
        return lastTape;
    }

    private StoredSlot read(long slot, Consumer<EventRecord> events) {
        lastTape = NO_TAPE;
        try {
            while (true) {
                if (!unread.hasRemaining()) {
                    unread = metadata.readBatch(nextToRead++);
                }
                StoredSlot stored = StoredSlot.decode(unread);
                if (stored.slot() == slot) {
                    return stored;
                } else if (stored.holdsEventsOf(slot)) {
                    stored.readEvents(events);
                } else if (stored.holdsTapeOf(slot)) {
                    lastTape = stored.results().bytes();
                } else if (stored.holdsSkipOf(slot)) {
                    SkipCodec.decode(stored.results().buffer()).forEach(skips::addRecorded);
                } else if (stored.slot() > slot) {
                    throw new IOException("the result batches continue with slot " + stored.slot());
                }
            }
        } catch (IOException failed) {
            throw new StoreFailedException("reading the stored results", slot, failed);
        }
    }

    /** Like {@link #read(long)}, and checks that the store has applied this value. Passes on the slot's events. */
    public Batch readResultsOf(Proposal chosen, Consumer<EventRecord> events) {
        StoredSlot stored = read(chosen.slot(), events);
        if (stored.valueChecksum() != chosen.value().checksum()) {
            throw StoreFailedException.ofDivergence("the store applied another value in slot " + chosen.slot()
                    + " than the log holds; keep both for diagnosis");
        }
        return Batch.decode(stored.results());
    }

    // ---- applying -------------------------------------------------------------------------------------------

    /** Records the result of a command in the current slot, within the limits of the session table. */
    public void addResult(int index, byte[] result) {
        uncountedBytes += COMMAND_WEIGHT_BYTES;
        if (result.length <= SessionTable.SESSION_RESULT_BYTES_MAX
                && batchResultBytes + result.length <= SessionTable.RESULT_BYTES_MAX) {
            payloads.put(index, StoredSlot.payloadOf(result));
            batchResultBytes += result.length;
        }
    }

    /** Records why a command in the current slot has no result. */
    public void addCause(int index, byte[] cause) {
        uncountedBytes += COMMAND_WEIGHT_BYTES;
        payloads.put(index, StoredSlot.payloadOfCause(cause));
    }

    /** Records that a command in the current slot was refused for its keys. A replay has no command to check. */
    public void addRefusal(int index) {
        payloads.put(index, StoredSlot.payloadOfRefusal());
    }

    /** Records that the current slot leaves out a call. */
    public void addSkip(Skip skip) {
        slots.add(StoredSlot.ofSkip(skip));
    }

    /** Commits the range with the state. During a replay, reads see this state before the tables have its range. */
    public void addRange(long slot, GroupRange changed) {
        range = changed;
        rangeSlot = slot;
    }

    /** Commits the events with the state, because the state machine never gets their command again. */
    public void addEvents(EventRecord record) {
        slotEvents.add(record);
    }

    public void endSlot(Proposal chosen, Batch batch, byte[] tape, StateHashChain chain) {
        if (tape.length > 0) {
            slots.add(StoredSlot.ofTape(chosen.slot(), tape));
            batchBytes += slots.get(slots.size() - 1).encodedLength();
            uncountedBytes += tape.length + COMMAND_WEIGHT_BYTES;
        }
        if (!slotEvents.isEmpty()) {
            StoredSlot events = StoredSlot.ofEvents(chosen.slot(), slotEvents);
            slotEvents.clear();
            slots.add(events);
            batchBytes += events.encodedLength();
        }
        StoredSlot stored = StoredSlot.of(chosen, batch, payloads);
        payloads.clear();
        slots.add(stored);
        batchBytes += stored.encodedLength();
        if (batchBytes >= BATCH_BYTES_DUE) {
            commit(chain);
        }
    }

    /** Commits the slots since the last commit, if there are any. */
    public void commit(StateHashChain chain) {
        if (slots.isEmpty()) {
            return;
        }
        long lastSlot = slots.get(slots.size() - 1).slot();
        try {
            Map<Long, byte[]> changes = hashes.takeChanges(lastSlot, chain.results());
            if (range != null && rangeSlot > storeSlot()) {
                ByteBuffer value = StoreMetadata.newValue(Long.BYTES + GroupRange.BYTES);
                StoreMetadata.put(changes, RANGE_KEY, value.putLong(rangeSlot).put(range.encode()));
            }
            metadata.commitBatch(founding.get(), slots, changes);
        } catch (IOException failed) {
            throw new StoreFailedException("commit", lastSlot, failed);
        }
        nextToRead = metadata.head().nextBatch();
        uncountedBytes += batchResultBytes;
        slots.clear();
        batchBytes = 0;
        batchResultBytes = 0;
    }

    /** Returns the weight of the commands and results since the last positive answer, or 0 while that is small. */
    long takeFlushWeight() {
        long bytes = uncountedBytes < BATCH_BYTES_DUE ? 0 : uncountedBytes;
        uncountedBytes -= bytes;
        return bytes;
    }
}
