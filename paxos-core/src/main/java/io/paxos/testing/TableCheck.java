// SPDX-License-Identifier: Apache-2.0
package io.paxos.testing;

import io.paxos.Backup;
import io.paxos.model.ClusterId;
import io.paxos.model.NodeId;
import io.paxos.tables.Table;
import io.paxos.tables.TableException;
import io.paxos.tables.TableMachine;
import io.paxos.tables.Tables;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Checks a new build against a backup of tables, before the deployment. It runs one node on a temporary copy, so the
 * rows must fit into half of the test's heap.
 *
 * <pre>{@code
 * try (var check = TableCheck.of(Path.of("production.backup"))) {
 *     check.assertFits(ORDERS, CUSTOMERS);
 * }
 * }</pre>
 */
public final class TableCheck implements AutoCloseable {
    private static final String CLUSTER = "table-check";
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    private final TestCluster<TableMachine> cluster = TestCluster.builder(
                    () -> new TableMachine().bytesMax(Runtime.getRuntime().maxMemory() / 2))
            .voters(1)
            .configure(builder -> builder.cluster(CLUSTER))
            .timeout(TIMEOUT)
            .build();

    private TableCheck() {}

    /**
     * Starts a node on a copy.
     *
     * @param backup a backup file, or the directory of a stopped node. It stays unchanged
     * @throws IOException if {@link Backup#restore} cannot use it
     */
    public static TableCheck of(Path backup) throws IOException {
        var check = new TableCheck();
        try {
            Backup.restore(backup, check.cluster.directory(1), new ClusterId(CLUSTER), new NodeId(1));
            check.cluster.startAll();
            return check;
        } catch (IOException | RuntimeException | Error failed) {
            check.close();
            throw failed;
        }
    }

    /** Returns the tables of the copy, to rehearse the renames and migrations of the new build. */
    public Tables tables() {
        return cluster.machine(cluster.node(1)).tables().withTimeout(TIMEOUT);
    }

    /**
     * Calls {@link Tables#check} for each table, and returns the number of their rows.
     *
     * @throws AssertionError with the first problem of each table. A table that the copy lacks is one, because its
     *     name may be misspelled. Pass a new table to {@link #assertNew}
     */
    public long assertFits(Table<?, ?>... tables) {
        long rows = 0;
        List<Throwable> problems = new ArrayList<>();
        for (Table<?, ?> table : tables) {
            try {
                if (tables().exists(table)) {
                    rows += tables().check(table);
                } else {
                    problems.add(new AssertionError("the backup has no table " + table
                            + "; correct the name, or rehearse its rename. If the table is new, call assertNew"));
                }
            } catch (TableException misfit) {
                problems.add(misfit);
            }
        }
        if (!problems.isEmpty()) {
            throw new AssertionError(
                    problems.stream().map(Throwable::getMessage).collect(Collectors.joining("\n")),
                    problems.getFirst());
        }
        return rows;
    }

    /**
     * Checks the tables that the new build adds.
     *
     * @throws AssertionError if the copy already has a table with one of their names
     * @throws TableException if a table's declarations do not fit its own record
     */
    public void assertNew(Table<?, ?>... tables) {
        for (Table<?, ?> table : tables) {
            if (tables().exists(table)) {
                throw new AssertionError("the backup already has the table " + table
                        + ", or this test has written to it; call assertFits,"
                        + " choose another name, or call assertNew first");
            }
            var _ = tables().check(table);
        }
    }

    /** Stops the node, and deletes the copy. */
    @Override
    public void close() {
        cluster.close();
    }
}
