// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.agent;

import io.paxos.internal.host.agent.DormantReplicas.State;
import io.paxos.internal.host.agent.DormantTable.Row;
import io.paxos.internal.host.link.BackgroundBudget;
import io.paxos.internal.host.link.BackgroundBudget.Work;
import io.paxos.internal.host.link.TickGate.IdleState;
import io.paxos.internal.host.placement.GroupRecord;
import io.paxos.internal.host.placement.Placement;
import io.paxos.internal.host.placement.ReplicaRecord;
import io.paxos.internal.model.GroupName;
import io.paxos.internal.node.driver.DriverStatus;
import io.paxos.internal.node.driver.read.LogAccount;
import io.paxos.internal.node.driver.state.SnapshotStatus;
import io.paxos.internal.protocol.HostView;
import io.paxos.model.NodeId;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Closes unused replicas, and starts the {@link DormantReplicas} that are needed. Used only by the agent's thread.
 *
 * <p>A replica with a duty stays running: a hold, a waiting caller, a lock, a message, a backup, a move or a split.
 * So a dormant one has no deadline. Its sessions expire in the first slot after its start. A leader closes last,
 * because a running follower would elect another one. New commands are compared before the first replica closes.
 *
 * <p>The {@link WakeQueue} orders the starts, and {@link RecentStarts} tells which replicas close early.
 */
final class DormancySteps {
    /** Each step of the agent inspects this many replicas in turn. */
    private static final int SWEPT_REPLICAS = 64;

    /** How often in an election timeout the agent inspects the replicas that may close early. */
    private static final int TRIAL_SWEEPS_PER_TIMEOUT = 8;

    /** A larger snapshot, or a longer log after it, would delay the first request too much. */
    private static final long SNAPSHOT_BYTES_MAX = 4 << 20;

    private static final long REPLAYED_SLOTS_MAX = 10_000;

    /** A replica with more files stays running, because its start would take long. */
    private static final int FILES_MAX = 128;

    /** The time between two checks of a directory, and between two tables with new rows, in election timeouts. */
    private static final int CHECK_TIMEOUTS = 20;

    private static final int STORE_TIMEOUTS = 2;

    /** From this age of the process on, a check starts a replica that has not run in it. Restarts settle first. */
    private static final int FIRST_RUN_TIMEOUTS = 200;

    /** A crash loses at most this much of the dormant time. */
    private static final long CLOCK_MILLIS_MAX = 30 * 60_000;

    private static final long WARNING_PAUSE_MILLIS = 10 * 60_000;

    /**
     * What the last sweep has seen of a running replica. The times are on the table's clock.
     *
     * @param sinceMillis since when it has had no request, and no command after {@code commandSlot}
     * @param prefixSinceMillis since when it has had this known-chosen prefix
     */
    record Disuse(long commandSlot, long sinceMillis, long prefix, long prefixSinceMillis) {}

    private final NodeId self;
    private final DormantReplicas dormant;
    private final ReplicaWork work;
    private final CapacitySource capacity;
    private final BackgroundBudget budget;
    private final RecentStarts recent;
    private final WakeQueue wakes;
    private final Set<Integer> closing = new TreeSet<>();
    private final NavigableMap<Integer, LocalReplica> replicas;
    private final SortedMap<Integer, LocalReplica> active;
    private final long timeoutMillis;

    /** Null after the first step. */
    private @Nullable DormantTable loaded;

    private CompletableFuture<?> storing = CompletableFuture.completedFuture(true);
    private boolean wasPlacementRecent;
    private int lastSwept;
    private int lastChecked;
    private long trialsSweptMillis;
    private long beganMillis;
    private long checkedMillis;
    private long storedMillis;
    private long warnAtMillis = Long.MIN_VALUE;

