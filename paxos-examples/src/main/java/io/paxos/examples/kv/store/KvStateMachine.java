// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.store;

import io.paxos.KeyedStateMachine;
import io.paxos.Snapshot;
import io.paxos.TransactionalStateMachine;
import io.paxos.examples.kv.resp.RespReply;
import io.paxos.examples.kv.store.KvCommand.Operation;
import io.paxos.internal.base.IgnoresAgreedRelease;
import io.paxos.internal.base.UncheckedKeys;
import io.paxos.model.Entry;
import io.paxos.model.HashSlotRange;
import java.io.DataInput;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of the store. It decodes a command, executes it and returns the reply in RESP2. A malformed command
 * changes nothing, and gets the same error reply on every node.
 */
public sealed class KvStateMachine
        implements KeyedStateMachine, TransactionalStateMachine, UncheckedKeys, IgnoresAgreedRelease
        permits DiskKvStateMachine {

    /**
     * Raise this number whenever the reply to a logged command changes. Release 1 has no {@link MatchBudget}. It
     * reaches the same state, but it lists keys where release 2 replies with an error.
     */
    private static final int RELEASE = 2;

    private final KvStore store;
    private final Keyspace keyspace;

    private final AtomicLong lastCommandSlot = new AtomicLong();

    /** Creates a state machine with its state on the heap. */
    public KvStateMachine() {
        this(new MemoryKeyspace());
    }

    KvStateMachine(Keyspace keyspace) {
        this.keyspace = keyspace;
        this.store = new KvStore(keyspace);
    }

    @Override
    public int release() {
        return RELEASE;
    }

    /**
     * Keeps unassigned operation codes out of the log. This release would apply such a command without effect. A later
     * release that assigns the code would execute it during a replay, and reach a different state.
     *
     * <p>Other malformed commands pass, and get their error reply from {@link #apply}.
     */
    @Override
    public void validate(byte[] command) {
        if (Operation.isUnassigned(command)) {
            throw new IllegalArgumentException("operation " + command[1] + " is unknown to this version");
        }
    }

    @Override
    public List<byte[]> keys(byte[] command) {
        try {
            return KvCommand.decode(command).keys();
        } catch (CorruptCommandException e) {
            return List.of(); // a corrupt command has no effect
        }
    }

    @Override
    public boolean dependsOnlyOnKeys(byte[] query) {
        try {
            return !keysThatDecide(KvCommand.decode(query)).isEmpty();
        } catch (CorruptCommandException e) {
            return false;
        }
    }

    /** Returns the keys of a read if only their commands can change its reply. Any command can expire a key. */
    public List<byte[]> keysThatDecide(KvCommand read) {
        List<byte[]> keys = switch (read.operation()) {
            case GET, MGET, EXISTS, STRLEN, TYPE, TTL, PTTL -> read.keys();
            default -> List.of();
        };
        return keys.stream().allMatch(key -> keyspace.deadlineOf(key) == Keyspace.NEVER) ? keys : List.of();
    }

    /**
     * Needs no new {@link #RELEASE}. Transactions consist of the existing operations, and the library starts none while
     * a host lacks this method.
     */
    @Override
    public Optional<String> check(List<byte[]> commands) {
        return Preconditions.check(keyspace, commands);
    }

    @Override
    public boolean holdsKeyOutside(HashSlotRange range) {
        return keyspace.holdsKeyOutside(range);
    }

    @Override
    public void retain(HashSlotRange range) {
        keyspace.retain(range);
    }

    @Override
    public byte[] apply(Entry entry) {
        lastCommandSlot.setRelease(entry.position().slot());
        keyspace.advanceTo(entry.agreedTimeMillis());
        try {
            KvCommand command = KvCommand.decode(entry.command());
            if (command.operation().isExtended() && !keyspace.isExtended()) {
                keyspace.markExtended();
            }
            return store.execute(command);
        } catch (CorruptCommandException e) {
            return RespReply.error("ERR corrupt command in the log at " + entry.position() + ": " + e.getMessage());
        }
    }

    /**
     * Executes a read on the apply thread.
     *
     * @param estimatedMillis an estimate of the replicated clock, so that {@code TTL} counts down between writes
     */
    public byte[] read(KvCommand command, long estimatedMillis) {
        if (!command.operation().isRead()) {
            throw new IllegalArgumentException("command: " + command.operation() + " is not a read");
        }
        return store.read(command, Math.max(estimatedMillis, keyspace.nowMillis()));
    }

    /** Like {@link #read}, but a {@code GET} returns the value or null. The caller must not change the value. */
    public byte @Nullable [] readWithoutCopy(KvCommand command, long estimatedMillis) {
        return command.operation() == Operation.GET
                ? keyspace.get(command.argument(0))
                : read(command, estimatedMillis);
    }

    /** Like {@link #read}, for a {@code SCAN} whose cursors cover several groups. */
    public byte[] scan(ScanPage.Cursors cursors, long cursor, KvCommand command) {
        MatchBudget budget = new MatchBudget();
        budget.resetForRead(keyspace.size(), keyspace.keyBytes());
        return ScanPage.read(keyspace, cursors, cursor, command.number(1), command.argument(2), budget);
    }

    /** Executes an encoded read for a {@code PaxosClient}. */
    @Override
    public byte[] query(byte[] query) {
        try {
            KvCommand command = KvCommand.decode(query);
            return command.operation().isRead()
                    ? store.read(command, keyspace.nowMillis())
                    : RespReply.error("ERR query: " + command.operation() + " is not a read");
        } catch (CorruptCommandException e) {
            return RespReply.error("ERR query: " + e.getMessage());
        }
    }

    @Override
    public Snapshot snapshot() {
        return keyspace.capture();
    }

    @Override
    public void restore(DataInput in) throws IOException {
        keyspace.restore(in);
    }

    @Override
    public Optional<Runnable> prepareRestore(DataInput in) throws IOException {
        return keyspace.prepareRestore(in);
    }

    /** Use it only for its counters. Keys need a method of this class, because a store on disk has a second writer. */
    public Keyspace keyspace() {
        return keyspace;
    }

    /**
     * Returns the slot of the last command that this process applied, or 0. Unlike the node's status, it never lags
     * behind a reply. Any thread may call it.
     */
    public long lastCommandSlot() {
        return lastCommandSlot.get();
    }

    /** Returns the estimated memory of the store, in bytes. Any thread may call it. */
    public long storeBytes() {
        return store.storeBytes();
    }
}
