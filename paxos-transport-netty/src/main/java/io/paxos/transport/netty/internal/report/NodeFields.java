// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.report;

import io.paxos.MemberStatus;
import io.paxos.MembershipStatus;
import io.paxos.Metric;
import io.paxos.NodeStatus;
import io.paxos.PaxosNode;
import io.paxos.internal.base.LibraryVersion;
import io.paxos.internal.facade.NodeCounts;
import io.paxos.internal.facade.RunningServers;
import io.paxos.internal.facade.node.CheckedConfiguration;
import io.paxos.internal.facade.node.DetailedStatus;
import io.paxos.internal.facade.node.JournalFinding;
import io.paxos.internal.facade.node.LearnerStatus;
import io.paxos.internal.facade.node.SnapshotProgress;
import io.paxos.internal.transport.RestartHazard;
import io.paxos.internal.transport.TransportExtensions;
import io.paxos.model.NodeId;
import io.paxos.transport.Transport;
import io.paxos.transport.netty.NettyTransport;
import io.paxos.transport.netty.internal.member.ConnectionSecurity;
import io.paxos.transport.netty.internal.member.NettyExtensions;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Writes the fields that describe any node. Their names are a promise to operators. */
public final class NodeFields {

    static final String RESTART_HAZARDS = "restart_hazards";

    private static final int DAMAGE_SHOWN_MAX = 16;

    private NodeFields() {}

    /**
     * Returns all fields of a node.
     *
     * @param node null while the node starts
     */
    public static InfoWriter of(@Nullable PaxosNode node, ServerHealth health) {
        if (node == null) {
            InfoWriter page = new InfoWriter();
            writePaxos(page, null, health);
            return page;
        }
        InfoWriter page = of(
                node, health, RunningServers.of(node).counts(), node.metrics().figures());
        writeReleases(page, List.of(node.status()));
        return page;
    }

    /** Writes the lowest agreed release of these logs, and the lowest release that each member has reported. */
    static void writeReleases(InfoWriter page, List<NodeStatus> logs) {
        Map<String, Integer> byMember = new TreeMap<>();
        for (NodeStatus log : logs) {
            for (MemberStatus member : log.membership().members()) {
                member.release()
                        .ifPresent(release -> byMember.merge(member.node().toString(), release, Math::min));
            }
        }
        page.section("Releases");
        page.field(
                "agreed_release",
                logs.stream()
                        .filter(log -> !DetailedStatus.of(log).incarnation().isWitness())
                        .map(NodeStatus::agreedRelease)
                        .min(Integer::compare));
        page.parts("releases", byMember);
    }

    static InfoWriter of(PaxosNode node, ServerHealth health, NodeCounts counts, List<Metric> figures) {
        InfoWriter page = new InfoWriter();
        DetailedStatus status = DetailedStatus.of(node.status());
        CheckedConfiguration configuration = RunningServers.of(node).configuration();
        page.field("library_version", LibraryVersion.TEXT);
        page.field("cluster", node.cluster());
        page.field("node", status.node());
        page.field(
                "uptime_in_seconds",
                TimeUnit.NANOSECONDS.toSeconds(RunningServers.of(node).counts().uptimeNanos()));
        writePaxos(page, status, health);
        writeRestartHazards(page, RunningServers.of(node).restartHazards());
        writeCounts(page, counts, figures);
        writeMembers(page, status);
        writeSnapshots(page, status);
        writeDisk(page, node, status);
        Map<NodeId, String> configured = new TreeMap<>();
        Stream.concat(configuration.voters().stream(), configuration.learners().stream())
                .forEach(member -> configured.put(member, "none"));
        writePeers(page, status.node(), status, configured, configuration.transport());
        return page;
    }

    /** Writes the role, the position in the log and the health. The status is null while the node starts. */
    public static void writePaxos(InfoWriter page, @Nullable DetailedStatus status, ServerHealth health) {
        page.section("Paxos");
        if (status == null) {
            page.field("role", "starting");
        } else {
            writeStatus(page, status);
        }
        page.field("live", health.live());
        page.field("ready", health.ready());
        page.field("reasons", String.join("; ", health.reasons()));
        page.field("reason_codes", health.codes());
    }