    /** Takes the agent's maps of all replicas and of the active ones. */
    DormancySteps(
            NodeId self,
            DormantReplicas dormant,
            ReplicaWork work,
            CapacitySource capacity,
            BackgroundBudget budget,
            RecentStarts recent,
            NavigableMap<Integer, LocalReplica> replicas,
            SortedMap<Integer, LocalReplica> active,
            long timeoutMillis) {
        this.self = self;
        this.dormant = dormant;
        this.work = work;
        this.capacity = capacity;
        this.budget = budget;
        this.recent = recent;
        this.wakes = new WakeQueue(budget, recent, timeoutMillis);
        this.replicas = replicas;
        this.active = active;
        this.timeoutMillis = timeoutMillis;
        this.loaded = dormant.load();
    }

    /** Returns the host's directories by group. Those with a row stay unread, unless the host's role has changed. */
    SortedMap<Integer, ReplicaDirectory> openDirectories(boolean isWitness) throws IOException {
        Map<ReplicaDirectory, Row> rows = new HashMap<>();
        Objects.requireNonNull(loaded).rows().forEach(row -> rows.put(row.directory(), row));
        SortedMap<Integer, ReplicaDirectory> found = work.directories().open(directory -> {
            Row row = rows.get(directory);
            if (row == null || row.claim().incarnation().isWitness() != isWitness) {
                return false;
            }
            dormant.addUnstarted(row);
            if (dormant.accounts.logOf(row) == null) {
                dormant.openAccount(row, work.directories().estimateLog(row));
            }
            work.directories().register(row);
            return true;
        });
        dormant.accounts.retain(found.keySet());
        if (found.size() >= dormant.settings.replicasMin()) {
            found.values().stream()
                    .filter(directory ->
                            directory.owner() != null && directory.owner().founding() != null)
                    .forEach(each -> recent.onFound(
                            each.group(), work.directories().bytesOf(each) > RecentStarts.SMALL_BYTES_MAX));
        }
        return found;
    }

    /** Activates the replicas that must {@link #follow} a change. */
    void activateDue(DriverStatus placementNode, boolean isPlacementRecent, RandomGenerator random) {
        if (loaded != null) {
            dormant.begin(placementNode.boot(), loaded);
            // Frequent restarts must not keep the checks from the higher groups.
            lastChecked = loaded.rows().isEmpty() ? 0 : random.nextInt(replicas.isEmpty() ? 1 : replicas.lastKey());
            loaded = null;
            checkedMillis = dormant.clockMillis();
            storedMillis = checkedMillis;
            beganMillis = checkedMillis;
        }
        Collection<Integer> due = isPlacementRecent && !wasPlacementRecent ? dormant.groups() : dormant.woken.take();
        wasPlacementRecent = isPlacementRecent;
        due.stream().map(replicas::get).filter(Objects::nonNull).forEach(this::activate);
    }

    private void activate(LocalReplica replica) {
        active.put(replica.group, replica);
    }

    /** Starts a dormant replica if it is needed, and forgets its row after that start. */
    void follow(LocalReplica replica, Placement placement, long nowMillis) {
        if (replica.isIncoming()) {
            recent.onIncoming(replica.group);
        }
        HostedNode running = replica.node();
        if (running != null) {
            dormant.accounts.onApplied(replica.group, running.status().applied());
        }
        DormantReplicas.Entry entry = dormant.entryOf(replica.group);
        if (entry == null
                || (replica.hasPendingStep()
                        && (replica.isDormant() || replica.problem().isEmpty()))) {
            return;
        }
        Row row = entry.row();
        if (!replica.isDormant()) {
            if (replica.hasFinishedStart(nowMillis)) {
                if (entry.state() == State.AWAITED && replica.node() == null) {
                    dormant.awaitAll(); // The build may fail in the other groups too.
                }
                dormant.endClaim(row); // A failed start or close leaves its claim.
                dormant.remove(row.group());
                if (replica.directory() != null && dormant.failedWakes.onEnded(replica.problem())) {
                    dormant.wake(nextToCheck());
                }
            }
            return;
        }
        boolean isNeeded = wasPlacementRecent && !needsNothing(row, placement) && !awaitsNewHost(row, placement);
        if (isNeeded) {
            dormant.wake(row.group());
        }
        if (isNeeded || entry.state() != State.DORMANT) {
            wakes.add(row.group(), dormant.isWantedByPeer(row.group()));
        }
    }

