// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import io.paxos.examples.login.UserRight;
import io.paxos.internal.base.LibraryVersion;
import io.paxos.transport.netty.internal.report.InfoWriter;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Builds the reply to {@code INFO}: {@code name:value} lines under headings, as in Redis. Thread-safe. */
public final class InfoPage {

    /** The Redis release whose command options this server follows. Clients read it to decide which commands to use. */
    private static final String REDIS_VERSION = "7.0.0";

    /** The lines that clients need to connect. Others may describe the size, load or failures of any group. */
    private static final Pattern FOR_EVERY_USER = Pattern.compile("# (Server|Persistence|Cluster)"
            + "|(redis_version|redis_mode|paxos_kv_version|tcp_port|uptime_in_seconds|loading|cluster_enabled):.*");

    private final KvServer.Settings settings;
    private final KvBackend backend;
    private final long startedNanos = System.nanoTime();
    private volatile boolean closing;
    private volatile Supplier<List<String>> limitReasons = List::of;

    InfoPage(KvServer.Settings settings, KvBackend backend) {
        this.settings = settings;
        this.backend = backend;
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

    String text() {
        return fields().text();
    }

    /** Returns the part of the text that a user who is limited to groups may read, and adds that user's right. */
    public static String limit(String text, UserRight right) {
        return text.lines()
                .filter(FOR_EVERY_USER.asMatchPredicate())
                .collect(Collectors.joining("\r\n", "", "\r\n# User\r\nlimited_right:" + right + "\r\n"));
    }

    InfoWriter fields() {
        InfoWriter page = new InfoWriter();
        page.section("Server");
        page.field("redis_version", REDIS_VERSION);
        page.field("redis_mode", settings.groups() == null ? "standalone" : "cluster");
        page.field("paxos_kv_version", Main.Version.text());
        page.field("library_version", LibraryVersion.TEXT);
        page.field("cluster", settings.clusterName());
        page.field("node", settings.id());
        page.field("process_id", ProcessHandle.current().pid());
        page.field("tcp_port", settings.port());
        page.field("client_port", settings.clientPort());
        page.field("data", settings.dataDirectory());
        page.field("uptime_in_seconds", (System.nanoTime() - startedNanos) / 1_000_000_000);
        backend.writeInfo(page, backend.health().with(obstacles(), warnings()));
        return page;
    }
}
