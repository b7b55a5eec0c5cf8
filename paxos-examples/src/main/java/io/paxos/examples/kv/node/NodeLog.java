// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.node;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.paxos.HostedGroup;
import io.paxos.KeyMovedException;
import io.paxos.PaxosNode;
import io.paxos.ReadLevel;
import io.paxos.ReadResult;
import io.paxos.examples.kv.node.BatchingLog.Read;
import io.paxos.examples.kv.redis.ErrorCode;
import io.paxos.examples.kv.redis.KvLog;
import io.paxos.examples.kv.redis.ReadRun;
import io.paxos.examples.kv.resp.RespReply;
import io.paxos.examples.kv.store.KeySlots;
import io.paxos.examples.kv.store.KvCommand;
import io.paxos.examples.kv.store.KvCommand.Operation;
import io.paxos.examples.kv.store.KvStateMachine;
import io.paxos.examples.kv.store.StoreBound;
import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.facade.RunningServers;
import io.paxos.internal.facade.SessionGateway;
import io.paxos.internal.facade.node.DetailedStatus;
import io.paxos.model.HashSlotRange;
import io.paxos.model.NodeId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Passes the requests of all connections to the node. Also runs the timer that polls {@link ExpiryTicker}. Thread-safe.
 */
public final class NodeLog implements BatchingLog.Target, AutoCloseable {

    private static final Logger LOG = Loggers.of(NodeLog.class);

    /** The timer's period. A key can expire late by two periods plus the latency of one write. */
    static final long POLL_MILLIS = 10;

    /**
     * The reply to a {@link OnceCommand} during startup. {@code LOADING} would promise that the command had no effect,
     * but an earlier attempt with the same sequence number may have been applied.
     */
    public static final byte[] STARTING_ONCE =
            RespReply.error("UNKNOWN this node is reading its log; retry with the same number on any node");

    /** The reply to a {@link OnceCommand} on a removed node, which cannot know the outcome of earlier attempts. */
    private static final byte[] REMOVED_ONCE = RespReply.error(
            "UNKNOWN this node was removed from the cluster; retry with the same number on a current member");

    /** Timeout of a local read on a node without any data. Such a node may wait for its cluster indefinitely. */
    private static final Duration EMPTY_NODE_TIMEOUT = Duration.ofMillis(100);

    /** The parts that exist once the node runs. The node replays its log up to its startup commit index. */
    private record Running(PaxosNode node, OnceSessions onceSessions, ExpiryTicker expiry, long startupCommitIndex) {}

    private final KvStateMachine stateMachine;
    private final StoreGate storeGate;
    final ReadCounts readCounts;
    private final Map<Executor, KvLog> views = new ConcurrentHashMap<>();
    private volatile @Nullable Running running;
    private volatile @Nullable RedisMembers members;
    private volatile @Nullable ScheduledExecutorService timer;
    /** Null if the server has one log. */
    private volatile @Nullable HostedGroup<?> group;

    private volatile boolean replayed;
    private volatile boolean loaded;

    /** Whether the timer has ever found a lock in the group. */
    private boolean hasMetLocks;

    /** Creates the only log of a server. */
    public NodeLog(KvStateMachine stateMachine, StoreBound storeBound) {
        this(stateMachine, new StoreGate(storeBound, stateMachine::storeBytes), new ReadCounts());
    }

    public NodeLog(KvStateMachine stateMachine, StoreGate storeGate, ReadCounts readCounts) {
        this.readCounts = readCounts;
        this.stateMachine = stateMachine;
        this.storeGate = storeGate;
    }

    /** Begins to serve requests. */
    void startServing(PaxosNode node, OnceSessions once) {
        start(node, once);
        timer = startTimer(this::poll);
    }

    /** Begins to serve the requests of a group. The caller runs {@link #poll}. */
    public void startServingGroup(HostedGroup<?> replica, OnceSessions once) {
        group = replica;
        start(replica.node(), once);
    }