    /** Starts the dormant replicas whose turn has come. Call it after {@link #follow}. */
    void beginDueWakes(Set<Integer> requested, long nowMillis) {
        recent.observe(group -> progressOf(replicas.get(group), nowMillis), wasPlacementRecent, nowMillis);
        closing.removeIf(this::hasEndedClose);
        requested.forEach(group -> wakes.request(group, nowMillis));
        wakes.dropAbandoned(dormant::tryDropWake, nowMillis);
        for (int group : wakes.takeDue(this::isWaking, nowMillis)) {
            LocalReplica replica = Objects.requireNonNull(replicas.get(group));
            Row row = Objects.requireNonNull(dormant.entryOf(group)).row();
            activate(replica);
            dormant.beginWake(row);
            replica.prefixAtWake = row.claim().knownChosen();
            if (replica.staysReserved) {
                replica.staysReserved = false;
            } else {
                replica.beginWake(() -> {
                    dormant.store();
                    return work.close(row.directory(), null, "");
                });
            }
        }
    }

    private boolean isWaking(int group) {
        LocalReplica replica = replicas.get(group);
        return replica != null && dormant.entryOf(group) != null && !replica.lacksMajority();
    }

    private static RecentStarts.Progress progressOf(@Nullable LocalReplica replica, long nowMillis) {
        HostedNode node = replica == null ? null : replica.node();
        if (replica == null || replica.isAbsent() || !replica.problem().isEmpty()) {
            return RecentStarts.Progress.STOPPED;
        }
        if (node == null || !replica.hasFinishedStart(nowMillis)) {
            return RecentStarts.Progress.STARTING;
        }
        SnapshotStatus snapshots = node.status().snapshots();
        long stateBytes = snapshots.bytes() + snapshots.laterBytes();
        return new RecentStarts.Progress(false, true, node.hasOpenReads(), stateBytes);
    }

    private boolean hasEndedClose(int group) {
        LocalReplica replica = replicas.get(group);
        if (replica != null && replica.hasPendingStep()) {
            return false;
        }
        budget.end(group, Work.CLOSE);
        if (replica != null && replica.isDormant()) {
            recent.onClosed(group);
        }
        return true;
    }

    boolean hasWaitingWakes() {
        return !wakes.isEmpty();
    }

    /** Reports that the host no longer has a replica of the group. */
    void forget(int group) {
        recent.forget(group);
    }

    private boolean needsNothing(Row row, Placement placement) {
        GroupRecord group = placement.groups().get(row.group());
        return group != null
                && isAsInRow(row, group)
                && group.isAtTarget()
                && (!group.isPinned()
                        || group.target().get(0).equals(row.leader().node()))
                && group.target().stream().noneMatch(placement::isBeingReplaced);
    }

    /**
     * Returns whether the group's move has not begun. A host creates a few incoming replicas at a time, and the report
     * of each wakes its group.
     */
    private boolean awaitsNewHost(Row row, Placement placement) {
        GroupRecord group = placement.groups().get(row.group());
        GroupRecord.Log log = group == null ? null : group.log();
        if (group == null || log == null || !isAsInRow(row, group)) {
            return false;
        }
        List<NodeId> newHosts = group.unreportedHosts();
        return !newHosts.isEmpty()
                && newHosts.stream().allMatch(work.ports()::isReachable)
                && log.settled().learners().isEmpty()
                && group.replicas().keySet().stream()
                        .allMatch(host ->
                                newHosts.contains(host) || (group.voters().contains(host) && !group.hasLostVote(host)));
    }

