// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.bank;

import io.paxos.internal.base.CheckInputs;
import io.paxos.internal.group.GroupRules;
import io.paxos.internal.group.exchange.Exchange;
import io.paxos.internal.group.exchange.QueuedRequest;
import io.paxos.internal.host.courier.CourierPorts;
import io.paxos.internal.host.courier.CourierSource;
import io.paxos.internal.host.courier.Couriers;
import io.paxos.internal.host.placement.GroupRecord;
import io.paxos.internal.host.placement.Placement;
import io.paxos.internal.journal.Journal;
import io.paxos.internal.journal.JournalOptions;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.node.apply.Application;
import io.paxos.internal.node.apply.LogApplier;
import io.paxos.internal.node.apply.NodeProcesses;
import io.paxos.internal.node.apply.StateDigest;
import io.paxos.internal.node.backup.RestoreWriter;
import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.internal.node.work.NodeStart;
import io.paxos.internal.node.work.NodeWorkers;
import io.paxos.internal.session.SessionResult;
import io.paxos.internal.simulation.host.SimulatedGroup;
import io.paxos.internal.simulation.world.SimulatedCluster;
import io.paxos.internal.simulation.world.SimulatedDisk;
import io.paxos.internal.snapshot.SnapshotSource;
import io.paxos.model.ClusterId;
import io.paxos.model.Entry;
import io.paxos.model.HashSlotRange;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.SessionId;
import java.io.DataInput;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The bank of {@link ExchangeScenes}, restored from one backup of each group. It runs the production code of restores,
 * appliers and couriers. Each group has one replica without a protocol, so a command is applied at once.
 */
final class RestoredBank implements CourierPorts {

    private static final String BACKUP_FILE = "backup";
    private static final NodeId HOST = new NodeId(1);
    private static final long EPOCH_MICROS = 1_800_000_000_000_000L;
    private static final long TIMEOUT_MILLIS = 100;
    private static final int STEPS_MAX = 10_000;
    private static final int SEGMENT_BYTES = 8 << 10;
    private static final int COMMAND_BYTES_MAX = 64 << 10;
    private static final Ballot BALLOT = new Ballot(1, new MemberId(HOST, new Incarnation(1)));

    private final Placement placement;
    private final SplittableRandom random;
    private final Map<Integer, Group> groups = new TreeMap<>();
    private final Couriers couriers = new Couriers(this, TIMEOUT_MILLIS);
    private final ArrayDeque<Runnable> pending = new ArrayDeque<>();
    private long nowMillis;

    RestoredBank(Placement placement, SplittableRandom random) {
        this.placement = placement;
        this.random = random;
    }

    /** Restores one group from its backup, and starts its replica. */
    void restore(SimulatedGroup<?, ?, ?> old, byte[] backup) throws IOException {
        ClusterId name = old.cluster().name();
        var source = new SimulatedDisk("backup", random.split());
        source.rollBack(Map.of(BACKUP_FILE, backup));
        var target = new SimulatedDisk("restored", random.split());
        var writer = new RestoreWriter(target, name, HOST, new Random(random.nextLong()), EPOCH_MICROS, warning -> {});
        writer.restoreAsGroup(oldName -> {});
        Optional.ofNullable(placement.groups().get(old.group()))
                .map(GroupRecord::range)
                .ifPresent(writer::restrictTo);
        try (SnapshotSource file = SnapshotSource.open(source, BACKUP_FILE)) {
            writer.restoreBackup(file);
        }
        try (Journal journal = new NodeStart(target, name, HOST).open(new JournalOptions(SEGMENT_BYTES), false)) {
            var group = new Group(old, SessionId.ofNode(journal.recovered().self()));
            var _ = NodeWorkers.assemble(
                    journal,
                    target,
                    old.cluster().driverOptions().retention(),
                    group.applier,
                    report -> {},
                    () -> 0,
                    task -> {},
                    startup -> {});
            groups.put(old.group(), group);
        }
    }

    /** Runs the couriers. Returns whether all transactions and messages have ended. */
    boolean settle() {
        groups.forEach((number, group) -> {
            var _ = group.log(Command.Kind.SESSION_OPEN, NodeProcesses.openingPayloadOf(1));
            group.exchange().setCourier(() -> couriers.wake(number));
        });
        for (int step = 0; step < STEPS_MAX && hasWork(); step++) {
            long dueMillis = couriers.run(nowMillis);
            if (!pending.isEmpty()) {
                pending.removeFirst().run();
            } else if (dueMillis != Long.MAX_VALUE) {
                nowMillis = Math.max(nowMillis, dueMillis);
            }
        }
        return !hasWork();
    }

