// SPDX-License-Identifier: Apache-2.0
package io.paxos.tables;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.CommandTooLargeException;
import io.paxos.Snapshot;
import io.paxos.StateMachine;
import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.internal.simulation.SimulationOptions;
import io.paxos.internal.simulation.client.OperationPayload;
import io.paxos.internal.simulation.fault.FaultInjector;
import io.paxos.internal.simulation.fault.MembershipFaults;
import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.internal.simulation.property.Agreement;
import io.paxos.internal.simulation.property.EqualState;
import io.paxos.internal.simulation.property.ExactlyOnce;
import io.paxos.internal.simulation.property.Judges;
import io.paxos.internal.simulation.property.SameResults;
import io.paxos.internal.simulation.property.StopsOnlyForCause;
import io.paxos.internal.simulation.trace.Trace;
import io.paxos.internal.simulation.trace.TraceEvent;
import io.paxos.internal.simulation.world.EventRecorder;
import io.paxos.internal.simulation.world.RunConfig;
import io.paxos.internal.simulation.world.RunOverrides;
import io.paxos.internal.simulation.world.SimulatedCluster;
import io.paxos.internal.simulation.world.VirtualTimeScheduler;
import io.paxos.internal.tables.batch.CallEnd;
import io.paxos.internal.tables.remote.TableSettings;
import io.paxos.internal.tables.runtime.ReadCaptures;
import io.paxos.internal.tables.runtime.TableQueries;
import io.paxos.internal.tables.state.BatchSender;
import io.paxos.internal.tables.state.TableReplica;
import io.paxos.model.Entry;
import io.paxos.model.NodeId;
import java.io.DataInput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One simulated run of tables: random calls on all nodes, under the faults that the seed draws. Afterwards, every node
 * must win contended rows, and the history must pass {@link TableHistory}.
 */
final class TableRun {
    private static final long SLICE_MICROS = 10_000;
    private static final long SETTLE_MICROS = 120_000_000;
    private static final int CALLS = 300;

    /** Passes the events of each command to the history. */
    final class ObservedReplica implements StateMachine {
        final TableReplica replica = new TableReplica(Long.MAX_VALUE);
        private final TableQueries queries = new TableQueries(
                replica,
                new ReadCaptures(replica, 2_000),
                () -> new TableSettings(0, true, commandBytesMax(), retentionMillis),
                0);

        @Override
        public byte[] apply(Entry entry) {
            byte[] result = replica.apply(entry);
            if (!history.onApplied(entry)) {
                cluster.reportViolation("SameEvents", "replicas emit different events at " + entry.position());
            }
            if (indexes != null) {
                indexes.onApplied(replica);
            }
            return result;
        }

        @Override
        public OptionalLong digest() {
            return replica.digest();
        }

        @Override
        public Snapshot snapshot() {
            return replica.snapshot();
        }

        @Override
        public void restore(DataInput in) throws IOException {
            replica.restore(in);
        }

        @Override
        public byte[] query(byte[] query) {
            long nowMillis = cluster.nowMicros() / 10; // This clock runs fast, so that some captures expire.
            queries.expire(nowMillis);
            return queries.answer(query, nowMillis);
        }
    }

    final SimulatedCluster cluster;
    final TableHistory history;

    /** The number of calls by the kind of their end. */
    final Map<String, Integer> ends = new TreeMap<>();

    private final SplittableRandom random;
    private final int keys;
    private final long retentionMillis;
    private final boolean hasSmallHeaps;
    private final Map<NodeId, SimulatedTables> tablesByNode = new TreeMap<>();
    private final List<TableHistory.Call> requests = new ArrayList<>();

    /** Only odd seeds have a queue, because it makes a run longer. */
    private final @Nullable QueueRun queue;

    private @Nullable IndexRun indexes;

    /** Null unless half of the calls come from remote clients. */
    private @Nullable SplittableRandom remoteRandom;

    private final List<CommandWait> waits = new ArrayList<>();
    private boolean hasFaults = true;
    private long lastOperation;

    private static final class CommandWait {
        final long beginMicros;
        long endMicros = Long.MAX_VALUE;

        CommandWait(long beginMicros) {
            this.beginMicros = beginMicros;
        }
    }

