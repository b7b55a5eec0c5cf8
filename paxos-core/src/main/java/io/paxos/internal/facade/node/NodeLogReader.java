// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.node;

import io.paxos.HoldResult;
import io.paxos.LogOrigin;
import io.paxos.LogPage;
import io.paxos.LogReader;
import io.paxos.LogTrimmedException;
import io.paxos.MemberStatus;
import io.paxos.OverloadedException;
import io.paxos.PaxosException;
import io.paxos.ReadTimedOutException;
import io.paxos.internal.base.health.MonitoredTask;
import io.paxos.internal.base.jvm.Futures;
import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.facade.PageReads;
import io.paxos.internal.facade.routed.CallValues;
import io.paxos.internal.model.HoldName;
import io.paxos.internal.node.apply.LogRules;
import io.paxos.internal.node.callback.CallbackDispatcher;
import io.paxos.internal.node.driver.Driver;
import io.paxos.internal.node.driver.read.LogAnswer;
import io.paxos.internal.node.event.EventLog;
import io.paxos.internal.node.runtime.NodeRuntime;
import io.paxos.internal.node.runtime.request.RetryTimer;
import io.paxos.internal.node.work.ReplicaReader;
import io.paxos.internal.storage.IoFailures;
import io.paxos.model.FoundingId;
import io.paxos.model.NodeId;
import io.paxos.model.Position;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;

/** Reads the log of this process's node, with a {@link ReplicaReader}. The completion executor decodes the pages. */
public final class NodeLogReader implements LogReader {
    /** Bounds the memory of the pages that wait for the completion executor. */
    public static final int READS_MAX = 256;

    private static final Logger LOG = Loggers.of("io.paxos.PaxosNode");
    private static final long STATUS_POLL_MILLIS = 10;

    private final RunningNode node;
    private final NodeRuntime runtime;
    private final Semaphore capacity = new Semaphore(READS_MAX);
    private final boolean completesInline;
    private final AtomicBoolean hasWarnedOfEvents = new AtomicBoolean();
    private final Map<String, BooleanSupplier> consumers = new ConcurrentSkipListMap<>();
    private final ReplicaReader reader = new ReplicaReader(new RunningReplica());

    /** Only the placement knows the origin, so a host supplies it for its replicas. */
    private volatile Supplier<CompletableFuture<Optional<LogOrigin>>> origin = LogReader.super::origin;

    NodeLogReader(RunningNode node) {
        this.node = node;
        this.runtime = node.runtime();
        this.completesInline =
                CallbackDispatcher.INLINE.equals(node.configuration().completionExecutor());
        runtime.tasks().include(MonitoredTask.CONSUMER, this::stoppedConsumers);
    }

    /** Reports a consumer in the node's health while it is stopped. Returns the action that ends the report. */
    public Runnable monitor(String consumer, BooleanSupplier isStopped) {
        consumers.put(consumer, isStopped);
        return () -> consumers.remove(consumer, isStopped);
    }

    private List<String> stoppedConsumers() {
        return consumers.entrySet().stream()
                .filter(each -> each.getValue().getAsBoolean())
                .map(each -> "the consumer " + each.getKey() + " has stopped: its status() has the cause")
                .toList();
    }

    @Override
    public CompletableFuture<LogPage> read(Position from, Duration wait) {
        PageReads.requireValid(from, wait);
        if (!capacity.tryAcquire()) {
            return CompletableFuture.failedFuture(new OverloadedException(
                    node.configuration().node() + " has " + READS_MAX + " open reads of its log; try again later"));
        }
        AtomicBoolean keepsPermit = new AtomicBoolean(true);
        return reader.read(from, wait, CallValues::pageOf, () -> {
            if (keepsPermit.getAndSet(false)) {
                capacity.release();
            }
        });
    }

    @Override
    public LogPage readAndWait(Position from, Duration wait) throws InterruptedException {
        node.prepareToWaitForLog();
        return PageReads.await(read(from, wait));
    }

    @Override
    public CompletableFuture<FoundingId> logId() {
        CompletableFuture<FoundingId> id = new CompletableFuture<>();
        completeLogId(id);
        return id;
    }

    public void useOrigin(Supplier<CompletableFuture<Optional<LogOrigin>>> ofGroup) {
        origin = ofGroup;
    }

    @Override
    public CompletableFuture<Optional<LogOrigin>> origin() {
        return origin.get();
    }

    /** A node that can find the end of the log has adopted the id, but may not have published it yet. */
    private void completeLogId(CompletableFuture<FoundingId> id) {
        FoundingId founding = node.status().founding();
        if (founding.isNone()) {
            reader.checkEnd(
                    Position.FIRST,
                    () -> RetryTimer.schedule(STATUS_POLL_MILLIS, RetryTimer.POOL, () -> completeLogId(id)),
                    id::completeExceptionally);
        } else {
            id.complete(founding);
        }
    }

    @Override
    public CompletableFuture<Position> first() {
        return reader.first();
    }

    @Override
    public CompletableFuture<Position> end() {
        return Futures.map(node.catchUp(), state -> new Position(state.slot() + 1, 0));
    }

    @Override
    public CompletableFuture<HoldResult> hold(String name, Position from) {
        return reader.hold(new HoldName(name), from, () -> new HoldResult(otherMembers()));
    }

    @Override
    public CompletableFuture<HoldResult> release(String name) {
        return reader.release(new HoldName(name), () -> new HoldResult(otherMembers()));
    }

    private List<NodeId> otherMembers() {
        return node.status().membership().members().stream()
                .map(MemberStatus::node)
                .filter(member -> !member.equals(node.configuration().node()))
                .sorted()
                .toList();
    }

    private final class RunningReplica implements ReplicaReader.Port {

        @Override
        public void request(BiConsumer<Driver, Consumer<LogAnswer>> request, Consumer<LogAnswer> receiver) {
            runtime.requestLog(request, receiver);
        }

        @Override
        public CompletableFuture<Position> end() {
            return NodeLogReader.this.end();
        }

        @Override
        public long nowNanos() {
            return runtime.instruments().uptimeNanos();
        }

        @Override
        public long timeoutMillis() {
            return node.configuration().submitTimeout().toMillis();
        }

        @Override
        public EventLog events() {
            return runtime.events();
        }

        @Override
        public LogRules rules() {
            return node.rules();
        }

        @Override
        public void decode(Runnable task) {
            if (completesInline && !runtime.events().isEmpty()) {
                RetryTimer.schedule(0, RetryTimer.POOL, task); // The core must not wait for a file.
            } else {
                task.run();
            }
        }

        @Override
        public PaxosException exceptionOf(Position from, LogAnswer answer) {
            NodeId self = node.configuration().node();
            return answer instanceof LogAnswer.Trimmed trimmed
                    ? new LogTrimmedException(from, trimmed.firstSlot(), List.of(self), otherMembers())
                    : node.outcomeMapper.exceptionOf(((LogAnswer.Failed) answer).failure());
        }

        @Override
        public PaxosException onEventsUnreadable(Position from, IOException failure) {
            NodeId self = node.configuration().node();
            if (!hasWarnedOfEvents.getAndSet(true)) {
                LOG.warn("{}: cannot read its events: {}", self, IoFailures.describe(failure));
            }
            return new ReadTimedOutException("the events from " + from + " cannot be read on " + self
                    + "; read from another node: " + IoFailures.describe(failure));
        }
    }
}
