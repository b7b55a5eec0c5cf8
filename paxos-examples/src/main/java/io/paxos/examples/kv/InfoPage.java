// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import io.paxos.JournalFinding;
import io.paxos.LearnerStatus;
import io.paxos.NodeHealth;
import io.paxos.NodeStatus;
import io.paxos.PaxosNode;
import io.paxos.SnapshotProgress;
import io.paxos.examples.kv.KvCommand.Operation;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.NettyTransport;
import java.util.List;
import java.util.Locale;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Builds the reply to {@code INFO}: {@code name:value} lines under headings, as in Redis. Thread-safe. */
final class InfoPage {

    /** The Redis release whose command options this server follows. Clients choose their commands by it. */
    private static final String REDIS_VERSION = "7.0.0";

    private static final int DAMAGE_SHOWN_MAX = 16;

    private final KvServer.Settings settings;
    private final Supplier<@Nullable PaxosNode> node;
    private final NodeLog log;
    private final LongSupplier storeBytes;
    private final NettyTransport transport;
    private final long startedNanos = System.nanoTime();

    /**
     * Creates the page of a server.
     *
     * @param node returns null until the node has started
     * @param log reports the number of reads, and whether the node is loading
     * @param storeBytes returns the estimated memory of the store
     * @param transport reports which peers are reachable
     */
    InfoPage(
            KvServer.Settings settings,
            Supplier<@Nullable PaxosNode> node,
            NodeLog log,
            LongSupplier storeBytes,
            NettyTransport transport) {
        this.settings = settings;
        this.node = node;
        this.log = log;
        this.storeBytes = storeBytes;
        this.transport = transport;
    }

    String text() {
        StringBuilder page = new StringBuilder("# Server\r\n");
        line(page, "redis_version", REDIS_VERSION);
        line(page, "redis_mode", "standalone");
        line(page, "paxos_kv_version", settings.version());
        line(page, "cluster", settings.name());
        line(page, "node", settings.id());
        line(page, "process_id", ProcessHandle.current().pid());
        line(page, "tcp_port", settings.port());
        line(page, "client_port", settings.clientPort());
        line(page, "data", settings.data());
        line(page, "uptime_in_seconds", (System.nanoTime() - startedNanos) / 1_000_000_000);
        line(page, "extended_commands", log.mayDelay(Operation.TICK) ? "unused" : "used");
        page.append("\r\n# Persistence\r\n");
        line(page, "loading", log.isLoading() ? 1 : 0);
        page.append("\r\n# Paxos\r\n");
        PaxosNode running = node.get();
        if (running == null) {
            line(page, "role", "starting");
        } else {
            paxos(page, running.status(), running.health());
        }
        if (running != null) {
            learners(page, running.status().learners());
            reads(page);
            snapshots(page, running.status());
            damage(page, running.status().journalDamage());
        }
        page.append("\r\n# Peers\r\n");
        line(page, "member_tls", transport.tlsMode().name().toLowerCase(Locale.ROOT));
        transport.certificateExpiry().ifPresent(expiry -> line(page, "tls_certificate_expires", expiry));
        line(page, "frames_skipped", transport.counters().framesSkipped());
        settings.cluster().addresses().forEach((peer, address) -> peer(page, peer, address));
        return page.toString();
    }

    private static void paxos(StringBuilder page, NodeStatus status, NodeHealth health) {
        line(page, "role", status.role().name().toLowerCase(Locale.ROOT));
        line(page, "leader", status.leader().map(NodeId::toString).orElse("none"));
        line(page, "leader_ballot", status.leaderBallot());
        line(page, "heartbeat_gap_millis", status.heartbeatGapMillis());
        line(page, "heartbeats_late", status.heartbeatsLate());
        line(page, "promised_ballot", status.promised());
        line(page, "known_chosen_slot", status.knownChosen());
        line(page, "applied_slot", status.applied());
        line(page, "lag_slots", status.lagSlots());
        line(page, "highest_vote_slot", status.highestVote());
        line(page, "in_flight_slots", status.inFlightSlots());
        line(page, "pending_bytes", status.pendingBytes());
        line(page, "submitted_commands", status.submittedCommands());
        line(page, "submitted_bytes", status.submittedBytes());
        line(page, "oldest_unforced_write_millis", status.oldestUnforcedMillis());
        line(page, "founding", status.founding());
        line(page, "waiting_for", status.waitingFor());
        line(page, "incarnation", status.incarnation());
        line(page, "boot", status.boot());
        line(page, "dropped_frames", status.droppedFrames());
        line(page, "unknown_slots", status.unknownSlots());
        line(page, "held_up_at_slot", status.heldUpAt().orElse(0));
        line(page, "live", health.isLive() ? "yes" : "no");
        line(page, "ready", health.isReady() ? "yes" : "no");
        line(page, "reasons", String.join("; ", health.reasons()));
    }

