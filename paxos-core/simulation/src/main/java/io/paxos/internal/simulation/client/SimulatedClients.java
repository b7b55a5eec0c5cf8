// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.client;

import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.internal.simulation.SimulationMetrics;
import io.paxos.internal.simulation.check.History;
import io.paxos.internal.simulation.host.RelayedClients;
import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.internal.simulation.trace.TraceEvent;
import io.paxos.internal.simulation.trace.TraceEvent.Answer;
import io.paxos.internal.simulation.world.RunConfig;
import io.paxos.internal.simulation.world.SimulatedCluster;
import io.paxos.internal.simulation.world.SnapshotCounters;
import io.paxos.internal.simulation.world.VirtualTimeScheduler;
import io.paxos.simulation.Workload;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Submits operations at random nodes, and records their outcomes in a {@link History} for the linearizability check. In
 * a closed loop, each client waits for an outcome before its next operation. In an open loop, clients submit at a fixed
 * average rate.
 *
 * <p>An operation with an unknown outcome stays open in the history, because it may still take effect. A refused
 * operation is replaced by a new one.
 */
public final class SimulatedClients<I, O> {

    private static final int IN_FLIGHT_MAX = 1_000_000;
    private static final long RETRY_MICROS_MAX = 50_000;

    /** After this many refusals, clients slow down. At a high rate, their history would exhaust the heap. */
    private static final int REFUSALS_AT_FULL_RATE_MAX = 20_000;

    private static final long PAUSE_AFTER_FAULTS_MICROS_MAX = 5_000;
    private static final long IDLE_MICROS = 20_000;

    /**
     * The timeout of operations after the faults, in election timeouts. It is twice the time within which
     * {@code ProgressAfterFaults} requires an answer.
     */
    private static final int ELECTION_TIMEOUTS_AFTER_FAULTS = 20;

    private final SimulatedCluster cluster;
    private final VirtualTimeScheduler scheduler;
    private final Workload<?, I, O> workload;
    private final SplittableRandom random;
    private final History.Builder<I, O> history = History.builder(IN_FLIGHT_MAX);
    private final Map<Long, Integer> historyIndexes = new TreeMap<>();
    private final RunConfig config;
    final SimulatedLookups lookups;
    private final List<Long> latenciesMicros = new ArrayList<>();
    private final Map<Integer, SimulatedSession> remoteSessions = new TreeMap<>();
    private final Map<Integer, @Nullable O> lastAnswers = new TreeMap<>();

    /** The number of each client's current pause. A later pause replaces it. */
    private final Map<Integer, Long> pauses = new TreeMap<>();

    private long lastPause;
    private @Nullable RelayedClients relayed;
    private LongConsumer slotListener = slot -> {};
    private long pauseMicrosMax;
    private long lastOperation;
    private long refusedCount;
    private long unknownCount;
    private int openOperations;
    private int operationsLeft;
    private boolean faultsEnded;
    private boolean succeededAfterFaults;
    private boolean stopped;
    private boolean paused;

    public SimulatedClients(SimulatedCluster cluster, Workload<?, I, O> workload) {
        this.cluster = cluster;
        this.scheduler = cluster.scheduler();
        this.config = cluster.config();
        this.workload = workload;
        this.lookups = new SimulatedLookups(cluster);
        this.random = scheduler.newRandom();
        this.operationsLeft = config.operations();
        // Spread the operations over the period in which faults are injected. The factor 2 is needed because a pause
        // averages half of this maximum.
        this.pauseMicrosMax = Math.max(1, 2 * config.faultPhaseMicros() * config.clients / config.operations());
        cluster.recorder().setExecutionListener(this::onExecuted);
    }

    public void start() {
        for (int client = 1; client <= config.clients; client++) {
            scheduleNext(client);
        }
    }

    /** Begins the phase without faults. Clients submit the remaining operations with only short pauses. */
    public void endFaults() {
        faultsEnded = true;
        cluster.setReadyLimit(ReadyNodesServe.limitMillisUnderLoad(config));
        silenceIdleSessions();
        pauseMicrosMax = Math.min(pauseMicrosMax, PAUSE_AFTER_FAULTS_MICROS_MAX);
        operationsLeft = Math.max(operationsLeft, config.clients);
        long earlierOperation = lastOperation;
        // All clients may be in a long pause, which would count as a lack of progress.
        scheduler.after(1_000 * config.electionTimeoutMaxMillis(), () -> {
            if (lastOperation == earlierOperation) {
                List.copyOf(pauses.keySet()).forEach(this::scheduleNext);
            }
        });
    }

