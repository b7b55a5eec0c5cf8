// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver;

import io.paxos.internal.base.AllowedRange;
import io.paxos.internal.node.driver.member.PreferredLeaders;
import io.paxos.internal.node.driver.read.LogRetention;
import io.paxos.internal.node.driver.state.SnapshotOptions;
import io.paxos.internal.node.failure.FailurePolicy;
import io.paxos.internal.protocol.LeaseTerms;
import io.paxos.internal.protocol.ProtocolLimits;
import io.paxos.internal.protocol.Timing;

/**
 * The configuration of a driver.
 *
 * @param timing the core's intervals and timeouts
 * @param limits the core's size limits
 * @param retryMillis initial delay before a session resends its oldest unapplied command; doubles, with jitter
 * @param retryMillisMax upper bound of that delay
 * @param applyBacklogBytesMax maximum size of the chosen values that wait for the state machine
 * @param journalBacklogBytesMax maximum size of the records that wait for an fsync; above it, frames with values are
 *     dropped or deferred, and a leader proposes no new slots
 * @param disk the timeouts for a slow disk
 * @param snapshots the settings for taking and transferring snapshots
 * @param leases the core's lease durations
 * @param preferredLeaders the nodes that should lead
 * @param retention the log to keep for readers
 * @param automaticReleaseMax up to which release the agreed release rises by itself, or 0
 * @param failurePolicy what happens when the state machine throws
 */
public record DriverOptions(
        Timing timing,
        ProtocolLimits limits,
        long retryMillis,
        long retryMillisMax,
        long applyBacklogBytesMax,
        long journalBacklogBytesMax,
        DiskTimeouts disk,
        SnapshotOptions snapshots,
        LeaseTerms leases,
        PreferredLeaders preferredLeaders,
        LogRetention retention,
        int automaticReleaseMax,
        FailurePolicy failurePolicy) {

    public DriverOptions {
        AllowedRange.require("retryMillis", retryMillis, 1, 3_600_000);
        AllowedRange.require("retryMillisMax", retryMillisMax, retryMillis, 3_600_000);
        AllowedRange.require("applyBacklogBytesMax", applyBacklogBytesMax, 1, 1L << 40);
        AllowedRange.require("journalBacklogBytesMax", journalBacklogBytesMax, 1, 1L << 40);
        AllowedRange.require("automaticReleaseMax", automaticReleaseMax, 0, Integer.MAX_VALUE);
    }

    /** Derives the retry delays and the disk timeouts from the timing. */
    public static DriverOptions of(
            Timing timing,
            ProtocolLimits limits,
            long applyBacklogBytesMax,
            long journalBacklogBytesMax,
            long stopAfterMillis) {
        return of(
                timing, limits, applyBacklogBytesMax, journalBacklogBytesMax, DiskTimeouts.of(timing, stopAfterMillis));
    }

    /** Derives the retry delays from the timing: one election timeout at first, and eight at most. */
    public static DriverOptions of(
            Timing timing,
            ProtocolLimits limits,
            long applyBacklogBytesMax,
            long journalBacklogBytesMax,
            DiskTimeouts disk) {
        long retryMillis = Math.min(3_600_000, timing.electionTimeoutMaxMillis());
        return new DriverOptions(
                timing,
                limits,
                retryMillis,
                Math.min(3_600_000, 8 * retryMillis),
                applyBacklogBytesMax,
                journalBacklogBytesMax,
                disk,
                SnapshotOptions.DEFAULT,
                LeaseTerms.OFF,
                PreferredLeaders.NONE,
                LogRetention.DEFAULT,
                0,
                FailurePolicy.STOP);
    }

    /** Returns a copy with other snapshot options. */
    public DriverOptions with(SnapshotOptions other) {
        return copy(other, leases, preferredLeaders, retention, automaticReleaseMax, failurePolicy);
    }

    public DriverOptions withAutomaticReleaseMax(int release) {
        return copy(snapshots, leases, preferredLeaders, retention, release, failurePolicy);
    }

    /** Returns a copy with other lease durations, another retention and other preferred leaders. */
    public DriverOptions with(LeaseTerms otherLeases, LogRetention otherRetention, PreferredLeaders otherLeaders) {
        return copy(snapshots, otherLeases, otherLeaders, otherRetention, automaticReleaseMax, failurePolicy);
    }

    public DriverOptions with(FailurePolicy other) {
        return copy(snapshots, leases, preferredLeaders, retention, automaticReleaseMax, other);
    }

    private DriverOptions copy(
            SnapshotOptions newSnapshots,
            LeaseTerms newLeases,
            PreferredLeaders newLeaders,
            LogRetention newRetention,
            int newReleaseMax,
            FailurePolicy newPolicy) {
        return new DriverOptions(
                timing,
                limits,
                retryMillis,
                retryMillisMax,
                applyBacklogBytesMax,
                journalBacklogBytesMax,
                disk,
                newSnapshots,
                newLeases,
                newLeaders,
                newRetention,
                newReleaseMax,
                newPolicy);
    }
}
