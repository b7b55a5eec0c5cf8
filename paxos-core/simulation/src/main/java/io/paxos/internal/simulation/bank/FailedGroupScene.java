// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.bank;

import io.paxos.internal.simulation.bank.KeyedCommand.Booking;
import io.paxos.internal.simulation.bank.KeyedCommand.Kind;
import io.paxos.internal.simulation.host.HostCluster;
import io.paxos.internal.simulation.host.HostOperator;
import io.paxos.internal.simulation.host.SimulatedHostProcess;
import io.paxos.internal.simulation.world.SimulatedNetwork;
import java.util.Comparator;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * Fails one group after all other faults. Another group sends it a message, splits, and then tries transactions with
 * it. {@code FailuresStayLocal}: meanwhile, parent and child still exchange messages, and commit transactions.
 */
record FailedGroupScene(HostCluster hosts, KeyHistories histories, ExchangeScenes bank, SimulatedHostProcess process) {
    private static final int ATTEMPTS_MAX = 8;
    private static final int ATTEMPT_ELECTION_TIMEOUTS = 8;

    /** Each attempt with the failed group waits five timeouts for its vote, and then stays in the table. */
    private static final int REFUSED_TRANSACTIONS = 4;

    /** Does nothing unless a group has two keys, and another group has one. */
    void run(HostOperator operator) {
        List<Integer> keys = IntStream.range(0, KeyedCommand.KEYS)
                .boxed()
                .sorted(Comparator.comparingInt(KeyedCommand::hashSlotOf))
                .toList();
        for (int i = 1; i < keys.size(); i++) {
            int parent = ownerOf(keys.get(i));
            int lost = keys.stream()
                    .filter(key -> ownerOf(key) != parent)
                    .findFirst()
                    .orElse(-1);
            if (ownerOf(keys.get(i - 1)) == parent && lost >= 0) {
                run(operator, keys.get(i - 1), keys.get(i), lost);
                return;
            }
        }
    }

    private void run(HostOperator operator, int ofParent, int ofChild, int ofFailed) {
        int parent = ownerOf(ofParent);
        SimulatedNetwork failed = hosts.checks().groups().stream()
                .filter(group -> group.group() == ownerOf(ofFailed))
                .findFirst()
                .orElseThrow()
                .cluster()
                .network();
        failed.mute();
        var _ = send(ofParent, ofFailed);
        boolean hasSplit = succeeds(() -> {
            operator.plan(planner -> planner.splitGroup(parent, KeyedCommand.hashSlotOf(ofChild)));
            return hosts.await(ATTEMPT_ELECTION_TIMEOUTS, () -> ownerOf(ofChild) != parent);
        });
        if (hasSplit) {
            require(succeeds(() -> send(ofChild, ofParent)), "no message of a child reaches its parent");
            require(succeeds(() -> send(ofParent, ofChild)), "no message of a parent reaches its child");
            // These attempts must use votes. If the failed group decided, the parent's key would stay locked.
            hosts.setWritesExchange1(true);
            IntStream.range(0, REFUSED_TRANSACTIONS).forEach(attempt -> commit(ofParent, ofFailed));
            hosts.setWritesExchange1(false);
            require(succeeds(() -> commit(ofParent, ofChild)), "no transaction of two healthy groups commits");
        }
        failed.unmute();
    }

    private int ownerOf(int key) {
        return KeyedClients.ownerOf(KeyedCommand.hashSlotOf(key), hosts.checks().latest());
    }

    private static boolean succeeds(BooleanSupplier attempt) {
        return IntStream.range(0, ATTEMPTS_MAX).anyMatch(number -> attempt.getAsBoolean());
    }

    private boolean send(int from, int to) {
        int message = bank.fanOut(process, from, new FanOut(to, 1, 1)) + 1;
        return hosts.await(ATTEMPT_ELECTION_TIMEOUTS, () -> histories.hasNote(message));
    }

    private boolean commit(int first, int second) {
        int unit = histories.begin(2);
        var booking = new Booking(Kind.CHANGE, unit, 0, 0);
        List<KeyedCommand> commands = List.of(
                new KeyedCommand(unit, KeyedCommand.UNORDERED, first, booking),
                new KeyedCommand(unit + 1, KeyedCommand.UNORDERED, second, booking));
        bank.beginOnce(
                process, commands, ATTEMPT_ELECTION_TIMEOUTS * hosts.config().electionTimeoutMaxMillis());
        return hosts.await(ATTEMPT_ELECTION_TIMEOUTS, () -> commands.stream().allMatch(histories::hasApplied));
    }

    private void require(boolean condition, String explanation) {
        hosts.require(condition, "FailuresStayLocal", "while a third group is down, " + explanation);
    }
}
