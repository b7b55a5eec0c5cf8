// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.world;

import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.model.Entry;

/** Upgrades and rolls back the state machine of one log, and judges the agreed release. The defaults do nothing. */
public interface Upgrades {
    Upgrades NONE = new Upgrades() {};

    /** Returns the release of a process that starts, or 0 if the run has no upgrades. */
    default int install(SimulatedNode node) {
        return 0;
    }

    default int automaticReleaseMax() {
        return 0;
    }

    /** Returns the release that a command needs, before it enters the log. */
    default int requiredRelease(byte[] command) {
        return 0;
    }

    default void onEntry(SimulatedNode node, int release, Entry entry) {}

    /** Receives the agreed release of a node that has applied slots. */
    default void onApplied(int agreedRelease) {}

    /** Reports that the node has stopped, because its release is older than the agreed one. */
    default void onTooOld(SimulatedNode node) {}
}