    private void start(PaxosNode node, OnceSessions once) {
        ExpiryTicker expiry =
                new ExpiryTicker(stateMachine.keyspace(), node::isLeader, () -> tick(node), System.nanoTime());
        running =
                new Running(node, once, expiry, DetailedStatus.of(node.status()).knownChosen());
    }

    /**
     * A {@code TICK} has no keys. A split refuses it, although the keys that are not paused must still expire. At any
     * lock, it would hold up all writes of this host, and all new transactions. In both cases a read of one key
     * replaces it.
     */
    private CompletableFuture<byte[]> tick(PaxosNode node) {
        hasMetLocks |= hasLocks();
        return hasMetLocks
                ? tickWithKey(node)
                : node.submit(KvCommand.of(Operation.TICK).encode())
                        .exceptionallyCompose(failure -> failure instanceof KeyMovedException
                                ? tickWithKey(node)
                                : CompletableFuture.failedFuture(failure));
    }

    private CompletableFuture<byte[]> tickWithKey(PaxosNode node) {
        HostedGroup<?> replica = group;
        HashSlotRange served = replica == null ? HashSlotRange.EMPTY : replica.servedHashSlots();
        return served.count() == 0
                ? CompletableFuture.completedFuture(LogErrors.KEY_MOVED)
                : node.submit(KvCommand.of(Operation.EXISTS, KeySlots.anyKeyIn(served))
                        .encode());
    }

    @Override
    public boolean hasLocks() {
        HostedGroup<?> replica = group;
        return replica != null && replica.hasLocks();
    }

    @Override
    public boolean hasLocalReads() {
        Running current = running;
        return current != null
                && !RunningServers.of(current.node)
                        .configuration()
                        .localReaders()
                        .isEmpty();
    }

