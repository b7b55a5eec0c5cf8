// SPDX-License-Identifier: Apache-2.0
package io.paxos.tables;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.CommandTooLargeException;
import io.paxos.Outcome;
import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.internal.tables.batch.CallEnd;
import io.paxos.internal.tables.catalog.CatalogChanges;
import io.paxos.internal.tables.catalog.CatalogRow;
import io.paxos.internal.tables.catalog.PageEnd;
import io.paxos.internal.tables.catalog.PageStart;
import io.paxos.internal.tables.state.RowKeys;
import io.paxos.internal.tables.state.StateCapture;
import io.paxos.internal.tables.state.TableReplica;
import java.util.Arrays;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The indexes and the schema of a {@link TableRun}. Three builds use one table side by side: without indexes, with two,
 * and with a converted field. Meanwhile, nodes build and drop indexes, migrate, rename and drop the table, and crash.
 *
 * <p>Each state must pass {@link IndexInvariants}. After the faults, each index and the migration must complete.
 */
final class IndexRun {
    static final String NAME = "stock";
    static final String MIGRATION = "visit";

    private static final String NEW_NAME = "inventory";
    private static final int CALLS = 150;
    private static final long TIMEOUT_MILLIS = 4_000;
    private static final long SETTLE_MICROS = 120_000_000;

    private final TableRun run;
    private final SplittableRandom random;
    private final int keys;
    private final boolean converts;
    private final boolean drops;
    private final IndexInvariants invariants;

    private final SimulatedBuild<?> plain = SimulatedBuild.plain();
    private final SimulatedBuild<?> indexed = SimulatedBuild.indexed();
    private final SimulatedBuild<?> converting = SimulatedBuild.converting(NAME);
    private final SimulatedBuild<?> renamed = SimulatedBuild.converting(NEW_NAME);

    /** The names of the jobs that each process runs. */
    private final IdentityHashMap<SimulatedTables, Set<String>> jobs = new IdentityHashMap<>();

    private long checkedVersion;
    private boolean hasMetLimit;
    private boolean isSettled;

    /** The ends of the calls after the faults, for the message of a failure. */
    private final Set<String> lateEnds = new TreeSet<>();

    IndexRun(TableRun run, SplittableRandom random) {
        this.run = run;
        this.random = random;
        this.keys = random.nextInt(4, 14);
        this.converts = random.nextBoolean();
        this.drops = random.nextBoolean();
        this.invariants = new IndexInvariants(!converts && !drops);
    }

    /** Checks each state once, on the first replica that reaches it. */
    void onApplied(TableReplica replica) {
        long version = replica.changeVersionOf(RowKeys.tableOf(IndexInvariants.PREFIX));
        if (version > checkedVersion) {
            checkedVersion = version;
            StateCapture state = replica.capture();
            try {
                invariants.check(state);
            } catch (AssertionError | RuntimeException violation) {
                run.cluster.reportViolation("Indexes", violation.toString());
            }
            replica.discard(state);
        }
    }

    void begin(long faultMicros) {
        for (int left = CALLS; left > 0; ) {
            int burst = random.nextInt(1, 6);
            int percent = random.nextInt(100);
            long micros = random.nextLong(1, faultMicros / 100) + faultMicros / 100 * percent;
            for (int i = 0; i < burst; i++) {
                run.cluster.scheduler().after(micros + random.nextLong(3_000), () -> callAtRandomNode(percent));
            }
            left -= burst;
        }
    }

    /** @param percent the part of the run that has passed. Later builds appear later */
    private void callAtRandomNode(int percent) {
        SimulatedNode node = run.cluster.drawNode(random);
        if (!node.isUp() || node.isWitness() || !run.hasFaults()) {
            return;
        }
        SimulatedTables tables = run.tablesOf(node);
        int builds = percent < 20 ? 1 : percent < 60 || !converts ? 2 : 4;
        SimulatedBuild<?> build = List.of(plain, indexed, converting, renamed).get(random.nextInt(builds));
        long seed = random.nextLong();
        int kind = random.nextInt(100);
        if (kind < 4 && drops) {
            List<String> fields = random.nextBoolean() ? List.of("email") : List.of("shelf", "cents");
            call(tables, rows -> TableUpkeep.beginDropIndex(rows, plain.table(), fields));
        } else if (kind == 4 && drops) {
            call(tables, rows -> beginDrop(rows, "drop " + seed));
        } else if (kind < 8 && percent >= 30) {
            start(tables, newest(percent).migration());
        } else if (kind >= 75 && build.equals(converting)) {
            beginConversion(tables);
        } else if (kind < 25 && !build.equals(renamed)) {
            call(tables, build::compare);
        } else {
            call(tables, rows -> {
                if (!build.equals(renamed) || hasNewName(rows)) {
                    build.change(rows, seed, keys);
                }
            });
        }
    }

