// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.node;

import io.paxos.Snapshot;
import io.paxos.StateMachine;
import io.paxos.internal.base.CheckInputs;
import io.paxos.internal.base.EmittedEvents;
import io.paxos.internal.base.UnstoredOutput;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.node.apply.Application;
import io.paxos.internal.node.apply.CapturedState;
import io.paxos.internal.node.apply.LogApplier;
import io.paxos.internal.node.apply.MemberTable;
import io.paxos.internal.node.apply.RestorePoint;
import io.paxos.internal.simulation.FaultClass;
import io.paxos.internal.simulation.bank.KeyCounts;
import io.paxos.internal.simulation.bank.KeyHistories;
import io.paxos.internal.simulation.bank.KeyedCommand;
import io.paxos.internal.simulation.client.OperationPayload;
import io.paxos.internal.simulation.machine.ReferenceMachine;
import io.paxos.internal.simulation.trace.Fingerprint;
import io.paxos.internal.simulation.trace.TraceEvent;
import io.paxos.internal.simulation.workload.CounterWorkload;
import io.paxos.internal.simulation.world.FaultyCall;
import io.paxos.internal.simulation.world.SimulatedCluster;
import io.paxos.internal.simulation.world.SnapshotCounters;
import io.paxos.internal.simulation.world.WallClocks;
import io.paxos.model.Entry;
import io.paxos.model.HashSlotRange;
import io.paxos.model.Position;
import io.paxos.simulation.Workload;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Wraps the workload's state machine in one process, and records what it applies and restores. */
final class TracedApplication implements Application {

    private static final long HISTORY_MICROS = 1_000_000;

    private final SimulatedNode node;
    private final SimulatedCluster cluster;
    private final SimulatedRelease release;
    private final long boot;

    /** The release in a run with upgrades, otherwise 0. */
    private final int installed;

    private StateMachine machine;

    /** Null unless the run has splits. */
    private @Nullable KeyCounts counts;

    /** The last command that the store included when it was opened. */
    private @Nullable Position lastReloaded;

    /** A running hash of all applied slots. Snapshots include it, so it is comparable between all nodes. */
    private long appliedHash;

    /** The hashes of the slots that are recorded, but not yet reported. A resumed slot is passed again. */
    private final TreeMap<Long, Long> unreportedHashes = new TreeMap<>();

    /** Null while the process starts. */
    private @Nullable LogApplier log;

    TracedApplication(SimulatedNode node, SimulatedCluster cluster, SimulatedRelease release, long boot) {
        this.node = node;
        this.cluster = cluster;
        this.release = release;
        this.boot = boot;
        this.installed = cluster.upgrades().install(node);
        this.machine = cluster.newStateMachine();
        KeyHistories histories = cluster.keyHistories();
        this.counts = histories == null ? null : new KeyCounts(histories, cluster.name());
    }

    void follow(LogApplier started) {
        log = started;
    }

    /** Records a slot before its commands are applied. */
    void recordSlot(Proposal proposal) {
        if (unreportedHashes.containsKey(proposal.slot())) {
            return;
        }
        cluster.logObserver().onSlot(proposal);
        appliedHash = new Fingerprint()
                .add(unreportedHashes.getOrDefault(proposal.slot() - 1, appliedHash))
                .add(proposal.slot())
                .add(proposal.value().checksum())
                .add(proposal.value().length())
                .value();
        unreportedHashes.put(proposal.slot(), appliedHash);
        if (cluster.config().hasStores() || cluster.config().has(FaultClass.WITNESS)) {
            cluster.storeChecks().onSlot(proposal.slot(), appliedHash);
        }
        cluster.record(new TraceEvent.Applied(cluster.nowMicros(), node.id(), boot, proposal, appliedHash));
        if (lastReloaded != null && proposal.slot() <= lastReloaded.slot()) {
            cluster.storeChecks().executionsIn(proposal.slot()).forEach(this::recordIncluded);
        }
    }

    /** Records a command that the store includes as executed, so that a call of the machine would be a second one. */
    private void recordIncluded(TraceEvent.Executed first) {
        cluster.record(new TraceEvent.Executed(
                cluster.nowMicros(), node.id(), boot, first.operation(), first.position(), first.resultChecksum()));
    }

