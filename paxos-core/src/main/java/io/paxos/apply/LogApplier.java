// SPDX-License-Identifier: Apache-2.0
package io.paxos.apply;

import io.paxos.event.EventLog;
import io.paxos.exchange.Exchange;
import io.paxos.exchange.ExchangeLimits;
import io.paxos.model.Ballot;
import io.paxos.model.Batch;
import io.paxos.model.ClusterId;
import io.paxos.model.Command;
import io.paxos.model.CommitTimes;
import io.paxos.model.GroupName;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.Membership;
import io.paxos.model.MembershipCommands;
import io.paxos.model.MembershipHistory;
import io.paxos.model.NodeId;
import io.paxos.model.Proposal;
import io.paxos.model.SessionId;
import io.paxos.model.SnapshotId;
import io.paxos.model.Value;
import io.paxos.session.SessionCensus;
import io.paxos.session.SessionReceiver;
import io.paxos.session.SessionResult;
import io.paxos.session.SessionResult.Status;
import io.paxos.session.SessionTable;
import io.paxos.snapshot.OldLogFilter;
import io.paxos.snapshot.RestoreMark;
import io.paxos.snapshot.SnapshotMeta;
import io.paxos.snapshot.SnapshotReader;
import io.paxos.split.GroupRange;
import io.paxos.time.CommitClock;
import java.io.DataInput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Applies chosen slots in order, with a {@link CommandApplier}. Captures and replaces the state between them.
 *
 * <p>Every node applies the same log, so a session may attach to any node and results never travel between nodes. The
 * node's own session is always attached, and its results go to the driver. Client results go directly to their
 * receivers.
 *
 * <p>With a store, each call of {@link #apply} ends with a commit. Slots that the store includes update only the
 * tables, with the results from {@link ResultBatches}.
 *
 * <p>Only one thread may use this object at a time. Any exception stops the node and leaves the failed slot unapplied.
 * Nothing may be applied afterwards.
 */
public final class LogApplier {

    private static final byte[] NO_RESULT = new byte[0];

    /** Stands in where a slot comes without its ballot, which applying ignores. */
    private static final Ballot ANY_BALLOT = new Ballot(1, new MemberId(new NodeId(1), new Incarnation(1)));

    private final Application application;
    private final SessionId ownSession;
    private final long ownBoot;
    private final int release;
    private final long digestEverySlots;
    private final AttachedSession ownAttachment;
    private final AttachedSessions attached;
    private final EventRecording events = new EventRecording();
    private final RangeKeeper ranges;
    private final CommandApplier commands;
    private final TimedReads timedReads;
    private final InFlightGuard inFlight;

    /** A witness follows only the members. It has no sessions, no state and no hashes. */
    private final boolean isWitness;

    private CommitClock clock = CommitClock.off();
    private volatile ReplicatedTables tables = new ReplicatedTables();
    private StateHashChain chain = new StateHashChain(0, true);

    /** Null unless the state lives in a store. */
    private @Nullable ResultBatches stored;

    private long applied;
    private long agreedTimeMillis;

    /** Set while the state changes. It stays set after an exception, so that nothing more is applied. */
    private boolean broken;

    /** Set while an old cluster's log is applied. The clock learns only its last time, which may be a reset. */
    private boolean isInOldLog;

    private List<StateDigest> digests = new ArrayList<>();

    private LogIndexBuilder logIndex = new LogIndexBuilder(LogIndex.startingAfter(0, 0));

    /** Reports a digest every {@link StateDigest#EVERY_SLOTS} slots. */
    public LogApplier(Application application, SessionId ownSession, long ownBoot) {
        this(application, ownSession, ownBoot, StateDigest.EVERY_SLOTS);
    }

    /**
     * @param ownSession the session of this node
     * @param ownBoot this node's boot number, which counts its starts
     * @param digestEverySlots the number of slots between regular digests
     */
    public LogApplier(Application application, SessionId ownSession, long ownBoot, long digestEverySlots) {
        this.application = application;
        this.ranges = new RangeKeeper(application);
        this.inFlight = new InFlightGuard(application);
        this.isWitness = ownSession.isOfWitness();
        this.ownSession = ownSession;
        this.ownBoot = ownBoot;
        this.release = application.release();
        this.digestEverySlots = digestEverySlots;
        this.ownAttachment = new AttachedSession(ownSession, ownBoot, null);
        this.attached = new AttachedSessions(ownAttachment);
        this.commands = new CommandApplier(application, ownAttachment, attached, events, ranges);
        this.timedReads = new TimedReads(application, exchange().reads());
    }

    /** Sets the name, from which a group derives whether it owns keys. Call it before the start. */
    public LogApplier withClusterName(ClusterId cluster) {
        commands.exchange.group = GroupName.parse(cluster).orElse(null);
        return this;
    }

    /** Replaces the standard limits, in a simulation. Call it before the start, with equal limits in all groups. */
    public LogApplier withExchangeLimits(ExchangeLimits limits) {
        commands.exchange.limits = limits;
        return this;
    }

    /** Sets the clock that learns each commit time. Call it before the first slot. */
    public void useClock(CommitClock shared) {
        clock = shared;
        shared.observe(tables.commitMicros);
    }

    /** Sets the cluster's initial membership. Any thread may call this, before the first slot. */
    public void setFoundingMembership(Membership membership) {
        commands.foundingMembership = membership;
    }

    /**
     * Applies consecutive slots, notifies the receivers of attached sessions, and returns the report for the driver.
     *
     * @throws IllegalStateException if a slot is out of order, or this version does not support a command
     * @throws ApplyFailedException if the state machine throws
     */
    public AppliedReport apply(List<Proposal> chosen) {
        return applyUntil(chosen, () -> false);
    }

    /** Like {@link #apply}, but stops early if the report is due after a slot. The report names that slot. */
    public AppliedReport applyUntil(List<Proposal> chosen, BooleanSupplier isReportDue) {
        requireIntact();
        broken = true;
        long bytes = 0;
        for (Proposal proposal : chosen) {
            applySlot(proposal);
            bytes += proposal.value().length();
            if (isReportDue.getAsBoolean()) {
                break;
            }
        }
        if (stored != null) {
            stored.commit(chain);
        }
        events.endBatch();
        broken = false;
        if (tables.exchange != null) {
            attached.resumePostponed(tables);
            exchange().publish(tables.exchange, applied, agreedTimeMillis);
        }
        AppliedReport report = new AppliedReport(
                applied,
                bytes,
                ownAttachment.takeResults(),
                ownAttachment.takeGap(),
                commands.superseded,
                tables.processes.processOf(ownSession, ownBoot),
                agreedTimeMillis,
                tables.sessions.nothingExpiresBeforeMillis(),
                takeDigests(),
                tables.members,
                hasOwnSession(),
                logIndex.build());
        attached.notifyReceivers();
        return report;
    }

    private void requireIntact() {
        if (broken) {
            throw new IllegalStateException("apply stopped permanently at slot " + (applied + 1));
        }
    }

    private boolean hasOwnSession() {
        return tables.sessions.bootOf(ownSession) > 0;
    }

    /** Returns the digests since the last call. The list is never modified again, because another thread reads it. */
    private List<StateDigest> takeDigests() {
        if (digests.isEmpty()) {
            return List.of();
        }
        List<StateDigest> taken = digests;
        digests = new ArrayList<>();
        return taken;
    }

    private void applySlot(Proposal proposal) {
        long slot = proposal.slot();
        if (slot != applied + 1) {
            throw new IllegalStateException("slot " + slot + " was passed to apply after slot " + applied);
        }
        if (stored != null && slot <= stored.storeSlot()) {
            applyBatch(proposal, stored.readResultsOf(proposal, events::add), stored.lastTape());
            continueHashesOfStore();
            return;
        }
        Batch batch = Batch.decode(proposal.value());
        applyBatch(proposal, batch, null);
        timedReads.onApplied(tables, slot);
        GroupRange range = tables.range;
        GroupRange newRange = range == null || range.equals(ranges.range()) ? null : range;
        if (stored != null) {
            if (newRange != null) {
                stored.addRange(slot, newRange);
            }
            stored.endSlot(proposal, batch, commands.exchange.tape.take(), chain);
        }
        if (newRange != null) {
            endSlotWith(newRange);
        }
    }

    /** Later commands of the slot cannot change the paused hash slots, so all replicas fork the same child. */
    private void endSlotWith(GroupRange range) {
        if (range.isSplitting()) {
            if (stored != null) {
                stored.commit(chain);
            }
            ranges.fork(range, tables, applied, agreedTimeMillis, chain.value());
        }
        ranges.publish(range);
    }

    /** At the store's slot, reports its latest hashes again, because their comparison may not have ended. */
    private void continueHashesOfStore() {
        if (stored != null && applied == stored.storeSlot()) {
            chain.continueResults(stored.hashes().loadedInterval());
            digests.addAll(stored.hashes().comparisons());
        }
    }

    /** @param tape null unless the batch comes from a {@link StoredSlot}, so that the state includes it already */
    private void applyBatch(Proposal proposal, Batch batch, byte @Nullable [] tape) {
        long slot = proposal.slot();
        boolean holdsResults = tape != null;
        if (batch.group() != 0 || batch.featureLevel() > MembershipHistory.FEATURE_LEVEL) {
            throw new IllegalStateException("slot " + slot + ": group " + batch.group() + " at feature level "
                    + batch.featureLevel() + " is unknown to this version");
        }
        // Timestamps in the log can decrease. Leader A proposes time 400 in slot 12 and crashes. B, elected without A,
        // proposes time 500 in slot 11 and crashes. C finds both votes and must propose them unchanged. Every replica
        // takes the same maximum, so the cluster's clock (agreed time) never decreases.
        agreedTimeMillis = Math.max(agreedTimeMillis, batch.agreedTimeMillis());
        tables.commitMicros = CommitTimes.after(tables.commitMicros, proposal.value());
        if (!isInOldLog) {
            clock.observe(tables.commitMicros); // No result may leave this process before it has seen the time.
        }
        long executedBefore = commands.executedCommands;
        commands.use(tables, chain, logIndex, stored);
        if (isWitness) {
            commands.applyToMembers(slot, batch.commands());
        } else {
            commands.applyAll(slot, agreedTimeMillis, batch.commands(), tape);
        }
        logIndex.addBytes(events.endSlot());
        boolean hasEntries = commands.executedCommands > executedBefore;
        if (hasEntries && batch.timestampMicros() < tables.commitMicros) {
            logIndex.noteCommitTime(slot, agreedTimeMillis, tables.commitMicros);
        }
        logIndex.endSlot(proposal, agreedTimeMillis, hasEntries && batch.agreedTimeMillis() < agreedTimeMillis);
        if (holdsResults) {
            chain.omitResults(); // another release may have computed them
        }
        chain.endSlot(slot, proposal.value().checksum());
        applied = slot;
        boolean intervalEnds = slot % digestEverySlots == 0;
        if (!isWitness && (intervalEnds || hasOpeningAfterRestart(batch.commands()))) {
            StateDigest hashes =
                    chain.digest(slot, release, holdsResults ? OptionalLong.empty() : application.digest());
            StateDigest digest = events.hasSeenEvents() ? hashes.withEvents() : hashes;
            digests.add(digest);
            if (stored != null && !holdsResults) {
                stored.hashes().add(digest);
            }
        }
        if (intervalEnds) {
            chain.beginInterval();
        }
    }

    /** Whether a restarted node opens its session. Clients never match, because their boot number is always 1. */
    private static boolean hasOpeningAfterRestart(List<Command> batch) {
        for (int i = 0; i < batch.size(); i++) {
            if (batch.get(i).kind() == Command.Kind.SESSION_OPEN && batch.get(i).boot() > 1) {
                return true;
            }
        }
        return false;
    }

    /** Runs a read that has a {@link ReadTask#time}, and passes the outcome to its reader. */
    void readAtTime(ReadTask read) {
        timedReads.run(read, tables, applied, stateSlot());
    }

    // ---- sessions -------------------------------------------------------------------------------------------

    /** Sends the receiver the session's current state, and then all later outcomes. Replaces any earlier receiver. */
    public void attach(SessionId session, long boot, SessionReceiver receiver) {
        AttachedSession attachedSession = new AttachedSession(session, boot, receiver);
        attached.put(attachedSession);
        reportSessionState(attachedSession, receiver);
    }

    /** Detaches the receiver. Does nothing if another receiver has replaced it. */
    public void detach(SessionId session, SessionReceiver receiver) {
        attached.remove(session, receiver);
    }

    private void reportSessionState(AttachedSession session, SessionReceiver receiver) {
        receiver.attached(
                tables.sessions.nextSequence(session.id(), session.boot()),
                tables.sessions.resultsOf(session.id(), session.boot()));
    }

    /** Returns the status of a command as of the last applied slot. */
    public CommandStatus statusOf(SessionId session, long boot, long sequence) {
        SessionTable.Fate fate = tables.sessions.fateOf(session, boot, sequence);
        if (fate != SessionTable.Fate.TOOK_EFFECT) {
            return new CommandStatus(fate, null);
        }
        for (SessionResult result : tables.sessions.resultsOf(session, boot)) {
            if (result.sequence() == sequence) {
                return new CommandStatus(fate, result);
            }
        }
        return new CommandStatus(fate, new SessionResult(sequence, Status.RESULT_GONE, null, NO_RESULT));
    }

    // ---- snapshots ------------------------------------------------------------------------------------------

    /**
     * Captures the state after the last applied slot, never inside a batch.
     *
     * @throws UnsupportedOperationException if the application does not support snapshots
     */
    public SnapshotContent capture() {
        byte[] encoded = tables.encode();
        CapturedState state = application.capture();
        long hash = isWitness ? SnapshotMeta.WITNESS_CHAIN : chain.value();
        return new SnapshotContent(applied, agreedTimeMillis, hash, encoded, state, history(), sampleLogIndex());
    }

    /** Captures the tables after the last applied slot, for a store. */
    StoreBase captureBase() {
        return new StoreBase(
                applied,
                agreedTimeMillis,
                tables.encode(),
                Objects.requireNonNull(stored).batchOfNextSlot());
    }

    byte[] encodeTables() {
        return tables.encode();
    }

    @Nullable
    MembershipHistory history() {
        return tables.members == null ? null : tables.members.history();
    }

    /** Marks the last applied slot as a possible floor, and returns the index. */
    LogIndex sampleLogIndex() {
        events.seal();
        logIndex.sample(applied, agreedTimeMillis);
        return logIndex.build();
    }

    /** Returns the index of the applied slots. */
    public LogIndex logIndex() {
        return logIndex.build();
    }

    /** Continues with the stored index. Call it after the restore at startup, before the first slot. */
    public void restoreLogIndex(LogIndex stored) {
        logIndex = new LogIndexBuilder(stored.cutAt(applied, agreedTimeMillis));
    }

    /** Stores all later events in the log, which is open. Call it after {@link #restoreLogIndex}. */
    public void recordEventsIn(EventLog log) {
        events.startWith(log);
        if (log.start() > logIndex().start()) {
            logIndex.trim(log.start());
        }
    }

    /** Returns the size of the events since the last call. */
    public long takeEventBytes() {
        return events.takeUnreportedBytes();
    }

    /** Removes the slots up to the journal's floor from the index. */
    public void trimLogIndex(long floor) {
        logIndex.trim(floor);
    }

    /**
     * Replaces the state in one step between slots. Skips a snapshot that is not newer than the applied state.
     *
     * @param snapshotChain see {@link SnapshotContent#chain}
     * @param state the output of {@link CapturedState#writeTo}
     * @throws IOException if the snapshot cannot be read completely; nothing may be applied afterwards
     */
    public InstallResult restore(SnapshotId id, long slotTimeMillis, long snapshotChain, byte[] table, DataInput state)
            throws IOException {
        return restore(id, slotTimeMillis, snapshotChain, table, () -> application.restore(state));
    }

    /** Replaces the application's state. */
    @FunctionalInterface
    interface StateReplacement {
        void run() throws IOException;
    }

    InstallResult restore(SnapshotId id, long slotTimeMillis, long snapshotChain, byte[] table, StateReplacement state)
            throws IOException {
        requireIntact();
        boolean older = id.slot() <= applied;
        if (!older) {
            broken = true;
            tables = ReplicatedTables.decode(table, commands.exchange.limits);
            state.run();
            agreedTimeMillis = slotTimeMillis;
            continueAfter(id.slot(), snapshotChain);
            reportSessions();
        }
        return installResult(id, older);
    }

    StoredHashes newStoredHashes() {
        return new StoredHashes(ownSession, release);
    }

    /** Replaces the tables with the base of a store. The slots up to the store's are then replayed from its results. */
    void continueAt(StoreBase base, ResultBatches results) throws IOException {
        broken = true;
        tables = base.slot() == 0
                ? new ReplicatedTables()
                : ReplicatedTables.decode(base.tables(), commands.exchange.limits);
        agreedTimeMillis = base.agreedTimeMillis();
        stored = results;
        continueAfter(base.slot(), 0); // only snapshots of a state in memory need the chain
    }

    /** Replays the store's results up to the slot without the log, as if a snapshot had replaced these slots. */
    void replayStored(long lastSlot) {
        requireIntact();
        broken = true;
        while (applied < lastSlot) {
            ResultBatches results = Objects.requireNonNull(stored);
            replayUnreported(results.read(applied + 1).results(), applied + 1, results.lastTape());
        }
        continueAfter(lastSlot, 0);
    }

    /** Applies a slot of which the driver gets no report. */
    private void replayUnreported(Value value, long slot, byte @Nullable [] tape) {
        applyBatch(new Proposal(slot, ANY_BALLOT, value), Batch.decode(value), tape);
        digests.clear();
        ownAttachment.takeResults();
        ownAttachment.takeGap();
        attached.notifyReceivers();
    }

    private void continueAfter(long slot, long snapshotChain) {
        applied = slot;
        isInOldLog = false;
        chain = new StateHashChain(snapshotChain, slot % digestEverySlots == 0);
        logIndex = new LogIndexBuilder(LogIndex.startingAfter(slot, agreedTimeMillis));
        clock.observe(tables.commitMicros);
        timedReads.forgetHistory();
        events.clear();
        digests.clear(); // they describe the replaced state
        GroupRange ofStore = stored == null ? null : stored.rangeAfter(slot);
        ranges.publish(ofStore == null ? tables.range : ofStore);
        exchange().publish(tables.exchange, slot, agreedTimeMillis);
        attached.forgetPostponed();
        continueHashesOfStore();
        broken = false;
    }

    /** Sends each receiver the state of its session, after the tables were replaced. */
    void reportSessions() {
        attached.forEachReceiver(this::reportSessionState);
    }

    InstallResult installResult(SnapshotId id, boolean skipped) {
        return new InstallResult(
                id,
                skipped,
                restorePoint(id.bytes()),
                tables.sessions.nextSequence(ownSession, ownBoot),
                tables.sessions.resultsOf(ownSession, ownBoot),
                tables.sessions.nothingExpiresBeforeMillis(),
                tables.sessions.bootOf(ownSession) > ownBoot,
                tables.processes.processOf(ownSession, ownBoot));
    }

    RestorePoint restorePoint(long snapshotBytes) {
        return new RestorePoint(
                applied, agreedTimeMillis, snapshotBytes, tables.members, hasOwnSession(), tables.commitMicros);
    }

    // ---- the data of an old cluster -------------------------------------------------------------------------

    /**
     * Like {@link #restore}, for the first snapshot of a cluster that was restored from another cluster's data. Loads
     * the old cluster's state, applies its log at the old positions, and continues after the snapshot's slot.
     */
    InstallResult restoreOldCluster(SnapshotReader reader) throws IOException {
        beginOldCluster(reader.sessions(), reader.meta().agreedTimeMillis());
        if (reader.meta().stateSlot() > 0) {
            application.restore(reader.state());
        }
        SnapshotFiles.requireFullyRead(reader.id(), reader.readToEnd());
        applyOldLog(reader, 0, old -> {});
        continueAfter(reader.id().slot(), reader.meta().chain());
        reportSessions();
        return installResult(reader.id(), false);
    }

    /** Loads the tables of an old cluster, without its members. They are empty if it had no snapshot. */
    void beginOldCluster(byte[] encoded, long timeMillis) throws IOException {
        requireIntact();
        broken = true;
        isInOldLog = true;
        stored = null;
        tables = encoded.length == 0
                ? new ReplicatedTables()
                : ReplicatedTables.decodeWithoutMembers(encoded, commands.exchange.limits);
        agreedTimeMillis = timeMillis;
    }

    /** Replays all results of an old cluster's store. */
    void replayOldSlots(ResultBatches results, long baseSlot) {
        for (long slot = baseSlot + 1; slot <= results.storeSlot(); slot++) {
            replayUnreported(withoutMembers(results.read(slot).results()), slot, results.lastTape());
        }
    }

    /** Applies the old log after a slot. Its slot numbers have gaps if the old cluster was itself restored. */
    void applyOldLog(SnapshotReader reader, long afterSlot, Consumer<Proposal> onApplied) throws IOException {
        try {
            reader.readLog(new OldLogFilter(afterSlot, old -> {
                RestoreMark mark = RestoreMark.decode(old.value());
                if (mark == null) {
                    replayUnreported(withoutMembers(old.value()), old.slot(), null);
                } else if (mark.kind() == RestoreMark.Kind.EXTEND_SESSIONS) {
                    tables.sessions.postponeExpiry(mark.time());
                } else {
                    tables.commitMicros = Math.min(tables.commitMicros, mark.time());
                }
                onApplied.accept(old);
            }));
        } catch (ApplyFailedException | RangeKeeper.MissingKeysException failed) {
            throw new IOException("the log of the old cluster cannot be applied: " + failed.getMessage(), failed);
        }
        GroupRange old = tables.range;
        if (old != null && applied != reader.id().slot() - 1) {
            // The restore has set no range. The old one's version and pause mean nothing in this cluster.
            tables.range = new GroupRange(0, old.owned(), 0, old.isNewborn());
        }
    }

    private static Value withoutMembers(Value old) {
        return MembershipCommands.find(old) == null
                ? old
                : Batch.noOp(Batch.agreedTimeMillisOf(old)).encode();
    }

    // ---- status ---------------------------------------------------------------------------------------------

    public Application application() {
        return application;
    }

    /** Only the applying thread may use the result. */
    public InFlightGuard inFlight() {
        return inFlight;
    }

    /** Returns the group's hash slots and forks. Any thread may call this. */
    public RangeKeeper ranges() {
        return ranges;
    }

    /** Returns the group's messages and transactions. Any thread may call this. */
    public Exchange exchange() {
        return commands.exchange.exchange();
    }

    /** Returns whether a command has waited for a lock since the last call. */
    public boolean takeHasPostponed() {
        boolean had = commands.hasPostponed;
        commands.hasPostponed = false;
        return had;
    }

    /** Returns the cluster's clock, which is the highest timestamp in the applied slots. */
    public long agreedTimeMillis() {
        return agreedTimeMillis;
    }

    /** Returns the version of the state machine's behaviour. */
    public int release() {
        return release;
    }

    /** Returns the last slot that a read sees. While a store's slots are replayed, it is above {@link #applied}. */
    public long stateSlot() {
        return stored == null ? applied : Math.max(applied, stored.storeSlot());
    }

    /** Returns the last completely applied slot. */
    public long applied() {
        return applied;
    }

    /** Returns the number of commands that the state machine has applied in this process. */
    public long appliedCommands() {
        return commands.appliedCommands;
    }

    /** Returns the census of the current session table. Any thread may call this. */
    public SessionCensus sessionCensus() {
        return tables.sessions.census();
    }

    /** Returns the number of sessions in the table. */
    public int sessionCount() {
        return tables.sessions.size();
    }
}
