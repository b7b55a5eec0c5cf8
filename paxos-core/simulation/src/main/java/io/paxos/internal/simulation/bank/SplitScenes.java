// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.bank;

import io.paxos.internal.base.GroupRange;
import io.paxos.internal.host.placement.GroupRecord;
import io.paxos.internal.host.placement.Placement;
import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.internal.simulation.FaultClass;
import io.paxos.internal.simulation.fault.FaultScheduler;
import io.paxos.internal.simulation.host.HostCluster;
import io.paxos.internal.simulation.host.HostOperator;
import io.paxos.internal.simulation.host.HostRun;
import io.paxos.internal.simulation.host.SimulatedGroup;
import io.paxos.internal.simulation.host.SimulatedHost;
import io.paxos.internal.simulation.host.SimulatedHostProcess;
import io.paxos.internal.simulation.node.SimulatedProcess;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Adds splits to a {@link HostRun}: operators who split, cancel and restore, crashes at the steps of a split, and the
 * {@link KeyedClients}. After the faults, it checks three properties:
 *
 * <ul>
 *   <li>{@code SplitsSucceed}: a further split succeeds, and all keys answer afterwards.
 *   <li>{@code GroupsFollowTheirRanges}: each replica has the range that the placement has decided.
 *   <li>{@code GroupsHoldTheirKeys}: each replica has the whole state of its keys, and none of other keys.
 * </ul>
 */
public final class SplitScenes {

    private static final int CHILDREN_MAX = 3;
    private static final int SETTLE_ELECTION_TIMEOUTS = 40;

    private final HostCluster cluster;
    private final KeyHistories histories;
    private final KeyedClients clients;
    private final @Nullable ExchangeScenes exchange;
    private final FaultScheduler faults;
    private final SplittableRandom random;
    private final SplittableRandom lateSteps;
    private final HostOperator operator;
    private final long timeoutMillis;

    public SplitScenes(HostCluster cluster, KeyHistories histories, HostOperator operator) {
        this.cluster = cluster;
        this.histories = histories;
        this.operator = operator;
        this.clients = new KeyedClients(cluster, histories);
        this.exchange = histories.hasExchange() ? new ExchangeScenes(cluster, histories, clients) : null;
        this.faults = new FaultScheduler(cluster.placementGroup());
        this.random = faults.random();
        this.lateSteps = cluster.scheduler().independentRandom("late range steps");
        this.timeoutMillis = cluster.config().electionTimeoutMaxMillis();
    }

    public void begin() {
        clients.run();
        if (exchange != null) {
            exchange.run();
        }
        faults.repeat(timeoutMillis, () -> split(CHILDREN_MAX));
        if (cluster.scheduler().independentRandom("series of splits").nextInt(4) == 0) {
            int groups = cluster.settings().groups() + CHILDREN_MAX;
            faults.repeat(8 * timeoutMillis, () -> operator.plan(planner -> planner.splitUntil(groups)));
        }
        cluster.checks().addPlacementListener(this::disturbCuts);
    }

    public void endFaults() {
        faults.end();
    }

    private Placement latest() {
        return cluster.checks().latest();
    }

    /** The boundary lies at a key or just after it, so that keys move, and the edges are tested. */
    private void split(long childrenMax) {
        int hashSlot = KeyedCommand.hashSlotOf(random.nextInt(KeyedCommand.KEYS));
        int boundary = hashSlot + (random.nextInt(4) == 0 ? 1 : 0);
        latest().groups().values().stream()
                .filter(group -> cluster.checks().children() < childrenMax
                        && group.hashSlots().contains(hashSlot))
                .forEach(parent -> operator.plan(planner -> planner.splitGroup(parent.number(), boundary)));
    }

    /** A cut lasts only milliseconds, so random faults would rarely hit it. */
    private void disturbCuts(Placement previous, Placement next) {
        for (GroupRecord parent : next.groups().values()) {
            GroupRecord before = previous.groups().get(parent.number());
            if (faults.hasEnded()
                    || before == null
                    || before.lineage().version() == parent.lineage().version()) {
                continue;
            }
            if (parent.lineage().pausedCount() > 0 && before.range() != null && lateSteps.nextBoolean()) {
                repeatLate(parent, Objects.requireNonNull(before.range()));
            }
            SimulatedHost host = cluster.host(faults.oneOf(parent.target()));
            SimulatedHostProcess process = host.process();
            if (process != null && faults.oneIn(2)) {
                process.freezeAt(faults.oneIn(2) ? previous : next);
            }
            if (faults.oneIn(3)) {
                faults.runWithin(
                        timeoutMillis / 8 + 1, () -> operator.plan(planner -> planner.cancelSplit(parent.number())));
            }
            if (operator.restores() && faults.oneIn(3)) {
                int group = faults.oneOf(next.owners()).number();
                long delayMillis = faults.logUniform(1, 8 * timeoutMillis);
                faults.runWithin(delayMillis, () -> operator.plan(planner -> planner.stopGroup(group)));
            }
            if (cluster.config().has(FaultClass.POWER_LOSS) && faults.oneIn(3)) {
                faults.runWithin(timeoutMillis / 8 + 1, () -> {
                    host.placementNode().crash(random.nextBoolean());
                    host.placementNode().start();
                });
            }
        }
    }

