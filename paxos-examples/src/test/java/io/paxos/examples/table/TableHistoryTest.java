// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.table;

import static io.paxos.examples.table.ToolCluster.tool;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.Backup;
import io.paxos.examples.admin.AdminClient;
import io.paxos.examples.login.TrustOptions;
import io.paxos.internal.tables.state.UpdateRecord.Write;
import io.paxos.tables.Table;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Past states, and the changes of rows in {@code log tail}. */
class TableHistoryTest extends ToolTestBase {
    private static final Table<String, Integer> COUNTS = Table.of("counts", String.class, Integer.class);

    TableHistoryTest(@TempDir Path home) throws IOException {
        super(home);
    }

    private String past(String command, Path source) {
        return tool(command, source.toString()).assertSucceeded();
    }

    private static String withoutTimes(String lines) {
        return lines.replaceAll("(?m)^\\S+Z \\d+ ", "");
    }

    @Test
    void aBackupAndADirectoryGiveTheirLatestAndTheirPastStates() throws IOException {
        putOrder(1, "a", 1);
        putOrder(1, "a", 2);
        putOrder(2, "b", 3);
        String latest = line(1, "a", 2) + line(2, "b", 3);
        assertEquals(latest, past("table export orders --from", node.directory()));

        node.stop();
        Path backup = home.resolve("backup");
        Backup.copy(node.directory(), backup);
        String[] change =
                past("log tail --data", backup).lines().toList().get(1).split(" ", -1);

        assertEquals(latest, past("table export orders --from", backup));
        assertEquals(line(1, "a", 1), past("table export orders --until-slot " + change[1] + " --from", backup));
        assertEquals(json("b", 3) + "\n", past("table get orders 2 --from", node.directory()));
        assertEquals("orders: 2 rows", past("table list --from", backup).split(",", -1)[0]);
    }

    @Test
    void thePastChangesAreSelectedByTableKeyAndCount() {
        putOrder(1, "a", 1);
        node.put(COUNTS, "x", 1);
        node.put(COUNTS, "xy", 2);
        node.tables().update(rows -> rows.delete(COUNTS, "x"));
        node.stop();
        Path data = node.directory();

        assertEquals(
                "PUT orders 1 " + json("a", 1) + "\nPUT counts \"x\" 1\n",
                withoutTimes(past("log tail --count 2 --data", data)));
        assertEquals(
                "PUT counts \"x\" 1\nDELETE counts \"x\"\n",
                withoutTimes(past("log tail --table counts --key x --data", data)));
        tool("log tail --table count --data", data.toString()).assertFailed(1, "there is no table count;");
        tool("log tail --key x --data", data.toString()).assertFailed(2, "--key needs --table");
    }

    @Test
    void anUpdateThatHasLostNeverShows() throws Exception {
        node.put(COUNTS, "x", 0);
        var tail = new FutureTask<>(() -> node.run("log tail --table counts --key x --count 5"));
        Thread.ofPlatform().start(tail);
        int count = 0;
        while (!tail.isDone()) {
            loseOnce(++count);
        }
        node.stop();

        List<String> live = withoutTimes(tail.get().assertSucceeded()).lines().toList();
        List<String> all = IntStream.rangeClosed(0, count)
                .mapToObj(n -> "PUT counts \"x\" " + n)
                .toList();
        int first = all.indexOf(live.getFirst());
        assertEquals(all.subList(first, first + 5), live);
        String replayed = past("log tail --table counts --key x --data", node.directory());
        assertEquals(all, withoutTimes(replayed).lines().toList());
    }

    /** An update of the tool reads the row, and reaches the log after a write of the service. */
    private void loseOnce(int value) throws Exception {
        var client = AdminClient.of(node.url(), new TrustOptions().read(), 60_000);
        var isFirst = new AtomicBoolean(true);
        ReachedTables.run(
                new AdminLink(client, ToolCluster.SECRET),
                tables -> tables.update("lose", (update, _) -> {
                    KnownTable table = KnownTable.require(update, "counts");
                    var _ = update.get(table.keyOf("x"));
                    boolean loses = isFirst.getAndSet(false);
                    if (loses) {
                        node.put(COUNTS, "x", value);
                    }
                    table.write(update, new Write(table.keyOf(loses ? "x" : "y"), "-1".getBytes(UTF_8)));
                }));
    }
}
