// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.fault;

import io.paxos.StateMachine;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.FoundingPlan;
import io.paxos.internal.node.backup.RestoredSlots;
import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.internal.simulation.client.OperationPayload;
import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.internal.simulation.node.SimulatedProcess;
import io.paxos.internal.simulation.node.SimulatedStore;
import io.paxos.internal.simulation.property.AppliesInOrder;
import io.paxos.internal.simulation.property.Judges;
import io.paxos.internal.simulation.property.StopsOnlyForCause;
import io.paxos.internal.simulation.trace.Trace;
import io.paxos.internal.simulation.trace.TraceEvent;
import io.paxos.internal.simulation.world.EventRecorder;
import io.paxos.internal.simulation.world.RunConfig;
import io.paxos.internal.simulation.world.SimulatedCluster;
import io.paxos.internal.simulation.world.VirtualTimeScheduler;
import io.paxos.internal.snapshot.SnapshotSource;
import io.paxos.model.QuorumSystem;
import io.paxos.simulation.Workload;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Restores a cluster and runs it, on a clock of its own. The node serves new operations, and receives all commands of
 * the old sessions again. It then loses power, restarts and serves again. A {@link RestoreOracle} checks each command.
 *
 * <p>The events stay out of the old cluster's trace, except for their fingerprint. A violation becomes one of the old
 * cluster's run.
 */
final class RestoredRun<I, O> {

    private static final String PROPERTY = "RestoreKeepsState";
    private static final int OPERATIONS_PER_STEP = 6;
    private static final int ELECTION_TIMEOUTS_MAX = 10;
    private static final long RESEND_PAUSE_MICROS = 1_000;

    private final SimulatedCluster oldCluster;
    private final Workload<?, I, O> workload;
    private final OldCluster old;
    private final SplittableRandom random;
    private final VirtualTimeScheduler scheduler;
    private final EventRecorder recorder;
    private final SimulatedCluster cluster;
    private final SimulatedNode node;
    private @Nullable RestoreOracle oracle;
    private @Nullable O lastAnswer;
    private long lastOperation;

    RestoredRun(
            SimulatedCluster oldCluster,
            Workload<?, I, O> workload,
            OldCluster old,
            long seed,
            SplittableRandom random) {
        this.oldCluster = oldCluster;
        this.workload = workload;
        this.old = old;
        this.random = random;
        this.lastOperation = old.lastOperation();
        this.scheduler = new VirtualTimeScheduler(seed);
        this.recorder = new EventRecorder(
                scheduler, new Trace(0), new Judges(List.of(new StopsOnlyForCause(), new AppliesInOrder())));
        recorder.ignoreVotes();
        RunConfig config = oldCluster.config();
        FoundingPlan plan =
                new FoundingPlan(List.of(SimulatedRestore.VOTER), new QuorumSystem.Majority(), config.alpha());
        this.cluster =
                new SimulatedCluster(scheduler, recorder, config, this::newMachine, SimulatedRestore.NAME, plan, 0);
        this.node = cluster.node(SimulatedRestore.VOTER);
    }

    private StateMachine newMachine() {
        return Objects.requireNonNull(oracle).watch(oldCluster.newStateMachine());
    }

    void execute(SimulatedRestore restore) {
        RestoredSlots slots = null;
        boolean isStoreOutdated = false;
        try {
            node.disk().wipe();
            slots = restore.writeTo(node.disk());
            if (cluster.config().hasStores()) {
                long storeSlot = SimulatedStore.slotOfArchive(node.disk());
                isStoreOutdated = isArchiveBelowItsLog(slots, storeSlot);
                slots = slots.withStoreAt(storeSlot);
                node.migrateToStore();
            }
        } catch (IOException refused) {
            if (restore.certainSlotMin() > 0) {
                report("it failed without an injected fault: " + refused.getMessage());
            }
        }
        if (slots != null && isPlausible(slots, restore)) {
            createOracle(slots, restore.survivor);
            if (isStoreOutdated && restore.survivor.isDamaged()) {
                expectRefusedStart();
            } else {
                run(slots);
            }
        }
        oldCluster.recorder().addToFingerprint(recorder.trace().fingerprint());
        Judges.Violation violation = recorder.judges().violation();
        if (violation != null) {
            String subject = restore + (slots == null ? "" : " with " + slots);
            oldCluster.reportViolation(PROPERTY, subject + ": " + violation.explanation());
        }
    }

