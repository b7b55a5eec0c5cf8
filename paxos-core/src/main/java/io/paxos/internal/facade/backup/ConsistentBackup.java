// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.backup;

import io.paxos.BackupInfo;
import io.paxos.BackupListener;
import io.paxos.BackupReport;
import io.paxos.ReadLevel;
import io.paxos.ReadResult;
import io.paxos.ReadTimedOutException;
import io.paxos.internal.facade.host.HeapUse;
import io.paxos.internal.facade.host.HostRuntime;
import io.paxos.internal.facade.routed.CallValues;
import io.paxos.internal.facade.routed.JointReadPort;
import io.paxos.internal.group.sender.JointReadRun;
import io.paxos.internal.host.backup.BackupManifest;
import io.paxos.internal.host.backup.BackupPort;
import io.paxos.internal.host.backup.BackupRun;
import io.paxos.internal.host.backup.BackupRun.Source;
import io.paxos.internal.host.backup.ConsistentBackupFiles;
import io.paxos.internal.host.backup.HostBackupWriter;
import io.paxos.internal.host.placement.GroupRecord;
import io.paxos.internal.host.placement.Placement;
import io.paxos.internal.host.relay.ReplicaCall;
import io.paxos.internal.node.callback.BackgroundCall;
import io.paxos.internal.node.time.CommitClock;
import io.paxos.model.NodeId;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Runs a {@link BackupRun} on the calling thread, and writes its files. An instance serves one call. */
public final class ConsistentBackup {

    private static final Duration SNAPSHOT_TIMEOUT = Duration.ofHours(1);

    /** The most dormant replicas that start between two measurements of the heap. */
    private static final int WAKES_MAX = 16;

    /** If this host dies, the replicas take snapshots again after this time. */
    private static final Duration LEASE = Duration.ofMinutes(2);

    /** The id by which the replicas know an attempt, and the sources whose leases it renews until it has ended. */
    private record Attempt(long id, Queue<Source> sources, CompletableFuture<Boolean> ended) {
        Attempt() {
            this(new SecureRandom().nextLong(), new ConcurrentLinkedQueue<>(), new CompletableFuture<>());
        }
    }

    /** Ends the run. Another attempt would fail alike. */
    private static final class HeapExhaustedException extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    private final HostRuntime<?> host;
    private final BackupListener listener;
    private final Duration lease;

    public ConsistentBackup(HostRuntime<?> host, BackupListener listener) {
        this(host, listener, LEASE);
    }

    ConsistentBackup(HostRuntime<?> host, BackupListener listener, Duration lease) {
        this.lease = lease;
        this.host = host;
        this.listener = listener;
    }

    /** Implements {@code PaxosHost.backupConsistently}. */
    public BackupReport write(Path target) throws IOException, InterruptedException {
        host.prepareToBlock();
        CommitClock clock = host.core.commitClock();
        if (clock.seenMicros() == 0 && !clock.problems().isEmpty()) {
            throw new IOException(clock.problems().get(0));
        }
        if (!clock.isWanted()) {
            throw new IOException("a consistent backup needs commit time; start the hosts with commitTime(true), or"
                    + " with --commit-time. Without transactions and messages, an ordinary backup may be enough");
        }
        new HostBackupWriter(target, host.configuration.cluster(), host.configuration.node())
                .prepare(host.configuration.directory());
        try (var files = new ConsistentBackupFiles(target)) {
            var port = new BlockingPort(files);
            BackupManifest manifest = new BackupRun(host.configuration.node(), port, port.reads)
                    .start()
                    .get();
            return new BackupReport(port.written, List.copyOf(manifest.slots().keySet()), List.of());
        } catch (ExecutionException failed) {
            Throwable cause = failed.getCause();
            switch (cause) {
                case HeapExhaustedException _ ->
                    throw new IOException(
                            "wrote no backup: a consistent backup runs all groups at once, and the dormant"
                                    + " ones do not fit into the heap. Raise -Xmx, or take an ordinary backup",
                            cause);
                case InterruptedException interrupted -> throw interrupted;
                case RuntimeException unchecked -> throw unchecked;
                case Error error -> throw error;
                case IOException checked -> throw checked;
                case null, default -> throw new IOException(cause);
            }
        }
    }

    /** Waits inside each method, so that the run and the listener never leave the calling thread. */
    private final class BlockingPort implements BackupPort {
        private final ConsistentBackupFiles files;
        private final JointReadPort reads =
                new JointReadPort(host::presentTime, host.relay::groupNumbers, ReadTimedOutException::new);
        private final Map<Path, BackupInfo> written = new LinkedHashMap<>();
        private final List<CompletableFuture<?>> waking = new ArrayList<>();
        private Attempt attempt = new Attempt();

        BlockingPort(ConsistentBackupFiles files) {
            this.files = files;
        }

        @Override
        public <T> CompletableFuture<T> await(CompletableFuture<T> call) {
            return outcomeOf(call::get);
        }

        @Override
        public CompletableFuture<?> await(BooleanSupplier condition, long millis) {
            return outcomeOf(() -> host.thread.await(condition, millis));
        }

        @Override
        public boolean hasEnded() {
            return host.end() != null;
        }