    private boolean hasWork() {
        return groups.values().stream().anyMatch(group -> group.exchange().hasWork());
    }

    /** Asks only the owner. The parent of a split can hold an old copy until its first slot, but does not serve it. */
    int countOf(int key) {
        Group owner = groups.get(ownerOf(KeyedCommand.hashSlotOf(key)));
        return owner == null ? 0 : owner.counts.countOf(key);
    }

    /** Returns the difference between the sum of all accounts and their first sum. */
    int gain() {
        return groups.values().stream()
                .flatMapToInt(group -> IntStream.range(0, KeyedCommand.KEYS).map(group.counts::gainOf))
                .sum();
    }

    @Override
    public Placement placement() {
        return placement;
    }

    @Override
    public void confirmPlacement(Consumer<Boolean> result) {
        pending.add(() -> result.accept(true));
    }

    @Override
    public int ownerOf(int hashSlot) {
        return KeyedClients.ownerOf(hashSlot, placement);
    }

    @Override
    public boolean ensureEnabled() {
        return true;
    }

    @Override
    public boolean allowsVersion2() {
        return true;
    }

    @Override
    public void awaitTurn(int group, QueuedRequest request, Runnable action) {
        var _ = Objects.requireNonNull(groups.get(group)).exchange().awaitTurn(request, () -> pending.add(action));
    }

    @Override
    public @Nullable CourierSource source(int group) {
        return groups.get(group);
    }

    @Override
    public void submit(int number, byte[] payload, long timeoutMillis, Consumer<CommandOutcome> completion) {
        Group group = groups.get(number);
        pending.add(() -> completion.accept(
                group == null
                        ? new CommandOutcome.Refused(CommandOutcome.Reason.INVALID, "no such group")
                        : group.log(Command.Kind.EXCHANGE, payload)));
    }

    /** Keeps only the accounts. The commands of the workload have no effect here. */
    private final class Group implements Application, CourierSource {

        private final SimulatedCluster old;
        private final SessionId session;
        private final KeyCounts counts;
        private final GroupRules rules;
        private final LogApplier applier;
        private long sequence;
        private long lastMillis;

        Group(SimulatedGroup<?, ?, ?> source, SessionId session) {
            this.old = source.cluster();
            this.session = session;
            // After the backup's time, the old cluster has another history. So nothing is compared with it.
            this.counts = new KeyCounts(new KeyHistories((property, text) -> {}, true), old.name());
            this.rules = new GroupRules(this, old.name(), old.config().exchangeLimits);
            this.applier = new LogApplier(this, rules, session, 1, StateDigest.EVERY_SLOTS);
        }

        CommandOutcome log(Command.Kind kind, byte[] payload) {
            sequence++;
            long agreedMillis = applier.agreedTimeMillis() + nowMillis - lastMillis;
            lastMillis = nowMillis;
            var batch =
                    new Batch(0, agreedMillis, 0, List.of(new Command(kind, session, 1, sequence, sequence, payload)));
            SessionResult result = applier.apply(List.of(new Proposal(applier.applied() + 1, BALLOT, batch.encode())))
                    .results()
                    .get(0);
            return result.status() == SessionResult.Status.APPLIED
                    ? new CommandOutcome.Applied(result.result(), Objects.requireNonNull(result.position()))
                    : new CommandOutcome.Failed(result.toString(), null);
        }

        @Override
        public byte[] apply(Entry entry) {
            KeyedCommand command = KeyedCommand.in(entry.command());
            return command == null ? new byte[0] : counts.apply(command, entry, 0);
        }

        @Override
        public void restore(DataInput in) throws IOException {
            in.skipBytes(Long.BYTES); // the hash of TracedApplication
            var _ = counts.read(in);
            old.newStateMachine().restore(in);
        }

        @Override
        public boolean isKeyed() {
            return true;
        }

        @Override
        public List<byte[]> keys(byte[] command) {
            return KeyedCommand.keysIn(command);
        }

        @Override
        public void retain(HashSlotRange range) {
            counts.retain(range);
        }

        @Override
        public boolean isTransactional() {
            return true;
        }

        @Override
        public int release() {
            return Integer.MAX_VALUE;
        }

        @Override
        public Optional<String> check(List<byte[]> commands, CheckInputs inputs) {
            return counts.check(commands, inputs);
        }

        @Override
        public Exchange exchange() {
            return rules.exchange();
        }

        @Override
        public boolean isOutdated() {
            return false;
        }

        @Override
        public boolean isStandby() {
            return false;
        }

        @Override
        public int commandBytesMax() {
            return COMMAND_BYTES_MAX;
        }
    }
}
