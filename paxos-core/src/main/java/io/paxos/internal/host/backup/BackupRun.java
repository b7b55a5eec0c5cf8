// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.backup;

import io.paxos.internal.base.jvm.Futures;
import io.paxos.internal.group.sender.JointReadRun;
import io.paxos.internal.host.placement.GroupRecord;
import io.paxos.internal.host.placement.Placement;
import io.paxos.internal.model.CommitTimes;
import io.paxos.internal.storage.IoFailures;
import io.paxos.model.NodeId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Takes one backup of all groups at one commit time. It uses no clock, thread or file of its own. Not thread-safe.
 *
 * <ol>
 *   <li>One replica of each group takes a snapshot, and keeps it with the later log until the attempt ends.
 *   <li>A read of all groups finds each one's last slot at one time. An effect has a higher time than its cause. So no
 *       group has received by then what another has not sent.
 *   <li>Each replica sends its snapshot, and its log up to that slot.
 * </ol>
 *
 * <p>If a group is founded meanwhile, it takes its snapshot too, and the second step is repeated.
 *
 * <p>No write waits for any step. If a step fails, the backup begins again, and avoids the host that has failed.
 */
public final class BackupRun {

    private static final int ATTEMPTS_MAX = 3;

    /** How often an attempt looks for a time, while new groups appear. */
    private static final int ROUNDS_MAX = 64;

    /** How many groups are woken at once. */
    public static final int CALLS_MAX = 256;

    private static final long PAUSE_MILLIS = 1_000;
    private static final long FOUNDING_WAIT_MILLIS = 10_000;
    private static final long TIME_TIMEOUT_MILLIS = 30_000;

    /** The replica that provides the backup of a running group. */
    public record Source(GroupRecord group, NodeId host) {}

    /** A call to a source has failed. Later attempts avoid its host. */
    public static final class SourceException extends IOException {
        private static final long serialVersionUID = 1L;

        private final transient NodeId host;

        public SourceException(Source source, Throwable cause) {
            super(
                    "cannot back up group " + source.group.number() + " on " + source.host + ": " + cause.getMessage(),
                    cause);
            this.host = source.host;
        }
    }

    private final NodeId self;
    private final BackupPort port;
    private final JointReadRun.Port reads;
    private final Set<NodeId> failedHosts = new TreeSet<>();

    // The latest attempt, by group.
    private final SortedMap<Integer, Source> sources = new TreeMap<>();
    private final SortedMap<Integer, Long> slots = new TreeMap<>();

    public BackupRun(NodeId self, BackupPort port, JointReadRun.Port reads) {
        this.self = self;
        this.port = port;
        this.reads = reads;
    }

    /** Call it once. The future holds the manifest that the port has written. */
    public CompletableFuture<BackupManifest> start() {
        return attempt(1);
    }

    private CompletableFuture<BackupManifest> attempt(int number) {
        sources.clear();
        slots.clear();
        CompletableFuture<BackupManifest> written = port.beginAttempt()
                .thenCompose(begun -> confirmPlacement())
                .thenCompose(placement -> findSlots(placement, 1));
        return written.handle((manifest, thrown) -> true)
                .thenCompose(done -> port.endAttempt())
                .thenCompose(
                        ended -> written.exceptionallyCompose(thrown -> repeatOrFail(number, Futures.causeOf(thrown))));
    }

    private CompletableFuture<BackupManifest> repeatOrFail(int number, Throwable thrown) {
        if (!(thrown instanceof IOException failed)) {
            return CompletableFuture.failedFuture(thrown);
        }
        if (number == ATTEMPTS_MAX || port.hasEnded()) {
            throw new CompletionException(new IOException("wrote no backup: " + IoFailures.describe(failed), failed));
        }
        if (failed instanceof SourceException atSource) {
            failedHosts.add(atSource.host);
        }
        port.warning("the backup begins again: " + IoFailures.describe(failed));
        return port.await(port::hasEnded, PAUSE_MILLIS).thenCompose(paused -> attempt(number + 1));
    }

    private CompletableFuture<BackupManifest> findSlots(Placement placement, int round) {
        if (round > ROUNDS_MAX) {
            throw failure("groups are created or split faster than they can take a snapshot; wait until that ends");
        }
        List<Source> added = newSources(placement);
        added.forEach(source -> sources.put(source.group.number(), source));
        return prepare(added).thenCompose(prepared -> readSlots()).thenCompose(micros -> writeOrRepeat(micros, round));
    }

    /** A new group could have exchanged messages with the others before the backup's time. */
    private CompletableFuture<BackupManifest> writeOrRepeat(long micros, int round) {
        return confirmPlacement()
                .thenCompose(later -> newSources(later).isEmpty() ? write(later, micros) : findSlots(later, round + 1));
    }

    private CompletableFuture<?> prepare(List<Source> added) {
        CompletableFuture<?> done = CompletableFuture.completedFuture(true);
        for (int from = 0; from < added.size(); from += CALLS_MAX) {
            List<Source> some = added.subList(from, Math.min(added.size(), from + CALLS_MAX));
            done = done.thenCompose(earlier -> prepareTogether(some));
        }
        return done;
    }

