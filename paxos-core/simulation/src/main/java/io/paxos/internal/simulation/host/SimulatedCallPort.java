// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.host;

import io.paxos.LogTrimmedException;
import io.paxos.internal.base.FieldBuffer;
import io.paxos.internal.host.relay.CallLevel;
import io.paxos.internal.host.relay.CallResponse;
import io.paxos.internal.host.relay.CallServer;
import io.paxos.internal.host.relay.RelayTarget.Reply;
import io.paxos.internal.host.relay.ReplicaCall;
import io.paxos.internal.host.relay.ReplicaCall.QueryAnswer;
import io.paxos.internal.model.HoldName;
import io.paxos.internal.node.apply.LogRules;
import io.paxos.internal.node.apply.ReadFailure;
import io.paxos.internal.node.apply.ReadTask;
import io.paxos.internal.node.driver.Driver;
import io.paxos.internal.node.driver.read.LogAnswer;
import io.paxos.internal.node.event.EventLog;
import io.paxos.internal.node.work.ReplicaReader;
import io.paxos.internal.node.work.ReplicaReader.Page;
import io.paxos.internal.simulation.client.RetentionPromises;
import io.paxos.internal.simulation.client.SimulatedLogReaders;
import io.paxos.internal.simulation.client.SimulatedReads;
import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.internal.simulation.node.SimulatedProcess;
import io.paxos.internal.simulation.world.SimulatedCluster;
import io.paxos.model.Position;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** Serves relayed calls at one process of a replica, with the production {@link ReplicaReader}. */
final class SimulatedCallPort implements CallServer.Port, ReplicaReader.Port {

    private static final long RECEIVER_DELAY_MICROS = 300;

    private final SimulatedCluster cluster;
    private final SimulatedNode node;
    private final SimulatedProcess process;
    private final SimulatedLogReaders readers;
    private final ReplicaReader reader = new ReplicaReader(this);

    SimulatedCallPort(SimulatedHostedNode replica, SimulatedLogReaders readers) {
        this.cluster = replica.cluster();
        this.node = replica.node();
        this.process = replica.process();
        this.readers = readers;
    }

    // ---- calls ----

    @Override
    public long applyStalledMillis() {
        return process.applyStalledMillis();
    }

    @Override
    public Supplier<Runnable> prepareQuery(
            CallLevel level, byte[] query, Duration timeout, CallResponse<QueryAnswer> response) {
        return () -> {
            var caller = new SimulatedReads.Caller(query, (result, slot) -> {
                if (result == null) {
                    response.reply().unavailable("the read has failed");
                } else {
                    response.answer(new QueryAnswer(result, slot, -1));
                }
            });
            process.read(
                    new ReadTask(level.kind(), level.slot(), level.ageMillisMax(), timeout.toMillis(), caller), caller);
            return () -> {};
        };
    }

    @Override
    public Runnable read(Position from, Duration wait, CallResponse<Page> response) {
        return respond(reader.read(from, wait, Function.identity(), () -> {}), response);
    }

    @Override
    public Runnable first(CallResponse<Position> response) {
        return respond(reader.first(), response);
    }

    @Override
    public Runnable end(CallResponse<Position> response) {
        return respond(end(), response);
    }

    @Override
    public Runnable hold(HoldName name, Position from, CallResponse<Object> response) {
        RetentionPromises promises = readers.checks().promisesOf(node);
        long request = promises.onHoldRequested(name, from.slot());
        return respond(
                reader.hold(name, from, () -> {
                    promises.onHoldAcknowledged(request, name, from.slot());
                    return true;
                }),
                response);
    }

    @Override
    public Runnable release(HoldName name, CallResponse<Object> response) {
        var _ = readers.checks().promisesOf(node).onHoldRequested(name, Long.MAX_VALUE);
        return respond(reader.release(name, () -> true), response);
    }

    @Override
    public Supplier<Runnable> prepareOther(ReplicaCall.Kind kind, FieldBuffer in, Duration timeout, Reply reply) {
        throw new IllegalArgumentException("a simulated replica does not serve " + kind);
    }

    private static <T> Runnable respond(CompletableFuture<T> call, CallResponse<T> response) {
        var _ = call.whenComplete((value, thrown) -> {
            switch (thrown) {
                case LogTrimmedException trimmed -> response.refuseAsTrimmed(trimmed.first());
                case SimulatedCallException _, CancellationException _ ->
                    response.reply().unavailable(String.valueOf(thrown.getMessage()));
                case null -> response.answer(value);
                default -> response.refuse(thrown);
            }
        });
        return () -> call.cancel(false);
    }

    // ---- the replica ----

    /** The node continues before the receiver runs, as with a real executor. A dead process stays silent. */
    @Override
    public void request(BiConsumer<Driver, Consumer<LogAnswer>> request, Consumer<LogAnswer> receiver) {
        process.enqueue(driver -> request.accept(
                driver,
                answer -> cluster.scheduler().after(RECEIVER_DELAY_MICROS, () -> {
                    if (!process.isDead()) {
                        receiver.accept(answer);
                    }
                })));
    }

    @Override
    public CompletableFuture<Position> end() {
        CompletableFuture<Position> end = new CompletableFuture<>();
        var withoutKeys = new ReadTask.Reader() {
            @Override
            public void read() {
                process.exchange().reads().useNoKeys();
            }

            @Override
            public void answered(long slot, long ageMillis) {
                end.complete(new Position(slot + 1, 0));
            }

            @Override
            public void failed(ReadFailure failure) {
                end.completeExceptionally(new SimulatedCallException(failure.detail(), true));
            }
        };
        process.enqueue(
                driver -> driver.read(new ReadTask(ReadTask.Kind.LINEARIZABLE, 0, 0, timeoutMillis(), withoutKeys)));
        return end;
    }

    @Override
    public long nowNanos() {
        return 1_000_000 * node.clock().millisAt(cluster.nowMicros());
    }

    @Override
    public long timeoutMillis() {
        return 2 * cluster.config().electionTimeoutMaxMillis();
    }

    @Override
    public EventLog events() {
        return process.events();
    }

    @Override
    public LogRules rules() {
        return process.rules();
    }

    @Override
    public void decode(Runnable task) {
        task.run();
    }

    @Override
    public RuntimeException exceptionOf(Position from, LogAnswer answer) {
        return answer instanceof LogAnswer.Trimmed trimmed
                ? new LogTrimmedException(from, trimmed.firstSlot(), List.of(node.id()), List.of())
                : new SimulatedCallException(
                        ((LogAnswer.Failed) answer).failure().detail(), true);
    }

    @Override
    public RuntimeException onEventsUnreadable(Position from, IOException failure) {
        readers.checks().onEventsUnreadable(node, failure);
        return new SimulatedCallException("its events cannot be read", true);
    }
}
