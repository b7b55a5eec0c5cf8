// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import io.paxos.internal.message.Skip;
import io.paxos.internal.node.failure.FailurePolicy;
import io.paxos.internal.simulation.Simulator;
import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.internal.simulation.world.Upgrades;
import io.paxos.model.Entry;

/** Combines {@link RollingUpgrades} with {@link FaultyBuilds}. The old library stops at each exception. */
record FaultyUpgrades(Upgrades releases, Upgrades builds) implements Upgrades {

    static Simulator<?, ?, ?> ofOneLog(Simulator<?, ?, ?> simulation) {
        return FaultyBuilds.judged(simulation)
                .withUpgrades(log -> new FaultyUpgrades(RollingUpgrades.of(log), FaultyBuilds.of(log)));
    }

    @Override
    public int install(SimulatedNode node) {
        builds.install(node);
        return releases.install(node);
    }

    @Override
    public boolean changesReleases() {
        return releases.changesReleases();
    }

    @Override
    public int automaticReleaseMax() {
        return releases.automaticReleaseMax();
    }

    @Override
    public int requiredRelease(byte[] command) {
        return releases.requiredRelease(command);
    }

    @Override
    public boolean hasFaultyBuilds() {
        return true;
    }

    @Override
    public void onEntry(SimulatedNode node, int release, Entry entry) {
        releases.onEntry(node, release, entry);
        builds.onEntry(node, release, entry);
    }

    @Override
    public void beforeRestore(SimulatedNode node) {
        builds.beforeRestore(node);
    }

    @Override
    public void onApplied(int agreedRelease) {
        releases.onApplied(agreedRelease);
    }

    @Override
    public void onTooOld(SimulatedNode node) {
        releases.onTooOld(node);
    }

    @Override
    public FailurePolicy failurePolicy(SimulatedNode node) {
        return builds.failurePolicy(node);
    }

    @Override
    public boolean onApplyFailed(SimulatedNode node) {
        return builds.onApplyFailed(node);
    }

    @Override
    public void onSkipped(SimulatedNode node, Skip skip) {
        builds.onSkipped(node, skip);
    }
}
