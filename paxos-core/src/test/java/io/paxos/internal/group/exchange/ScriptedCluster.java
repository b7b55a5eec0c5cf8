// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.group.exchange;

import io.paxos.internal.base.GroupRange;
import io.paxos.internal.group.exchange.ExchangeCommand.Part;
import io.paxos.internal.group.exchange.ExchangeCommand.Submission;
import io.paxos.internal.host.courier.CourierPorts;
import io.paxos.internal.host.courier.CourierSource;
import io.paxos.internal.host.courier.Couriers;
import io.paxos.internal.host.placement.GroupRecord;
import io.paxos.internal.host.placement.Lineage;
import io.paxos.internal.host.placement.Placement;
import io.paxos.internal.model.Command;
import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.internal.node.failure.FailedCall;
import io.paxos.model.HashSlotRange;
import io.paxos.model.NodeId;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * {@link ScriptedGroup}s with the couriers of a leader's host and a follower's, in virtual time. Group {@code n} begins
 * with the hundred hash slots from {@code 100 * n}.
 */
final class ScriptedCluster {
    static final long TIMEOUT_MILLIS = 1_000;

    private static final long STEP_MILLIS = 10;
    private static final NodeId HOST = new NodeId(1);

    private record Timer(long dueMillis, Runnable action) {}

    final Host leader = new Host(false);
    final Host follower = new Host(true);

    /** The commands that the couriers have brought into any log. */
    final List<ExchangeCommand> logged = new ArrayList<>();

    boolean writesVersion1;

    /** Whether new transactions have the marks of version 2 that let their last group decide. */
    boolean delegates;

    private final Map<Integer, ScriptedGroup> groups = new TreeMap<>();
    private final Set<Integer> failed = new TreeSet<>();
    private final List<Timer> timers = new ArrayList<>();
    private long nowMillis;

    ScriptedCluster(int groupCount, ExchangeLimits limits) {
        for (int number = 1; number <= groupCount; number++) {
            add(number, new ExchangeTables(number, limits), new HashSlotRange(100 * number, 100));
        }
    }

    private void add(int number, ExchangeTables tables, HashSlotRange owned) {
        var group = new ScriptedGroup();
        group.tables = tables;
        group.range = GroupRange.settled(1, owned);
        groups.put(number, group);
        for (Host host : List.of(leader, follower)) {
            var exchange = new Exchange(true);
            exchange.setCourier(() -> host.couriers.wake(number));
            host.exchanges.put(number, exchange);
        }
    }

    ScriptedGroup group(int number) {
        return groups.get(number);
    }

    void fail(int group) {
        failed.add(group);
    }

    void recover(int group) {
        failed.remove(group);
        publish(group);
    }

    /** Replaces a group with a copy of a backup. Its new slots follow all earlier ones. */
    void restore(int number, ScriptedGroup backup) {
        var tables = ExchangeTables.readSection(ByteBuffer.wrap(backup.tables.encodeSection()), backup.tables.limits);
        long slot = Math.max(group(number).slot, backup.slot) + 1_000;
        add(number, tables, group(number).range.owned());
        group(number).slot = slot;
        group(number).applied.addAll(backup.applied);
        nowMillis = Math.max(nowMillis, backup.timeMillis);
        recover(number);
    }

    /** Gives the upper half of the parent's hash slots to the child. */
    void split(int number, int child) {
        ScriptedGroup parent = group(number);
        var cut = new GroupRange(2, parent.range.owned(), parent.range.owned().count() / 2, false);
        parent.tables.onRangeChanged(++parent.slot, parent.range, cut);
        add(child, parent.tables.forChild(), cut.ofChild().owned());
        parent.range = GroupRange.settled(3, cut.served());
        parent.tables.onRangeChanged(++parent.slot, cut, parent.range);
        publish(number);
        publish(child);
    }

    /** Applies a client's command in the group of its hash slot. Returns false if the group refuses it. */
    boolean submit(String command) {
        int number = ownerOf(command);
        ScriptedGroup group = group(number);
        boolean isAdmitted = group.tables.admit(ScriptedGroup.bytes(command), group) == null;
        if (isAdmitted) {
            group.slot++;
            group.apply(0, ScriptedGroup.bytes(command), FailedCall.Kind.COMMAND, 0, null);
            publish(number);
        }
        return isAdmitted;
    }

    /** Submits a transaction with one command for each group. Returns the coordinator's first reply. */
    TransactionReply.Status begin(String... commands) {
        List<Part> parts = Stream.of(commands)
                .map(command -> new Part(ownerOf(command), ScriptedGroup.commands(command)))
                .toList();
        return TransactionReply.decode(log(parts.get(0).group(), new Submission(parts, null, delegates)))
                .status();
    }

