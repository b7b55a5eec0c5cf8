// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.seats;

import io.paxos.PaxosNode;
import io.paxos.build.RoundTable;
import io.paxos.examples.interfaces.ClosedLoad;
import io.paxos.tables.Rows;
import io.paxos.tables.Table;
import io.paxos.tables.TableMachine;
import io.paxos.tables.Tables;
import io.paxos.transport.netty.client.NettyClientEndpoint;
import io.paxos.transport.netty.client.PaxosClient;
import io.paxos.transport.netty.client.PaxosClientBuilder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Compares transfers through a remote client with those on the members. Three nodes and the client run in this JVM,
 * over sockets and with the default settings. The arguments are a new directory and the number of rounds.
 */
final class RemoteTablesBenchmark {
    record Account(long cents) {}

    private static final Table<Integer, Account> ACCOUNTS = Table.of("accounts", Integer.class, Account.class);
    private static final int ROWS = 100_000;
    private static final int IN_FLIGHT_PER_NODE = Integer.getInteger("in.flight", 64);
    private static final long ROUND_MILLIS = Long.getLong("round.millis", 1_500);
    private static final int WARM_UP_ROUNDS = Integer.getInteger("warm.up.rounds", 8);

    private final List<Tables> members;
    private final Tables follower;
    private final Tables remote;
    private final RoundTable results = new RoundTable();
    private boolean isWarm;

    private RemoteTablesBenchmark(List<Tables> members, Tables follower, Tables remote) {
        this.members = members;
        this.follower = follower;
        this.remote = remote;
    }

    public static void main(String[] arguments) throws Exception {
        List<PaxosNode> nodes = new ArrayList<>();
        List<Tables> members =
                TablesBenchmark.start(Files.createDirectory(Path.of(arguments[0])), TableMachine::new, nodes).stream()
                        .map(TableMachine::tables)
                        .toList();
        List<NettyClientEndpoint> endpoints = new ArrayList<>();
        PaxosClientBuilder builder = PaxosClient.builder();
        for (PaxosNode node : nodes) {
            endpoints.add(NettyClientEndpoint.on("127.0.0.1", 0)
                    .gateway(node.clients())
                    .start());
            builder.address("127.0.0.1", endpoints.getLast().localAddress().getPort());
        }
        try (PaxosClient client = builder.connect()) {
            Tables follower = members.get(nodes.getFirst().isLeader() ? 1 : 0);
            new RemoteTablesBenchmark(members, follower, Tables.on(client)).run(Integer.parseInt(arguments[1]));
        }
        endpoints.forEach(NettyClientEndpoint::close);
        nodes.forEach(PaxosNode::close);
    }

    private void run(int rounds) throws InterruptedException {
        for (int from = 0; from < ROWS; from += 4_000) {
            List<Integer> ids = IntStream.range(from, from + 4_000).boxed().toList();
            follower.update(rows -> ids.stream()
                    .map(id -> rows.put(ACCOUNTS, id, new Account(0)))
                    .toList());
        }
        for (int round = -WARM_UP_ROUNDS; round < rounds; round++) {
            isWarm = round >= 0;
            measureRates();
            if (round >= -1) {
                measureLatencies();
                measureHotRow();
            }
        }
        results.printMedians("value", "divisor", "ratio");
    }

    private void add(String name, double value, double divisor) {
        if (isWarm) {
            results.add(name, Map.of("value", value, "divisor", divisor, "ratio", value / divisor));
        }
    }

    private static Function<Rows, Account> drawTransfer(int accounts, boolean readsTogether) {
        int from = ThreadLocalRandom.current().nextInt(accounts);
        int to = ThreadLocalRandom.current().nextInt(accounts);
        return rows -> {
            if (readsTogether && from != to) {
                Map<Integer, Account> both = rows.getAll(ACCOUNTS, List.of(from, to));
                rows.put(ACCOUNTS, to, new Account(both.get(to).cents() + 1));
                return rows.put(ACCOUNTS, from, new Account(both.get(from).cents() - 1));
            }
            rows.put(
                    ACCOUNTS,
                    to,
                    new Account(rows.get(ACCOUNTS, to).orElseThrow().cents() + 1));
            return rows.put(
                    ACCOUNTS,
                    from,
                    new Account(rows.get(ACCOUNTS, from).orElseThrow().cents() - 1));
        };
    }

    private static ClosedLoad load(Tables tables, int inFlight, int accounts, boolean readsTogether) {
        return ClosedLoad.ofFutures(inFlight, () -> tables.updateAsync(drawTransfer(accounts, readsTogether)));
    }

    private List<ClosedLoad> onMembers(int inFlight, int accounts) {
        return members.stream()
                .map(tables -> load(tables, inFlight, accounts, false))
                .toList();
    }

    private static List<ClosedLoad> finish(List<ClosedLoad> loads) throws InterruptedException {
        Thread.sleep(ROUND_MILLIS);
        return TablesBenchmark.stop(loads);
    }

    private void measureRates() throws InterruptedException {
        double divisor = TablesBenchmark.rateOf(finish(onMembers(IN_FLIGHT_PER_NODE, ROWS)));
        for (boolean together : List.of(false, true)) {
            double rate = TablesBenchmark.rateOf(finish(List.of(load(remote, 3 * IN_FLIGHT_PER_NODE, ROWS, together))));
            add("transfers per second, " + (together ? "getAll" : "two gets"), rate, divisor);
        }
    }

    private static double medianMillis(Tables tables, boolean together) throws InterruptedException {
        Runnable transfer = () -> tables.update(drawTransfer(ROWS, together));
        return TablesBenchmark.worstAt(50, finish(List.of(ClosedLoad.ofThreads(1, transfer))));
    }

    private void measureLatencies() throws InterruptedException {
        double divisor = medianMillis(follower, false);
        add("median ms, two gets", medianMillis(remote, false), divisor);
        add("median ms, getAll", medianMillis(remote, true), divisor);
    }

    private void measureHotRow() throws InterruptedException {
        List<ClosedLoad> ofMembers = onMembers(2, 1);
        List<ClosedLoad> ofClient = finish(List.of(load(remote, 2, 1, false)));
        TablesBenchmark.stop(ofMembers);
        add("one row: updates per second", TablesBenchmark.rateOf(ofClient), TablesBenchmark.rateOf(ofMembers) / 3);
        add(
                "one row: longest call in ms",
                TablesBenchmark.worstAt(100, ofClient),
                TablesBenchmark.worstAt(100, ofMembers));
    }
}