        @Override
        public boolean isReachable(NodeId other) {
            return host.isReachable(other);
        }

        @Override
        public Placement placement() {
            return host.placement();
        }

        @Override
        public CompletableFuture<Placement> readPlacement() {
            return host.placementNode()
                    .read(ReadLevel.LINEARIZABLE, host::placement)
                    .thenApply(ReadResult::value);
        }

        @Override
        public void warning(String text) {
            listener.warning(text);
        }

        @Override
        public CompletableFuture<?> beginAttempt() {
            written.clear();
            Attempt begun = new Attempt();
            attempt = begun;
            var _ = BackgroundCall.start(
                    "paxos-" + host.configuration.node() + "-backup-lease", () -> renewLeases(begun));
            return CompletableFuture.completedFuture(true);
        }

        @Override
        public CompletableFuture<?> prepare(Source source) {
            int group = source.group().number();
            boolean wakes = host.core.dormant().contains(group);
            if (wakes) {
                awaitSpaceToWake();
            }
            attempt.sources.add(source);
            CompletableFuture<?> prepared =
                    call(source, ReplicaCall.prepareBackup(attempt.id, lease), SNAPSHOT_TIMEOUT);
            if (wakes) {
                waking.add(prepared);
            }
            return prepared;
        }

        /** Each prepared replica keeps running until the end, so the backup must stop before the heap is full. */
        private void awaitSpaceToWake() {
            if (waking.size() < Math.min(WAKES_MAX, HeapUse.wokenStatesMax())) {
                return;
            }
            var _ = await(CompletableFuture.allOf(waking.toArray(CompletableFuture<?>[]::new)));
            waking.clear();
            if (HeapUse.isExhausted()) {
                throw new HeapExhaustedException();
            }
        }

        @Override
        public JointReadRun.Queries<Long> slotQueries(List<Source> sources) {
            return reads.queriesOf(
                    sources.stream()
                            .<JointReadPort.Query>map(source -> (level, left) -> call(
                                    source,
                                    ReplicaCall.slotAt(CallValues.toCall(level)).map(CallValues::resultOf),
                                    left))
                            .toList(),
                    ReadResult::slot);
        }

        @Override
        public CompletableFuture<?> copy(Source source, long slot) {
            int group = source.group().number();
            listener.groupBegins(group);
            return outcomeOf(() -> {
                Path file = files.writeGroup(group, source.host(), slot, out -> copyChunks(source, slot, out));
                written.put(file, new BackupInfo(slot, Files.size(file)));
                return file;
            });
        }

        private void copyChunks(Source source, long slot, OutputStream out) throws IOException, InterruptedException {
            long offset = 0;
            byte[] chunk;
            do {
                try {
                    chunk = call(source, ReplicaCall.backupChunk(attempt.id, slot, offset), SNAPSHOT_TIMEOUT)
                            .get();
                } catch (ExecutionException failed) {
                    throw new BackupRun.SourceException(source, Objects.requireNonNull(failed.getCause()));
                }
                out.write(chunk);
                offset += chunk.length;
            } while (chunk.length > 0);
        }

        @Override
        public CompletableFuture<?> writeManifest(BackupManifest manifest) {
            return outcomeOf(() -> {
                files.writeManifest(manifest);
                return manifest;
            });
        }

        @Override
        public CompletableFuture<?> endAttempt() {
            attempt.ended.complete(true);
            return outcomeOf(() -> {
                files.deleteIncomplete();
                return true;
            });
        }
    }

    private static <T> CompletableFuture<T> outcomeOf(Callable<T> step) {
        try {
            return CompletableFuture.completedFuture(step.call());
        } catch (Exception failed) {
            return CompletableFuture.failedFuture(
                    failed instanceof ExecutionException ? Objects.requireNonNull(failed.getCause()) : failed);
        }
    }

    private void renewLeases(Attempt attempt) {
        while (!attempt.ended
                .copy()
                .completeOnTimeout(false, lease.toMillis() / 4, TimeUnit.MILLISECONDS)
                .join()) {
            keep(attempt, lease);
        }
        keep(attempt, Duration.ZERO);
    }

    /** Ignores failures. The next step of the attempt reports them, and an unrenewed lease ends by itself. */
    private void keep(Attempt attempt, Duration time) {
        List<Source> sources = List.copyOf(attempt.sources);
        for (int from = 0; from < sources.size(); from += BackupRun.CALLS_MAX) {
            CompletableFuture<?>[] calls =
                    sources.subList(from, Math.min(sources.size(), from + BackupRun.CALLS_MAX)).stream()
                            .map(source ->
                                    call(source, ReplicaCall.keepForBackup(attempt.id, time), lease.dividedBy(4)))
                            .toArray(CompletableFuture<?>[]::new);
            CompletableFuture.allOf(calls).handle((none, failed) -> true).join();
        }
    }

    private <T> CompletableFuture<T> call(Source source, ReplicaCall<T> call, Duration timeout) {
        GroupRecord.Log log = Objects.requireNonNull(source.group().log());
        return host.relay.log(source.group().number()).call(log.founding().id(), source.host(), call, timeout);
    }
}
