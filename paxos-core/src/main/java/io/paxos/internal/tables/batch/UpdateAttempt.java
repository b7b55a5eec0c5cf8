// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.batch;

import static io.paxos.internal.base.Checks.checkPresent;

import io.paxos.Outcome;
import io.paxos.internal.tables.state.KeySpan;
import io.paxos.internal.tables.state.StateView;
import io.paxos.internal.tables.state.StoredRow;
import io.paxos.internal.tables.state.TableLimits;
import io.paxos.internal.tables.state.UpdateRecord;
import io.paxos.internal.tables.state.UpdateRecord.RangeRead;
import io.paxos.internal.tables.state.UpdateRecord.Read;
import io.paxos.internal.tables.state.UpdateRecord.Write;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * One run of a function. It sees a capture, the writes of the earlier updates in its batch, and its own writes. That
 * state is consistent, but may never commit. The attempt records each read, so that {@code apply} can check it.
 *
 * <p>The function runs without the batcher's lock. This object's monitor lets the batcher {@link #detach} or
 * {@link #close} it meanwhile.
 */
public final class UpdateAttempt implements RowSource {
    private static final NavigableMap<byte[], PendingWrite> NO_WRITES = new TreeMap<>(KeySpan.ORDER);

    final UpdateCall call;

    /** Null for a remote client, whose updates do not see each other. */
    final @Nullable PendingBatch batch;

    private final boolean isRemote;
    private final long bytesMax;

    private final TreeMap<byte[], Read> reads = new TreeMap<>(KeySpan.ORDER);
    private final TreeMap<byte[], Write> writes = new TreeMap<>(KeySpan.ORDER);
    private final List<RecordingCursor> cursors = new ArrayList<>();
    private final List<byte[]> events = new ArrayList<>();

    /** Null after the function has returned or was closed, because a capture keeps replaced rows in the heap. */
    private @Nullable StateView capture;

    private NavigableMap<byte[], PendingWrite> pending;
    private boolean seesOwnBatch;
    private boolean isDetached;
    private boolean isClosed;
    private int excusedLosses;
    private long rows;
    private long writtenBytes;

    /** The newest undecided batch that has written a key which this attempt has read. */
    @Nullable
    PendingBatch blocker;

    byte @Nullable [] blockedKey;

    /** Set if the record lacks these writes. Its commit then only confirms the reads. */
    @Nullable
    List<Write> withheldWrites;

    private @Nullable CallEnd result;
    private @Nullable UpdateRecord record;

    /** Creates an attempt outside any batch. */
    UpdateAttempt(UpdateCall call, StateView state, long bytesMax) {
        this(call, state, null, NO_WRITES, bytesMax);
    }

    UpdateAttempt(
            UpdateCall call,
            StateView capture,
            @Nullable PendingBatch batch,
            NavigableMap<byte[], PendingWrite> pending,
            long bytesMax) {
        this.call = call;
        this.capture = capture;
        this.isRemote = capture.isRemote();
        this.batch = batch;
        this.pending = pending;
        this.bytesMax = bytesMax;
    }

    /** Runs the function on the calling thread. An exception discards its writes and events, but not its reads. */
    public void run() {
        CallEnd end;
        try {
            end = new CallEnd.Returned(call.run(this));
        } catch (Throwable thrown) {
            end = new CallEnd.Threw(thrown);
        }
        complete(end);
    }

    private synchronized void complete(CallEnd end) {
        boolean hasReturned = end instanceof CallEnd.Returned;
        List<RangeRead> scans = new ArrayList<>();
        for (RecordingCursor cursor : cursors) {
            scans.add(cursor.toRead());
        }
        capture = null;
        result = end;
        record = new UpdateRecord(
                call.losses - excusedLosses >= UpdateBatcher.LOSSES_WITHOUT_TURN,
                new ArrayList<>(reads.values()),
                scans,
                hasReturned ? new ArrayList<>(writes.values()) : List.of(),
                hasReturned ? events : List.of());
    }

    CallEnd result() {
        return checkPresent(result, "the function has not returned");
    }

    UpdateRecord record() {
        return checkPresent(record, "the function has not returned");
    }

    /** Takes the writes and the events out of the record. */
    void withholdEffects() {
        UpdateRecord whole = record();
        withheldWrites = whole.writes();
        record = new UpdateRecord(whole.wantsTurn(), whole.reads(), whole.scans(), List.of(), List.of());
    }

    /** Continues with the capture alone. That is inconsistent with anything that it has seen of its batch. */
    synchronized void detach() {
        pending = NO_WRITES;
        isDetached = true;
        if (seesOwnBatch) {
            close();
        }
    }

    /** Returns whether the batch has continued without this attempt. */
    public synchronized boolean isDetached() {
        return isDetached;
    }

    /** Makes each further access fail. The batcher drops the result, unless it has already sent it. */
    public synchronized void close() {
        capture = null;
        isClosed = true;
    }

    synchronized boolean isClosed() {
        return isClosed;
    }

    @Override
    public synchronized byte @Nullable [] get(byte[] key) {
        requireOpen();
        Write own = writes.get(key);
        if (own != null) {
            return copyOf(own.value());
        }
        PendingWrite earlier = noteAccess(key, pending.get(key));
        byte[] value = earlier == null ? requireOpen().get(key) : copyOf(earlier.value());
        int source = earlier != null ? earlier.index() : value != null ? Read.PRESENT : Read.ABSENT;
        if (!reads.containsKey(key)) {
            countRow();
            reads.put(key, new Read(key, source));
        }
        return value;
    }

    /** Returns the write if it belongs to this batch. A write of an earlier batch makes the call wait for that one. */
    private @Nullable PendingWrite noteAccess(byte[] key, @Nullable PendingWrite write) {
        if (write == null) {
            return null;
        }
        if (write.batch() == batch) {
            seesOwnBatch = true;
            return write;
        }
        if (blocker == null || blocker.number < write.batch().number) {
            blocker = write.batch();
            blockedKey = key;
        }
        return null;
    }

    @Override
    public synchronized byte @Nullable [] peek(byte[] key) {
        return writes.containsKey(key) || pending.containsKey(key)
                ? get(key)
                : requireOpen().get(key);
    }

    @Override
    public synchronized Cursor scan(KeySpan span, boolean isDescending) {
        return openCursor(span, isDescending, writes);
    }

    @Override
    public synchronized Cursor scanFrozen(KeySpan span, boolean isDescending) {
        return openCursor(
                span, isDescending, span.isEmpty() ? writes : new TreeMap<>(writes.subMap(span.from(), span.to())));
    }

    @Override
    public synchronized boolean hasWritten(byte[] key) {
        return writes.containsKey(key);
    }

    @Override
    public boolean isRemote() {
        return isRemote;
    }

    @Override
    public synchronized void expect(KeySpan span) {
        requireOpen().expect(span);
    }

    private Cursor openCursor(KeySpan span, boolean isDescending, NavigableMap<byte[], Write> ownWrites) {
        requireOpen();
        countRow();
        RecordingCursor cursor = new RecordingCursor(span, isDescending, ownWrites);
        cursors.add(cursor);
        return cursor;
    }

    /**
     * Writes a row. The attempt keeps both arrays.
     *
     * @param value null to delete the row
     */
    public synchronized void put(byte[] key, byte @Nullable [] value) {
        requireOpen();
        Write replaced = writes.get(key);
        if (replaced == null) {
            countRow();
        }
        countBytes(lengthOf(value) - (replaced == null ? -key.length : lengthOf(replaced.value())));
        writes.put(key, new Write(key, value));
    }

    /** Like {@link #put}, for several keys. Beyond a limit it writes none, because the function may catch that. */
    public synchronized void putAll(List<Write> all) {
        long moreRows = 0;
        long moreBytes = 0;
        for (Write write : all) {
            Write replaced = writes.get(write.key());
            moreRows += replaced == null ? 1 : 0;
            moreBytes +=
                    lengthOf(write.value()) - (replaced == null ? -write.key().length : lengthOf(replaced.value()));
        }
        requireOpen();
        countRows(moreRows);
        countBytes(moreBytes);
        all.forEach(write -> writes.put(write.key(), write));
    }

    /**
     * Lets one earlier loss of the call not count towards a turn. Call it if the winner has done a part of this call's
     * work. The node would have no use for a turn, which would only delay the winner.
     */
    public synchronized void excuseLoss() {
        excusedLosses++;
    }

    /** Adds an event. The attempt keeps the array. */
    public synchronized void emit(byte[] event) {
        requireOpen();
        countBytes((long) Integer.BYTES + event.length);
        events.add(event);
    }

    private StateView requireOpen() {
        return checkPresent(capture, "this run of the function took too long, and its result will be dropped");
    }

    private void countRow() {
        countRows(1);
    }

    private void countRows(long more) {
        if (rows + more > TableLimits.UPDATE_ROWS_MAX) {
            throw tooLarge("an update may read and write at most " + TableLimits.UPDATE_ROWS_MAX
                    + " rows; limit its scans, and use several updates");
        }
        rows += more;
    }

    private void countBytes(long more) {
        if (writtenBytes + more > bytesMax) {
            throw tooLarge(describeSizeLimit(bytesMax));
        }
        writtenBytes += more;
    }

    static String describeSizeLimit(long bytesMax) {
        return "the keys, values and events of an update may have at most " + bytesMax + " bytes; use several updates";
    }

    private static RuntimeException tooLarge(String detail) {
        return CallFailures.refusal(Outcome.Reason.TOO_LARGE, detail);
    }

    private static long lengthOf(byte @Nullable [] value) {
        return value == null ? 0 : value.length;
    }

    private static byte @Nullable [] copyOf(byte @Nullable [] value) {
        return value == null ? null : value.clone();
    }

    /** Merges the three layers. It records only the part of the range that the function has consumed. */
    private final class RecordingCursor implements Cursor {
        private final KeySpan whole;
        private final boolean isDescending;
        private final NavigableMap<byte[], Write> ownWrites;
        private final TreeSet<Integer> sources = new TreeSet<>();
        private KeySpan rest;
        private int count;

        RecordingCursor(KeySpan span, boolean isDescending, NavigableMap<byte[], Write> ownWrites) {
            this.ownWrites = ownWrites;
            this.whole = span;
            this.rest = span;
            this.isDescending = isDescending;
        }

        @Override
        public @Nullable StoredRow next() {
            synchronized (UpdateAttempt.this) {
                requireOpen();
                while (!rest.isEmpty()) {
                    StoredRow row = step();
                    if (row != null) {
                        return row;
                    }
                }
                return null;
            }
        }

        /** Passes one key. Returns null if its row is deleted, or if the range has ended. */
        private @Nullable StoredRow step() {
            StoredRow captured = requireOpen().first(rest, isDescending);
            byte[] key = captured == null ? null : captured.key();
            key = nearer(nearer(key, rest.firstIn(pending, isDescending)), rest.firstIn(ownWrites, isDescending));
            if (key == null) {
                rest = isDescending ? new KeySpan(rest.from(), rest.from()) : new KeySpan(rest.to(), rest.to());
                return null;
            }
            byte[] value = captured != null && Arrays.equals(captured.key(), key) ? captured.value() : null;
            PendingWrite earlier = noteAccess(key, pending.get(key));
            value = earlier == null ? value : copyOf(earlier.value());
            if (value != null) {
                countRow();
                count++;
            }
            if (earlier != null) {
                sources.add(earlier.index());
            }
            rest = rest.beyond(key, isDescending);
            Write own = ownWrites.get(key);
            value = own == null ? value : copyOf(own.value());
            return value == null ? null : new StoredRow(key, value);
        }

        private byte @Nullable [] nearer(byte @Nullable [] key, Map.@Nullable Entry<byte[], ?> other) {
            if (key == null || other == null) {
                return other == null ? key : other.getKey();
            }
            return (KeySpan.ORDER.compare(key, other.getKey()) > 0) == isDescending ? key : other.getKey();
        }

        RangeRead toRead() {
            KeySpan passed = isDescending ? whole.atLeast(rest.to()) : whole.before(rest.from());
            return new RangeRead(passed, count, List.copyOf(sources));
        }
    }
}
