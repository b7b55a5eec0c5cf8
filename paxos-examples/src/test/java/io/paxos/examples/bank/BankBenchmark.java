// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.bank;

import io.paxos.Outcome;
import io.paxos.build.RoundTable;
import io.paxos.examples.bank.ClosedLoop.Figures;
import io.paxos.model.HashSlots;
import io.paxos.transaction.TransactionOutcome;
import io.paxos.transport.netty.client.PaxosClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.IntSupplier;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Compares transactions with single commands, on three host processes with 16 groups. The clients run in this process.
 * Each comparison runs in alternating pairs, after one pair for warming up, and prints medians.
 *
 * <p>Usage: {@code paxos-examples/benchmark BankBenchmark DIR MILLIS PAIRS [PART...]}. One measurement takes
 * {@code MILLIS}. The parts are {@code latency}, {@code rate}, {@code hot}, {@code crowd}, {@code session},
 * {@code audit}, {@code joint} and {@code backup}. It deletes its files.
 */
public final class BankBenchmark {
    private static final List<String> PARTS =
            List.of("latency", "rate", "hot", "crowd", "session", "audit", "joint", "backup");
    private static final int COMMANDS_IN_FLIGHT = 1_024;
    private static final int TRANSFERS_IN_FLIGHT = 256;
    private static final int HOT_ACCOUNTS = 10;
    private static final int HOT_CLIENTS = 16;
    private static final Duration HOT_TIMEOUT = Duration.ofSeconds(5);

    private record Pair(Figures base, Figures other) {}

    private final BankCluster cluster;
    private final PaxosClient client;
    private final List<PaxosClient> hotClients;
    private final long periodMillis;
    private final int pairs;
    private final int[] groups;
    private final RoundTable table = new RoundTable();

    /** The accounts that share no hash slot with a hot one. */
    private final int[] coldAccounts;

    private BankBenchmark(
            BankCluster cluster, PaxosClient client, List<PaxosClient> hotClients, long periodMillis, int pairs) {
        this.cluster = cluster;
        this.client = client;
        this.hotClients = hotClients;
        this.periodMillis = periodMillis;
        this.pairs = pairs;
        this.groups = IntStream.range(0, Bank.ACCOUNTS)
                .map(account -> client.groupOf(Bank.keyOf(account)).join())
                .toArray();
        Set<Integer> hot = IntStream.range(0, HOT_ACCOUNTS)
                .mapToObj(account -> HashSlots.of(Bank.keyOf(account)))
                .collect(Collectors.toSet());
        this.coldAccounts = IntStream.range(0, Bank.ACCOUNTS)
                .filter(account -> !hot.contains(HashSlots.of(Bank.keyOf(account))))
                .toArray();
    }

