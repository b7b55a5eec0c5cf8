// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.bank;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.paxos.JointRead;
import io.paxos.ReplicatedGroups;
import io.paxos.examples.kv.CurrentServer;
import io.paxos.transaction.Transaction;
import io.paxos.transaction.TransactionOutcome;
import io.paxos.transport.netty.Ports;
import io.paxos.transport.netty.client.PaxosClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Starts and kills the {@link BankProcess}es of one cluster on loopback. Hosts are named n1 to n3. */
final class BankCluster implements AutoCloseable {
    static final int HOSTS = 3;
    static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final Path directory;
    private final List<String> jvmOptions;
    private final List<Integer> memberPorts = freePorts();
    private final List<Integer> clientPorts = freePorts();
    private final Map<String, Process> running = new TreeMap<>();

    BankCluster(Path directory, List<String> jvmOptions) {
        this.directory = directory;
        this.jvmOptions = jvmOptions;
    }

    private static List<Integer> freePorts() {
        return IntStream.range(0, HOSTS).mapToObj(host -> Ports.free()).toList();
    }

    Path directory() {
        return directory;
    }

    void startHosts() throws IOException {
        for (int host = 1; host <= HOSTS; host++) {
            startHost(host);
        }
        for (int host = 1; host <= HOSTS; host++) {
            awaitReady("n" + host);
        }
    }

    void startHost(int host) throws IOException {
        String name = "n" + host;
        String peers = IntStream.range(0, HOSTS)
                .mapToObj(index -> "n" + (index + 1) + "=127.0.0.1:" + memberPorts.get(index))
                .collect(Collectors.joining(","));
        start(
                name,
                "host",
                name,
                directory.resolve(name).toString(),
                peers,
                clientPorts.get(host - 1).toString());
    }

    /** @param hotAccounts the only accounts that the client uses; none for all accounts */
    void startClient(String name, int... hotAccounts) throws IOException {
        Stream<String> accounts = IntStream.of(hotAccounts).mapToObj(Integer::toString);
        start(
                name,
                Stream.concat(Stream.of("client", clientAddresses()), accounts).toArray(String[]::new));
    }

    private void start(String name, String... arguments) throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(jvmOptions);
        command.addAll(CurrentServer.program(BankProcess.class));
        command.addAll(List.of(arguments));
        var log = ProcessBuilder.Redirect.appendTo(
                directory.resolve(name + ".log").toFile());
        running.put(name, new ProcessBuilder(command).redirectError(log).start());
    }

    void awaitReady(String name) throws IOException {
        if (running.get(name).inputReader(UTF_8).lines().noneMatch(line -> line.startsWith(BankProcess.READY))) {
            throw new IOException(name + " has ended; see its log in " + directory);
        }
    }

    /** Begins a consistent backup on a host. The future holds the host's reply, or null if the host has died. */
    CompletableFuture<String> backUp(String name, Path target) throws IOException {
        Process host = running.get(name);
        host.outputWriter(UTF_8).append(target + "\n").flush();
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return host.inputReader(UTF_8).readLine();
                    } catch (IOException closed) {
                        return null;
                    }
                },
                task -> new Thread(task).start());
    }

    /** Sends SIGKILL. */
    void kill(String name) {
        Process process = running.remove(name);
        boolean wasAlive = process.isAlive();
        process.destroyForcibly().onExit().join();
        if (!wasAlive) {
            throw new IllegalStateException(name + " had ended by itself; see its log in " + directory);
        }
    }

    private String clientAddresses() {
        return clientPorts.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
    }

    PaxosClient connect() {
        return connect(clientAddresses());
    }

    static PaxosClient connect(String addresses) {
        return PaxosClient.builder()
                .addresses(addresses)
                .keys(Bank::keysOf)
                .timeout(TIMEOUT)
                .connect();
    }

    static Transaction transfer(PaxosClient client, int from, int to) {
        int amount = ThreadLocalRandom.current().nextInt(1, 10);
        return client.transaction().add(Bank.add(from, -amount)).add(Bank.add(to, amount));
    }

    /**
     * Reads all accounts in one transaction, and checks that no money was created or lost.
     *
     * @param isByAccount whether it has a command for each account, or one that locks each whole group
     */
    static Bank.Totals audit(PaxosClient client, boolean isByAccount) {
        Transaction audit = client.transaction();
        if (isByAccount) {
            IntStream.range(0, Bank.ACCOUNTS).forEach(account -> audit.add(Bank.get(account)));
        } else {
            IntStream.rangeClosed(1, Bank.GROUPS).forEach(group -> audit.add(group, Bank.sum()));
        }
        TransactionOutcome outcome = audit.commit().join();
        if (!(outcome instanceof TransactionOutcome.Committed committed)) {
            throw new AssertionError("the audit has ended as " + outcome);
        }
        return requireBalance(committed.results());
    }

    /** Like {@link #audit}, as a read at one time. */
    static Bank.Totals auditAtOneTime(ReplicatedGroups groups, boolean isByAccount) {
        if (!isByAccount) {
            return requireBalance(groups.queryAll(Bank.sum(), TIMEOUT).join().values());
        }
        JointRead read = groups.jointRead();
        IntStream.range(0, Bank.ACCOUNTS).forEach(account -> read.add(Bank.keyOf(account), Bank.get(account)));
        return requireBalance(read.run(TIMEOUT).join().values());
    }

    private static Bank.Totals requireBalance(List<byte[]> results) {
        Bank.Totals totals = Bank.Totals.of(results);
        if (totals.gain() + totals.inTransit() != 0 || totals.inTransit() < 0) {
            throw new AssertionError("the audit does not balance: " + totals);
        }
        return totals;
    }

    @Override
    public void close() {
        running.values().forEach(process -> process.destroyForcibly().onExit().join());
    }
}