    private boolean isArchiveBelowItsLog(RestoredSlots slots, long storeSlot) throws IOException {
        try (SnapshotSource restored = SnapshotSource.open(node.disk(), SnapshotSource.fileOf(slots.firstNew() - 1))) {
            return restored.meta().isArchive() && storeSlot < restored.meta().stateSlot();
        }
    }

    /** A restore cannot read the slot of a store. So the first start must notice a store that a fault has replaced. */
    private void expectRefusedStart() {
        node.recordDiskFault(TraceEvent.Harm.SNAPSHOTS_DAMAGED, "the survivor's store is lost");
        node.tryToStart();
        if (node.isUp()) {
            report("the node has started, although its log does not continue its store");
        }
    }

    private boolean isPlausible(RestoredSlots slots, SimulatedRestore restore) {
        if (slots.certain() < restore.certainSlotMin()) {
            report("the source holds all slots up to " + restore.certainSlotMin());
        } else if (old.logUpTo(slots.certain()).size() != slots.certain()) {
            report("the old cluster has not chosen all certain slots");
        } else if (slots.firstNew() <= old.lastSlot()) {
            report("the old cluster has used slot " + old.lastSlot());
        }
        return !recorder.hasViolation();
    }

    /**
     * Besides the certain slots, the restore must keep the following ones that it has not reported as stale. This
     * ends at the first slot that was decided by a leader whose election the survivor missed.
     */
    private void createOracle(RestoredSlots slots, Survivor survivor) {
        long kept = slots.certain();
        while (kept < slots.current() && !survivor.isDamaged() && old.isChosenBy(kept + 1, survivor.promised())) {
            kept++;
        }
        RestoreOracle created = new RestoreOracle(oldCluster.newStateMachine(), slots, this::report);
        created.applyOldLog(
                oldCluster.recorder().historyAsOf(0).current(),
                old.logUpTo(kept),
                old.logUpTo(slots.last()),
                survivor.storedSkips());
        recorder.setEventListener(event -> {
            if (event instanceof TraceEvent.Executed executed) {
                created.onExecuted(executed);
            }
        });
        oracle = created;
    }

    private void run(RestoredSlots slots) {
        cluster.begin();
        serve(slots);
        resendOldCommands();
        serve(slots);
        node.crash(true);
        node.start();
        serve(slots);
    }

    /** Submits new operations, one at a time. Each must succeed at a new position. */
    private void serve(RestoredSlots slots) {
        long timeoutMillis = ELECTION_TIMEOUTS_MAX * cluster.config().electionTimeoutMaxMillis();
        long deadlineMicros = scheduler.nowMicros() + 1_000 * timeoutMillis;
        int successes = 0;
        while (successes < OPERATIONS_PER_STEP && !recorder.hasViolation()) {
            I input = workload.nextInput(random, ++lastOperation, lastAnswer);
            CommandOutcome outcome = submit(input, timeoutMillis, deadlineMicros);
            if (outcome instanceof CommandOutcome.Applied applied
                    && applied.position().slot() >= slots.firstNew()) {
                lastAnswer = workload.decode(input, applied.result());
                deadlineMicros = scheduler.nowMicros() + 1_000 * timeoutMillis;
                successes++;
            } else if (outcome instanceof CommandOutcome.Refused && scheduler.nowMicros() < deadlineMicros) {
                cluster.runFor(1_000 * cluster.config().electionTimeoutMaxMillis() / ELECTION_TIMEOUTS_MAX);
            } else {
                report("a new operation " + (outcome == null ? "gets no answer in time" : "ends with " + outcome));
            }
        }
    }

    private @Nullable CommandOutcome submit(I input, long timeoutMillis, long deadlineMicros) {
        while (!node.isUp() && !recorder.hasViolation() && scheduler.runNext(deadlineMicros)) {}
        List<CommandOutcome> outcomes = new ArrayList<>();
        node.submit(OperationPayload.of(lastOperation, workload.encode(input)), timeoutMillis, outcomes::add);
        while (outcomes.isEmpty() && !recorder.hasViolation() && scheduler.runNext(deadlineMicros)) {}
        return outcomes.isEmpty() ? null : outcomes.get(0);
    }

    /** Acts as the old clients, which cannot know which of their commands the restore has kept. */
    private void resendOldCommands() {
        for (Command command : old.sessionCommands()) {
            SimulatedProcess process = node.process();
            if (process != null) {
                process.submitForClients(List.of(command));
                cluster.runFor(RESEND_PAUSE_MICROS);
            }
        }
    }

    private void report(String explanation) {
        recorder.reportViolation(PROPERTY, explanation);
    }
}
