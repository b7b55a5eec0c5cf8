// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

/** Counts the outcomes of the snapshots in a run. */
final class SnapshotCounters {
    long installed;

    /** The installed snapshots whose state was built during the transfer. */
    long prepared;

    /** Snapshots that were obsolete when the node tried to store or install them. */
    long obsoleteSnapshots;

    long resumedAfterRestart;
    long storeFailures;
    long damagedSnapshots;

    /** Starts that left the verification of old segments to the background, because snapshots cover them. */
    long deferredVerifications;
}
