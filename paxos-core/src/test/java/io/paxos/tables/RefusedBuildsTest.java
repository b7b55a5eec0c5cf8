// SPDX-License-Identifier: Apache-2.0
package io.paxos.tables;

import static io.paxos.tables.SwitchedCluster.assertRefused;
import static io.paxos.tables.TableException.Reason.INCOMPATIBLE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.NodeHealth;
import io.paxos.testing.TestCluster;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The readiness of a node whose build does not fit a table. Node 1 runs the old build, and node 2 the new one. */
@Timeout(300)
class RefusedBuildsTest {
    record Job(String note, long due) {}

    record Commented(String comment, long due) {}

    record Timed(String note, Instant due) {}

    private final Table<Integer, Job> old = Table.of("jobs", Integer.class, Job.class);
    private final Table<Integer, Commented> misfit = Table.of("jobs", Integer.class, Commented.class);
    private final AtomicBoolean declaresMisfit = new AtomicBoolean();
    private final TestCluster<TableMachine> cluster = SwitchedCluster.start(
            2, () -> declaresMisfit.get() ? new TableMachine().declare(misfit) : new TableMachine());

    @BeforeEach
    void writeWithTheOldBuild() {
        on(1).update(rows -> rows.put(old, 0, new Job("a", 5)));
        on(1).read(rows -> rows.get(old, 0));
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private Tables on(int node) {
        return cluster.machine(cluster.node(node)).tables();
    }

    private void awaitReady(int node) {
        cluster.await("the readiness", () -> cluster.node(node).isReady());
    }

    private void assertUnready(int node, String text) {
        cluster.await("the log", () -> cluster.node(node).status().isReady());
        NodeHealth health = cluster.node(node).health();
        assertTrue(health.isLive() && !health.isReady(), health::toString);
        assertTrue(health.reasons().toString().contains(text), health::toString);
    }

    private void declareOnNewNode(Table<?, ?> table) {
        on(2).read(rows -> true);
        cluster.machine(cluster.node(2)).declare(table);
    }

    @Test
    void aRefusedNodeVotesButIsNotReadyUntilTheTableIsDropped() {
        declareOnNewNode(misfit);
        assertRefused(INCOMPATIBLE, "[note]", () -> on(2).read(rows -> rows.get(misfit, 0)));

        assertUnready(2, "lacks the stored fields [note]");
        on(1).update(rows -> rows.put(old, 1, new Job("needs both votes", 6)));
        awaitReady(1);

        assertTrue(on(2).drop("first", "jobs"));
        awaitReady(2);
        assertFalse(cluster.node(2).health().toString().contains("refused"));
    }

    @Test
    void anotherKeyEndsTheReadinessToo() {
        Table<String, Job> byText = Table.of("jobs", String.class, Job.class);
        declareOnNewNode(byText);

        assertRefused(INCOMPATIBLE, "the key", () -> on(2).update(rows -> rows.get(byText, "a")));

        assertUnready(2, "the code declares jobs with the key");
    }

    @Test
    void aDeclaredTableIsComparedBeforeItsFirstUse() {
        declaresMisfit.set(true);

        cluster.restart(cluster.node(2));

        assertUnready(2, "lacks the stored fields [note]");
    }

    @Test
    void theBaseOfADeclarationThatFitsIsNoRefusal() {
        on(2).read(rows -> true);

        cluster.machine(cluster.node(2))
                .declare(misfit.renamed("note", "comment"))
                .declare(misfit);

        awaitReady(2);
    }

    @Test
    void aBuildThatConvertsAnIndexedFieldIsNotReadyUntilItMigrates() {
        Table<Integer, Timed> timed =
                Table.of("jobs", Integer.class, Timed.class).converting("due", Long.class, Instant::ofEpochMilli);
        var _ = timed.index("due");
        declareOnNewNode(timed);

        assertRefused(
                INCOMPATIBLE, "Tables.migrate", () -> on(2).update(rows -> rows.put(timed, 1, new Timed("b", null))));
        assertUnready(2, "converts a field of the index of jobs on due");

        on(2).migrate("due", timed);
        awaitReady(2);
    }

    @Test
    void oldCodeStaysReadyIfItRefusesAConvertedRow() {
        Table<Integer, Timed> timed =
                Table.of("jobs", Integer.class, Timed.class).converting("due", Long.class, Instant::ofEpochMilli);
        var _ = timed.index("due");
        on(2).migrate("due", timed);
        Table<Integer, Job> restarted = Table.of("jobs", Integer.class, Job.class);

        assertRefused(INCOMPATIBLE, "has converted", () -> on(1).read(rows -> rows.get(restarted, 0)));
        assertRefused(INCOMPATIBLE, "conversion", () -> on(1).update(rows -> rows.put(restarted, 1, new Job("b", 1))));

        awaitReady(1);
    }

    @Test
    void oldCodeStaysReadyIfAnotherTableTakesTheName() {
        cluster.machine(cluster.node(1)).declare(old);
        cluster.await(
                "the comparison without a probe",
                () -> !on(1).declarations.refusals.hasUnconfirmed());
        on(2).drop("first", "jobs");
        on(2).update(rows -> rows.put(misfit, 0, new Commented("a", 5)));

        assertRefused(INCOMPATIBLE, "[comment]", () -> on(1).read(rows -> rows.get(old, 0)));

        awaitReady(1);
        assertTrue(cluster.node(1).health().toString().contains("lacks the stored fields [comment]"));
    }

    @Test
    void aTableThatIsRefusedOnlyAtItsUseIsReportedButTakesNoNodeOut() {
        assertRefused(INCOMPATIBLE, "[note]", () -> on(2).read(rows -> rows.get(misfit, 0)));

        awaitReady(2);
        assertTrue(cluster.node(2).health().toString().contains("lacks the stored fields [note]"));
    }

    @Test
    void theCheckOfAnotherRecordLeavesNoReportOnceTheTableIsUsed() {
        assertRefused(INCOMPATIBLE, "[note]", () -> on(1).check(misfit));

        on(1).read(rows -> rows.get(old, 0));

        assertFalse(cluster.node(1).health().toString().contains("refused"));
    }

    @Test
    void aDeclaredTableIsComparedAgainWhenItGetsTheRowsOfAnother() {
        declareOnNewNode(Table.of("tasks", Integer.class, Commented.class));
        awaitReady(2);

        assertTrue(on(2).rename("jobs", "tasks"));

        assertUnready(2, "lacks the stored fields [note]");
    }

    @Test
    void aTableThatFitsAStaleStateIsComparedAgain() {
        var refused = new RefusedTables();
        Table<Integer, Commented> later = Table.of("later", Integer.class, Commented.class);
        refused.declare(List.of(later));
        assertEquals(List.of(), on(2).read(rows -> refused.findIn(rows.source(), false)));

        on(1).update(rows -> rows.put(Table.of("later", Integer.class, Job.class), 0, new Job("a", 5)));

        assertTrue(on(2).read(rows -> refused.findIn(rows.source(), true))
                .getFirst()
                .endsReadiness());
    }

    @Test
    void theWorkersOfARefusedBuildBeginOnlyWhenItFits() {
        WorkQueue<Integer> numbers = WorkQueue.of("numbers", Integer.class);
        var handled = new AtomicInteger();
        on(2).work(numbers, 1, item -> handled.incrementAndGet());
        declareOnNewNode(misfit);

        for (int i = 0; i < 100; i++) {
            on(2).update(rows -> rows.enqueue(numbers, 1));
        }
        assertEquals(0, handled.get());

        on(2).drop("first", "jobs");
        cluster.await("all items are handled", () -> handled.get() >= 100);
    }
}