    TableRun(long seed) {
        var scheduler = new VirtualTimeScheduler(seed);
        var config = new RunConfig(
                SimulationOptions.DEFAULT,
                scheduler.newRandom(),
                scheduler.independentRandom("config"),
                RunOverrides.NONE);
        var recorder = new EventRecorder(
                scheduler,
                new Trace(0),
                new Judges(List.of(
                        new Agreement(),
                        new ExactlyOnce(),
                        new SameResults(),
                        new EqualState(),
                        new StopsOnlyForCause())));
        this.random = scheduler.independentRandom("tables");
        this.keys = 2 << random.nextInt(5);
        this.retentionMillis = random.nextBoolean() ? 100 : 60_000;
        this.hasSmallHeaps = random.nextInt(5) == 0;
        this.history = new TableHistory(retentionMillis);
        this.cluster = new SimulatedCluster(scheduler, recorder, config, ObservedReplica::new);
        this.queue = seed % 2 == 0 ? null : new QueueRun(this, scheduler.independentRandom("queue"));
    }

    /** Adds the calls of an {@link IndexRun}. They have their own random numbers. */
    TableRun withIndexes() {
        indexes = new IndexRun(this, cluster.scheduler().independentRandom("indexes"));
        return this;
    }

    TableRun withRemoteCallers() {
        remoteRandom = cluster.scheduler().independentRandom("remote callers");
        return this;
    }

    int commandBytesMax() {
        return (int) Math.min(
                cluster.driverOptions().limits().batchBytesMax() - 128, cluster.config().submittedBytesMax / 2);
    }

    boolean hasIndexes() {
        return indexes != null;
    }

    /** Throws an {@link AssertionError} for any violation. */
    void execute() {
        var faults = new FaultInjector(cluster);
        var membership = new MembershipFaults(cluster);
        long faultMicros = cluster.config().faultPhaseMicros();
        cluster.begin();
        faults.begin();
        membership.begin();
        for (int left = CALLS; left > 0; ) {
            int burst = 1 + random.nextInt(8);
            cluster.scheduler().after(random.nextLong(1, faultMicros), () -> callAtRandomNodes(burst));
            left -= burst;
        }
        if (queue != null) {
            queue.begin(faultMicros);
        }
        if (indexes != null) {
            indexes.begin(faultMicros);
        }
        runUntil(faultMicros, () -> false);
        membership.end();
        faults.end();
        hasFaults = false;
        cluster.record(new TraceEvent.FaultsEnded(cluster.nowMicros()));
        runUntil(1_000_000, () -> false);
        // A slow force that began before the end can still fail, and stop its node.
        cluster.liveMembers().stream().filter(node -> !node.isUp()).forEach(SimulatedNode::start);
        runUntil(SETTLE_MICROS, () -> cluster.hasConverged() && membership.unfinishedChange() == null);
        if (queue != null) {
            queue.check();
        }
        if (indexes != null) {
            indexes.check();
        }
        contend();
        assertTrue(runUntil(SETTLE_MICROS, cluster::hasConverged), "the replicas have not converged");
        cluster.recordEnd();
        requireNoViolation();
        checkFinalState(history.check());
    }

    boolean runUntil(long micros, BooleanSupplier isDone) {
        for (long left = micros; left > 0 && !isDone.getAsBoolean(); left -= SLICE_MICROS) {
            cluster.runFor(SLICE_MICROS);
            requireNoViolation();
        }
        return isDone.getAsBoolean();
    }

    private void requireNoViolation() {
        assertFalse(
                cluster.recorder().hasViolation(),
                () -> "" + cluster.recorder().judges().violation());
    }

    boolean hasFaults() {
        return hasFaults;
    }

    private void callAtRandomNodes(int count) {
        SimulatedNode node = cluster.drawNode(random);
        for (int i = 0; i < count; i++) {
            node = random.nextInt(3) == 0 ? cluster.drawNode(random) : node;
            if (node.isUp() && !node.isWitness()) {
                callAt(tablesOf(node));
            }
        }
    }

    private void callAt(SimulatedTables member) {
        TableScript script = TableScript.draw(random, keys);
        long timeoutMillis = random.nextLong(20, 4_000);
        int kind = random.nextInt(10);
        SimulatedCaller tables = remoteRandom != null && remoteRandom.nextBoolean()
                ? new SimulatedClient(this, remoteRandom.split())
                : member;
        if (kind == 0) {
            tables.read(invoke(new TableScript(script.seed(), keys, false, false), null), timeoutMillis);
        } else if (kind <= 2 && !requests.isEmpty()) {
            TableHistory.Call first = requests.get(requests.size() - 1 - random.nextInt(Math.min(3, requests.size())));
            tables.update(invoke(first.script, first.request), timeoutMillis);
        } else if (kind <= 4) {
            requests.add(invoke(script, "request " + requests.size()));
            tables.update(requests.get(requests.size() - 1), timeoutMillis);
        } else {
            tables.update(invoke(script, null), timeoutMillis);
        }
    }

