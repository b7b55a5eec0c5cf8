// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.member;

import io.paxos.internal.message.Message;
import io.paxos.internal.message.MessageFrame;
import io.paxos.internal.model.Founding;
import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.internal.node.driver.DriverPorts;
import io.paxos.internal.node.driver.FrameSender;
import io.paxos.internal.node.driver.PauseAwareClock;
import io.paxos.internal.protocol.Timing;
import io.paxos.model.FoundingId;
import io.paxos.model.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Keeps a cluster's only voter from leading while it knows a <em>rival</em>: a node with the same cluster name and
 * another {@link Founding}. Rivals arise if one backup is restored on several machines, or if nodes began alone. Each
 * would accept writes that the others never see.
 *
 * <p>Such nodes have no reason to exchange frames. The only voter therefore asks each configured non-member for its
 * founding, with a message that every release answers. After its start, it briefly waits for the answers. The Netty
 * transport admits no rival, and reports each one that it refuses instead.
 *
 * <p>The node keeps running, so that a rival that starts later meets it too. A configured rival counts until it returns
 * without its founding, because its silence may be a partition. Any other rival counts while it connects.
 *
 * <p>Used only by the driver's thread.
 */
public final class RivalClusters {

    /** The outcome of a command. The node's health adds the details. */
    public static final CommandOutcome REFUSED = new CommandOutcome.Refused(
            CommandOutcome.Reason.NO_LEADER, "this node has met a rival cluster; the command never left it");

    /** Minimum wait for the first answers. It includes opening the connections. */
    private static final long FIRST_ANSWERS_MILLIS_MIN = 1_000;

    /** How long a silent rival counts if the configuration does not name it, in multiples of the first wait. */
    private static final int SILENT_WAITS_MAX = 10;

    private final PauseAwareClock clock;
    private final FrameSender outbox;
    private final DriverPorts ports;
    private final KnownMembers members;
    private final long askIntervalMillis;
    private final long firstAnswersMillis;
    private final Set<NodeId> configured;

    /** The configured nodes that have not sent a frame, until the first wait ends. */
    private final Set<NodeId> awaited;

    /** The rivals, each with the time of its last frame. */
    private final Map<NodeId, Long> rivals = new TreeMap<>();

    private long waitEndMillis = Long.MAX_VALUE;
    private long askAtMillis = Long.MIN_VALUE;

    RivalClusters(PauseAwareClock clock, FrameSender outbox, DriverPorts ports, KnownMembers members, Timing timing) {
        this.clock = clock;
        this.outbox = outbox;
        this.ports = ports;
        this.members = members;
        this.askIntervalMillis = timing.heartbeatMillis();
        this.firstAnswersMillis = Math.max(FIRST_ANSWERS_MILLIS_MIN, timing.electionTimeoutMaxMillis());
        this.configured = new TreeSet<>(ports.peers().configuredNodes());
        this.awaited = new TreeSet<>(configured);
    }

    /** Inspects a frame of another node, whether it reaches the core or not. */
    public void onFrame(MessageFrame frame) {
        Founding own = outbox.founding();
        if (own == null || !members.isOnlyVoter() || frame.group() != 0) {
            return;
        }
        onContact(
                frame.sender().node(),
                !frame.founding().isNone() && !frame.founding().equals(own.id()));
    }

    private void onContact(NodeId sender, boolean hasOtherFounding) {
        awaited.remove(sender);
        if (!hasOtherFounding || members.wasListedSinceChanges(sender)) {
            rivals.remove(sender);
        } else if (rivals.put(sender, clock.iterationMillis()) == null && rivals.size() == 1) {
            ports.peers().onRivalFound(describe(known(), "member"));
        }
    }

    /** Asks the configured non-members, and ends the first wait. */
    public void onTime() {
        long nowMillis = clock.iterationMillis();
        Founding own = outbox.founding();
        if (own == null || nowMillis < askAtMillis) {
            return;
        }
        askAtMillis = nowMillis + askIntervalMillis;
        waitEndMillis = Math.min(waitEndMillis, nowMillis + firstAnswersMillis);
        Set<NodeId> refused = ports.peers().takeOtherFoundings(); // Old reports must not count after a shrink.
        if (!members.isOnlyVoter()) {
            awaited.clear();
            rivals.clear();
            return;
        }
        refused.forEach(node -> onContact(node, true));
        awaited.removeIf(node -> nowMillis >= waitEndMillis || members.isListed(node));
        rivals.entrySet()
                .removeIf(rival -> !configured.contains(rival.getKey())
                        && nowMillis - rival.getValue() > SILENT_WAITS_MAX * firstAnswersMillis);
        for (NodeId node : configured) {
            if (!members.isListed(node) && ports.isReachable(node)) {
                // A voter ignores a non-member that claims a founding, unless membership changes are enabled.
                outbox.send(node, new Message.FollowRequest(FoundingId.NONE));
            }
        }
    }

    /** Whether this node knows no rival, and waits for no first answer. */
    boolean permitLeading() {
        return rivals.isEmpty() && (waitEndMillis == Long.MAX_VALUE || awaited.isEmpty());
    }

    public boolean isAnyKnown() {
        return !rivals.isEmpty();
    }

    /** Returns the known rivals, in order. */
    List<NodeId> known() {
        return rivals.isEmpty() ? List.of() : List.copyOf(rivals.keySet());
    }

    static String describe(List<NodeId> rivals, String command) {
        return "this node is its cluster's only voter, and " + rivals
                + " belong to another cluster of the same name, so it refuses commands. If this node has lost"
                + " its directory, move the new one away, and join the others. If they belong to another environment,"
                + " correct the lists of peers. If the nodes were restored separately, or began alone, keep one: start"
                + " the others empty with --join or join(true), and run `" + command + " add`";
    }
}