    /** Writes each kind of hazard with {@code yes} or {@code no}. */
    public static void writeRestartHazards(InfoWriter page, Set<RestartHazard> hazards) {
        Map<String, Boolean> parts = new LinkedHashMap<>();
        for (RestartHazard hazard : RestartHazard.values()) {
            parts.put(nameOf(hazard), hazards.contains(hazard));
        }
        page.parts(RESTART_HAZARDS, parts);
    }

    static String nameOf(RestartHazard hazard) {
        return hazard.name().toLowerCase(Locale.ROOT);
    }

    private static void writeStatus(InfoWriter page, DetailedStatus status) {
        page.field("role", status.role().name().toLowerCase(Locale.ROOT));
        page.field("leader", status.leader());
        page.field("leader_ballot", status.leaderBallot());
        page.field("heartbeat_gap_millis", status.heartbeatGapMillis());
        page.field("heartbeats_late", status.heartbeatsLate());
        page.field("promised_ballot", status.promised());
        page.field("known_chosen_slot", status.knownChosen());
        page.field("applied_slot", status.applied());
        page.field("lag_slots", status.lagSlots());
        page.field("highest_vote_slot", status.highestVote());
        page.field("in_flight_slots", status.inFlightSlots());
        page.field("pending_bytes", status.pendingBytes());
        page.field("submitted_commands", status.submittedCommands());
        page.field("submitted_bytes", status.submittedBytes());
        page.field("oldest_unforced_write_millis", status.oldestUnforcedMillis());
        page.field("founding", status.founding());
        page.field("waiting_for", status.waitingFor());
        page.field("incarnation", status.incarnation());
        page.field("boot", status.boot());
        page.field("dropped_frames", status.droppedFrames());
        page.field("unknown_slots", status.unknownSlots());
        page.field("held_up_at_slot", status.heldUpAt().orElse(0));
        page.field("apply_stalled_millis", status.applyStalledMillis());
    }

    /** Writes the membership, and the progress of each member. */
    public static void writeMembers(InfoWriter page, DetailedStatus status) {
        writeMembership(page, status.membership());
        writeLearners(page, status.learners());
    }

    /** Writes the totals and the figures of the last minute. */
    public static void writeCounts(InfoWriter page, NodeCounts counts, List<Metric> figures) {
        page.section("Counts");
        page.field("elections", counts.elections());
        page.field("commands_done", counts.commandsDone());
        page.field("commands_refused", counts.commandsRefused());
        page.field("commands_unknown", counts.commandsUnknown());
        page.field("commands_applied", counts.commandsApplied());
        for (Metric figure : figures) {
            page.field(
                    figure.key().substring("paxos.".length()).replace('.', '_'),
                    Optional.of(figure.value())
                            .filter(Double::isFinite)
                            .map(value -> BigDecimal.valueOf(value).setScale(4, RoundingMode.HALF_UP)));
        }
    }

    private static void writeMembership(InfoWriter page, MembershipStatus membership) {
        page.section("Membership");
        page.field("membership_version", membership.version());
        if (membership.version() == 0) {
            return;
        }
        page.field("membership_first_slot", membership.effectiveFrom());
        page.field("membership_complete", membership.complete());
        page.field("voters", membership.voters());
        page.field("learners", membership.learners());
        page.field("quorums", membership.quorums());
        for (MemberStatus member : membership.members()) {
            Map<String, Object> parts = new LinkedHashMap<>();
            parts.put("role", member.role().name().toLowerCase(Locale.ROOT));
            parts.put("reachable", member.reachable());
            parts.put("known_chosen_slot", boxed(member.knownChosen()));
            parts.put("lag_slots", boxed(member.lagSlots()));
            parts.put("silent_millis", boxed(member.silentMillis()));
            if (member.isWitness()) {
                parts.put("witness", true);
            }
            if (member.hasLostVote()) {
                parts.put("vote", "lost");
            }
            member.release().ifPresent(release -> parts.put("release", release));
            member.snapshotPercent().ifPresent(percent -> parts.put("snapshot_percent", percent));
            page.parts("member_" + member.node(), parts);
        }
    }

