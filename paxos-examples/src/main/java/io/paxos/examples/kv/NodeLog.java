// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.paxos.NodeStatus;
import io.paxos.PaxosNode;
import io.paxos.ReadLevel;
import io.paxos.ReadResult;
import io.paxos.examples.cli.ClusterOption;
import io.paxos.examples.kv.KvCommand.Operation;
import io.paxos.examples.kv.resp.RespReply;
import io.paxos.model.NodeId;
import io.paxos.transport.Transport;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes the requests of all connections to the node. Also runs the timer that polls {@link ExpiryTicker} and
 * {@link UpgradeGuard}. Thread-safe.
 */
final class NodeLog implements KvLog, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(NodeLog.class);

    /** The timer's period. A key can expire late by two periods plus the latency of one write. */
    private static final long POLL_MILLIS = 10;

    /**
     * The reply to a {@link OnceCommand} during startup. {@code LOADING} would promise that the command had no effect,
     * but an earlier attempt with the same sequence number may have been applied.
     */
    private static final byte[] STARTING_ONCE =
            RespReply.error("UNKNOWN this node is reading its log; retry with the same number on any node");

    /** The reply to a {@link OnceCommand} on a removed node, which cannot know the outcome of earlier attempts. */
    private static final byte[] REMOVED_ONCE = RespReply.error(
            "UNKNOWN this node was removed from the cluster; retry with the same number on a current member");

    /** Timeout of a local read on a node without any data. Such a node may wait for its cluster indefinitely. */
    private static final Duration EMPTY_NODE_TIMEOUT = Duration.ofMillis(100);

    /** The parts that exist once the node runs. The node replays its log up to its startup commit index. */
    private record Running(
            PaxosNode node,
            OnceSessions onceSessions,
            UpgradeGuard upgrade,
            ExpiryTicker expiry,
            long startupCommitIndex) {}

    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("kv-timer", true));
    private final KvStateMachine stateMachine;
    private final StoreBound storeBound;
    private final LongAdder linearizableReads = new LongAdder();
    private final LongAdder localReads = new LongAdder();
    private final LongAdder boundedReads = new LongAdder();
    private final LongAdder failedReads = new LongAdder();

    private volatile @Nullable Running running;
    private volatile @Nullable MemberService members;
    private volatile boolean replayed;
    private volatile boolean loaded;

    NodeLog(KvStateMachine stateMachine, StoreBound storeBound) {
        this.stateMachine = stateMachine;
        this.storeBound = storeBound;
    }

    /**
     * Begins to serve requests.
     *
     * @param transport the underlying transport, without the {@link FencedTransport} wrapper
     */
    void startServing(PaxosNode node, OnceSessions once, Transport transport, ClusterOption cluster) {
        ExpiryTicker expiry = new ExpiryTicker(
                stateMachine.keyspace(),
                () -> node.status().role() == NodeStatus.Role.LEADING,
                () -> node.submit(KvCommand.of(Operation.TICK).encode()),
                System.nanoTime());
        UpgradeGuard upgrade = new UpgradeGuard(node, stateMachine, transport, cluster);
        Running parts = new Running(node, once, upgrade, expiry, node.status().knownChosen());
        running = parts;
        var unused = timer.scheduleWithFixedDelay(() -> poll(parts), 0, POLL_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Begins to serve {@code MEMBER} commands. */
    void serveMembers(MemberService service) {
        members = service;
    }

    @Override
    public CompletableFuture<byte[]> withMembers(Function<MemberService, CompletableFuture<byte[]>> command) {
        MemberService service = members;
        return service == null ? KvLog.super.withMembers(command) : command.apply(service);
    }

    private static void poll(Running running) {
        try {
            long now = System.nanoTime();
            running.expiry.poll(now);
            running.upgrade.poll(now);
        } catch (RuntimeException | OutOfMemoryError e) { // if uncaught, it would silently stop the timer
            LOG.error("the expiry timer failed, and will run again", e);
        }
    }

    /** Whether the node's state is still empty or incomplete. See {@link NodeStatus#isLoading}. */
    boolean isLoading() {
        Running current = running;
        if (!loaded && current != null && !current.node.status().isLoading()) {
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
    public boolean mayDelay(Operation operation) {
        return operation.isExtended() && !stateMachine.keyspace().isExtended();
    }

    @Override
    public CompletableFuture<byte[]> submit(KvCommand command) {
        Running current = running;
        if (current == null) {
            return CompletableFuture.completedFuture(LogErrors.LOADING);
        }
        if (current.node.clients().isRemoved()) {
            return CompletableFuture.completedFuture(LogErrors.REMOVED);
        }
        byte[] encoded = command.encode();
        byte[] refusal = storeBound.refusal(encoded, stateMachine.storeBytes());
        if (refusal != null) {
            return CompletableFuture.completedFuture(refusal);
        }
        CompletableFuture<byte[]> result = mayDelay(command.operation())
                ? afterUpgradeCheck(current, () -> current.node.submit(encoded))
                : current.node.submit(encoded);
        return isReplaying() ? result.exceptionally(LogErrors::replyToWrite).thenApply(this::explainLoading) : result;
    }

    private static CompletableFuture<byte[]> afterUpgradeCheck(
            Running current, Supplier<CompletableFuture<byte[]>> write) {
        return current.upgrade.enableExtendedOperations().thenCompose(refusal -> refusal.map(
                        CompletableFuture::completedFuture)
                .orElseGet(write));
    }

    /** Replaces a {@code TRYAGAIN} error with {@code LOADING} while the node still replays its log. */
    private byte[] explainLoading(byte[] reply) {
        return isReplaying() && OptionParser.text(reply).startsWith("-TRYAGAIN") ? LogErrors.LOADING : reply;
    }

    @Override
    public CompletableFuture<byte[]> read(KvCommand command, ReadLevel level, ReadGate gate) {
        Running current = running;
        if (current == null) {
            return CompletableFuture.completedFuture(LogErrors.LOADING);
        }
        boolean linearizable = level.equals(ReadLevel.LINEARIZABLE);
        LongAdder counter = linearizable ? linearizableReads : level.ageMillisMax() > 0 ? boundedReads : localReads;
        Supplier<byte[]> reader =
                () -> gate.read(() -> stateMachine.read(command, current.expiry.estimateMillis(System.nanoTime())));
        boolean awaitsLoad = level.equals(ReadLevel.LOCAL) && isLoading();
        CompletableFuture<ReadResult<byte[]>> result =
                awaitsLoad && current.node.status().knownChosen() == 0
                        ? current.node.read(level, reader, EMPTY_NODE_TIMEOUT)
                        : current.node.read(level, reader);
        return result.handle((read, failure) -> {
            if (failure != null) {
                counter.increment();
                failedReads.increment();
                return awaitsLoad
                        ? LogErrors.replyWhileLoading(failure)
                        : explainLoading(LogErrors.replyToRead(failure));
            }
            if (linearizable && !replayed) {
                replayed = true; // this read proves that the log is applied, even if the status lags
            }
            byte[] reply = read.value();
            if (reply.length > 0) { // an empty reply means a deferred read, which is counted later
                counter.increment();
            }
            return reply;
        });
    }

    @Override
    public CompletableFuture<byte[]> submitOnce(OnceCommand command) {
        Running current = running;
        if (current == null) {
            return CompletableFuture.completedFuture(STARTING_ONCE);
        }
        if (current.node.clients().isRemoved()) {
            return CompletableFuture.completedFuture(REMOVED_ONCE);
        }
        if (!mayDelay(command.command().operation())) {
            return current.onceSessions.submit(command);
        }
        // Catch up first. On a lagging node, the UpgradeGuard could answer "not applied" although an earlier attempt
        // took effect through another node.
        return current.node
                .read(ReadLevel.LINEARIZABLE, () -> mayDelay(command.command().operation()))
                .thenCompose(needsUpgradeCheck -> needsUpgradeCheck.value()
                        ? afterUpgradeCheck(current, () -> current.onceSessions.submit(command))
                        : current.onceSessions.submit(command))
                .exceptionally(LogErrors::replyToRead);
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

    /** Returns the number of linearizable reads, failed ones included. */
    long linearizableReads() {
        return linearizableReads.sum();
    }

    /** Returns the number of local reads, failed ones included. */
    long localReads() {
        return localReads.sum();
    }

    /** Returns the number of reads with a maximum age, failed ones included. */
    long boundedReads() {
        return boundedReads.sum();
    }

    /** Returns the number of failed reads of all levels. */
    long failedReads() {
        return failedReads.sum();
    }

    @Override
    public void close() {
        timer.shutdown();
    }
}
