// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import io.paxos.internal.message.Skip;
import io.paxos.internal.model.Membership;
import io.paxos.internal.node.failure.FailurePolicy;
import io.paxos.internal.simulation.Simulator;
import io.paxos.internal.simulation.client.OperationPayload;
import io.paxos.internal.simulation.client.SimulatedClients;
import io.paxos.internal.simulation.fault.ExtraPhase;
import io.paxos.internal.simulation.fault.FaultScheduler;
import io.paxos.internal.simulation.fault.NodeIsolation;
import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.internal.simulation.world.FaultyCall;
import io.paxos.internal.simulation.world.FaultyCall.End;
import io.paxos.internal.simulation.world.SimulatedCluster;
import io.paxos.internal.simulation.world.Upgrades;
import io.paxos.model.Entry;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;

/**
 * Takes a minority of the voters and any learners away, in all ways, while some commands throw on every member. Then it
 * brings them back one by one. It follows the random faults of a run, so some members are lost already.
 *
 * <p>{@code MinorityStopsNothing}: each good command completes in time, without an operator, unless a witness is
 * full or a member fails in the moment of a bad command. So none is sent in the moment of a crash.
 */
final class MinorityDown implements Upgrades {

    /** The skips in all runs of this JVM, which show that the runs reach them. */
    static final LongAdder SKIPS = new LongAdder();

    /** The size that marks a command as bad. */
    private static final int BAD_BYTES = 211;

    private static final long FIRST_PARTITION_ID = 6L << 40;
    private static final long PAUSE_MICROS = 1L << 40;

    // In election timeouts.
    private static final int MOMENT_TIMEOUTS = 3;
    private static final int ANSWER_TIMEOUTS = 20;

    private final SimulatedCluster log;
    private final FaultScheduler draws;
    private long firstBadSlot = Long.MAX_VALUE;
    private boolean isGoodApplied;
    private boolean isGoodOpen;

    private MinorityDown(SimulatedCluster log) {
        this.log = log;
        this.draws = new FaultScheduler(log, "minority");
    }

    static Simulator<?, ?, ?> addTo(Simulator<?, ?, ?> simulation) {
        return simulation
                .withUpgrades(MinorityDown::new)
                .withScene(
                        (phase, clients, _) -> ((MinorityDown) phase.cluster().upgrades()).play(phase, clients));
    }

    /** Lets the members exchange their states. */
    @Override
    public boolean changesReleases() {
        return true;
    }

    @Override
    public int automaticReleaseMax() {
        return 1;
    }

    @Override
    public FailurePolicy failurePolicy(SimulatedNode node) {
        return FailurePolicy.WAIT_AFTER_RESTART;
    }

    @Override
    public boolean hasFaultyBuilds() {
        return true;
    }

    @Override
    public void onEntry(SimulatedNode node, int release, Entry entry) {
        if (entry.position().slot() >= firstBadSlot && entry.command().length == BAD_BYTES) {
            long operation = OperationPayload.operationOf(entry.command());
            FaultyBuilds.excuseSequenceNumber(log, node, operation, entry.position());
            throw new FaultyCall("a mistake in operation " + operation, End.UNDOES);
        }
    }

    @Override
    public void onSkipped(SimulatedNode node, Skip skip) {
        SKIPS.increment();
    }