    private void beginConversion(SimulatedTables tables) {
        submit(tables, rows -> TableJob.beginConversion(rows, "euros", converting.table()), end -> {});
    }

    private SimulatedBuild<?> newest(int percent) {
        return converts && percent >= 60 ? converting : indexed;
    }

    private static boolean hasNewName(Rows rows) {
        var _ = CatalogChanges.rename(rows.requireUpdate(), NAME, NEW_NAME);
        return Arrays.equals(
                CatalogRow.read(rows.source(), RowKeys.prefixOf(NEW_NAME)).prefix(), IndexInvariants.PREFIX);
    }

    private static void beginDrop(Rows rows, String label) {
        String name = CatalogRow.read(rows.source(), IndexInvariants.PREFIX)
                .decode(NAME)
                .name();
        var _ = CatalogChanges.beginDrop(rows.requireUpdate(), label, name);
    }

    private void call(SimulatedTables tables, Consumer<Rows> function) {
        call(tables, function, end -> {});
    }

    private void call(SimulatedTables tables, Consumer<Rows> function, Consumer<CallEnd> listener) {
        submit(
                tables,
                rows -> {
                    function.accept(rows);
                    return true;
                },
                listener);
    }

    private void submit(SimulatedTables tables, Function<Rows, Object> function, Consumer<CallEnd> listener) {
        var declarations = new TableDeclarations(job -> start(tables, job));
        tables.submit(attempt -> function.apply(new Rows(declarations, attempt, table -> {})), TIMEOUT_MILLIS, end -> {
            if (end instanceof CallEnd.Threw(Throwable thrown)) {
                if (thrown instanceof TableException refused) {
                    run.ends.merge(refused.reason().name(), 1, Integer::sum);
                    if (refused.awaited != null && !run.hasFaults()) { // A blocking update would run this job.
                        start(tables, refused.awaited);
                    }
                } else if (!(thrown instanceof CommandTooLargeException)) {
                    run.cluster.reportViolation("Indexes", "the log has confirmed the reads of " + thrown);
                }
            }
            hasMetLimit |= isLimit(end) && !run.hasFaults();
            if (!run.hasFaults() && !(end instanceof CallEnd.Returned)) {
                lateEnds.add(end.toString());
            }
            listener.accept(end);
        });
    }

    private static boolean isLimit(CallEnd end) {
        return end instanceof CallEnd.Full
                || end instanceof CallEnd.Threw(CommandTooLargeException _)
                || (end instanceof CallEnd.Refused refused && refused.reason() == Outcome.Reason.TOO_LARGE);
    }

    private void start(SimulatedTables tables, TableJob job) {
        if (!isSettled && jobs.computeIfAbsent(tables, _ -> new TreeSet<>()).add(job.name())) {
            runPage(tables, job, null);
        }
    }

    /** A job ends with its process, or with a failure. The next use of its table starts it again. */
    private void runPage(SimulatedTables tables, TableJob job, byte @Nullable [] expected) {
        var start = new PageStart(expected, run.hasFaults() ? random.nextInt(1, 4) : 1);
        submit(tables, rows -> job.page().apply(rows, start), end -> {
            if (end instanceof CallEnd.Returned(PageEnd page) && !page.isDone() && !isSettled) {
                long pauseMicros = page.kind() == PageEnd.Kind.YIELDED ? 250_000 : random.nextLong(1, 30_000);
                tables.after(pauseMicros, () -> runPage(tables, job, page.progress()));
            } else {
                jobs.get(tables).remove(job.name());
            }
        });
    }

    /** Requires that the newest build gets its indexes and its migration, unless a limit stops it. */
    void check() {
        SimulatedBuild<?> build = newest(100);
        for (long left = SETTLE_MICROS; !isSettled && !hasMetLimit; left -= 300_000) {
            assertTrue(left > 0, () -> "an index or the migration has not completed: " + lateEnds);
            SimulatedNode node = run.cluster.drawNode(random);
            if (node.isUp() && !node.isWitness() && node.mustServeClients()) {
                SimulatedTables tables = run.tablesOf(node);
                if (converts) {
                    beginConversion(tables);
                }
                start(tables, build.migration());
                call(tables, build::deleteDuplicates);
                call(
                        tables,
                        rows -> {
                            build.compare(rows);
                            if (!Arrays.equals(rows.source().get(IndexInvariants.MIGRATION), new byte[] {1})) {
                                throw new TableException(TableException.Reason.NOT_READY, "the migration still runs");
                            }
                        },
                        end -> isSettled |= end instanceof CallEnd.Returned);
            }
            run.runUntil(300_000, () -> isSettled);
        }
        run.ends.merge("Settled", isSettled ? 1 : 0, Integer::sum);
        run.ends.merge("IndexedState", invariants.indexedStates, Integer::sum);
        isSettled = true;
    }
}
