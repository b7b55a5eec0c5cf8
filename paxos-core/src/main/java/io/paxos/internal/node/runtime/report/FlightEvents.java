// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime.report;

import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.SnapshotId;
import jdk.jfr.Category;
import jdk.jfr.DataAmount;
import jdk.jfr.Event;
import jdk.jfr.FlightRecorder;
import jdk.jfr.Label;
import jdk.jfr.Name;
import jdk.jfr.StackTrace;
import jdk.jfr.Threshold;
import jdk.jfr.Timespan;
import org.jspecify.annotations.Nullable;

/**
 * Emits the events for the JDK Flight Recorder. The event classes load only after the recorder has started, because
 * loading them initializes parts of the recorder and delays the node's start.
 */
public record FlightEvents(String node) {

    /** False in a runtime image that was linked without the recorder. */
    private static final boolean RECORDER_PRESENT =
            ModuleLayer.boot().findModule("jdk.jfr").isPresent();

    private static boolean isRecorderStarted() {
        return RECORDER_PRESENT && FlightRecorder.isInitialized();
    }

    public @Nullable ForceEvent beginForce() {
        if (!isRecorderStarted()) {
            return null;
        }
        ForceEvent event = new ForceEvent();
        event.node = node;
        event.begin();
        return event;
    }

    public @Nullable SnapshotEvent beginSnapshot() {
        if (!isRecorderStarted()) {
            return null;
        }
        SnapshotEvent event = new SnapshotEvent();
        event.node = node;
        event.begin();
        return event;
    }

    void emitElection(Ballot leader, long leaderlessNanos) {
        if (isRecorderStarted()) {
            ElectionEvent event = new ElectionEvent();
            event.node = node;
            event.leader = leader.owner().node().toString();
            event.ballot = leader.toString();
            event.leaderless = leaderlessNanos;
            event.commit();
        }
    }

    void emitApplyStall(long stalledMillis, String activity) {
        if (isRecorderStarted()) {
            ApplyStallEvent event = new ApplyStallEvent();
            event.node = node;
            event.stalled = stalledMillis;
            event.activity = activity;
            event.commit();
        }
    }

    @Category("Paxos")
    @StackTrace(false)
    abstract static class NodeEvent extends Event {
        @Label("Node")
        String node = "";
    }

    @Name("paxos.Force")
    @Label("Forced Write")
    @Threshold("10 ms")
    public static final class ForceEvent extends NodeEvent {
        @Label("Size of Values")
        @DataAmount
        long bytes;

        public void finish(long valueBytes) {
            bytes = valueBytes;
            commit();
        }
    }

    @Name("paxos.Snapshot")
    @Label("Snapshot Written")
    public static final class SnapshotEvent extends NodeEvent {
        @Label("Slot")
        long slot;

        @Label("Size")
        @DataAmount
        long bytes;

        public void finish(SnapshotId id) {
            slot = id.slot();
            bytes = id.bytes();
            commit();
        }
    }

    @Name("paxos.Election")
    @Label("Election")
    static final class ElectionEvent extends NodeEvent {
        @Label("Leader")
        String leader = "";

        @Label("Ballot")
        String ballot = "";

        @Label("Time Without a Known Leader")
        @Timespan
        long leaderless;
    }

    /**
     * Emitted repeatedly during a stall. One event for the whole stall would never be recorded if the stall never ends.
     */
    @Name("paxos.ApplyStall")
    @Label("State Machine Stalled")
    static final class ApplyStallEvent extends NodeEvent {
        @Label("Stalled For")
        @Timespan(Timespan.MILLISECONDS)
        long stalled;

        @Label("Activity")
        String activity = "";
    }
}