    /** Submits the previous step after the cut, as a replica does whose command was delayed. */
    private void repeatLate(GroupRecord parent, GroupRange previous) {
        NodeId host = parent.target().get(lateSteps.nextInt(parent.target().size()));
        cluster.scheduler()
                .after(
                        lateSteps.nextLong(1, 250 * timeoutMillis),
                        () -> cluster.checks().groups().stream()
                                .filter(group -> group.group() == parent.number())
                                .map(group -> group.cluster().node(host).process())
                                .filter(replica -> replica != null && !parent.isWitness(host))
                                .forEach(replica -> replica.enqueue(driver -> driver.submitRange(previous))));
    }

    /** Splits once more, and then checks the final state. */
    public void finish(Runnable reachTargets) {
        long before = latest().groups().values().stream()
                .filter(group -> group.lineage().origin() != null && !group.isUnborn())
                .count();
        BooleanSupplier hasSplit = () -> cluster.checks().children() > before
                && latest().groups().values().stream().noneMatch(GroupRecord::isUnborn);
        for (int i = 0; i < SETTLE_ELECTION_TIMEOUTS && !cluster.await(1, hasSplit); i++) {
            split(before + 1);
        }
        cluster.require(
                hasSplit.getAsBoolean(),
                "SplitsSucceed",
                "no split succeeds: " + latest().groups().values());
        reachTargets.run();
        clients.stop();
        if (exchange != null) {
            exchange.finish(operator, reachTargets);
        }
        cluster.require(
                cluster.await(SETTLE_ELECTION_TIMEOUTS, clients::isDone), "SplitsSucceed", "a command stays open");
        requireAnswers();
        var _ = cluster.await(SETTLE_ELECTION_TIMEOUTS, () -> wrongState() == null);
        WrongState wrong = wrongState();
        if (wrong != null) {
            cluster.require(false, wrong.property, wrong.explanation);
        }
        if (!cluster.hasViolation()) {
            histories.checkSerialOrder();
        }
    }

    private void requireAnswers() {
        SimulatedHostProcess sender = cluster.firstServingHost().process();
        if (sender == null) {
            return;
        }
        List<CommandOutcome> outcomes = new ArrayList<>();
        IntStream.range(0, KeyedCommand.KEYS).forEach(key -> clients.submit(sender, key, outcomes::add));
        cluster.require(
                cluster.await(SETTLE_ELECTION_TIMEOUTS, clients::isDone)
                        && outcomes.stream().allMatch(CommandOutcome.Applied.class::isInstance),
                "SplitsSucceed",
                "after all faults, the keys answer with " + outcomes);
    }

    private record WrongState(String property, String explanation) {}

    private @Nullable WrongState wrongState() {
        for (SimulatedGroup<?, ?, ?> group : cluster.checks().groups()) {
            GroupRecord known = latest().groups().get(group.group());
            if (known == null || group.isRetired()) {
                continue;
            }
            for (NodeId host : known.fullVoters()) {
                SimulatedProcess replica = group.cluster().node(host).process();
                String subject = host + " has group " + group.group() + " with ";
                GroupRange range = replica == null ? null : replica.ranges().range();
                if (replica == null || !Objects.equals(range, known.range())) {
                    return new WrongState("GroupsFollowTheirRanges", subject + range + " instead of " + known.range());
                }
                for (int key = 0; key < KeyedCommand.KEYS; key++) {
                    boolean isOwned = known.hashSlots().contains(KeyedCommand.hashSlotOf(key));
                    int wanted = isOwned ? histories.countOf(key) : 0;
                    if (replica.keyCounts().countOf(key) != wanted && !(isOwned && histories.isRewound(key))) {
                        return new WrongState(
                                "GroupsHoldTheirKeys",
                                subject + replica.keyCounts().countOf(key) + " of " + wanted + " for key " + key);
                    }
                }
            }
        }
        return null;
    }
}
