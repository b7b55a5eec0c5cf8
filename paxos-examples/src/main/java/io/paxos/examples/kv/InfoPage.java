// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import io.paxos.NodeStatus;
import io.paxos.PaxosNode;
import io.paxos.examples.kv.KvCommand.Operation;
import io.paxos.transport.netty.NettyTransport;
import io.paxos.transport.netty.admin.report.InfoWriter;
import io.paxos.transport.netty.admin.report.NodeFields;
import io.paxos.transport.netty.admin.report.ServerHealth;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Builds the reply to {@code INFO}: {@code name:value} lines under headings, as in Redis. Thread-safe. */
final class InfoPage {

    /** The Redis release whose command options this server follows. Clients read it to decide which commands to use. */
    private static final String REDIS_VERSION = "7.0.0";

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

    /** Returns why the server is not ready, even if its node is. */
    List<String> obstacles() {
        return closing ? List.of("this server is stopping") : List.of();
    }

    List<String> warnings() {
        return limitReasons.get();
    }

    private ServerHealth health() {
        return ServerHealth.of(node.get()).with(obstacles(), warnings());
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
        PaxosNode runningNode = node.get();
        NodeStatus status = runningNode == null ? null : runningNode.status();
        NodeFields.writePaxos(page, status, health());
        if (runningNode != null && status != null) {
            NodeFields.writeCounts(page, runningNode);
            NodeFields.writeMembers(page, status);
            writeReads(page);
            writeSnapshots(page, status);
            NodeFields.writeDisk(page, runningNode, status);
        }
        NodeFields.writePeers(page, settings.id(), status, settings.cluster().addressTexts(), transport);
        return page;
    }

    private void writeReads(InfoWriter page) {
        page.section("Reads");
        page.field("reads_linearizable", log.linearizableReads());
        page.field("reads_bounded", log.boundedReads());
        page.field("reads_local", log.localReads());
        page.field("reads_failed", log.failedReads());
    }

    private void writeSnapshots(InfoWriter page, NodeStatus status) {
        NodeFields.writeSnapshots(page, status);
        page.field("snapshot_every_bytes", settings.snapshots().everyBytes());
        page.field("store_bytes", store.storeBytes());
        page.field("store_slot", store.lastCommandSlot());
        page.field("store_bytes_max", settings.storeBound().bytesMax());
    }
}
