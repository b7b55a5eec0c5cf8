// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.agent;

import io.paxos.internal.host.agent.DormantTable.Row;
import io.paxos.internal.host.link.GroupTable;
import io.paxos.internal.host.link.HostBeats;
import io.paxos.internal.message.Claim;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.node.driver.read.LogAccount;
import io.paxos.internal.node.work.VolumeShare;
import io.paxos.internal.protocol.HostView;
import io.paxos.internal.storage.Storage;
import io.paxos.model.NodeId;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Knows which replicas of a host are <em>dormant</em>: closed for lack of use, and started again on demand. Keeps their
 * claims and their {@link DormantTable}. Thread-safe. {@link DormancySteps} closes and starts the replicas.
 * <pre>
 *   running ── unused ──▶ CLOSING ── its files match the row ──▶ DORMANT ── another release or table ──▶ AWAITED
 *      ▲                     └──────────────▶ WAKING ◀── demand ──▶─┘ its caller has left                   │
 *      └─────────── the start has ended ────────┴───────────────────────────────────────────────────────────┘
 * </pre>
 *
 * <p>A dormant replica promises and votes only after an ordinary start. Its row leaves the table before that start, so
 * after a crash each row still describes its directory.
 */
public final class DormantReplicas {
    /**
     * When replicas become dormant.
     *
     * @param unusedMillis the time without a command or a read
     * @param replicasMin a host with fewer replicas keeps them all running
     * @param includesNewGroups whether the groups of a new cluster start only at their first request
     * @param loadsAllAtStart whether each process loads every state once before it is ready. A program that does not
     *     know about dormancy may rely on those calls of its factory and its state machines
     */
    public record DormancySettings(
            long unusedMillis, int replicasMin, boolean includesNewGroups, boolean loadsAllAtStart) {
        public static final DormancySettings OFF = new DormancySettings(0, Integer.MAX_VALUE, false);

        public DormancySettings(long unusedMillis, int replicasMin, boolean includesNewGroups) {
            this(unusedMillis, replicasMin, includesNewGroups, false);
        }

        /** Takes {@link #includesNewGroups} from the identity, which has stored it at the host's first start. */
        public DormancySettings forHost(HostIdentity identity) {
            boolean reserves = identity.usesReservations();
            return equals(OFF)
                    ? OFF
                    : new DormancySettings(unusedMillis, replicasMin, reserves, loadsAllAtStart && !reserves);
        }
    }

    /** The services of the host's process. */
    public interface Platform {
        long nowNanos();

        Logger logger();

        /** Requests a step of the agent. Any thread may call this method. */
        void wakeAgent();
    }

    /** Only an {@code AWAITED} replica delays the readiness of its host. */
    enum State {
        CLOSING,
        DORMANT,
        WAKING,
        AWAITED
    }

    /** @param started completes when the entry is removed */
    record Entry(Row row, State state, CompletableFuture<Boolean> started) {}

    public final DormancySettings settings;
    public final FailedWakes failedWakes = new FailedWakes();

    /** The groups that have left the state {@code DORMANT}. */
    final GroupSignals woken = new GroupSignals();

    final DormantAccounts accounts;
    final DormantLogs logs;

    private final DormantTableFile file;
    private final HostBeats beats;
    private final Platform platform;
    private final GroupTable<Entry> entries = new GroupTable<>();
    private final ReplicaDemands demands = new ReplicaDemands();

    /** Rises with each change of the rows that belong into the table. Guarded by this object. */
    private long changes;

    private final Object fileLock = new Object();
    private volatile long storedChanges;
    private volatile long boot;
    private volatile boolean isClosed;
    private volatile boolean hasStartedReplica;
    private boolean hasComparedReleases;

    public DormantReplicas(
            DormancySettings settings, Storage root, HostBeats beats, VolumeShare.Usage volume, Platform platform) {
        this.settings = settings;
        this.file = new DormantTableFile(root, platform);
        this.beats = beats;
        this.platform = platform;
        this.accounts = new DormantAccounts(root, beats, platform);
        this.logs = new DormantLogs(volume);
    }

    // ---- demand ----

    /** Returns whether the replica is dormant, or has not finished its start after that. */
    public boolean contains(int group) {
        Entry entry = entries.get(group);
        return entry != null && entry.state != State.AWAITED;
    }

    /** Returns whether the replica is dormant, and all other voters claim the same. */
    public boolean isUnusedEverywhere(int group) {
        Entry entry = entries.get(group);
        if (entry == null || entry.state != State.DORMANT) {
            return false;
        }
        List<NodeId> peers = entry.row.peers();
        return beats.view(group, peers, List.of()).claims().size() == peers.size() && !hasRunningPeer(entry.row);
    }

    public boolean isEmpty() {
        return !entries.anyMatch(entry -> entry.state != State.AWAITED);
    }