    private boolean isAsInRow(Row row, GroupRecord group) {
        ReplicaRecord replica = group.replicas().get(self);
        return replica != null
                && replica.assignment() == row.assignment()
                && replica.incarnation().equals(row.claim().incarnation())
                && !(row.isReserved() && group.hasHadLeader())
                && group.voters().containsAll(row.peers())
                && group.lineage().version() == row.rangeVersion()
                && group.lineage().child() == 0;
    }

    /** Closes unused replicas, checks a dormant one, and stores the table, as far as these are due. */
    void sweep(Placement placement) {
        long nowMillis = dormant.clockMillis();
        if (replicas.size() >= dormant.settings.replicasMin() && wasPlacementRecent) {
            closeUnused(placement, nowMillis);
        }
        dormant.logs.poll(capacity, this::logOf, nowMillis).forEach(dormant::wake);
        if (nowMillis - checkedMillis >= CHECK_TIMEOUTS * timeoutMillis) {
            checkedMillis = nowMillis;
            if (dormant.failedWakes.problem().isEmpty()) {
                checkNext(nowMillis - beganMillis >= FIRST_RUN_TIMEOUTS * timeoutMillis);
            } else if (dormant.isEmpty()) {
                dormant.failedWakes.forget();
            } else {
                dormant.wake(nextToCheck()); // A host that is not ready gets no requests that could clear it.
            }
        }
        long pauseMillis = dormant.isStored()
                ? Math.min(CLOCK_MILLIS_MAX, HostView.unrecordedMillisMaxOf(0, replicas.size()))
                : STORE_TIMEOUTS * timeoutMillis;
        if (nowMillis - storedMillis >= pauseMillis && storing.isDone()) {
            storedMillis = nowMillis;
            if (!dormant.isEmpty()) {
                storing = work.ports().runInBackground(() -> {
                    dormant.storeClock();
                    return true;
                });
            }
        }
    }

    private @Nullable LogAccount logOf(int group) {
        LocalReplica replica = replicas.get(group);
        HostedNode node = replica == null ? null : replica.node();
        return node == null || node.status().applied() == 0
                ? null
                : node.status().log().account();
    }

    private void closeUnused(Placement placement, long nowMillis) {
        if (nowMillis - trialsSweptMillis >= timeoutMillis / TRIAL_SWEEPS_PER_TIMEOUT || !closing.isEmpty()) {
            trialsSweptMillis = nowMillis;
            recent.candidates().forEach(group -> closeIfUnused(replicas.get(group), placement, nowMillis));
        }
        for (int i = 0; i < Math.min(SWEPT_REPLICAS, replicas.size()) && budget.free(Work.CLOSE) > 0; i++) {
            LocalReplica replica = Objects.requireNonNullElse(replicas.higherEntry(lastSwept), replicas.firstEntry())
                    .getValue();
            lastSwept = replica.group;
            closeIfUnused(replica, placement, nowMillis);
        }
    }

    private void closeIfUnused(@Nullable LocalReplica replica, Placement placement, long nowMillis) {
        if (replica == null || active.containsKey(replica.group)) {
            return;
        }
        Row row = rowIfUnused(replica, placement, nowMillis);
        if (row != null
                && needsNothing(row, placement)
                && !(row.leads() && dormant.hasRunningPeer(row))
                && budget.tryBegin(replica.group, Work.CLOSE)) {
            closing.add(replica.group);
            warnIfUnderPressure(replica.group, nowMillis);
            closeAndCheck(replica, row);
        }
    }

    private void warnIfUnderPressure(int group, long nowMillis) {
        if (nowMillis >= warnAtMillis && recent.isUnderPressure(group)) {
            warnAtMillis = nowMillis + WARNING_PAUSE_MILLIS;
            dormant.logger()
                    .warn(
                            "{}: the heap is short, so group {} and other woken groups close again at once, and wakes"
                                    + " are slow. If this lasts, raise -Xmx",
                            self,
                            group);
        }
    }