    private CompletableFuture<?> prepareTogether(List<Source> some) {
        CompletableFuture<?> done = CompletableFuture.completedFuture(true);
        List<CompletableFuture<?>> calls = new ArrayList<>();
        for (Source source : some) {
            calls.add(port.prepare(source).exceptionally(thrown -> {
                throw new CompletionException(new SourceException(source, Futures.causeOf(thrown)));
            }));
        }
        for (CompletableFuture<?> call : calls) {
            done = done.thenCompose(earlier -> port.await(call));
        }
        return done;
    }

    /** Fills {@link #slots}, and returns their time. */
    private CompletableFuture<Long> readSlots() {
        List<Source> all = List.copyOf(sources.values());
        CompletableFuture<JointReadRun.Result<Long>> read = new CompletableFuture<>();
        new JointReadRun<Long>(reads, TIME_TIMEOUT_MILLIS, read::complete, read::completeExceptionally)
                .read(port.slotQueries(all));
        return await("find one time for all groups", read).thenApply(found -> {
            for (int i = 0; i < all.size(); i++) {
                slots.put(all.get(i).group.number(), found.values().get(i));
            }
            return found.micros();
        });
    }

    private CompletableFuture<BackupManifest> write(Placement placement, long micros) {
        CompletableFuture<?> done = CompletableFuture.completedFuture(true);
        for (Source source : sources.values()) {
            long slot = Objects.requireNonNull(slots.get(source.group.number()));
            done = done.thenCompose(earlier -> port.copy(source, slot));
        }
        return done.thenCompose(copied -> {
            placement.groups().values().stream()
                    .filter(BackupRun::isUnfoundedTenant)
                    .forEach(group -> port.warning("group " + group.number() + " is left out. It is empty, and waits"
                            + " for its first start on " + group.unreportedHosts()));
            var manifest = new BackupManifest(CommitTimes.toInstant(micros), slots, placement.deletedGroups());
            return port.writeManifest(manifest).thenApply(written -> manifest);
        });
    }

    private CompletableFuture<Placement> readPlacement() {
        return await("confirm the list of groups", port.readPlacement());
    }

    /** The caller of {@code createGroup} expects its group in the next backup, unless a host is down. */
    private boolean startsSoon(GroupRecord group) {
        return isUnfoundedTenant(group) && group.unreportedHosts().stream().allMatch(port::isReachable);
    }

    private static boolean isUnfoundedTenant(GroupRecord group) {
        return group.phase() == GroupRecord.Phase.FOUNDING && !group.isUnborn();
    }

    private CompletableFuture<Placement> confirmPlacement() {
        return readPlacement().thenCompose(this::awaitTenants).thenApply(BackupRun::requireComplete);
    }

    private CompletableFuture<Placement> awaitTenants(Placement placement) {
        List<Integer> starting = placement.groups().values().stream()
                .filter(this::startsSoon)
                .map(GroupRecord::number)
                .toList();
        if (starting.isEmpty()) {
            return CompletableFuture.completedFuture(placement);
        }
        return port.await(
                        () -> starting.stream()
                                .map(number -> port.placement().groups().get(number))
                                .noneMatch(group -> group != null && startsSoon(group)),
                        FOUNDING_WAIT_MILLIS)
                .thenCompose(waited -> readPlacement());
    }

    private static Placement requireComplete(Placement placement) {
        for (GroupRecord group : placement.groups().values()) {
            if (group.isStopped()) {
                throw failure("group " + group.number() + " is stopped; run group restore or group delete. An"
                        + " ordinary backup covers the other groups");
            }
            if (group.log() == null && group.hashSlots().count() > 0) {
                throw failure("group " + group.number() + " waits for its first start on " + group.unreportedHosts());
            }
        }
        if (placement.groups().values().stream().allMatch(group -> group.log() == null)) {
            throw failure("the cluster has no group that runs");
        }
        return placement;
    }

    /**
     * Returns a source for each running group that has none yet. A group that still waits for its founding has no data:
     * the keys of a split stay in the parent until then.
     */
    private List<Source> newSources(Placement placement) {
        for (int group : sources.keySet()) {
            if (!placement.groups().containsKey(group)) {
                throw failure("group " + group + " was deleted meanwhile");
            }
        }
        return placement.groups().values().stream()
                .filter(group -> group.log() != null && !sources.containsKey(group.number()))
                .map(group -> new Source(group, chooseHost(group)))
                .toList();
    }

    /** Prefers this host, which needs no network. */
    private NodeId chooseHost(GroupRecord group) {
        return group.fullVoters().stream()
                .filter(voter -> port.isReachable(voter) && !group.hasLostVote(voter))
                .min(Comparator.<NodeId, Boolean>comparing(failedHosts::contains)
                        .thenComparing(voter -> !voter.equals(self)))
                .orElseThrow(() -> failure("no host of group " + group.number() + " can be reached"));
    }

    private <T> CompletableFuture<T> await(String step, CompletableFuture<T> call) {
        return port.await(call.exceptionally(thrown -> {
            Throwable cause = Futures.causeOf(thrown);
            throw new CompletionException(new IOException("cannot " + step + ": " + cause.getMessage(), cause));
        }));
    }

    private static CompletionException failure(String detail) {
        return new CompletionException(new IOException(detail));
    }
}
