// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.world;

import io.paxos.internal.message.Skip;
import io.paxos.internal.node.failure.FailurePolicy;
import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.model.Entry;

/** Deploys builds of the state machine on one log, also faulty ones, and judges them. The defaults do nothing. */
public interface Upgrades {
    Upgrades NONE = new Upgrades() {};

    /** Returns the release of a process that starts, or 0 if the run has no upgrades. */
    default int install(SimulatedNode node) {
        return 0;
    }

    default int automaticReleaseMax() {
        return 0;
    }

    /** Returns whether the run deploys releases, so that the nodes must exchange their reports. */
    default boolean changesReleases() {
        return false;
    }

    /** Returns the release that a command needs, before it enters the log. */
    default int requiredRelease(byte[] command) {
        return 0;
    }

    /** Returns whether {@link #onEntry} can throw. */
    default boolean hasFaultyBuilds() {
        return false;
    }

    /** Precedes the state machine, and throws if the build is faulty. */
    default void onEntry(SimulatedNode node, int release, Entry entry) {}

    /** Precedes the report that a node has replaced its state, possibly by an older one. */
    default void beforeRestore(SimulatedNode node) {}

    /** Receives the agreed release of a node that has applied slots. */
    default void onApplied(int agreedRelease) {}

    /** Reports that the node has stopped, because its release is older than the agreed one. */
    default void onTooOld(SimulatedNode node) {}

    /** Returns the setting of the process that {@link #install} has just seen. */
    default FailurePolicy failurePolicy(SimulatedNode node) {
        return FailurePolicy.STOP;
    }

    /**
     * Reports that the node stops, because its state machine has thrown. Returns whether a faulty build explains it.
     */
    default boolean onApplyFailed(SimulatedNode node) {
        return false;
    }

    /** Reports that the node has stored a skip. */
    default void onSkipped(SimulatedNode node, Skip skip) {}
}