    public static void main(String[] arguments) throws Exception {
        List<String> parts = arguments.length > 3 ? List.of(arguments).subList(3, arguments.length) : PARTS;
        if (arguments.length < 3 || !PARTS.containsAll(parts)) {
            throw new IllegalArgumentException("usage: DIRECTORY MILLIS PAIRS, and optionally some of " + PARTS);
        }
        Path home = Files.createTempDirectory(Path.of(arguments[0]), "bank-benchmark");
        List<PaxosClient> clients = new ArrayList<>();
        try (BankCluster cluster = new BankCluster(home, List.of("-XX:+UseSerialGC"))) {
            cluster.startHosts();
            Stream.generate(cluster::connect).limit(1 + HOT_CLIENTS).forEach(clients::add);
            var benchmark = new BankBenchmark(
                    cluster,
                    clients.get(0),
                    clients.subList(1, clients.size()),
                    Long.parseLong(arguments[1]),
                    Integer.parseInt(arguments[2]));
            for (String part : parts) {
                benchmark.run(part);
            }
            benchmark.table.printMedians("first", "second", "ratio");
            System.out.println("the last audit balances: " + BankCluster.audit(clients.get(0), false));
        } finally {
            clients.forEach(each -> each.close(Duration.ZERO));
        }
        try (Stream<Path> files = Files.walk(home)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    private void run(String part) throws Exception {
        while (List.of("joint", "backup").contains(part) && client.presentTime().equals(Instant.EPOCH)) {
            var _ = BankCluster.transfer(client, 0, 1).commit().join(); // Transactions switch commit time on.
        }
        switch (part) {
            case "latency" -> compareLatencies();
            case "rate" -> compareRates();
            case "hot" -> compareOtherKeys();
            case "crowd" -> compareCrowds();
            case "session" -> compareSessions();
            case "backup" -> compareBackups();
            default -> timeAudits(part.equals("joint"));
        }
    }

    // ---- loads ----

    private static int random(int bound) {
        return ThreadLocalRandom.current().nextInt(bound);
    }

    private int coldAccount() {
        return coldAccounts[random(coldAccounts.length)];
    }

    /** The commands write, but add nothing, so that audits balance. */
    private ClosedLoop commands(int inFlight, IntSupplier accounts) {
        return new ClosedLoop(
                inFlight,
                lane -> client.execute(Bank.add(accounts.getAsInt(), 0)).thenApply(Outcome.Done.class::isInstance));
    }

    /** Each transfer spans two groups. */
    private ClosedLoop transfers(int inFlight) {
        return new ClosedLoop(inFlight, lane -> {
            int from = random(Bank.ACCOUNTS);
            int to = random(Bank.ACCOUNTS);
            while (groups[to] == groups[from]) {
                to = random(Bank.ACCOUNTS);
            }
            return BankCluster.transfer(client, from, to).commit().thenApply(TransactionOutcome::isCommitted);
        });
    }

    private ClosedLoop hotTransfers() {
        return hotTransfers(HOT_CLIENTS);
    }

    private ClosedLoop hotTransfers(int inFlight) {
        return new ClosedLoop(inFlight, lane -> {
            int from = random(HOT_ACCOUNTS);
            int to = (from + 1 + random(HOT_ACCOUNTS - 1)) % HOT_ACCOUNTS;
            return BankCluster.transfer(hotClients.get(lane % HOT_CLIENTS), from, to)
                    .commit(HOT_TIMEOUT)
                    .thenApply(TransactionOutcome::isCommitted);
        });
    }

    private Figures measure(ClosedLoop load) throws InterruptedException {
        Thread.sleep(periodMillis);
        return load.stop();
    }

    /** Measures commands while the hot accounts get transfers, whose figures it adds to the list. */
    private Figures measureWithHotTransfers(IntSupplier accounts, List<Figures> ofTransfers)
            throws InterruptedException {
        ClosedLoop hot = hotTransfers();
        Figures figures = measure(commands(COMMANDS_IN_FLIGHT, accounts));
        ofTransfers.add(hot.stop());
        return figures;
    }

    // ---- comparisons ----

    private void compareLatencies() throws Exception {
        List<Pair> all = alternate(() -> measure(commands(1, this::coldAccount)), () -> measure(transfers(1)));
        add("latency in ms, one in flight: command, transaction over two groups", all, Figures::medianMillis);
    }

    /** More commands in flight share a slot, so the ratio depends on their number. */
    private void compareRates() throws Exception {
        for (int inFlight : List.of(TRANSFERS_IN_FLIGHT, COMMANDS_IN_FLIGHT)) {
            List<Pair> all = alternate(
                    () -> measure(commands(inFlight, this::coldAccount)),
                    () -> measure(transfers(TRANSFERS_IN_FLIGHT)));
            add(
                    "per second: commands with " + inFlight + " in flight, transfers with " + TRANSFERS_IN_FLIGHT,
                    all,
                    Figures::perSecond);
        }
    }

    private void compareCrowds() throws Exception {
        List<Pair> all = alternate(() -> measure(hotTransfers()), () -> measure(hotTransfers(4 * HOT_CLIENTS)));
        add("transfers per second on 10 accounts: 16 in flight, 64 in flight", all, Figures::perSecond);
        add("p99 in ms on 10 accounts: 16 in flight, 64 in flight", all, Figures::p99Millis);
    }

    private void compareOtherKeys() throws Exception {
        List<Figures> hot = new ArrayList<>();
        List<Pair> all = alternate(
                () -> measure(commands(COMMANDS_IN_FLIGHT, this::coldAccount)),
                () -> measureWithHotTransfers(this::coldAccount, hot));
        RoundTable ofHot = new RoundTable();
        for (Figures round : hot.subList(1, hot.size())) {
            ofHot.add(
                    "16 clients on 10 accounts",
                    Map.of(
                            "failed_pct",
                            100 * (1 - round.share()),
                            "per_s",
                            round.perSecond(),
                            "p99_ms",
                            round.p99Millis()));
        }
        ofHot.printMedians("failed_pct", "per_s", "p99_ms");
        add("commands per second on other keys: without those clients, with them", all, Figures::perSecond);
    }

    /** Both sides run with the hot transfers, so that only the locks make the difference. */
    private void compareSessions() throws Exception {
        IntSupplier sometimesHot = () -> random(100) == 0 ? random(HOT_ACCOUNTS) : coldAccount();
        List<Pair> all = alternate(
                () -> measureWithHotTransfers(this::coldAccount, new ArrayList<>()),
                () -> measureWithHotTransfers(sometimesHot, new ArrayList<>()));
        add("commands per second of a sender: none on hot accounts, 1 % on them", all, Figures::perSecond);
        add("p99 in ms of a sender: none on hot accounts, 1 % on them", all, Figures::p99Millis);
        add("applied share of a sender: none on hot accounts, 1 % on them", all, Figures::share);
    }

    private void compareBackups() throws Exception {
        Callable<Figures> withBackup = () -> {
            ClosedLoop load = commands(HOT_CLIENTS, this::coldAccount);
            String reply = cluster.backUp("n1", Files.createTempDirectory(cluster.directory(), "backup"))
                    .join();
            if (!reply.startsWith(BankProcess.BACKED_UP)) {
                throw new AssertionError(reply);
            }
            return load.stop();
        };
        add(
                "longest command in ms during transfers: without a consistent backup, with one",
                alternate(
                        () -> during(transfers(HOT_CLIENTS), () -> measure(commands(HOT_CLIENTS, this::coldAccount))),
                        () -> during(transfers(HOT_CLIENTS), withBackup)),
                Figures::longestMillis);
    }

    private void timeAudits(boolean isAtOneTime) throws Exception {
        for (boolean isByAccount : List.of(false, true)) {
            String form = (isAtOneTime ? "a joint read of " : "a transaction over ")
                    + (isByAccount ? "10,000 keys" : "16 groups");
            Callable<Figures> audits = () -> timeAudit(isByAccount, isAtOneTime);
            add(
                    "audit in ms, " + form + ": idle, during transfers among all accounts",
                    alternate(audits, () -> during(transfers(TRANSFERS_IN_FLIGHT), audits)),
                    Figures::medianMillis);
            add(
                    "audit in ms, " + form + ": idle, with 16 clients on 10 accounts",
                    alternate(audits, () -> during(hotTransfers(), audits)),
                    Figures::medianMillis);
        }
    }

    private Figures timeAudit(boolean isByAccount, boolean isAtOneTime) {
        long startNanos = System.nanoTime();
        var _ = isAtOneTime ? BankCluster.auditAtOneTime(client, isByAccount) : BankCluster.audit(client, isByAccount);
        double millis = (System.nanoTime() - startNanos) / 1e6;
        return new Figures(1_000 / millis, millis, millis, millis, 1);
    }

    private Figures during(ClosedLoop load, Callable<Figures> measurement) throws Exception {
        try {
            Thread.sleep(periodMillis / 4); // The load takes its locks first.
            return measurement.call();
        } finally {
            load.stop();
        }
    }

    private List<Pair> alternate(Callable<Figures> base, Callable<Figures> other) throws Exception {
        List<Pair> all = new ArrayList<>();
        for (int pair = 0; pair <= pairs; pair++) {
            if (pair % 2 == 0) {
                all.add(new Pair(base.call(), other.call()));
            } else {
                Figures first = other.call();
                all.add(new Pair(base.call(), first));
            }
        }
        return all.subList(1, all.size());
    }

    /** The title names the first and the second side of each pair. */
    private void add(String title, List<Pair> all, ToDoubleFunction<Figures> figure) {
        for (Pair pair : all) {
            double first = figure.applyAsDouble(pair.base);
            double second = figure.applyAsDouble(pair.other);
            table.add(title, Map.of("first", first, "second", second, "ratio", second / first));
        }
    }
}
