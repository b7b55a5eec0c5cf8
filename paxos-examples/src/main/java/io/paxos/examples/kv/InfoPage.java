// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import io.paxos.JournalFinding;
import io.paxos.LearnerStatus;
import io.paxos.MemberStatus;
import io.paxos.MembershipStatus;
import io.paxos.Metric;
import io.paxos.NodeCounts;
import io.paxos.NodeStatus;
import io.paxos.PaxosNode;
import io.paxos.SnapshotProgress;
import io.paxos.examples.admin.InfoWriter;
import io.paxos.examples.admin.ServerHealth;
import io.paxos.examples.kv.KvCommand.Operation;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.NettyTransport;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Builds the reply to {@code INFO}: {@code name:value} lines under headings, as in Redis. Thread-safe. */
final class InfoPage {

    /** The Redis release whose command options this server follows. Clients read it to decide which commands to use. */
    private static final String REDIS_VERSION = "7.0.0";

    private static final int DAMAGE_SHOWN_MAX = 16;

    private final KvServer.Settings settings;
    private final Supplier<@Nullable PaxosNode> node;
    private final NodeLog log;
    private final KvStateMachine store;
    private final NettyTransport transport;
    private final long startedNanos = System.nanoTime();
    private volatile boolean closing;
    private volatile Supplier<List<String>> limitReasons = List::of;

    /**
     * Creates the page of a server.
     *
     * @param node returns null until the node has started
     * @param log reports the number of reads, and whether the node is loading
     * @param store reports its memory and its last command
     * @param transport reports which peers are reachable
     */
    InfoPage(
            KvServer.Settings settings,
            Supplier<@Nullable PaxosNode> node,
            NodeLog log,
            KvStateMachine store,
            NettyTransport transport) {
        this.settings = settings;
        this.node = node;
        this.log = log;
        this.store = store;
        this.transport = transport;
    }

    /** Makes the server report that it is not ready, so that load balancers choose other nodes. */
    void beginClosing() {
        closing = true;
    }

    /** Adds the limits that the server has reached to its health reasons. */
    void reportLimits(Supplier<List<String>> reasons) {
        limitReasons = reasons;
    }

    ServerHealth health() {
        ServerHealth health = ServerHealth.of(node.get(), closing);
        List<String> reasons = Stream.concat(health.reasons().stream(), limitReasons.get().stream())
                .toList();
        return new ServerHealth(health.live(), health.ready(), reasons);
    }

    String text() {
        return fields().text();
    }

    InfoWriter fields() {
        InfoWriter page = new InfoWriter();
        page.section("Server");
        page.field("redis_version", REDIS_VERSION);
        page.field("redis_mode", "standalone");
        page.field("paxos_kv_version", settings.version());
        page.field("cluster", settings.clusterName());
        page.field("node", settings.id());
        page.field("process_id", ProcessHandle.current().pid());
        page.field("tcp_port", settings.port());
        page.field("client_port", settings.clientPort());
        page.field("data", settings.dataDirectory());
        page.field("uptime_in_seconds", (System.nanoTime() - startedNanos) / 1_000_000_000);
        page.field("extended_commands", log.mayDelay(Operation.TICK) ? "unused" : "used");
        page.section("Persistence");
        page.field("loading", log.isLoading() ? 1 : 0);
        page.section("Paxos");
        PaxosNode runningNode = node.get();
        MembershipStatus membership = null;
        if (runningNode == null) {
            page.field("role", "starting");
            writeHealth(page);
        } else {
            NodeStatus status = runningNode.status();
            membership = status.membership();
            writePaxos(page, status);
            writeHealth(page);
            writeCounts(page, runningNode);
            writeMembership(page, membership);
            writeLearners(page, status.learners());
            writeReads(page);
            writeSnapshots(page, status);
            page.field("disk_free_bytes", boxed(runningNode.diskFreeBytes()));
            writeDamage(page, status.journalDamage());
        }
        page.section("Peers");
        page.field("member_tls", transport.tlsMode().name().toLowerCase(Locale.ROOT));
        transport.certificateExpiry().ifPresent(expiry -> page.field("tls_certificate_expires", expiry));
        page.field("frames_skipped", transport.counters().framesSkipped());
        addresses(membership).forEach((peer, address) -> writePeer(page, peer, address));
        return page;
    }