    /** Continues with the hash of the slot, which can precede the last recorded one. */
    void onReported(long slot) {
        appliedHash = unreportedHashes.getOrDefault(slot, appliedHash);
        unreportedHashes.headMap(slot, true).clear();
    }

    void recordRestore(RestorePoint point) {
        unreportedHashes.clear();
        cluster.upgrades().beforeRestore(node);
        if (node.hasStore() || node.isWitness()) {
            appliedHash = cluster.storeChecks().hashAt(point.slot());
        } else if (cluster.config().has(FaultClass.WITNESS) && point.slot() < cluster.firstSlot()) {
            cluster.storeChecks().onSlot(point.slot(), appliedHash); // No node applies the slot of a restore.
        }
        cluster.record(new TraceEvent.Restored(cluster.nowMicros(), node.id(), boot, point.slot(), appliedHash));
        checkMembers(point.slot(), point.members());
    }

    /**
     * Checks the applied membership against the one that the simulator derives from all nodes' votes. The checks of the
     * trace cannot do this, because they see only the membership that a node writes to its journal.
     */
    void checkMembers(long appliedSlot, @Nullable MemberTable members) {
        MembershipHistory expected = cluster.recorder().historyAsOf(appliedSlot);
        MembershipHistory actual = members == null ? cluster.recorder().historyAsOf(0) : members.history();
        boolean isAhead = node.isWitness() && actual.lastChangeSlot() > appliedSlot; // See WitnessSnapshot.
        if (!actual.equals(isAhead ? cluster.recorder().historyAsOf(actual.lastChangeSlot()) : expected)) {
            cluster.reportViolation(
                    "OneMembershipPerSlot",
                    node.id() + " has applied slot " + appliedSlot + " with " + actual + ", but the log results in "
                            + expected);
        }
    }

    StateMachine machine() {
        return machine;
    }

    byte[] query(byte[] query) {
        return machine.query(query);
    }

    @Override
    public byte[] apply(Entry entry) {
        cluster.upgrades().onEntry(node, installed, entry);
        KeyedCommand keyed = KeyedCommand.in(entry.command());
        Entry forReaders = keyed == null || log == null
                ? entry
                : Objects.requireNonNull(cluster.keyHistories()).withTimesOfSlot(keyed, entry, log);
        WallClocks clocks = cluster.wallClocks();
        if (clocks != null && entry.position().slot() >= cluster.firstSlot()) {
            clocks.check(cluster, forReaders);
        }
        long operation = OperationPayload.operationOf(entry.command());
        if (keyed != null) {
            cluster.logObserver().onEntry(forReaders);
            return release.mark(counts().apply(keyed, entry, cluster.firstSlot()));
        }
        Entry unwrapped = OperationPayload.unwrap(entry);
        byte[] result = machine.apply(unwrapped);
        if (!unwrapped.messages().isEmpty()) {
            throw new UnsupportedOperationException(
                    "a Simulation delivers no messages of its workload; use TestHostCluster");
        }
        unwrapped.events().forEach(entry::emit);
        cluster.logObserver().eventsOf(operation).forEach(entry::emit);
        cluster.logObserver().onEntry(entry);
        if (entry.position().slot() < cluster.firstSlot()) {
            return release.mark(result);
        }
        ReferenceMachine reference = cluster.recorder().reference();
        if (reference != null) {
            reference.compare(node.id(), OperationPayload.unwrap(entry), result);
        }
        var executed = new TraceEvent.Executed(
                cluster.nowMicros(), node.id(), boot, operation, entry.position(), OperationPayload.checksumOf(result));
        cluster.recorder().recordExecuted(executed, entry.agreedTimeMillis());
        if (cluster.config().hasStores()) {
            cluster.storeChecks().onExecuted(executed);
        }
        return release.mark(result);
    }

    @Override
    public boolean hasUndone(EmittedEvents events, Throwable thrown) {
        return FaultyCall.endsWith(thrown, FaultyCall.End.UNDOES);
    }

