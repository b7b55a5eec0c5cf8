// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.bank;

import io.paxos.internal.host.placement.GroupRecord;
import io.paxos.internal.host.placement.KeyRanges;
import io.paxos.internal.host.placement.Placement;
import io.paxos.internal.model.Command;
import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.internal.session.SessionOpening;
import io.paxos.internal.simulation.host.HostChecks;
import io.paxos.internal.simulation.host.HostCluster;
import io.paxos.internal.simulation.host.SimulatedGroup;
import io.paxos.internal.simulation.host.SimulatedHost;
import io.paxos.internal.simulation.host.SimulatedHostProcess;
import io.paxos.internal.simulation.node.SimulatedProcess;
import io.paxos.internal.simulation.world.WallClocks;
import io.paxos.model.HashSlotRange;
import io.paxos.model.SessionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Uses keys while groups split. Each process of a host is a sender, which pipelines commands through its relay. Readers
 * and one {@code ONCE} client go to replicas directly, often by an old placement.
 */
final class KeyedClients {

    private static final int BURST_MAX = 4;
    private static final int REPEATED_COMMANDS_MAX = 24;
    private static final int REPEATING_SENDER = -1;
    private static final SessionId REPEATING_SESSION = new SessionId(0, 1);

    private final HostCluster hosts;
    private final KeyHistories histories;
    private final SplittableRandom random;
    private final long timeoutMillis;
    private final List<SimulatedHostProcess> senders = new ArrayList<>();

    /** By sender, the highest commit time among its results. */
    private final Map<Integer, Long> resultMicros = new TreeMap<>();

    private final List<SimulatedHost> sendingHosts = new ArrayList<>();
    private final int repeatedKey;
    private final List<KeyedCommand> repeated = new ArrayList<>();

    private int openCommands;
    private long busyUntilMicros;
    private boolean isStopped;

    KeyedClients(HostCluster hosts, KeyHistories histories) {
        this.hosts = hosts;
        this.histories = histories;
        this.random = hosts.scheduler().independentRandom("keyed clients");
        this.timeoutMillis = hosts.config().electionTimeoutMaxMillis();
        this.repeatedKey = random.nextInt(KeyedCommand.KEYS);
        random.ints(2, 0, hosts.hosts().size())
                .forEach(index -> sendingHosts.add(hosts.hosts().get(index)));
    }

    /** The clients are busy only around splits, because each command makes a seed slower. */
    void run() {
        if (isStopped) {
            return;
        }
        if (hosts.checks().latest().groups().values().stream().anyMatch(GroupRecord::isUnborn)) {
            busyUntilMicros = hosts.nowMicros() + 2_000 * timeoutMillis;
        }
        SimulatedHostProcess process = sendingHosts.get(random.nextInt(2)).process();
        if (process != null && hosts.checks().latest().settings() != null) {
            int key = random.nextInt(KeyedCommand.KEYS);
            for (int left = random.nextInt(BURST_MAX); left >= 0; left--) {
                submit(process, random.nextBoolean() ? key : random.nextInt(KeyedCommand.KEYS), outcome -> {});
            }
            read(random.nextInt(KeyedCommand.KEYS), false);
            if (random.nextInt(BURST_MAX) == 0) {
                repeat();
            }
        }
        long pauseMicrosMax = (hosts.nowMicros() < busyUntilMicros ? 150 : 1_500) * timeoutMillis;
        hosts.scheduler().after(random.nextLong(1, pauseMicrosMax), this::run);
    }

    void stop() {
        isStopped = true;
    }

    boolean isDone() {
        return openCommands == 0;
    }

    /** Returns the group that owns the hash slot, or 0. */
    static int ownerOf(int hashSlot, Placement placement) {
        return placement.groups().values().stream()
                .filter(group -> group.hashSlots().contains(hashSlot))
                .mapToInt(GroupRecord::number)
                .sum();
    }

    void submit(SimulatedHostProcess process, int key, Consumer<CommandOutcome> listener) {
        if (!senders.contains(process)) {
            senders.add(process);
        }
        var command = new KeyedCommand(histories.begin(1), senders.indexOf(process), key);
        WallClocks clocks = hosts.wallClocks();
        boolean followsRealTime = clocks != null
                && clocks.followsRealTime()
                && process.core().commitClock().seenMicros() > 0;
        histories.setCause(
                command,
                clocks != null && followsRealTime
                        ? clocks.trueMicros() - 1
                        : resultMicros.getOrDefault(command.sender(), 0L));
        openCommands++;
        process.relayThread()
                .submitToOwner(KeyedCommand.hashSlotOf(key), command.toPayload(), 8 * timeoutMillis, outcome -> {
                    openCommands--;
                    histories.onOutcome(command, outcome);
                    if (outcome instanceof CommandOutcome.Applied) {
                        resultMicros.merge(command.sender(), histories.commitMicrosOf(command), Math::max);
                    }
                    listener.accept(outcome);
                });
    }

    /** Reads a key from a replica that may own it. */
    void read(int key, boolean isWholeGroup) {
        SimulatedGroup<?, ?, ?> group = drawOwner(key);
        SimulatedProcess replica = group == null ? null : drawReplica(group);
        if (group != null && replica != null) {
            HashSlotRange atFounding =
                    KeyRanges.atFounding(group.group(), hosts.settings().groups());
            replica.readKeys(
                    isWholeGroup ? List.of() : List.of(key),
                    atFounding,
                    timeoutMillis,
                    histories.beginRead(group.cluster().name()));
        }
    }

    /** Sends all commands of the {@code ONCE} client again with their numbers, and adds one if they took effect. */
    private void repeat() {
        boolean isAnswered = repeated.isEmpty() || histories.hasApplied(repeated.get(repeated.size() - 1));
        if (isAnswered && repeated.size() < REPEATED_COMMANDS_MAX) {
            repeated.add(new KeyedCommand(histories.begin(1), REPEATING_SENDER, repeatedKey));
        }
        SimulatedGroup<?, ?, ?> group = drawOwner(repeatedKey);
        SimulatedProcess replica = group == null ? null : drawReplica(group);
        if (replica == null) {
            return;
        }
        byte[] opening =
                SessionOpening.at(0, 1, 1, SessionOpening.TIMEOUT_MILLIS_MAX).encode();
        List<Command> commands = new ArrayList<>();
        commands.add(
                random.nextBoolean()
                        ? new Command(Command.Kind.SESSION_OPEN, REPEATING_SESSION, 1, 1, 0, opening)
                        : SessionOpening.resumptionOf(REPEATING_SESSION));
        for (KeyedCommand each : repeated) {
            commands.add(
                    new Command(Command.Kind.COMMAND, REPEATING_SESSION, 1, commands.size() + 1, 0, each.toPayload()));
        }
        replica.submitForClients(commands);
    }

    private @Nullable SimulatedGroup<?, ?, ?> drawOwner(int key) {
        HostChecks checks = hosts.checks();
        Placement placement = random.nextBoolean() ? checks.latest() : checks.drawEarlierPlacement(random);
        int hashSlot = KeyedCommand.hashSlotOf(key);
        return hosts.checks().groups().stream()
                .filter(group -> {
                    GroupRecord known = placement.groups().get(group.group());
                    return known != null && known.hashSlots().contains(hashSlot);
                })
                .reduce((earlier, restored) -> restored)
                .orElse(null);
    }

    private @Nullable SimulatedProcess drawReplica(SimulatedGroup<?, ?, ?> group) {
        return group.cluster().drawNode(random).process();
    }
}
