// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.seats;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.paxos.PaxosException;
import io.paxos.PaxosNode;
import io.paxos.tables.Index;
import io.paxos.tables.Rows;
import io.paxos.tables.Table;
import io.paxos.tables.TableMachine;
import io.paxos.tables.Tables;
import io.paxos.transport.netty.NettyTransport;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A process for {@link SchemaDeploymentsIT}. It moves money without a pause, and prints each audit. Version 2 adds an
 * index, and version 3 also converts cents to euros. A line on the standard input runs the migration.
 */
final class DeployedService {
    private static final int ACCOUNTS = 400;

    record InCents(int branch, long cents) {}

    record InEuros(int branch, BigDecimal euros) {}

    /** What one version of the service knows. */
    private record Build<V>(
            Table<Integer, V> accounts,
            @Nullable Index<Integer, V> byBranch,
            Function<InCents, V> fromCents,
            Function<V, InCents> toCents) {}

    private DeployedService() {}

    /** Takes the id, the directory, the peers and the version. */
    public static void main(String[] arguments) throws IOException {
        var machine = new TableMachine();
        var _ = PaxosNode.builder()
                .cluster("accounts")
                .node(arguments[0])
                .voters("n1", "n2", "n3")
                .directory(Path.of(arguments[1]))
                .formatIfEmpty(true)
                .transport(NettyTransport.builder().peers(arguments[2]).build())
                .stateMachine(machine)
                .start();
        Tables tables = machine.tables();
        Build<?> build = buildOf(Integer.parseInt(arguments[3]));
        repeat(() -> tables.update(rows -> transfer(build, rows)), 10);
        repeat(() -> tables.read(rows -> audit(build, rows)), 50);
        if (new BufferedReader(new InputStreamReader(System.in, UTF_8)).readLine() != null) {
            Tables patient = tables.withTimeout(Duration.ofMinutes(1));
            patient.migrate("euros", build.accounts);
            long rows = patient.check(Table.of("accounts", Integer.class, InEuros.class));
            System.out.println(rows == ACCOUNTS ? "all rows are converted" : "FAILS with " + rows + " rows");
            System.in.transferTo(OutputStream.nullOutputStream());
        }
        System.exit(0);
    }

    private static Build<?> buildOf(int version) {
        if (version < 3) {
            Table<Integer, InCents> accounts = Table.of("accounts", Integer.class, InCents.class);
            return new Build<>(accounts, version == 1 ? null : accounts.index("branch"), row -> row, row -> row);
        }
        Table<Integer, InEuros> accounts = Table.of("accounts", Integer.class, InEuros.class)
                .renamed("cents", "euros")
                .converting("euros", Long.class, cents -> BigDecimal.valueOf(cents, 2));
        return new Build<>(
                accounts,
                accounts.index("branch"),
                row -> new InEuros(row.branch, BigDecimal.valueOf(row.cents, 2)),
                row -> new InCents(row.branch, row.euros.movePointRight(2).longValueExact()));
    }

    private static void repeat(Supplier<String> step, long pauseMillis) {
        new Thread(() -> {
                    while (true) {
                        try {
                            System.out.println(step.get());
                        } catch (PaxosException failed) {
                            System.out.println(failed.getMessage());
                        }
                        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(pauseMillis));
                    }
                })
                .start();
    }

    /** The amount is a whole number in both units, so only the library can keep old code from misreading it. */
    private static <V> String transfer(Build<V> build, Rows rows) {
        var random = ThreadLocalRandom.current();
        if (rows.get(build.accounts, 0).isEmpty()) {
            IntStream.range(0, ACCOUNTS)
                    .forEach(id -> rows.put(build.accounts, id, build.fromCents.apply(new InCents(0, 0))));
        }
        for (int amount : new int[] {-500, 500}) {
            int id = random.nextInt(ACCOUNTS);
            long cents = build.toCents.apply(rows.get(build.accounts, id).orElseThrow()).cents;
            rows.put(build.accounts, id, build.fromCents.apply(new InCents(random.nextInt(20), cents + amount)));
        }
        return "transferred";
    }

    private static <V> String audit(Build<V> build, Rows rows) {
        List<InCents> all =
                rows.scan(build.accounts).values().stream().map(build.toCents).toList();
        if (all.stream().mapToLong(InCents::cents).sum() != 0) {
            return "the sum FAILS";
        }
        if (build.byBranch == null) {
            return "the sum is right";
        }
        List<InCents> indexed =
                rows.scan(build.byBranch).values().stream().map(build.toCents).toList();
        return indexed.equals(all.stream()
                        .sorted(Comparator.comparingInt(InCents::branch))
                        .toList())
                ? "the sum and the index are right"
                : "the index FAILS";
    }
}
