// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.member;

import io.paxos.internal.message.Message.Settings;
import io.paxos.internal.node.driver.DriverOptions;
import io.paxos.internal.node.driver.DriverPorts;
import io.paxos.internal.node.driver.EffectExecutor;
import io.paxos.internal.node.driver.FrameSender;
import io.paxos.internal.node.driver.PauseAwareClock;
import io.paxos.internal.node.driver.command.CommandFeeder;
import io.paxos.internal.node.driver.command.NodeSession;
import io.paxos.internal.protocol.Event;
import io.paxos.internal.protocol.MessageSizes;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Compares the {@link Settings} of the members, and adapts this node to their size limits. A node asks each member
 * until it knows the settings of that member's current process. A request carries the sender's settings too, so a
 * restarted node informs all others.
 *
 * <p>Safety never depends on a report. Without one, the leader still takes each command that a member has accepted.
 *
 * <p>Any thread may call {@link #differences} and {@link #commandLimit}. Only the driver's thread calls the others.
 */
public final class MemberSettings {
    /** Writes count as blocked after this many maximum election timeouts without a result. */
    private static final int BLOCKED_TIMEOUTS = 6;

    /** The name by which a report shows that its sender knows the new formats. Older members ignore it. */
    private static final String NEW_FORMATS = "featureLevel2";

    private final MemberId self;
    private final EffectExecutor core;
    private final PauseAwareClock clock;
    private final FrameSender outbox;
    private final NodeSession session;
    private final CommandFeeder commandFeeder;
    private final DriverPorts ports;
    private final DriverOptions options;
    private final Supplier<List<NodeId>> others;
    private final CommandLimit ownLimit;
    private final Map<NodeId, Settings> reports = new TreeMap<>();

    /** Null until {@link #declare}. */
    private @Nullable Map<String, String> own;

    private NodeId leader = NodeId.NONE;
    private long pollAtMillis = Long.MIN_VALUE;
    private int frameBytes = Integer.MAX_VALUE;

    /** The oldest unapplied command of the own session at the last poll, or 0. */
    private long oldestSequence;

    private long oldestSinceMillis;
    private boolean blocksWrites;

    private volatile List<SettingDifference> differences = List.of();
    private volatile CommandLimit commandLimit;

    MemberSettings(
            MemberId self,
            EffectExecutor core,
            PauseAwareClock clock,
            FrameSender outbox,
            NodeSession session,
            CommandFeeder commandFeeder,
            DriverPorts ports,
            DriverOptions options,
            Supplier<List<NodeId>> others) {
        this.self = self;
        this.core = core;
        this.clock = clock;
        this.outbox = outbox;
        this.session = session;
        this.commandFeeder = commandFeeder;
        this.ports = ports;
        this.options = options;
        this.others = others;
        this.ownLimit = CommandLimit.ofSlot(options.limits().batchBytesMax(), "batchBytesMax");
        this.commandLimit = ownLimit;
    }

    /** Begins the comparison with this node's values. */
    public void declare(Map<String, String> values) {
        var all = new TreeMap<>(values);
        all.put(NEW_FORMATS, "known");
        own = all;
    }

    /** Returns whether the member's current process has yet to report the new formats. False before a comparison. */
    boolean mayBeOlder(NodeId node) {
        Settings report = reports.get(node);
        return own != null && (report == null || !report.values().containsKey(NEW_FORMATS));
    }

    public List<SettingDifference> differences() {
        return differences;
    }

    /** Returns the lowest of the own limit, the leader's, and those of the connections to the members. */
    public CommandLimit commandLimit() {
        return commandLimit;
    }

    /** Returns whether a size limit has kept this node's oldest command out of the log for long. */
    boolean blocksWrites() {
        return blocksWrites && session.oldestSent() == oldestSequence;
    }

    void onSettings(NodeId sender, Settings report) {
        if (own == null) {
            return;
        }
        if (report.wantsReply()) {
            send(sender, own, false);
        }
        if (others.get().contains(sender)) {
            reports.put(sender, report);
            publish(own);
        }
    }

    void onPeerStarted(NodeId peer) {
        reports.remove(peer);
        pollAtMillis = Long.MIN_VALUE;
    }

    void onLeaderChanged(NodeId newLeader) {
        leader = newLeader;
        oldestSequence = 0;
        blocksWrites = false;
        pollAtMillis = Long.MIN_VALUE;
    }

    void endIteration(boolean isRemoved) {
        long nowMillis = clock.iterationMillis();
        Map<String, String> values = own;
        if (values == null || nowMillis < pollAtMillis) {
            return;
        }
        pollAtMillis = nowMillis + options.timing().electionTimeoutMinMillis();
        List<NodeId> members = isRemoved ? List.of() : others.get();
        reports.keySet().removeIf(node -> !members.contains(node));
        // Before the first leader, a member may not have stored the founding, and would count the frame as foreign.
        for (NodeId node : leader.isNone() ? List.<NodeId>of() : members) {
            if (!reports.containsKey(node) && ports.isReachable(node)) {
                send(node, values, true);
            }
        }
        publish(values);
        checkWrites(nowMillis);
    }

    private void send(NodeId to, Map<String, String> values, boolean wantsReply) {
        outbox.send(to, new Settings(options.limits().batchBytesMax(), values, wantsReply));
    }

    private void publish(Map<String, String> values) {
        if (reports.values().stream().allMatch(report -> report.values().equals(values))) {
            differences = List.of();
        } else {
            SortedMap<NodeId, Map<String, String>> all = new TreeMap<>(Map.of(self.node(), values));
            reports.forEach((node, report) -> all.put(node, report.values()));
            differences = SettingDifference.among(all);
        }
        Settings ofLeader = reports.get(leader);
        commandLimit = ofLeader == null
                ? adaptToFrames()
                : adaptToFrames()
                        .orLower(
                                CommandLimit.ofSlot(ofLeader.batchBytesMax(), "batchBytesMax of the leader " + leader));
    }

    /** Lets batches and pages fit into the frames of each member. Returns the limit that is left for a command. */
    private CommandLimit adaptToFrames() {
        int lowest = Integer.MAX_VALUE;
        NodeId narrowest = NodeId.NONE;
        for (NodeId node : others.get()) {
            int bytes = ports.peers().frameBytesMax(node);
            narrowest = bytes < lowest ? node : narrowest;
            lowest = Math.min(lowest, bytes);
        }
        if (lowest != frameBytes) {
            frameBytes = lowest;
            commandFeeder.limitChunksTo(MessageSizes.slotBytesIn(lowest));
            core.stepAndDrain(new Event.FrameLimitChanged(lowest));
        }
        int slotBytes = MessageSizes.slotBytesIn(lowest);
        return slotBytes < options.limits().batchBytesMax()
                ? CommandLimit.ofSlot(slotBytes, "frameBytesMax of " + narrowest)
                : ownLimit;
    }

    private void checkWrites(long nowMillis) {
        long oldest = leader.isNone() ? 0 : session.oldestSent();
        if (oldest != oldestSequence || clock.wasPaused()) {
            oldestSequence = oldest;
            oldestSinceMillis = nowMillis;
        }
        long timeoutMillis = options.timing().electionTimeoutMaxMillis();
        blocksWrites = oldest != 0
                && nowMillis - oldestSinceMillis >= BLOCKED_TIMEOUTS * timeoutMillis
                && ports.peers().dropsLargeFrames();
    }
}