    private TableHistory.Call invoke(TableScript script, @Nullable String request) {
        return history.invoke(script, request, cluster.nowMicros());
    }

    SimulatedTables tablesOf(SimulatedNode node) {
        return tablesByNode.compute(node.id(), (id, tables) -> {
            if (tables != null && tables.runsOn(node.process())) {
                return tables;
            }
            long budgetBytes = hasSmallHeaps ? random.nextLong(2_000, 8_000) : 1 << 20;
            var sender = new BatchSender(id.number(), budgetBytes, retentionMillis);
            return new SimulatedTables(this, node, sender, random.split());
        });
    }

    /** All members change the same few rows at once. No call may time out. */
    private void contend() {
        int earlier = history.calls().size();
        for (SimulatedNode node : cluster.liveMembers()) {
            for (int i = 0; i < 5 && node.isUp() && node.mustServeClients() && !node.isWitness(); i++) {
                tablesOf(node).update(invoke(new TableScript(random.nextLong(), 2, true, false), null), 60_000);
            }
        }
        for (int i = 0; remoteRandom != null && i < 5; i++) {
            new SimulatedClient(this, remoteRandom.split())
                    .update(invoke(new TableScript(random.nextLong(), 2, true, false), null), 60_000);
        }
        List<TableHistory.Call> calls =
                history.calls().subList(earlier, history.calls().size());
        assertTrue(
                runUntil(59_000_000, () -> calls.stream().allMatch(call -> call.endedMicros > 0)),
                "an update starves without faults");
    }

    void submit(SimulatedNode node, byte[] command, long timeoutMillis, Consumer<CommandOutcome> listener) {
        var wait = new CommandWait(cluster.nowMicros());
        waits.add(wait);
        node.submit(OperationPayload.of(++lastOperation, command), timeoutMillis, outcome -> {
            wait.endMicros = cluster.nowMicros();
            listener.accept(outcome);
        });
    }

    /** Returns the longest time for which the log has left a command unanswered, of those since a time. */
    long longestWaitMicrosSince(long sinceMicros) {
        return waits.stream()
                .filter(wait -> wait.beginMicros >= sinceMicros)
                .mapToLong(wait -> Math.min(wait.endMicros, cluster.nowMicros()) - wait.beginMicros)
                .max()
                .orElse(0);
    }

    void onEnd(TableHistory.Call call, TableHistory.End end, @Nullable String answer) {
        call.end = end;
        call.answer = answer;
        call.endedMicros = cluster.nowMicros();
        ends.merge(end.name(), 1, Integer::sum);
    }

    void onEnd(TableHistory.Call call, CallEnd end) {
        switch (end) {
            case CallEnd.Returned returned -> onEnd(call, TableHistory.End.ANSWERED, (String) returned.value());
            case CallEnd.Threw(TableScript.Refusal refusal) ->
                onEnd(call, TableHistory.End.ANSWERED, refusal.getMessage());
            case CallEnd.Threw(Throwable thrown)
            when !(thrown instanceof CommandTooLargeException) ->
                throw new AssertionError("a function has met an exception of the library", thrown);
            default -> onFailure(call, end);
        }
    }

    private void onFailure(TableHistory.Call call, CallEnd failure) {
        onEnd(call, failure instanceof CallEnd.Unknown ? TableHistory.End.OPEN : TableHistory.End.NO_EFFECT, null);
        ends.merge(failure.getClass().getSimpleName(), 1, Integer::sum);
    }

    private void checkFinalState(TableModel expected) {
        for (SimulatedNode node : cluster.liveMembers()) {
            if (node.isUp() && !node.isWitness() && node.appliedSlot() == cluster.appliedSlot()) {
                TableReplica replica = ((ObservedReplica) node.process().stateMachine()).replica;
                Rows rows =
                        new Rows(new TableDeclarations(job -> {}), new ReadCaptures(replica, 1).open(), table -> {});
                for (int table = 0; table < TableScript.TABLES.size(); table++) {
                    var all = new TableScript.Range(table, 0, keys, false, keys);
                    assertEquals(expected.scan(all), TableScript.storeOf(rows).scan(all), "the final state");
                }
            }
        }
    }
}