    private void play(ExtraPhase phase, SimulatedClients<?, ?> clients) {
        List<SimulatedNode> staying = new ArrayList<>(log.liveMembers());
        if (!staying.stream().allMatch(node -> node.isUp() && node.process().usesNewFormats())) {
            return; // The rule needs the switch, which a member that was lost early can prevent.
        }
        firstBadSlot = log.appliedSlot() + 1;
        List<Runnable> returns = new ArrayList<>();
        List<SimulatedNode> isolated = new ArrayList<>();
        var isolation = new NodeIsolation(log, FIRST_PARTITION_ID);
        for (SimulatedNode node : draws.shuffled(staying)) {
            List<SimulatedNode> others =
                    staying.stream().filter(other -> !other.equals(node)).toList();
            if (canServe(others) && !draws.oneIn(4)) {
                staying.remove(node);
                returns.add(takeAway(node, isolated));
            }
        }
        if (!isolated.isEmpty()) {
            isolation.isolate(isolated, List.of());
            returns.add(isolation::heal);
        }
        phase.run(timeoutMillis(MOMENT_TIMEOUTS));
        List<SimulatedNode> senders =
                staying.stream().filter(SimulatedNode::mustServeClients).toList();
        sendBadAndGood(phase, clients, senders);
        for (Runnable comeBack : draws.shuffled(returns)) {
            comeBack.run();
            sendBadAndGood(phase, clients, senders);
        }
    }

    private boolean canServe(List<SimulatedNode> nodes) {
        Membership members = log.history().current();
        var voters =
                members.votersAmong(nodes.stream().map(SimulatedNode::member).toList());
        return members.isPhase1Quorum(voters)
                && members.isPhase2Quorum(voters)
                && nodes.stream().anyMatch(node -> node.mustServeClients() && members.isVoter(node.member()));
    }

    /** Returns the step that ends the absence. */
    private Runnable takeAway(SimulatedNode node, List<SimulatedNode> isolated) {
        switch (draws.random().nextInt(5)) {
            case 0 -> node.crash(draws.oneIn(2));
            case 1 -> node.leaveAndClose(() -> {});
            case 2 -> {
                node.pause(PAUSE_MICROS);
                return node::resume;
            }
            case 3 -> {
                isolated.add(node);
                return () -> {};
            }
            default -> {
                node.crash(true);
                return () -> replaceDiskOrStart(node);
            }
        }
        return node::start;
    }

    private void replaceDiskOrStart(SimulatedNode node) {
        if (log.canLose(node)) {
            node.reinstall();
        } else {
            node.start();
        }
    }

    private void sendBadAndGood(ExtraPhase phase, SimulatedClients<?, ?> clients, List<SimulatedNode> senders) {
        for (int round = draws.random().nextInt(2, 8);
                round > 0 && !log.recorder().hasViolation();
                round--) {
            for (int bad = draws.random().nextInt(1, 4); bad > 0; bad--) {
                clients.submitExtra(draws.oneOf(senders), BAD_BYTES, _ -> {});
            }
            phase.run(draws.logUniform(1, timeoutMillis(1) / 2));
            awaitGoodCommand(phase, clients, draws.oneOf(senders));
        }
    }

    /** A caller's own timeout can be shorter than an election, so it tries again. */
    private void awaitGoodCommand(ExtraPhase phase, SimulatedClients<?, ?> clients, SimulatedNode sender) {
        isGoodApplied = false;
        boolean isInTime = phase.await(timeoutMillis(ANSWER_TIMEOUTS), () -> {
            if (!isGoodOpen && !isGoodApplied) {
                isGoodOpen = true;
                clients.submitExtra(sender, 0, isApplied -> {
                    isGoodOpen = false;
                    isGoodApplied = isApplied;
                });
            }
            return isGoodApplied || isTinyWitnessFull();
        });
        if (!isInTime && !log.recorder().hasViolation()) {
            List<String> failures = log.nodes().stream()
                    .filter(node -> node.isUp() && node.process().failure() != null)
                    .map(node -> node.id() + ": " + node.process().failure().describe())
                    .toList();
            log.reportViolation(
                    "MinorityStopsNothing", "no good command of " + sender.id() + " completes; " + failures);
        }
    }

    /** A witness keeps the log for an absent voter, and pauses all writes at its limit. */
    private boolean isTinyWitnessFull() {
        return log.config().hasTinyWitness()
                && log.nodes().stream()
                        .anyMatch(node -> node.isUp() && node.process().isWitnessFull());
    }

    private long timeoutMillis(int timeouts) {
        return timeouts * log.config().electionTimeoutMaxMillis();
    }
}
