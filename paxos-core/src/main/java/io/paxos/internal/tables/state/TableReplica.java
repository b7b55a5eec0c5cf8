// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.state;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.Snapshot;
import io.paxos.StateMachine;
import io.paxos.model.Entry;
import java.io.DataInput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * The state machine of tables, without their client. Thread-safe: any thread may capture the state between two
 * commands.
 */
public final class TableReplica implements StateMachine {
    private final long heapBytes;

    /** Guarded by this object's monitor. */
    private TableState state = new TableState();

    /** @param heapBytes the size of this JVM's heap. A restore refuses a state that cannot fit */
    public TableReplica(long heapBytes) {
        this.heapBytes = heapBytes;
    }

    public long heapBytes() {
        return heapBytes;
    }

    @Override
    public byte[] apply(Entry entry) {
        UpdateBatch batch;
        try {
            batch = UpdateBatchCodec.decode(entry.command());
        } catch (IllegalArgumentException malformed) {
            return new byte[0];
        }
        List<UpdateVerdict> verdicts;
        synchronized (this) {
            verdicts = state.apply(batch, entry);
        }
        return UpdateVerdict.encode(verdicts);
    }

    @Override
    public void validate(byte[] command) {
        var _ = UpdateBatchCodec.decode(command);
    }

    @Override
    public int release() {
        return 1;
    }

    @Override
    public synchronized OptionalLong digest() {
        return OptionalLong.of(state.digest());
    }

    @Override
    public synchronized Snapshot snapshot() {
        return state.snapshot();
    }

    @Override
    public void restore(DataInput in) throws IOException {
        install(TableState.restore(in, heapBytes));
    }

    @Override
    public Optional<Runnable> prepareRestore(DataInput in) throws IOException {
        TableState next = TableState.restore(in, heapBytes);
        return Optional.of(() -> install(next));
    }

    private synchronized void install(TableState next) {
        next.replacedBytes = state.replacedBytes + state.rows.bytes();
        state = next;
    }

    /** Returns the query whose answer changes with each table. */
    public static byte[] anyChangeQuery() {
        return new byte[RowKeys.PREFIX_BYTES];
    }

    /** Answers with the {@link #changeVersion}. */
    @Override
    public byte[] query(byte[] query) {
        checkArgument(query.length == RowKeys.PREFIX_BYTES, "the tables of this node have not started");
        return ByteBuffer.allocate(Long.BYTES).putLong(changeVersion()).array();
    }

    /** Returns a number that rises with each write to a table, and with each restore. */
    public synchronized long changeVersion() {
        return state.changeVersion;
    }

    /** Like {@link #changeVersion}, for one {@linkplain RowKeys#tableOf table}. */
    public synchronized long changeVersionOf(long table) {
        return state.changeVersionOf(table);
    }

    /** Returns those of the {@linkplain RowKeys#tableOf tables} that may have changed since a change version. */
    public synchronized List<Long> changedAmong(Set<Long> tables, long sinceVersion) {
        return state.changedAmong(tables, sinceVersion);
    }

    /** Returns whether a node is queued for contended rows, or has its turn for them. */
    public synchronized boolean hasTurn(int node) {
        return state.turns.hasTurn(node);
    }

    /** Returns whether a retry that the node captures now would end its turn. */
    public synchronized boolean hasActiveTurn(int node) {
        return state.turns.hasActiveTurn(node);
    }

    /** Captures the current state in constant time. */
    public synchronized StateCapture capture() {
        return new StateCapture(state.rows.tree().view(), state.version, usage());
    }

    /** Declares that no thread reads the capture any more. This is optional, and saves copies in later commands. */
    public synchronized void discard(StateCapture capture) {
        state.rows.tree().discard(capture.view);
    }

    /** Returns the size of the table or queue whose rows begin with the prefix, without a scan. */
    public synchronized TableSize sizeOf(byte[] prefix) {
        return state.rows.sizes().of(prefix);
    }

    public synchronized TableUsage usage() {
        return new TableUsage(state.rows.bytes(), state.rows.requestBytes(), state.replacedBytes, state.budgets);
    }
}