    /** Lists the progress of the learners. Only voters know it. */
    private static void writeLearners(InfoWriter page, List<LearnerStatus> learners) {
        page.section("Learners");
        for (LearnerStatus each : learners) {
            page.field(
                    "learner_" + each.node(),
                    "known_chosen_slot=" + each.knownChosen() + ",lag_slots=" + each.lagSlots() + ",silent_millis="
                            + (each.silentMillis().isEmpty()
                                    ? "none"
                                    : each.silentMillis().getAsLong()));
        }
    }

    /** Writes the start of the log, and the state of the snapshots. */
    public static void writeSnapshots(InfoWriter page, DetailedStatus status) {
        page.section("Snapshots");
        page.field("floor_slot", status.floor());
        page.field("snapshot_slot", status.snapshotSlot());
        page.field("flushed_slot", status.flushedSlot());
        page.field("snapshot_bytes", status.snapshotBytes());
        page.field("snapshot_in_progress", status.isTakingSnapshot() ? 1 : 0);
        page.field(
                "snapshot_fetch",
                status.snapshotProgress().map(NodeFields::describeFetch).orElse("none"));
    }

    /** Writes the free space, and any damage. */
    public static void writeDisk(InfoWriter page, PaxosNode node, DetailedStatus status) {
        page.field("disk_free_bytes", boxed(RunningServers.of(node).diskFreeBytes()));
        writeDamage(page, status.journalDamage());
    }

    private static String describeFetch(SnapshotProgress fetch) {
        return "from=" + fetch.from() + ",slot=" + fetch.slot() + ",bytes=" + fetch.bytes() + ",stored="
                + fetch.storedBytes() + ",bytes_per_second=" + fetch.bytesPerSecond() + ",phase="
                + (fetch.isInstalling() ? "install" : "fetch");
    }

    /** Lists the first damaged places in this node's log files. The {@code journal verify} command prints all. */
    private static void writeDamage(InfoWriter page, List<JournalFinding> damage) {
        page.section("Damage");
        page.field("damaged_places", damage.size());
        for (int i = 0; i < Math.min(damage.size(), DAMAGE_SHOWN_MAX); i++) {
            JournalFinding each = damage.get(i);
            page.field(
                    "damage_" + (i + 1),
                    "file=" + each.file() + ",offset=" + each.offset() + ",kind=" + each.kind() + ",slots="
                            + each.slots() + ",unknown=" + each.unknown() + ",refilled=" + each.refilled());
        }
    }

    /**
     * Writes the address of each member, and the state of its connection.
     *
     * @param status null while the node starts
     * @param configured the addresses to show if the node has not learned others
     */
    public static void writePeers(
            InfoWriter page,
            NodeId self,
            @Nullable DetailedStatus status,
            Map<NodeId, String> configured,
            Transport transport) {
        page.section("Peers");
        if (transport instanceof NettyTransport netty) {
            page.field("member_tls", netty.tlsMode().name().toLowerCase(Locale.ROOT));
            TransportExtensions.of(netty)
                    .certificateExpiry()
                    .ifPresent(expiry -> page.field("tls_certificate_expires", expiry));
            page.field("frames_skipped", NettyExtensions.of(netty).counters().framesSkipped());
        }
        addresses(status, configured).forEach((peer, address) -> {
            boolean isSelf = peer.equals(self);
            String reachability = isSelf ? "this node" : transport.isReachable(peer) ? "reachable" : "unreachable";
            page.field("peer_" + peer, "address=" + address + ",state=" + reachability);
            if (!isSelf && transport instanceof NettyTransport netty) {
                page.field("tls_" + peer, describe(NettyExtensions.of(netty).security(peer)));
                page.field("frame_version_" + peer, transport.frameVersion(peer));
            }
        });
    }

    private static Map<NodeId, String> addresses(@Nullable DetailedStatus status, Map<NodeId, String> configured) {
        if (status == null || status.membership().version() == 0) {
            return configured;
        }
        Map<NodeId, String> current = new TreeMap<>();
        for (MemberStatus member : status.membership().members()) {
            current.put(member.node(), member.address().orElse(configured.getOrDefault(member.node(), "none")));
        }
        return current;
    }

    private static String describe(ConnectionSecurity security) {
        return switch (security) {
            case TLS -> "yes";
            case PLAIN -> "no";
            case NOT_CONNECTED -> "not connected";
        };
    }

    private static Optional<Long> boxed(OptionalLong value) {
        return value.stream().boxed().findFirst();
    }
}