    private @Nullable Row rowIfUnused(LocalReplica replica, Placement placement, long nowMillis) {
        HostedNode node = replica.node();
        IdleState idle = work.ports().idleStateOf(replica.group);
        GroupRecord group = placement.groups().get(replica.group);
        ReplicaDirectory directory = replica.directory();
        if (node == null || idle == null || group == null || directory == null || directory.owner() == null) {
            return null;
        }
        boolean hasDemand = dormant.takeDemand(group.number());
        long commandSlot = node.lastCommandSlot();
        long prefix = idle.claim().knownChosen();
        Disuse last = replica.disuse;
        Disuse disuse = new Disuse(
                commandSlot,
                last != null && last.commandSlot == commandSlot && !hasDemand ? last.sinceMillis : nowMillis,
                prefix,
                last != null && last.prefix == prefix ? last.prefixSinceMillis : nowMillis);
        replica.disuse = disuse;
        if (last != null && disuse.sinceMillis != last.sinceMillis) {
            recent.onUse(replica.group);
        }
        if (nowMillis - disuse.sinceMillis < recent.unusedMillisOf(replica.group, commandSlot > replica.prefixAtWake)
                || dormant.isHeld(replica.group)) {
            return null;
        }
        if (mustKeepRunning(node)) {
            if (!node.hasOpenReads()) {
                recent.onKeptRunning(replica.group);
            }
            return null;
        }
        if (node.status().comparison().isPending()) {
            node.requestComparison();
            return null;
        }
        return new Row(
                group.number(),
                directory.assignment(),
                GroupName.parse(directory.owner().cluster()).orElseThrow().hashSlotGroups(),
                node.release(),
                group.lineage().version(),
                disuse.prefixSinceMillis,
                idle.claim(),
                idle.peers());
    }

    private boolean mustKeepRunning(HostedNode node) {
        DriverStatus status = node.status();
        SnapshotStatus snapshots = status.snapshots();
        return node.hasDuty()
                || !status.log().holds().isEmpty()
                || dormant.logs.needsRunning(status.log().account())
                || status.divergence() != null
                || status.isWithheld()
                || snapshots.bytes() + snapshots.laterBytes() > SNAPSHOT_BYTES_MAX
                || status.applied() - Math.max(snapshots.slot(), snapshots.flushedSlot()) > REPLAYED_SLOTS_MAX;
    }

    /** Returns the dormant groups in turn, or 0 if there is none. */
    private int nextToCheck() {
        List<Integer> groups = dormant.groups();
        lastChecked = groups.stream()
                .filter(group -> group > lastChecked)
                .findFirst()
                .orElse(groups.isEmpty() ? 0 : groups.get(0));
        return lastChecked;
    }

    private void checkNext(boolean mayRun) {
        DormantReplicas.Entry entry = dormant.entryOf(nextToCheck());
        LocalReplica replica = replicas.get(lastChecked);
        if (entry != null
                && replica != null
                && entry.state() == State.DORMANT
                && replica.isDormant()
                && !replica.hasPendingStep()
                && !replica.staysReserved) {
            if (!mayRun || replica.hasRun || entry.row().claim().incarnation().isWitness()) {
                closeAndCheck(replica, entry.row());
            } else {
                dormant.wake(lastChecked); // Another build may fail on its data, even with the same release.
            }
        }
    }

    /** A replica whose files differ from its row starts. Its recovery then repairs or reports the difference. */
    private void closeAndCheck(LocalReplica replica, Row row) {
        HostedNode node = replica.node();
        ReplicaDirectory directory = replica.directory();
        activate(replica);
        replica.begin(() -> {
            if (node != null
                    && !(work.directories().hasFilesAtMost(FILES_MAX, row)
                            && work.ports().tryCloseUnused(row, node))) {
                return new ReplicaWork.Result(directory, node, "");
            }
            if (node != null) {
                dormant.openAccount(row, node.status().log().account());
                work.directories().deleteSurplusSpares(row);
            }
            dormant.onChecked(row.group(), work.directories().matches(row));
            return new ReplicaWork.Result(row.directory(), null, "");
        });
    }
}
