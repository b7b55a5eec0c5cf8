// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.bank;

import io.paxos.internal.group.sender.JointReadRun;
import io.paxos.internal.host.backup.BackupManifest;
import io.paxos.internal.host.backup.BackupPort;
import io.paxos.internal.host.backup.BackupRun;
import io.paxos.internal.host.backup.BackupRun.Source;
import io.paxos.internal.host.placement.Placement;
import io.paxos.internal.hostlog.HostLog;
import io.paxos.internal.node.apply.ReadTask;
import io.paxos.internal.node.backup.BackupWriter;
import io.paxos.internal.simulation.host.HostCluster;
import io.paxos.internal.simulation.host.SimulatedGroup;
import io.paxos.internal.simulation.host.SimulatedHostProcess;
import io.paxos.internal.simulation.node.SimulatedProcess;
import io.paxos.internal.simulation.world.SimulatedDisk;
import io.paxos.model.NodeId;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** Connects a {@link BackupRun} to a simulated host, and keeps the backup in memory. */
final class SimulatedBackupPort implements BackupPort {

    private static final int COPIES_MAX = 8;
    private static final int LEASE_TIMEOUTS = 100;

    private final HostCluster hosts;
    private final SimulatedHostProcess caller;
    private final SimulatedReadPort reads;
    private final SplittableRandom random;
    private final long timeoutMillis;

    // The latest attempt.
    private final List<SimulatedProcess> prepared = new ArrayList<>();
    private final Map<SimulatedGroup<?, ?, ?>, byte[]> copies = new LinkedHashMap<>();
    private Placement confirmed = Placement.EMPTY;

    SimulatedBackupPort(HostCluster hosts, SimulatedHostProcess caller, SplittableRandom random) {
        this.hosts = hosts;
        this.caller = caller;
        this.reads = new SimulatedReadPort(hosts, caller, random);
        this.random = random;
        this.timeoutMillis = hosts.config().electionTimeoutMaxMillis();
    }

    CompletableFuture<BackupManifest> start() {
        return new BackupRun(caller.id(), this, reads).start();
    }

    /** Restores the backup. Call it after the run has succeeded. */
    RestoredBank restore() throws IOException {
        var bank = new RestoredBank(confirmed, random.split());
        for (var copy : copies.entrySet()) {
            bank.restore(copy.getKey(), copy.getValue());
        }
        return bank;
    }

    @Override
    public <T> CompletableFuture<T> await(CompletableFuture<T> call) {
        return call;
    }

    @Override
    public CompletableFuture<?> await(BooleanSupplier condition, long millis) {
        return millis <= 0 || condition.getAsBoolean()
                ? CompletableFuture.completedFuture(true)
                : pause(1_000 * timeoutMillis).thenCompose(paused -> await(condition, millis - timeoutMillis));
    }

    private CompletableFuture<Boolean> pause(long micros) {
        CompletableFuture<Boolean> ended = new CompletableFuture<>();
        hosts.scheduler().after(micros, () -> ended.complete(true));
        return ended;
    }

    @Override
    public boolean hasEnded() {
        return caller.hasEnded();
    }

    @Override
    public boolean isReachable(NodeId host) {
        return caller.core().isReachable(host);
    }

    @Override
    public Placement placement() {
        return caller.appliedPlacement();
    }

    @Override
    public CompletableFuture<Placement> readPlacement() {
        CompletableFuture<Placement> read = new CompletableFuture<>();
        reads.readPlacement(read::complete, read::completeExceptionally);
        return read.thenApply(placement -> confirmed = placement);
    }

    /** The run's result reports the last failure, and no scene needs the earlier ones. */
    @Override
    public void warning(String text) {}

    @Override
    public CompletableFuture<?> beginAttempt() {
        copies.clear();
        return CompletableFuture.completedFuture(true);
    }

    @Override
    public CompletableFuture<?> prepare(Source source) {
        SimulatedProcess replica = reads.replicaOf(source.group(), source.host());
        if (replica == null) {
            return CompletableFuture.failedFuture(new IOException("no replica runs"));
        }
        prepared.add(replica);
        replica.enqueue(driver -> {
            driver.snapshots().keepForBackup(LEASE_TIMEOUTS * timeoutMillis);
            var _ = driver.snapshots().takeNow();
        });
        return pause(random.nextLong(1, 500 * timeoutMillis));
    }

    /** The queries read no state, and so meet no lock. */
    @Override
    public JointReadRun.Queries<Long> slotQueries(List<Source> sources) {
        List<SimulatedReadPort.Query<Long>> queries = sources.stream()
                .map(source ->
                        new SimulatedReadPort.Query<Long>(source.group(), source.host(), List.of(), (replica, time) -> {
                            replica.exchange().reads().useNoKeys();
                            return JointReadRun.Answered::new;
                        }))
                .toList();
        return (time, leftMillis, onEnded) ->
                reads.send(queries, ReadTask.Kind.LINEARIZABLE, time, leftMillis, onEnded);
    }

    @Override
    public CompletableFuture<?> copy(Source source, long slot) {
        return copy(source, slot, 1);
    }

    /**
     * Reads a copy of the disk, because the writer would wait in real time for a directory that is in use. A replica
     * records its commit index a little later than it applies a slot, so this can need repeating.
     */
    private CompletableFuture<?> copy(Source source, long slot, int number) {
        SimulatedGroup<?, ?, ?> group = Objects.requireNonNull(hosts.checks().logOf(source.group()));
        SimulatedDisk disk = group.cluster().node(source.host()).disk();
        var copy = new SimulatedDisk("source", random.split());
        var out = new ByteArrayOutputStream();
        try {
            copy.rollBack(disk.copy());
            copy.placeNextTo(disk.sibling(HostLog.DIRECTORY));
            var _ = new BackupWriter(copy, warning -> {}, 0, false)
                    .endingAt(slot)
                    .writeToStream(out);
        } catch (IOException failed) {
            return number < COPIES_MAX
                    ? pause(250 * timeoutMillis).thenCompose(paused -> copy(source, slot, number + 1))
                    : CompletableFuture.failedFuture(new BackupRun.SourceException(source, failed));
        }
        copies.put(group, out.toByteArray());
        return CompletableFuture.completedFuture(true);
    }

    /** The run's result has the manifest. */
    @Override
    public CompletableFuture<?> writeManifest(BackupManifest manifest) {
        return CompletableFuture.completedFuture(true);
    }

    @Override
    public CompletableFuture<?> endAttempt() {
        prepared.forEach(replica -> replica.enqueue(driver -> driver.snapshots().keepForBackup(0)));
        prepared.clear();
        return CompletableFuture.completedFuture(true);
    }
}