    /** Continues with a new machine, in the state that a store holds. Records no event. */
    void reload(byte @Nullable [] snapshot, List<Entry> laterEntries, @Nullable Position last) throws IOException {
        lastReloaded = last;
        machine = cluster.newStateMachine();
        counts = counts == null ? null : counts.newEmpty();
        if (snapshot != null) {
            long hashOfLog = appliedHash; // The replay begins at the store's base, which can precede the snapshot.
            restore(new DataInputStream(new ByteArrayInputStream(snapshot)));
            appliedHash = hashOfLog;
        }
        for (Entry entry : laterEntries) {
            KeyedCommand keyed = KeyedCommand.in(entry.command());
            var _ = keyed == null
                    ? machine.apply(OperationPayload.unwrap(entry))
                    : counts().apply(keyed, entry, cluster.firstSlot());
        }
    }

    KeyCounts counts() {
        return Objects.requireNonNull(counts);
    }

    @Override
    public long historyMicros() {
        WallClocks clocks = cluster.wallClocks();
        return counts != null && clocks != null && clocks.keepsHistory() ? HISTORY_MICROS : 0;
    }

    @Override
    public Consumer<Runnable> keep() {
        KeyCounts kept = counts().copy();
        return read -> {
            KeyCounts present = counts;
            counts = kept;
            read.run();
            counts = present;
        };
    }

    @Override
    public boolean isKeyed() {
        return counts != null;
    }

    @Override
    public List<byte[]> keys(byte[] command) {
        return KeyedCommand.keysIn(command);
    }

    @Override
    public boolean isTransactional() {
        return cluster.hasExchange();
    }

    @Override
    public Optional<String> check(List<byte[]> commands, CheckInputs inputs) {
        return counts == null ? Optional.empty() : counts.check(commands, inputs);
    }

    @Override
    public void retain(HashSlotRange range) {
        counts().retain(range);
    }

    byte[] snapshotBytes() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        CapturedState state = capture();
        try {
            state.writeTo(new DataOutputStream(bytes));
        } finally {
            state.release();
        }
        return bytes.toByteArray();
    }

    @Override
    public int release() {
        return installed > 0 ? installed : release.releaseOf(machine);
    }

    @Override
    public OptionalLong digest() {
        return release.digestOf(machine);
    }

    @Override
    public CapturedState capture() {
        if (node.isWitness()) {
            return out -> {};
        }
        Snapshot snapshot = machine.snapshot();
        long capturedHash = appliedHash;
        byte[] capturedCounts = counts == null ? new byte[0] : counts.encode();
        return new CapturedState() {
            @Override
            public void writeTo(DataOutput out) throws IOException {
                boolean isCompared = out instanceof UnstoredOutput;
                if (!isCompared) { // This hash changes with each slot, and a state only with commands.
                    out.writeLong(capturedHash);
                }
                out.write(capturedCounts);
                snapshot.writeTo(isCompared && !hasComparableBytes() ? UnstoredOutput.discarding() : out);
            }

            @Override
            public void release() {
                snapshot.releaseCapture();
            }
        };
    }

    /** A user's state machine may encode equal states differently, and that must not fail a run. */
    private boolean hasComparableBytes() {
        String origin = machine.getClass().getPackageName();
        return origin.equals(CounterWorkload.class.getPackageName())
                || origin.equals(Workload.class.getPackageName())
                || cluster.conditions().hasWrongResults();
    }

    @Override
    public void restore(DataInput in) throws IOException {
        if (node.isWitness()) {
            return;
        }
        appliedHash = in.readLong();
        boolean isInherited = counts != null && counts.read(in);
        machine.restore(in);
        if (isInherited) { // A child's workload begins empty, like its model.
            appliedHash = 0;
            machine = cluster.newStateMachine();
        }
    }

    @Override
    public boolean restoreInitial() {
        machine = cluster.newStateMachine();
        counts = counts == null ? null : counts.newEmpty();
        appliedHash = 0;
        return true;
    }

    @Override
    public Optional<Runnable> prepareRestore(DataInput in) throws IOException {
        if (node.isWitness()) {
            return Optional.empty();
        }
        long capturedHash = in.readLong();
        KeyCounts nextCounts = counts == null ? null : counts.newEmpty();
        if (nextCounts != null && nextCounts.read(in)) {
            return Optional.empty();
        }
        return machine.prepareRestore(in).map(replace -> () -> {
            counts = nextCounts;
            appliedHash = capturedHash;
            replace.run();
            cluster.snapshotCounters().add(SnapshotCounters.Kind.PREPARED);
        });
    }
}
