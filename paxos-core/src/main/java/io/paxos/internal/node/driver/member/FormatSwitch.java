// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.member;

import io.paxos.internal.message.FrameFormat;
import io.paxos.internal.model.Batch;
import io.paxos.internal.node.driver.ApplyFeed;
import io.paxos.internal.node.driver.DriverPorts;
import io.paxos.internal.node.driver.EffectExecutor;
import io.paxos.internal.node.driver.LeaderMonitor;
import io.paxos.internal.node.driver.command.NodeSession;
import io.paxos.internal.protocol.Replica;
import io.paxos.model.NodeId;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a leader switches its log to the formats of version 0.7. The <em>switch</em> is the first slot whose
 * batch has {@link Batch#NEW_FORMATS_LEVEL}. It needs no slot of its own, and already holds for the commands of that
 * slot. Used only by the driver's thread.
 *
 * <pre>
 *   one log, or the placement ── every member is known to run this version ──▶ switched
 *   a group ──────────────────── the placement has switched, and the group has its next slot ──▶ switched
 * </pre>
 *
 * <p>Every host is a member of the placement. So a group waits for all hosts, to any of which its replicas may move.
 *
 * <p>Safety never depends on this class, because an older replica stops at the switch. A wrong decision would stop that
 * replica, and end the rollback too early.
 */
public final class FormatSwitch {
    private final Replica replica;
    private final EffectExecutor core;
    private final LeaderMonitor leaderMonitor;
    private final ApplyFeed feed;
    private final NodeSession session;
    private final DriverPorts ports;
    private final KnownMembers members;
    private final MemberSettings settings;

    private BooleanSupplier isApplied = () -> false;

    /** Null unless this node is the replica of a group. */
    private @Nullable BooleanSupplier hasPlacementSwitched;

    private boolean isReported;

    FormatSwitch(
            Replica replica,
            EffectExecutor core,
            LeaderMonitor leaderMonitor,
            ApplyFeed feed,
            NodeSession session,
            DriverPorts ports,
            KnownMembers members,
            MemberSettings settings) {
        this.replica = replica;
        this.core = core;
        this.leaderMonitor = leaderMonitor;
        this.feed = feed;
        this.session = session;
        this.ports = ports;
        this.members = members;
        this.settings = settings;
    }

    /**
     * Call this before the first iteration.
     *
     * @param ofLog returns whether this node has applied the switch
     * @param ofPlacement returns the same for the host's placement; null unless this node is the replica of a group
     */
    public void connect(BooleanSupplier ofLog, @Nullable BooleanSupplier ofPlacement) {
        isApplied = ofLog;
        hasPlacementSwitched = ofPlacement;
        core.setFeatureLevelSource(() -> isApplied.getAsBoolean() || maySwitch() ? Batch.NEW_FORMATS_LEVEL : 0);
    }

    private boolean maySwitch() {
        if (hasPlacementSwitched != null) {
            return hasPlacementSwitched.getAsBoolean();
        }
        List<NodeId> others = members.others();
        for (int i = 0; i < others.size(); i++) { // Each step of a mixed cluster passes here.
            if (!runsThisVersion(others.get(i))) {
                return false;
            }
        }
        return true;
    }

    /**
     * The version of a connection alone proves too little. An unreachable member may have been rolled back since, and a
     * custom transport may state its own version for each peer. But a new log has no reports yet, and no rollback.
     */
    private boolean runsThisVersion(NodeId node) {
        return ports.frameVersion(node) >= FrameFormat.NEW_FORMATS_VERSION
                && (feed.knownChosen() == 0 || (ports.isReachable(node) && !settings.mayBeOlder(node)));
    }

    /** Returns whether this node leads a log that must switch even without a command. */
    boolean isPending() {
        return hasPlacementSwitched == null && leaderMonitor.isSelfLeading() && !isApplied.getAsBoolean();
    }

    /** Gives an idle log the slot for its switch, and reports the switch. */
    void endIteration() {
        if (!isReported && hasPlacementSwitched == null && isApplied.getAsBoolean()) {
            isReported = true;
            ports.onFormatsSwitched();
        }
        boolean isIdle = feed.applied() == feed.knownChosen();
        if (isPending() && isIdle && replica.isRecoveredLeader() && core.proposesNewFormats()) {
            session.submitTick();
        }
    }
}
