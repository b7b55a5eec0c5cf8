// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.StateMachine;
import io.paxos.tables.Table;
import io.paxos.tables.TableException;
import io.paxos.tables.TableMachine;
import io.paxos.tables.Tables;
import io.paxos.tables.WorkQueue;
import io.paxos.testing.TestCluster;
import io.paxos.transport.netty.admin.AdminServer;
import io.paxos.transport.netty.admin.HttpAnswer;
import io.paxos.typed.Codec;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A full quota, as the open pages of the admin port and the command {@code status} show it. */
class QuotaPagesTest {
    private static final String NAME = "<b>\"x\\y\"";
    private static final Table<String, byte[]> TABLE = Table.of(NAME, String.class, Codec.BYTES);

    @Test
    void thePagesShowAFullQuotaWithNamesAsTextAndWithoutRows() throws IOException {
        try (var cluster = TestCluster.of(1, () -> new TableMachine().bytesMax(102_400));
                AdminServer admin =
                        AdminServer.on("127.0.0.1", 0).server(cluster.node(1)).start()) {
            int port = admin.localAddress().getPort();
            Tables tables = cluster.machine(cluster.node(1)).tables().withTimeout(Duration.ofMinutes(1));
            tables.update(rows -> rows.enqueue(WorkQueue.of("mails", Codec.LONG), 1L));
            tables.update(rows -> rows.put(TABLE, "confidential", new byte[96_800]));
            assertThrows(TableException.class, () -> tables.update(rows -> rows.put(TABLE, "b", new byte[9_000])));

            String scrape = HttpAnswer.get(port, "/metrics").body().replaceAll("cluster=\"[^\"]*\",node=\"n1\",?", "");
            String page = HttpAnswer.get(port, "/").body();
            CommandRun status = CommandRun.of("status", "http://127.0.0.1:" + port);

            assertHasAll(
                    scrape,
                    "paxos_quota_limit_bytes{} 102400.0\n",
                    "paxos_quota_requests_bytes{} 0.0\n",
                    "paxos_quota_refusals_total{} 1.0\n",
                    "paxos_table_rows{table=\"<b>\\\"x\\\\y\\\"\"} 1.0\n",
                    "paxos_table_size_bytes{table=\"<b>\\\"x\\\\y\\\"\"} 96908.0\n",
                    "paxos_queue_size_bytes{queue=\"mails\"} ");
            assertHasAll(
                    page,
                    " KiB of 100.0 KiB (95 %)",
                    "the quota has refused<dd>1<",
                    "<th scope=row>&lt;b&gt;&quot;x\\y&quot;<td>table<td class=number>1<td class=number>94.6 KiB\n",
                    "<th scope=row>mails<td>queue<");
            assertFalse((scrape + page).contains("confidential"));
            assertHasAll(HttpAnswer.get(port, "/status").body(), "\"reason_codes\":[\"quota\"]");
            assertHasAll(status.out(), "bytes of the quota of 102400 bytes, which n1 sets");
        }
    }

    @Test
    void aNodeWithoutTablesShowsNoQuota() throws IOException {
        try (var cluster = TestCluster.<StateMachine>of(1, () -> entry -> new byte[0]);
                AdminServer admin =
                        AdminServer.on("127.0.0.1", 0).server(cluster.node(1)).start()) {
            int port = admin.localAddress().getPort();

            assertEquals(
                    List.of(true, false, false),
                    List.of(
                            HttpAnswer.get(port, "/").is(200, "Log and storage"),
                            HttpAnswer.get(port, "/").is(200, "quota"),
                            HttpAnswer.get(port, "/metrics").is(200, "paxos_quota")));
        }
    }

    private static void assertHasAll(String text, String... parts) {
        for (String part : parts) {
            assertTrue(text.contains(part), () -> part + " is missing in " + text);
        }
    }
}