    /** Ends the keep-alives and the faults of the remote sessions, which would keep extending the log. */
    public void silenceIdleSessions() {
        remoteSessions.values().forEach(SimulatedSession::endFaults);
    }

    public void relayThrough(RelayedClients relays) {
        relayed = relays;
    }

    public void limitOperations(int operationsMax) {
        operationsLeft = Math.min(operationsLeft, operationsMax);
    }

    /** Suspends or resumes the operations of the ordinary clients. */
    public void setPaused(boolean pause) {
        paused = pause;
    }

    /**
     * Submits an operation in addition to those of the ordinary clients.
     *
     * @param bytesMin the size to which the command is padded
     * @param listener receives whether the command was applied
     */
    public void submitExtra(SimulatedNode node, int bytesMin, Consumer<Boolean> listener) {
        if (node.isUp()) {
            submit(1, node, bytesMin, true, outcome -> listener.accept(outcome instanceof CommandOutcome.Applied));
        } else {
            listener.accept(false);
        }
    }

    /** Stops submitting operations. */
    public void stop() {
        stopped = true;
        remoteSessions.values().forEach(SimulatedSession::stop);
    }

    /**
     * Submits the client's next operation. After the faults, clients avoid nodes that the cluster has excluded, such as
     * one restored from an old backup. A timeout there would prove nothing about the other nodes.
     */
    private void submitNext(int client) {
        if (stopped) {
            return;
        }
        if (operationsLeft == 0 || paused) {
            scheduler.after(IDLE_MICROS, () -> submitNext(client));
            return;
        }
        SimulatedNode node = cluster.drawNode(random);
        if (!node.isUp() || (faultsEnded && !node.mustServeClients())) {
            scheduler.after(random.nextLong(1, RETRY_MICROS_MAX), () -> submitNext(client));
            return;
        }
        operationsLeft--;
        submit(client, node, 0, false, outcome -> {
            if (outcome instanceof CommandOutcome.Refused) {
                operationsLeft++; // a refused operation does not count towards the total
                if (refusedCount > REFUSALS_AT_FULL_RATE_MAX) {
                    pauseMicrosMax = Math.max(pauseMicrosMax, PAUSE_AFTER_FAULTS_MICROS_MAX);
                }
            }
            if (!config.openLoop) {
                scheduleNext(client);
            }
        });
        if (config.openLoop) {
            scheduleNext(client);
        }
    }

    private void scheduleNext(int client) {
        long pause = ++lastPause;
        pauses.put(client, pause);
        scheduler.after(random.nextLong(1, pauseMicrosMax + 1), () -> {
            if (pauses.remove(client, pause)) {
                submitNext(client);
            }
        });
    }

    private void submit(
            int client, SimulatedNode node, int bytesMin, boolean isExtra, Consumer<CommandOutcome> listener) {
        long operation = ++lastOperation;
        boolean afterFaults = faultsEnded;
        I input = workload.nextInput(random, operation, lastAnswers.get(client));
        int historyIndex = history.invoke(client, input, scheduler.nowMicros());
        historyIndexes.put(operation, historyIndex);
        long invokedMicros = scheduler.nowMicros();
        cluster.record(new TraceEvent.ClientInvoked(invokedMicros, operation, client, node.id(), input));
        openOperations++;
        long timeoutMillis = afterFaults
                ? ELECTION_TIMEOUTS_AFTER_FAULTS * config.electionTimeoutMaxMillis()
                : random.nextLong(100, 8 * config.electionTimeoutMaxMillis());
        byte[] payload = OperationPayload.of(operation, workload.encode(input), bytesMin);
        cluster.recorder().addToFingerprint(OperationPayload.checksumOf(payload));
        Consumer<CommandOutcome> completion = outcome -> {
            openOperations--;
            recordOutcome(client, node, operation, input, historyIndex, outcome);
            if (outcome instanceof CommandOutcome.Applied) {
                latenciesMicros.add(scheduler.nowMicros() - invokedMicros);
                succeededAfterFaults |= afterFaults;
            }
            listener.accept(outcome);
        };
        if (relayed != null && !isExtra && relayed.trySubmit(payload, timeoutMillis, completion)) {
            return;
        }
        if (config.hasRemoteClients && client % 2 == 0) {
            remoteSessions.computeIfAbsent(client, each -> newSession()).submit(payload, timeoutMillis, completion);
        } else {
            node.submit(payload, timeoutMillis, completion::accept);
        }
    }

    private SimulatedSession newSession() {
        SimulatedSession session = new SimulatedSession(cluster, random.split());
        if (faultsEnded) {
            session.endFaults();
        }
        return session;
    }