    /** Returns all groups for which {@link #contains} holds. */
    public List<Integer> groups() {
        return entries.toMap().keySet().stream().filter(this::contains).toList();
    }

    /** Starts the group's replica if it is dormant. Never blocks. */
    public void wake(int group) {
        if (entries.get(group) != null) {
            oweWake(group, false);
        }
    }

    /** Like {@link #wake}, because a replica of the group runs on another host. That may wait for this one. */
    public void wakeForPeer(int group) {
        if (entries.get(group) != null) {
            oweWake(group, true);
        }
    }

    private synchronized void oweWake(int group, boolean isForPeer) {
        if (entries.get(group) == null) {
            return;
        }
        if (demands.owe(group, isForPeer)) {
            woken.add(group);
            platform.wakeAgent();
        }
        advance(group, State.WAKING);
    }

    /** Like {@link #wake}, for a caller that repeats its request. The wake is dropped if the requests end before it. */
    public void wakeForCaller(int group) {
        Entry entry = entries.get(group);
        if (entry != null && entry.state.compareTo(State.WAKING) < 0) {
            advance(group, State.WAKING);
        }
    }

    /** Makes a replica that has not begun its start dormant again, unless more than callers have woken it. */
    boolean tryDropWake(int group) {
        Entry entry;
        synchronized (this) {
            entry = entries.get(group);
            if (entry == null || entry.state != State.WAKING || demands.isOwed(group)) {
                return false;
            }
            entries.set(group, new Entry(entry.row, State.DORMANT, new CompletableFuture<>()));
            changes += entry.row.isReserved() ? 0 : 1;
        }
        entry.started.complete(false);
        return true;
    }

    boolean isWantedByPeer(int group) {
        return demands.isWantedByPeer(group);
    }

    /** Wakes the replica, and keeps it running until {@link #release}. Unlike a request, this is no use of it. */
    public void hold(int group) {
        demands.addHolds(group, 1);
        wake(group);
    }

    public void release(int group) {
        demands.addHolds(group, -1);
    }

    boolean isHeld(int group) {
        return demands.isHeld(group);
    }

    /** Completes when a woken replica has finished its start. A dependent action must not run inline. */
    public CompletableFuture<Boolean> startOf(int group) {
        Entry entry = entries.get(group);
        return entry == null || isClosed ? CompletableFuture.completedFuture(true) : entry.started;
    }

    /** Keeps the replica from becoming dormant in this process. It may be closing already, so wake it afterwards. */
    public void keepRunning(int group) {
        demands.keep(group);
    }

    /** Records a request. Call it before the lookup of the replica, which then does not close under the caller. */
    public void onRequest(int group) {
        demands.onRequest(group);
    }

    /**
     * Reports a start. After the first awaited one, the host also awaits each replica whose state machine has another
     * release now. So a failure shows during the upgrade. Blocks.
     *
     * @param releaseOf returns the present release for a group, or throws
     */
    public void onStarted(int group, IntUnaryOperator releaseOf) {
        hasStartedReplica = true;
        Entry started = entries.get(group);
        if (started != null && started.state == State.AWAITED && isFirstComparison()) {
            entries.toMap().values().stream()
                    .filter(entry -> entry.state != State.AWAITED && hasOtherRelease(entry.row, releaseOf))
                    .forEach(entry -> advance(entry.row.group(), State.AWAITED));
        }
    }

    private synchronized boolean isFirstComparison() {
        boolean isFirst = !hasComparedReleases;
        hasComparedReleases = true;
        return isFirst;
    }

    private static boolean hasOtherRelease(Row row, IntUnaryOperator releaseOf) {
        try {
            return !row.isReserved()
                    && !row.claim().incarnation().isWitness()
                    && releaseOf.applyAsInt(row.group()) != row.release();
        } catch (RuntimeException failed) {
            return true; // The start reports the failure.
        }
    }

    boolean hasStartedReplica() {
        return hasStartedReplica;
    }

    /** A reserved replica has no state that another build could fail to read. */
    void awaitAll() {
        entries.toMap().values().stream()
                .filter(entry -> !entry.row.isReserved())
                .forEach(entry -> advance(entry.row.group(), State.AWAITED));
    }

    /** Moves a replica to a later state. */
    synchronized void advance(int group, State next) {
        Entry entry = entries.get(group);
        if (entry != null && entry.state.compareTo(next) < 0) {
            entries.set(group, new Entry(entry.row, next, entry.started));
            if ((next == State.DORMANT || entry.state == State.DORMANT) && !entry.row.isReserved()) {
                changes++;
            }
            woken.add(group);
            platform.wakeAgent();
        }
    }

    // ---- the agent ----

    Logger logger() {
        return platform.logger();
    }

