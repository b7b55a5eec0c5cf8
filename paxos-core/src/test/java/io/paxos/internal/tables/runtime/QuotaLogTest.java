// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.paxos.model.NodeId;
import io.paxos.tables.Table;
import io.paxos.tables.TableMachine;
import io.paxos.tables.Tables;
import io.paxos.testing.TestCluster;
import io.paxos.typed.Codec;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

final class QuotaLogTest {
    private static final List<String> SHORT = List.of("95 of 100");

    private final Logger logger = (Logger) LoggerFactory.getLogger(QuotaLog.class);
    private final Level level = logger.getLevel();
    private final ListAppender<ILoggingEvent> events = new ListAppender<>();
    private final QuotaLog log = new QuotaLog(new NodeId(77));

    @BeforeEach
    void listen() {
        events.list = new CopyOnWriteArrayList<>();
        events.start();
        logger.addAppender(events);
        logger.setLevel(Level.INFO);
    }

    @AfterEach
    void stopListening() {
        logger.detachAppender(events);
        logger.setLevel(level);
    }

    /** The nodes of other tests may use the same logger. */
    private List<String> linesWith(String part) {
        return events.list.stream()
                .map(event -> event.getLevel() + " " + event.getFormattedMessage())
                .filter(line -> line.contains(part))
                .toList();
    }

    @Test
    void aUseThatWaversIsOneShortageAndALaterOneIsLoggedAgain() {
        log.onCheck(List.of(), 10, 0);
        log.onCheck(SHORT, 95, 1_000);
        log.onCheck(List.of(), 89, 2_000);
        log.onCheck(SHORT, 95, 3_000);
        log.onCheck(List.of(), 88, 12_999);
        log.onCheck(List.of(), 87, 13_000);
        log.onCheck(List.of(), 86, 30_000);
        log.onCheck(SHORT, 95, 31_000);

        assertEquals(
                List.of(
                        "WARN n77: space for tables is short: 95 of 100",
                        "INFO n77: the tables have space again, and use 87 bytes",
                        "WARN n77: space for tables is short: 95 of 100"),
                linesWith("n77"));
    }

    @Test
    void refusalsAreLoggedOnceAMinuteAndAtOnceAfterARecovery() {
        for (long nowMillis : new long[] {0, 1, 59_999, 60_000}) {
            log.onRefusal(() -> "full", nowMillis);
        }
        log.onCheck(List.of(), 50, 69_999);
        log.onCheck(List.of(), 40, 70_000);
        log.onRefusal(() -> "full", 70_001);

        assertEquals(
                List.of(
                        "WARN n77: the quota has refused an update (1 since the start): full",
                        "WARN n77: the quota has refused an update (4 since the start): full",
                        "INFO n77: the tables have space again, and use 40 bytes",
                        "WARN n77: the quota has refused an update (5 since the start): full"),
                linesWith("n77"));
        assertEquals(5, log.refusals());
    }

    @Test
    void aNodeLogsItsWarningLevelAndItsFirstRefusal() {
        Table<Integer, byte[]> blobs = Table.of("blobs", Integer.class, Codec.BYTES);
        try (var cluster = TestCluster.of(1, () -> new TableMachine().bytesMax(43_210))) {
            Tables tables = cluster.machine(cluster.node(1)).tables();
            tables.update(rows -> rows.put(blobs, 1, new byte[40_000]));
            cluster.await("the warning", () -> !linesWith("43210").isEmpty());

            for (int attempt = 0; attempt < 3; attempt++) {
                tables.updateAsync(rows -> rows.put(blobs, 2, new byte[4_000]))
                        .exceptionally(full -> new byte[0])
                        .join();
            }

            String use = ": the tables use N bytes of the quota of 43210 bytes, which n1 sets; delete rows, or raise"
                    + " that node's heap or bytesMax";
            assertEquals(
                    List.of(
                            "WARN n1: space for tables is short" + use,
                            "WARN n1: the quota has refused an update (1 since the start)" + use),
                    linesWith("43210").stream()
                            .map(line -> line.replaceFirst("use 40\\d{3} ", "use N "))
                            .toList());
        }
    }
}
