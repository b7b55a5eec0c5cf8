// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import io.paxos.internal.model.GroupName;
import io.paxos.internal.simulation.FaultClass;
import io.paxos.internal.simulation.Simulator;
import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.internal.simulation.node.SimulatedProcess;
import io.paxos.internal.simulation.world.SimulatedCluster;
import io.paxos.internal.simulation.world.Upgrades;
import io.paxos.model.Entry;
import io.paxos.model.NodeId;
import io.paxos.model.Position;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * Upgrades one log to release 4 while the faults last, with rollbacks and confirmations at random. A third of the
 * commands need a release above 1. Half of the runs set no maximum.
 *
 * <ul>
 *   <li>{@code KnownCommandsOnly}: no replica applies a command above its own release. Nor does it apply one
 *       above the agreed release.
 *   <li>{@code OneAgreedRelease}: all replicas see the same agreed release at a position, and it never falls.
 *   <li>{@code ReleaseIsHeld}: it exceeds the maximum, or else the release of all commands, only after a
 *       confirmation.
 *   <li>{@code RiseWaitsForAll}: with fixed members, it reaches no release that a member has never run.
 * </ul>
 */
final class RollingUpgrades implements Upgrades {
    private static final int NEWEST = 4;
    private static final int STEPS = 24;

    private final SimulatedCluster log;
    private final SplittableRandom random;
    private final int automaticMax;
    private final long endMicros;

    private final Map<NodeId, Integer> running = new HashMap<>();
    private final Map<NodeId, Integer> highestRun = new HashMap<>();
    private final Map<ByteBuffer, Integer> required = new HashMap<>();
    private final TreeMap<Position, Integer> agreedAt = new TreeMap<>();
    private int agreed = 1;
    private int confirmed = 1;
    private int highestRequired = 1;

    private RollingUpgrades(SimulatedCluster log) {
        this.log = log;
        this.random = log.scheduler().independentRandom("upgrades of " + log.name());
        this.automaticMax = List.of(1, 2, Integer.MAX_VALUE, 0, 0, 0)
                .get(log.scheduler().independentRandom("automatic release").nextInt(6));
        this.endMicros = log.config().faultPhaseMicros();
        log.scheduler().after(endMicros / STEPS, this::step);
    }

    static Simulator<?, ?, ?> ofOneLog(Simulator<?, ?, ?> simulation) {
        return simulation.withUpgrades(RollingUpgrades::of);
    }

    static Upgrades of(SimulatedCluster log) {
        Upgrades afterRestore = new Upgrades() {
            @Override
            public int install(SimulatedNode node) {
                return NEWEST;
            }
        };
        return log.name().equals(SimulatedCluster.NAME) ? new RollingUpgrades(log) : afterRestore;
    }

    /** The placement has no release. */
    static Simulator<?, ?, ?> ofGroups(Simulator<?, ?, ?> simulation) {
        return simulation.withUpgrades(log ->
                GroupName.parse(log.name()).map(GroupName::group).orElse(0) > 0 ? new RollingUpgrades(log) : NONE);
    }

    private boolean hasEnded() {
        return log.nowMicros() >= endMicros;
    }

    /** Returns the release that the operator deploys now. */
    private int wanted() {
        return (int) Math.min(NEWEST, 1 + (NEWEST + 1) * log.nowMicros() / endMicros);
    }

    private boolean isDueForUpgrade(NodeId node) {
        return running.get(node) < wanted();
    }

    private void step() {
        List<SimulatedNode> up =
                log.nodes().stream().filter(SimulatedNode::isUp).toList();
        List<SimulatedNode> old = up.stream()
                .filter(node -> !node.isWitness() && isDueForUpgrade(node.id()))
                .toList();
        if (!old.isEmpty()) {
            (hasEnded() ? old : List.of(old.get(random.nextInt(old.size())))).forEach(this::restart);
        } else if (!up.isEmpty() && !hasEnded() && random.nextInt(6) == 0) {
            restart(up.get(random.nextInt(up.size())));
        }
        SimulatedProcess asked =
                up.isEmpty() ? null : up.get(random.nextInt(up.size())).process();
        if (asked != null && (hasEnded() || random.nextBoolean())) {
            int release = hasEnded() ? NEWEST : 2 + random.nextInt(NEWEST - 1);
            asked.enqueue(driver -> {
                if (driver.agreement().confirm(release, false) == null) {
                    confirmed = Math.max(confirmed, release);
                }
            });
        }
        if (agreed < NEWEST) {
            log.scheduler().after(endMicros / STEPS, this::step);
        }
    }

    /** A host starts its replica again by itself. */
    private void restart(SimulatedNode node) {
        if (node.isReplica()) {
            node.process().fail("the operator deploys another release", true);
        } else {
            node.close();
            node.start();
        }
    }

    @Override
    public int install(SimulatedNode node) {
        if (node.isWitness()) {
            return 0;
        }
        int release = hasEnded() || random.nextInt(6) > 0 ? wanted() : 1 + random.nextInt(wanted());
        if (node.isReplica()) { // A simulated host has no operator for a refused start.
            release = log.firstSlot() > 1 ? wanted() : Math.max(release, agreed);
        }
        running.put(node.id(), release);
        highestRun.merge(node.id(), release, Math::max);
        return release;
    }

    @Override
    public boolean changesReleases() {
        return true;
    }

    @Override
    public int automaticReleaseMax() {
        return automaticMax;
    }

    @Override
    public int requiredRelease(byte[] command) {
        int release = required.computeIfAbsent(
                ByteBuffer.wrap(command.clone()),
                key -> hasEnded() || random.nextInt(3) > 0 ? 1 : 1 + random.nextInt(wanted()));
        highestRequired = Math.max(highestRequired, release);
        return release;
    }

    @Override
    public void onEntry(SimulatedNode node, int release, Entry entry) {
        int seen = entry.agreedRelease();
        int needed = required.getOrDefault(ByteBuffer.wrap(entry.command()), 1);
        String where =
                node.id() + " of release " + release + " sees the agreed release " + seen + " at " + entry.position();
        boolean isKnown = needed <= seen && seen <= release;
        require(isKnown, "KnownCommandsOnly", where + ", for a command of release " + needed);
        var before = agreedAt.floorEntry(entry.position());
        var after = agreedAt.ceilingEntry(entry.position());
        require(
                (before == null || before.getValue() <= seen) && (after == null || after.getValue() >= seen),
                "OneAgreedRelease",
                where + ", between " + before + " and " + after);
        agreedAt.put(entry.position(), seen);
    }

    @Override
    public void onApplied(int agreedRelease) {
        if (agreedRelease <= agreed) {
            return;
        }
        agreed = agreedRelease;
        if (!log.nodes().get(0).isReplica()) { // A group also follows its parent and the other groups.
            int allowed = automaticMax > 0 ? automaticMax : highestRequired;
            require(agreed <= Math.max(allowed, confirmed), "ReleaseIsHeld", agreed + " is not confirmed");
            for (SimulatedNode node :
                    log.config().has(FaultClass.MEMBERSHIP) ? List.<SimulatedNode>of() : log.liveMembers()) {
                boolean hasRun = node.isWitness() || highestRun.getOrDefault(node.id(), 0) >= agreed;
                require(hasRun, "RiseWaitsForAll", node.id() + " has never run release " + agreed);
            }
        }
    }

    @Override
    public void onTooOld(SimulatedNode node) {
        node.start();
    }

    private void require(boolean holds, String property, String explanation) {
        if (!holds) {
            log.recorder().reportViolation(property, explanation);
        }
    }
}