    private void recordOutcome(
            int client, SimulatedNode node, long operation, I input, int historyIndex, CommandOutcome outcome) {
        Answer answer;
        Object traceDetail;
        if (outcome instanceof CommandOutcome.Applied applied) {
            cluster.recorder().addToFingerprint(OperationPayload.checksumOf(applied.result()));
            O output = workload.decode(input, applied.result());
            lastAnswers.put(client, output);
            answer = Answer.DONE;
            slotListener.accept(applied.position().slot());
            if (output == null) {
                history.acknowledge(historyIndex, scheduler.nowMicros());
                traceDetail = "done";
            } else {
                history.respond(historyIndex, output, scheduler.nowMicros());
                traceDetail = output;
            }
        } else if (outcome instanceof CommandOutcome.Unknown
                || outcome instanceof CommandOutcome.ResultGone
                || outcome instanceof CommandOutcome.Failed) {
            history.leaveOpen(historyIndex);
            answer = Answer.UNKNOWN;
            traceDetail = outcome.getClass().getSimpleName();
            unknownCount++;
            if (outcome instanceof CommandOutcome.Unknown unknown) {
                lookups.onUnknown(operation, unknown, node);
            }
            // An outcome can be unknown even without faults, if the node skipped the command by installing a snapshot.
            // Submit one more operation, so that the cluster can still show progress.
            operationsLeft += faultsEnded && !succeededAfterFaults ? 1 : 0;
        } else {
            history.neverTookEffect(historyIndex);
            answer = Answer.REFUSED;
            traceDetail = ((CommandOutcome.Refused) outcome).reason().name();
            refusedCount++;
        }
        cluster.record(new TraceEvent.ClientAnswered(
                scheduler.nowMicros(), operation, client, node.id(), answer, traceDetail));
    }

    /** Returns whether all operations have been submitted, and have their outcomes. */
    public boolean isDone() {
        return (operationsLeft == 0 || stopped) && openOperations == 0;
    }

    /** Returns whether an operation that was submitted after the faults has succeeded. */
    public boolean hasProgressed() {
        return succeededAfterFaults;
    }

    /** Marks an operation's first execution in the history. */
    private void onExecuted(TraceEvent.Executed executed, long agreedTimeMillis) {
        Integer historyIndex = historyIndexes.remove(executed.operation());
        if (historyIndex != null) {
            history.markApplied(historyIndex, executed.position(), agreedTimeMillis);
            lookups.onExecuted(executed);
        }
    }

    /** Returns the history under construction. Read-only clients add to it, so one check covers reads and writes. */
    public History.Builder<I, O> historyBuilder() {
        return history;
    }

    /** Sets the listener that receives the slot of each successful operation. */
    public void setSlotListener(LongConsumer listener) {
        slotListener = listener;
    }

    public History<I, O> history() {
        return history.build();
    }

    /** Sums up a run from the clients of each of its logs. The latencies are those of the slowest log. */
    public static SimulationMetrics metricsOf(
            List<? extends SimulatedClients<?, ?>> logs, long nowMicros, long recoveryMillis) {
        return new SimulationMetrics(
                nowMicros / 1_000,
                sum(logs, log -> log.lastOperation),
                sum(logs, log -> log.latenciesMicros.size()),
                sum(logs, log -> log.refusedCount),
                sum(logs, log -> log.unknownCount),
                logs.stream().mapToLong(log -> log.latencyMicros(50)).max().orElse(0),
                logs.stream().mapToLong(log -> log.latencyMicros(99)).max().orElse(0),
                sum(logs, log -> log.cluster.appliedSlot()),
                sum(logs, log -> log.cluster.recorder().trace().count(TraceEvent.Kind.LEADER_CHANGED)),
                recoveryMillis,
                sum(logs, log -> log.cluster.snapshotCounters().count(SnapshotCounters.Kind.INSTALLED)),
                sum(logs, log -> log.cluster.snapshotCounters().count(SnapshotCounters.Kind.RESUMED_AFTER_RESTART)),
                sum(logs, log -> log.cluster.snapshotCounters().count(SnapshotCounters.Kind.OBSOLETE)));
    }

    private static long sum(
            List<? extends SimulatedClients<?, ?>> logs, ToLongFunction<SimulatedClients<?, ?>> figure) {
        return logs.stream().mapToLong(figure).sum();
    }

    /** Returns a percentile below 100 of the successful operations, or 0 if there are none. */
    long latencyMicros(int percentile) {
        List<Long> sorted = latenciesMicros.stream().sorted().toList();
        return sorted.isEmpty() ? 0 : sorted.get(sorted.size() * percentile / 100);
    }
}