    /** Starts a thread that runs the task every {@link #POLL_MILLIS}, with the current {@link System#nanoTime}. */
    public static ScheduledExecutorService startTimer(LongConsumer task) {
        ScheduledExecutorService started =
                Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("kv-timer", true));
        Runnable guarded = () -> {
            try {
                task.accept(System.nanoTime());
            } catch (RuntimeException | OutOfMemoryError e) { // if uncaught, it would silently stop the timer
                LOG.error("the expiry timer failed, and will run again", e);
            }
        };
        var _ = started.scheduleWithFixedDelay(guarded, 0, POLL_MILLIS, TimeUnit.MILLISECONDS);
        return started;
    }

    /** Begins to serve {@code MEMBER} commands. */
    void serveMembers(RedisMembers service) {
        members = service;
    }

    @Override
    public CompletableFuture<byte[]> withMembers(Function<RedisMembers, CompletableFuture<byte[]>> command) {
        RedisMembers service = members;
        return service == null ? BatchingLog.Target.super.withMembers(command) : command.apply(service);
    }

    /** Does the periodic work. Only one thread may call it. */
    public void poll(long nowNanos) {
        Objects.requireNonNull(running).expiry.poll(nowNanos);
    }

    /** Whether the node's state is still empty or incomplete. */
    boolean isLoading() {
        Running current = running;
        if (!loaded
                && current != null
                && !DetailedStatus.of(current.node.status()).isLoading()) {
            loaded = true;
        }
        return !loaded;
    }

    /** Whether the node has not yet applied the log that it found at startup. */
    private boolean isReplaying() {
        Running current = running;
        if (!replayed && current != null && current.node.status().applied() >= current.startupCommitIndex) {
            replayed = true;
        }
        return !replayed;
    }

    @Override
    public CompletableFuture<byte[]> submit(KvCommand command) {
        return submitAll(List.of(command)).get(0);
    }

    @Override
    public List<CompletableFuture<byte[]>> submitAll(List<KvCommand> commands) {
        Running current = running;
        if (current == null || SessionGateway.of(current.node.clients()).isRemoved()) {
            byte[] error = current == null ? LogErrors.LOADING : LogErrors.REMOVED;
            return Collections.nCopies(commands.size(), CompletableFuture.completedFuture(error));
        }
        List<byte @Nullable []> refusals = new ArrayList<>(commands.size());
        List<byte[]> together = new ArrayList<>(commands.size());
        long usedBytes = storeGate.usedBytes();
        for (KvCommand command : commands) {
            byte[] encoded = command.encode();
            byte[] refusal = storeGate.refusal(encoded, usedBytes);
            refusals.add(refusal);
            if (refusal == null) {
                together.add(encoded);
            }
        }
        Iterator<CompletableFuture<byte[]>> submitted =
                current.node.submitAll(together).iterator();
        boolean replaying = isReplaying();
        List<CompletableFuture<byte[]>> replies = new ArrayList<>(commands.size());
        for (byte[] refusal : refusals) {
            CompletableFuture<byte[]> result =
                    refusal == null ? submitted.next() : CompletableFuture.completedFuture(refusal);
            replies.add(
                    replaying ? result.exceptionally(LogErrors::replyToWrite).thenApply(this::explainLoading) : result);
        }
        return replies;
    }

    /** Replaces a {@code TRYAGAIN} error with {@code LOADING} while the node still replays its log. */
    private byte[] explainLoading(byte[] reply) {
        boolean isLoading = isReplaying() && !LogErrors.isKeyMoved(reply) && ErrorCode.of(reply) == ErrorCode.TRYAGAIN;
        return isLoading ? LogErrors.LOADING : reply;
    }

    @Override
    public CompletableFuture<byte[]> read(KvCommand command, ReadLevel level, ReadGate gate) {
        return readAll(List.of(new Read(command, gate)), level).thenApply(replies -> replies.get(0));
    }

    @Override
    public boolean takesRuns() {
        return group == null;
    }

    @Override
    public KvLog viewFor(Executor eventLoop) {
        return views.computeIfAbsent(eventLoop, loop -> new BatchingLog(this, loop));
    }

    @Override
    public CompletableFuture<List<byte[]>> readAll(List<Read> reads, ReadLevel level) {
        Running current = running;
        if (current == null) {
            return CompletableFuture.completedFuture(Collections.nCopies(reads.size(), LogErrors.LOADING));
        }
        if (level.equals(ReadLevel.LOCAL) || !(isLoading() || hasOverdueKeys(current))) {
            return readNow(current, reads, level, false);
        }
        return readNow(current, reads, level, true)
                .thenCompose(replies -> replies.isEmpty()
                        ? tick(current.node)
                                .exceptionally(LogErrors::replyToWrite)
                                .thenCompose(any -> readNow(current, reads, level, false))
                        : CompletableFuture.completedFuture(replies));
    }

    /** A restore advances agreed time without a command. The store follows only with the next one. */
    private boolean hasOverdueKeys(Running current) {
        return stateMachine.keyspace().nextDeadlineMillis()
                < SessionGateway.of(current.node.clients()).agreedTimeMillis() - ExpiryTicker.IDLE_MILLIS_MAX;
    }

    /** @param needsTick whether overdue keys prevent the reads. The result is then empty */
    private CompletableFuture<List<byte[]>> readNow(
            Running current, List<Read> reads, ReadLevel level, boolean needsTick) {
        boolean linearizable = level.equals(ReadLevel.LINEARIZABLE);
        LongAdder counter = readCounts.of(level);
        Supplier<List<byte[]>> reader =
                () -> needsTick && hasOverdueKeys(current) ? List.of() : readStore(reads, current);
        boolean awaitsLoad = level.equals(ReadLevel.LOCAL) && isLoading();
        CompletableFuture<ReadResult<List<byte[]>>> result =
                awaitsLoad && DetailedStatus.of(current.node.status()).knownChosen() == 0
                        ? current.node.read(level, reader, EMPTY_NODE_TIMEOUT)
                        : current.node.read(linearizable && hasLocalReads() ? ReadLevel.LEASED : level, reader);
        return result.handle((read, failure) -> {
            if (failure != null) {
                int count = reads.stream().mapToInt(each -> each.gate().count()).sum();
                counter.add(count);
                readCounts.failed.add(count);
                byte[] error = awaitsLoad
                        ? LogErrors.replyWhileLoading(failure)
                        : explainLoading(LogErrors.replyToRead(failure));
                return Collections.nCopies(reads.size(), error);
            }
            if (linearizable && !replayed) {
                replayed = true; // this read proves that the log is applied, even if the status lags
            }
            counter.add(countAnswered(reads, read.value()));
            return read.value();
        });
    }

    /** Runs on the apply thread. */
    private List<byte[]> readStore(List<Read> reads, Running current) {
        long estimatedMillis = current.expiry.estimateMillis(System.nanoTime());
        List<byte[]> replies = new ArrayList<>(reads.size());
        Function<KvCommand, byte @Nullable []> store = command -> {
            RunningServers.of(current.node).dependOnlyOn(() -> stateMachine.keysThatDecide(command));
            return stateMachine.readWithoutCopy(command, estimatedMillis);
        };
        for (Read read : reads) {
            KvCommand command = read.command();
            if (read.gate() instanceof ReadRun run) {
                replies.add(run.readAll(store));
            } else {
                RunningServers.of(current.node).dependOnlyOn(() -> stateMachine.keysThatDecide(command));
                Supplier<byte[]> storeRead = () -> stateMachine.read(command, estimatedMillis);
                replies.add(serves(command) ? read.gate().read(storeRead) : LogErrors.KEY_MOVED);
            }
        }
        return replies;
    }

    private boolean serves(KvCommand read) {
        HostedGroup<?> replica = group;
        try {
            if (replica != null) {
                replica.requireKeys(read.keys());
            }
            return true;
        } catch (KeyMovedException refused) {
            return false;
        }
    }

    /** A deferred read has an empty reply. It is counted when it is repeated, like one that a split has refused. */
    private static int countAnswered(List<Read> reads, List<byte[]> replies) {
        int answered = 0;
        for (int i = 0; i < replies.size(); i++) {
            boolean isAnswered = replies.get(i).length > 0 && !LogErrors.isKeyMoved(replies.get(i));
            answered += reads.get(i).gate() instanceof ReadRun run ? run.executed() : isAnswered ? 1 : 0;
        }
        return answered;
    }

    @Override
    public Optional<Instant> timeOfDay() {
        Running current = running;
        return current == null
                ? Optional.empty()
                : RunningServers.of(current.node).timeOfDay();
    }

    @Override
    public CompletableFuture<byte[]> submitOnce(OnceCommand command) {
        Running current = running;
        if (current == null) {
            return CompletableFuture.completedFuture(STARTING_ONCE);
        }
        if (SessionGateway.of(current.node.clients()).isRemoved()) {
            return CompletableFuture.completedFuture(REMOVED_ONCE);
        }
        return current.onceSessions.submit(command);
    }

    @Override
    public CompletableFuture<byte[]> transferLeadership(@Nullable NodeId target) {
        Running current = running;
        if (current == null) {
            return CompletableFuture.completedFuture(LogErrors.LOADING);
        }
        try {
            CompletableFuture<NodeId> leader =
                    target == null ? current.node.transferLeadership() : current.node.transferLeadership(target);
            return leader.handle((successor, failure) -> failure == null
                    ? RespReply.status(successor + " leads")
                    : RespReply.error("ERR " + failure.getMessage()));
        } catch (IllegalArgumentException e) {
            return CompletableFuture.completedFuture(RespReply.error("ERR " + e.getMessage()));
        }
    }

    @Override
    public void close() {
        ScheduledExecutorService started = timer;
        if (started != null) {
            started.shutdown();
        }
    }
}