    @Nullable
    Entry entryOf(int group) {
        return entries.get(group);
    }

    /** Returns whether the replica is kept, or was requested since the last call. */
    boolean takeDemand(int group) {
        return demands.takeUse(group);
    }

    /**
     * Makes a running replica dormant, unless a caller may have found it. The replica is hidden before that check, and
     * a caller records its demand before its lookup. So at least one of them notices the other.
     *
     * @param setVisible lets lookups find the replica, or not
     */
    public boolean tryBeginClose(Row row, Consumer<Boolean> setVisible) {
        entries.set(row.group(), new Entry(row, State.CLOSING, new CompletableFuture<>()));
        setVisible.accept(false);
        if (demands.forbidsClose(row.group())) {
            setVisible.accept(true);
            remove(row.group());
            return false;
        }
        beginClaim(row);
        return true;
    }

    /** Takes the result of a check of the files. A replica whose files differ from its row starts. */
    void onChecked(int group, boolean matches) {
        demands.onChecked(group, matches);
        if (matches) {
            advance(group, State.DORMANT);
        } else {
            wake(group);
        }
    }

    /** Adds the row of a replica that has not run in this process. */
    void addUnstarted(Row row) {
        entries.set(row.group(), new Entry(row, State.DORMANT, new CompletableFuture<>()));
        logs.add(row.group(), Objects.requireNonNullElse(accounts.logOf(row), LogAccount.NONE));
        beginClaim(row);
    }

    /** Opens the account of a replica that is closed. */
    void openAccount(Row row, LogAccount log) {
        accounts.put(row.group(), row.claim(), clockMillis() - row.sinceMillis(), log);
        logs.add(row.group(), log);
    }

    private void beginClaim(Row row) {
        var claim = new Claim(
                Claim.State.IDLE,
                row.claim().incarnation(),
                Ballot.NONE,
                row.claim().knownChosen());
        beats.beginDormantClaim(row.group(), claim, row.peers(), () -> wakeForPeer(row.group()));
    }

    boolean hasRunningPeer(Row row) {
        return !beats.view(row.group(), row.peers(), List.of()).claims().values().stream()
                .allMatch(Claim::isDormant);
    }

    void beginWake(Row row) {
        logs.remove(row.group());
        beats.beginWake(row.group(), timeOf(row));
    }

    void endClaim(Row row) {
        logs.remove(row.group());
        beats.endDormantClaim(row.group(), timeOf(row));
    }

    private HostView.DormantTime timeOf(Row row) {
        return new HostView.DormantTime(row.claim(), Math.max(accounts.ageOf(row), clockMillis() - row.sinceMillis()));
    }

    void remove(int group) {
        Entry entry = Objects.requireNonNull(entries.get(group));
        synchronized (this) {
            entries.set(group, null);
            demands.onWoken(group);
        }
        entry.started.complete(true);
    }

    // ---- the table ----

    /** Reads the table and the accounts, and continues the clock. Without dormancy, only the times count. */
    DormantTable load() {
        DormantTable table = file.load();
        accounts.load(table);
        return settings.equals(DormancySettings.OFF) ? DormantTable.EMPTY : table;
    }

    /**
     * Reports the boot of this process. Between two tables of consecutive boots, no other process has used the
     * directories. The first replica always starts, so that the readiness tests the application's build.
     */
    void begin(long ownBoot, DormantTable loaded) {
        boot = ownBoot;
        if (loaded.boot() + 1 == ownBoot && !settings.loadsAllAtStart()) {
            groups().stream().findFirst().ifPresent(group -> advance(group, State.AWAITED));
        } else {
            awaitAll();
        }
    }

    long clockMillis() {
        return file.clockMillis();
    }

    synchronized boolean isStored() {
        return storedChanges == changes;
    }

    /** Stores the table for the next process, and ends all waits. Blocks. */
    public void close() {
        storeClock();
        isClosed = true;
        entries.toMap().values().forEach(entry -> entry.started.complete(false));
    }

    /** Stores the clock, which a restart would otherwise lose. Blocks. */
    void storeClock() {
        synchronized (this) {
            changes += boot == 0 || isEmpty() ? 0 : 1;
        }
        accounts.onClockDue();
        store();
    }

    /** Makes all earlier changes durable. Blocks. */
    void store() {
        synchronized (fileLock) {
            accounts.store(); // A row may hold the only copy of its time so far.
            long current = changes();
            if (current == storedChanges) {
                return;
            }
            file.store(boot, dormantRows());
            storedChanges = current;
        }
    }

    private synchronized long changes() {
        return changes;
    }

    private synchronized List<Row> dormantRows() {
        return entries.toMap().values().stream()
                .filter(entry -> entry.state == State.DORMANT && !entry.row.isReserved())
                .map(Entry::row)
                .toList();
    }
}