    private int ownerOf(String command) {
        return leader.ownerOf(Integer.parseInt(command.replaceAll(" .*", "")));
    }

    private byte[] log(int number, ExchangeCommand command) {
        group(number).timeMillis = nowMillis;
        byte[] result = group(number).log(command);
        publish(number);
        return result;
    }

    private void publish(int number) {
        ScriptedGroup group = group(number);
        Stream.of(leader, follower)
                .forEach(host -> host.exchanges.get(number).publish(group.tables, group.slot, nowMillis));
    }

    void runFor(int timeouts) {
        runSteps(timeouts * TIMEOUT_MILLIS / STEP_MILLIS);
    }

    /** In one step, each command of a courier reaches its log. */
    void runSteps(long steps) {
        for (long endMillis = nowMillis + steps * STEP_MILLIS; nowMillis < endMillis; nowMillis += STEP_MILLIS) {
            List<Timer> due = timers.stream()
                    .filter(timer -> timer.dueMillis <= nowMillis)
                    .toList();
            timers.removeAll(due);
            due.forEach(timer -> timer.action.run());
            leader.couriers.run(nowMillis);
            follower.couriers.run(nowMillis);
        }
    }

    List<Integer> outboxSizes() {
        return groups.values().stream()
                .map(group -> group.tables.outbox().size())
                .toList();
    }

    /** Returns whether release 0.4.0 can read all logs. */
    boolean hasOnlyVersion1() {
        return groups.values().stream().noneMatch(group -> group.tables.isUpgraded());
    }

    final class Host implements CourierPorts {
        /** The groups to which this host has no link. */
        final Set<Integer> unreachable = new TreeSet<>();

        boolean isOutdated;

        int submissions;

        private final boolean isFollower;
        private final Couriers couriers = new Couriers(this, TIMEOUT_MILLIS);
        private final Map<Integer, Exchange> exchanges = new TreeMap<>();

        private Host(boolean isFollower) {
            this.isFollower = isFollower;
        }

        @Override
        public void submit(int group, byte[] payload, long timeoutMillis, Consumer<CommandOutcome> completion) {
            submissions++;
            if (failed.contains(group) || unreachable.contains(group)) {
                var refusal = new CommandOutcome.Refused(CommandOutcome.Reason.NO_LEADER, "the group is down");
                timers.add(new Timer(nowMillis + timeoutMillis, () -> completion.accept(refusal)));
                return;
            }
            ExchangeCommand command =
                    ExchangeCodec.decode(new Command(Command.Kind.EXCHANGE, new SessionId(0, 1), 1, 2, 0, payload));
            timers.add(new Timer(nowMillis, () -> {
                logged.add(command);
                if (ExchangeCodec.isVersion2(payload)) {
                    group(group).tables.upgrade();
                }
                completion.accept(new CommandOutcome.Applied(log(group, command), new Position(group(group).slot, 0)));
            }));
        }

        @Override
        public Placement placement() {
            var listed = new TreeMap<Integer, GroupRecord>();
            groups.forEach((number, group) -> listed.put(
                    number,
                    new GroupRecord(
                            number,
                            group.range.owned(),
                            GroupRecord.Phase.STOPPED,
                            List.of(HOST),
                            false,
                            null,
                            new TreeMap<>(),
                            Lineage.NONE)));

            return new Placement(1, 1, null, new TreeMap<>(), listed, new TreeSet<>(), new TreeSet<>(), true, 0);
        }

        @Override
        public void confirmPlacement(Consumer<Boolean> result) {
            timers.add(new Timer(nowMillis, () -> result.accept(true)));
        }

        @Override
        public int ownerOf(int hashSlot) {
            return groups.keySet().stream()
                    .filter(number -> group(number).range.owned().contains(hashSlot))
                    .findFirst()
                    .orElse(0);
        }

        @Override
        public boolean ensureEnabled() {
            return true;
        }

        @Override
        public boolean allowsVersion2() {
            return !writesVersion1;
        }

        @Override
        public void awaitTurn(int group, QueuedRequest request, Runnable action) {
            var _ = exchanges.get(group).awaitTurn(request, () -> timers.add(new Timer(nowMillis, action)));
        }

        @Override
        public CourierSource source(int group) {
            return failed.contains(group) ? null : new Replica(exchanges.get(group), isFollower, isOutdated, 1 << 20);
        }
    }

    private record Replica(Exchange exchange, boolean isStandby, boolean isOutdated, int commandBytesMax)
            implements CourierSource {}
}