    /** Returns the members' addresses. If the node has not learned one, the configured address is used. */
    private Map<NodeId, String> addresses(@Nullable MembershipStatus membership) {
        Map<NodeId, String> configured = new TreeMap<>();
        settings.cluster().addresses().forEach((id, address) -> configured.put(id, address.toString()));
        if (membership == null || membership.version() == 0) {
            return configured;
        }
        Map<NodeId, String> current = new TreeMap<>();
        for (MemberStatus member : membership.members()) {
            current.put(member.node(), member.address().orElse(configured.getOrDefault(member.node(), "none")));
        }
        return current;
    }

    private static void writePaxos(InfoWriter page, NodeStatus status) {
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

    private void writeHealth(InfoWriter page) {
        ServerHealth health = health();
        page.field("live", health.live());
        page.field("ready", health.ready());
        page.field("reasons", String.join("; ", health.reasons()));
    }

    private static void writeCounts(InfoWriter page, PaxosNode runningNode) {
        NodeCounts counts = runningNode.counts();
        page.section("Counts");
        page.field("elections", counts.elections());
        page.field("commands_done", counts.commandsDone());
        page.field("commands_refused", counts.commandsRefused());
        page.field("commands_unknown", counts.commandsUnknown());
        page.field("commands_applied", counts.commandsApplied());
        for (Metric figure : runningNode.metrics().figures()) {
            page.field(
                    figure.key().substring("paxos.".length()).replace('.', '_'),
                    Optional.of(figure.value()).filter(Double::isFinite).map(value -> BigDecimal.valueOf(value)
                            .setScale(4, RoundingMode.HALF_UP)));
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
            if (member.hasLostVote()) {
                parts.put("vote", "lost");
            }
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

    private void writeReads(InfoWriter page) {
        page.section("Reads");
        page.field("reads_linearizable", log.linearizableReads());
        page.field("reads_bounded", log.boundedReads());
        page.field("reads_local", log.localReads());
        page.field("reads_failed", log.failedReads());
    }

    private void writeSnapshots(InfoWriter page, NodeStatus status) {
        page.section("Snapshots");
        page.field("floor_slot", status.floor());
        page.field("snapshot_slot", status.snapshotSlot());
        page.field("snapshot_bytes", status.snapshotBytes());
        page.field("snapshot_in_progress", status.isTakingSnapshot() ? 1 : 0);
        page.field(
                "snapshot_fetch",
                status.snapshotProgress().map(InfoPage::describeFetch).orElse("none"));
        page.field("snapshot_every_bytes", settings.snapshots().everyBytes());
        page.field("store_bytes", store.storeBytes());
        page.field("store_slot", store.lastCommandSlot());
        page.field("store_bytes_max", settings.storeBound().bytesMax());
    }

    private static String describeFetch(SnapshotProgress fetch) {
        return "from=" + fetch.from() + ",slot=" + fetch.slot() + ",bytes=" + fetch.bytes() + ",stored="
                + fetch.storedBytes() + ",bytes_per_second=" + fetch.bytesPerSecond();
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

    private void writePeer(InfoWriter page, NodeId peer, String address) {
        boolean isSelf = peer.equals(settings.id());
        String reachability = isSelf ? "this node" : transport.isReachable(peer) ? "reachable" : "unreachable";
        page.field("peer_" + peer, "address=" + address + ",state=" + reachability);
        if (!isSelf) {
            String tls =
                    switch (transport.security(peer)) {
                        case TLS -> "yes";
                        case PLAIN -> "no";
                        case NOT_CONNECTED -> "not connected";
                    };
            page.field("tls_" + peer, tls);
            page.field("frame_version_" + peer, transport.frameVersion(peer));
        }
    }

    private static Optional<Long> boxed(OptionalLong value) {
        return value.stream().boxed().findFirst();
    }
}
