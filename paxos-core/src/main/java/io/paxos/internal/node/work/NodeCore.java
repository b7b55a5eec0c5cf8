// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.work;

import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.FoundingPlan;
import io.paxos.internal.node.driver.Driver;
import io.paxos.internal.node.driver.DriverOptions;
import io.paxos.internal.node.driver.DriverPorts;
import io.paxos.internal.node.driver.command.SubmissionLimiter;
import io.paxos.internal.node.driver.state.StateComparison;
import io.paxos.internal.protocol.Replica;
import io.paxos.internal.protocol.StartMode;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Assembles the {@link Driver} of a node, connects it to the workers, and runs it in iterations. The owner calls
 * {@link #runIteration} and then {@link #dispatchOutput}, from one thread at a time.
 */
public final class NodeCore {

    private final IterationOutput output;
    private final Driver driver;
    private final TaskApplier applier;
    private final int commandBytesMax;
    private boolean wasBrief;
    private CommandGate commands = CommandGate.OPEN;

    /**
     * @param plan the members and quorums that are configured for the cluster's first start
     * @param mode how a new directory becomes part of a cluster
     * @param limiter limits the submitted commands in flight; the owner reserves capacity before it submits a command
     * @param ports the network, and the receiver of events
     */
    public NodeCore(
            NodeWorkers workers,
            FoundingPlan plan,
            StartMode mode,
            DriverOptions options,
            SubmissionLimiter limiter,
            DriverPorts ports,
            NodeSeeds seeds) {
        Replica replica = new Replica(
                workers.recovered(),
                plan,
                seeds.foundingId(),
                options.timing(),
                options.limits(),
                options.leases(),
                seeds.replica(),
                mode);
        this.output = new IterationOutput(workers);
        this.applier = workers.applier();
        this.commandBytesMax = options.limits().batchBytesMax() - Batch.HEADER_BYTES - Command.OVERHEAD_BYTES;
        this.driver = new Driver(
                replica,
                workers.recovered(),
                workers.restored(),
                workers.applier().log().release(),
                options,
                limiter,
                ports,
                output,
                seeds.driver());
        if (mode.isAutomatic()) {
            driver.autoJoin().declare(plan.voters());
        }
        if (workers.snapshots().keeper.files().isWithheld()) {
            driver.comparison().restoreFinding();
        }
        applier.failureMemory.use(options.failurePolicy());
        driver.failures().restore(applier.failureMemory.takeFileOfStart());
        driver.snapshotReceiver().resumeFrom(workers.partialSnapshot());
        driver.restoreCoveredSlot(
                workers.snapshots().files.store().floor(),
                workers.snapshots().logFiles().interval());
        driver.log()
                .restore(
                        workers.applier().log().recording().index(),
                        workers.snapshots().logFiles().holds());
    }

    /** Shares the clock, and lets a node without a host deliver its own messages. Call it before the first turn. */
    public void enter(NodeEnvironment environment) {
        commands = environment.ticks().commands();
        driver.useTime(environment.time(), applier.log().rules()::pauseCommand);
        applier.log().state().useClock(environment.time().clock());
        driver.agreement()
                .connect(
                        applier.log().state()::agreedRelease,
                        environment.limits()::shareAgreedRelease,
                        environment.releases());
        driver.formats().connect(applier.log().state()::usesNewFormats, environment.hasPlacementSwitched());
        driver.agreement().searchIfNeeded(applier.log().usedRelease());
        if (environment.isAlone()) {
            applier.deliverAloneUpTo(commandBytesMax);
        }
        boolean isGroup = environment.hasPlacementSwitched() != null;
        driver.comparison()
                .connect(
                        applier.log().state()::usesNewFormats,
                        driver.tickPort()::isCrowded,
                        isGroup ? environment.limits()::nodes : null);
        if (environment.isAlone() || isGroup) { // A host needs its placement in any case.
            driver.comparison().setPauseMillis(StateComparison.PAUSE_MILLIS);
        }
    }

    public Driver driver() {
        return driver;
    }

    /**
     * Passes the inputs to the driver in one iteration. If this method throws, the node must stop.
     *
     * @param nowMillis the time of the workers' clock; no input may be newer
     * @param mayBeBrief see {@link NodeTicks#allowsBriefIteration}
     * @return false if the node stopped before all inputs were processed; the output must then be dropped
     */
    public boolean runIteration(
            long nowMillis, List<DriverInput> inputs, boolean mayBeBrief, BooleanSupplier isStopped) {
        driver.beginIteration(nowMillis, mayBeBrief);
        for (int i = 0; i < inputs.size(); i++) {
            if (isStopped.getAsBoolean()) {
                return false;
            }
            inputs.get(i).applyTo(driver);
            driver.afterInput();
        }
        wasBrief = !driver.endIteration();
        commands.afterIteration(driver.tickPort().pace());
        return true;
    }

    /** Returns whether the last iteration has only advanced slots. */
    public boolean wasBrief() {
        return wasBrief;
    }

    /** Passes the tasks that the driver has produced since the last call to the owner's queues. */
    public void dispatchOutput(WorkQueues queues) {
        output.dispatchTo(queues);
    }
}