    /** Lists the progress of the learners. Only voters know it. */
    private static void learners(StringBuilder page, List<LearnerStatus> learners) {
        page.append("\r\n# Learners\r\n");
        for (LearnerStatus each : learners) {
            line(
                    page,
                    "learner_" + each.node(),
                    "known_chosen_slot=" + each.knownChosen() + ",lag_slots=" + each.lagSlots() + ",silent_millis="
                            + (each.silentMillis().isEmpty()
                                    ? "none"
                                    : each.silentMillis().getAsLong()));
        }
    }

    private void reads(StringBuilder page) {
        page.append("\r\n# Reads\r\n");
        line(page, "reads_linearizable", log.linearizableReads());
        line(page, "reads_local", log.localReads());
        line(page, "reads_failed", log.failedReads());
    }

    private void snapshots(StringBuilder page, NodeStatus status) {
        page.append("\r\n# Snapshots\r\n");
        line(page, "floor_slot", status.floor());
        line(page, "snapshot_slot", status.snapshotSlot());
        line(page, "snapshot_bytes", status.snapshotBytes());
        line(page, "snapshot_in_progress", status.isTakingSnapshot() ? 1 : 0);
        line(
                page,
                "snapshot_fetch",
                status.snapshotProgress().map(InfoPage::describeFetch).orElse("none"));
        line(page, "snapshot_every_bytes", settings.snapshots().everyBytes());
        line(page, "store_bytes", storeBytes.getAsLong());
        line(page, "store_bytes_max", settings.store().bytesMax());
    }

    private static String describeFetch(SnapshotProgress fetch) {
        return "from=" + fetch.from() + ",slot=" + fetch.slot() + ",bytes=" + fetch.bytes() + ",stored="
                + fetch.storedBytes() + ",bytes_per_second=" + fetch.bytesPerSecond();
    }

    /** Lists the first damaged places. {@code journal verify} prints all of them. */
    private static void damage(StringBuilder page, List<JournalFinding> damage) {
        page.append("\r\n# Damage\r\n");
        line(page, "damaged_places", damage.size());
        for (int i = 0; i < Math.min(damage.size(), DAMAGE_SHOWN_MAX); i++) {
            JournalFinding each = damage.get(i);
            line(
                    page,
                    "damage_" + (i + 1),
                    "file=" + each.file() + ",offset=" + each.offset() + ",kind=" + each.kind() + ",slots="
                            + each.slots() + ",unknown=" + each.unknown() + ",refilled=" + each.refilled());
        }
    }

    private void peer(StringBuilder page, NodeId peer, ClusterOption.Address address) {
        boolean self = peer.equals(settings.id());
        String reached = self ? "this node" : transport.isReachable(peer) ? "reachable" : "unreachable";
        line(page, "peer_" + peer, "address=" + address + "," + reached);
        if (!self) {
            String tls =
                    switch (transport.security(peer)) {
                        case TLS -> "yes";
                        case PLAIN -> "no";
                        case NOT_CONNECTED -> "not connected";
                    };
            line(page, "tls_" + peer, tls);
            line(page, "frame_version_" + peer, transport.frameVersion(peer));
        }
    }

    private static void line(StringBuilder page, String name, Object value) {
        page.append(name)
                .append(':')
                .append(value.toString().replace('\r', ' ').replace('\n', ' '))
                .append("\r\n");
    }
}
