// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply;

import static io.paxos.internal.base.Checks.checkState;

import io.paxos.internal.base.GroupRange;
import io.paxos.internal.base.ThrowingRunnable;
import io.paxos.internal.base.admission.AgreedReleaseException;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.CommitTimes;
import io.paxos.internal.model.Incarnation;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.model.Value;
import io.paxos.internal.node.apply.store.ResultBatches;
import io.paxos.internal.node.apply.store.StoreBase;
import io.paxos.internal.node.apply.store.StoredHashes;
import io.paxos.internal.node.apply.store.StoredSlot;
import io.paxos.internal.node.failure.SkipTable;
import io.paxos.internal.node.time.CommitClock;
import io.paxos.internal.session.SessionCensus;
import io.paxos.internal.session.SessionReceiver;
import io.paxos.internal.snapshot.SnapshotMeta;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.SessionId;
import java.io.DataInput;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Applies chosen slots in order, with a {@link CommandApplier}. Captures and replaces the state between them. Higher
 * layers extend the log only through the {@link LogRules}.
 *
 * <p>Every node applies the same log, so a session may attach to any node and results never travel between nodes. The
 * node's own session is always attached, and its results go to the driver. Client results go to their receivers.
 *
 * <p>With a store, each call of {@link #apply} ends with a commit. Slots that the store includes update only the
 * tables, with the results from {@link ResultBatches}.
 *
 * <p>Only one thread may use this object at a time. Any exception leaves the failed slot unapplied. Nothing may be
 * applied afterwards, until a {@link StateRebuild} has replaced the state or has resumed that slot.
 */
public final class LogApplier {

    /** Stands in where a slot comes without its ballot, which applying ignores. */
    private static final Ballot ANY_BALLOT = new Ballot(1, new MemberId(new NodeId(1), new Incarnation(1)));

    private final Application application;
    private final LogRules rules;
    private final SessionId ownSession;
    private final long ownBoot;
    private final int release;
    final AttachedSession ownAttachment;
    private final AttachedSessions attached;
    private final SkipTable skips = new SkipTable();
    private final EventRecording events = new EventRecording(skips);
    private final LogRecording recording = new LogRecording(this, events);
    private final CurrentSlot currentSlot;
    final CommandApplier commands;
    final DigestRecorder digests;
    private final InFlightGuard inFlight;
    private final UsedRelease usedRelease;

    /** A witness follows only the members. It has no sessions, no state and no hashes. */
    private final boolean isWitness;

    private CommitClock clock = CommitClock.off();
    private volatile ReplicatedTables tables = new ReplicatedTables();

    /** Unlike the tables, it stays set while a rebuild repeats the slots before the switch. */
    private volatile boolean hasPassedSwitch;

    /** Null unless the state lives in a store. */
    private @Nullable ResultBatches stored;

    private long applied;
    private long agreedTimeMillis;
    private long previousCommitMicros;
    private long changedMicros;
    private long changesAtLastSlot = -1;
    private long stateReplacements;

    /** Set while the state changes. It stays set after an exception, so that nothing more is applied. */
    private boolean broken;

    /** The slot in which a call has failed without a change of the state, or null. The next slot must be that one. */
    private @Nullable Batch interrupted;

    private long interruptions;

    /** The size of the slots that were applied since the last report. */
    private long unreportedBytes;

    /** Set while an old cluster's log is applied. The clock learns only its last time, which may be a reset. */
    private boolean isInOldLog;

    /**
     * @param ownSession the session of this node
     * @param ownBoot this node's boot number, which counts its starts
     * @param digestSlots the number of slots between regular digests; {@link StateDigest#EVERY_SLOTS} in production
     */
    public LogApplier(Application application, LogRules rules, SessionId ownSession, long ownBoot, long digestSlots) {
        this.application = application;
        this.rules = rules;
        this.inFlight = new InFlightGuard(application);
        this.isWitness = ownSession.isOfWitness();
        this.ownSession = ownSession;
        this.ownBoot = ownBoot;
        this.release = application.release();
        this.usedRelease = new UsedRelease(application, rules, release);
        this.ownAttachment = new AttachedSession(ownSession, ownBoot, null);
        this.attached = new AttachedSessions(ownAttachment, skips);
        this.currentSlot = new CurrentSlot(application, rules, events, skips);
        this.commands = new CommandApplier(rules, currentSlot, ownAttachment, attached, release);
        this.digests = new DigestRecorder(application, events, release, digestSlots, isWitness);
    }

    /** Sets the clock that learns each commit time. Call it before the first slot. */
    public void useClock(CommitClock shared) {
        clock = shared;
        shared.observe(tables.commitMicros);
    }

    /** Call this before the first slot. Otherwise all results of the own session wait for their report. */
    public void boundResultsBy(OwnResults bound) {
        attached.ownAdmission = bound::admit;
        attached.earlyReceiver = results -> bound.send(
                new EarlyResults(results, commands.superseded, tables.processes.processOf(ownSession, ownBoot)));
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
        boolean isResumed = interrupted != null; // A series of failures must not postpone the report without end.
        for (Proposal proposal : chosen) {
            applySlot(proposal);
            unreportedBytes += proposal.value().length();
            if (isResumed || isReportDue.getAsBoolean()) {
                break;
            }
        }
        long bytes = unreportedBytes;
        unreportedBytes = 0;
        commands.guard.beforeReport();
        commitStore();
        events.endBatch();
        broken = false;
        attached.resumePostponed(tables.sessions);
        rules.endBatch(this);
        AppliedReport report = new AppliedReport(
                applied,
                bytes,
                ownAttachment.takeResults(),
                ownAttachment.takeGap(),
                ownAttachment.takeIsResumed(),
                commands.superseded,
                tables.processes.processOf(ownSession, ownBoot),
                agreedTimeMillis,
                tables.sessions.nothingExpiresBeforeMillis(),
                digests.take(),
                tables.members,
                hasOwnSession(),
                recording.index());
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

    void applySlot(Proposal proposal) {
        long slot = proposal.slot();
        if (slot != applied + 1) {
            throw new IllegalStateException("slot " + slot + " was passed to apply after slot " + applied);
        }
        usedRelease.onSlot(proposal);
        if (stored != null && slot <= stored.storeSlot()) {
            applyBatch(proposal, stored.readResultsOf(proposal, events::add), stored.lastTape());
            digests.continueHashesOf(stored, applied);
            return;
        }
        Batch batch = applyOrResume(proposal);
        byte[] tape = rules.endSlot(this);
        if (stored != null) {
            stored.endSlot(proposal, batch, tape, digests.chain());
        }
        rules.afterSlot(this);
    }

    private Batch applyOrResume(Proposal proposal) {
        Batch resumed = interrupted;
        Batch batch = resumed != null ? resumed : Batch.decode(proposal.value());
        interrupted = null;
        try {
            if (resumed == null) {
                applyBatch(proposal, batch, null);
            } else {
                commands.resume(batch.commands());
                endBatch(proposal, batch, false);
            }
        } catch (ApplyFailedException failed) {
            interrupted = failed.failureCause().keepsState() ? batch : null;
            interruptions++;
            throw failed;
        }
        return batch;
    }

    /** @param tape null unless the batch comes from a {@link StoredSlot}, so that the state includes it already */
    private void applyBatch(Proposal proposal, Batch batch, byte @Nullable [] tape) {
        long slot = proposal.slot();
        if (batch.group() != 0 || batch.featureLevel() > Batch.NEW_FORMATS_LEVEL) {
            throw new IllegalStateException("slot " + slot + ": group " + batch.group() + " at feature level "
                    + batch.featureLevel() + " is unknown to this version");
        }
        if (batch.featureLevel() == Batch.NEW_FORMATS_LEVEL && !tables.usesNewFormats) {
            tables.usesNewFormats = true;
            hasPassedSwitch = true;
        }
        // Timestamps in the log can decrease. Leader A proposes time 400 in slot 12 and crashes. B, elected without A,
        // proposes time 500 in slot 11 and crashes. C finds both votes and must propose them unchanged. Every replica
        // takes the same maximum, so the cluster's clock (agreed time) never decreases.
        agreedTimeMillis = Math.max(agreedTimeMillis, batch.agreedTimeMillis());
        changedMicros = changedMicros();
        changesAtLastSlot = stateChanges();
        previousCommitMicros = tables.commitMicros;
        tables.commitMicros = CommitTimes.after(tables.commitMicros, proposal.value());
        for (int i = 0; i < batch.commands().size() && changedMicros != tables.commitMicros; i++) {
            changedMicros = mayChangeState(batch.commands().get(i).kind()) ? tables.commitMicros : changedMicros;
        }
        if (!isInOldLog) {
            clock.observe(tables.commitMicros); // No result may leave this process before it has seen the time.
        }
        commands.use(tables, digests.chain(), recording.builder, stored);
        currentSlot.begin(slot, agreedTimeMillis, tables, tape);
        if (isWitness) {
            commands.applyToMembers(batch.commands());
        } else {
            commands.applyAll(batch.commands());
        }
        endBatch(proposal, batch, tape != null);
    }

    /** A wake opens a session, and a read at a time asks for a tick. No query can see either. */
    private static boolean mayChangeState(Command.Kind kind) {
        return switch (kind) {
            case COMMAND, RANGE_STEP, TRANSACTION, EXCHANGE, AGREED_RELEASE, SKIP -> true;
            case NO_OP, TICK, SESSION_OPEN, SESSION_CLOSE -> false;
            case MEMBERSHIP, MEMBERSHIP_COMPLETE, FEATURE_LEVEL, NODE_ADDRESS -> false;
        };
    }

    private void endBatch(Proposal proposal, Batch batch, boolean isReplayed) {
        recording.endSlot(proposal, batch, currentSlot.hasEntries());
        applied = proposal.slot();
        digests.endSlot(proposal, batch.commands(), isReplayed, stored);
    }

    /** Adds a new range to the results of the last applied slot, if there is a store. See {@link LogRules#endSlot}. */
    public void storeRange(GroupRange range) {
        if (stored != null) {
            stored.addRange(applied, range);
        }
    }

    /** Commits the applied slots, if there is a store. */
    public void commitStore() {
        if (stored != null) {
            stored.commit(digests.chain());
        }
    }

    // ---- failures -------------------------------------------------------------------------------------------

    public SkipTable skips() {
        return skips;
    }

    /** Returns the commit time before the slot at which {@link #apply} has thrown. */
    public long previousCommitMicros() {
        return previousCommitMicros;
    }

    /** Sets the guard. Call it before the first slot. */
    public void useGuard(CallGuard guard) {
        commands.guard = guard;
    }

    /** Returns whether a slot is partly applied, and can be resumed. */
    public boolean isInterrupted() {
        return interrupted != null;
    }

    /** Returns whether the last slot or restore was completed. */
    public boolean isIntact() {
        return !broken;
    }

    @Nullable
    Batch interruptedBatch() {
        return interrupted;
    }

    void allowResume() {
        checkState(interrupted != null, "no slot is interrupted");
        broken = false;
    }

    void forgetUnreportedBytes() {
        unreportedBytes = 0;
    }

    void forgetAppliedSlots() {
        applied = 0;
        interrupted = null;
        broken = false;
    }

    /** Returns to the tables before the first slot. Follows {@link Application#restoreInitial}. */
    public void restoreInitialTables() throws IOException {
        tables = ReplicatedTables.reset(rules);
        agreedTimeMillis = 0;
        continueAfter(0, 0);
    }

    // ---- sessions -------------------------------------------------------------------------------------------

    /** Sends the receiver the session's current state, and then all later outcomes. Replaces any earlier receiver. */
    public void attach(SessionId session, long boot, SessionReceiver receiver) {
        attached.put(new AttachedSession(session, boot, receiver), tables.sessions);
    }

    /** Detaches the receiver. Does nothing if another receiver has replaced it. */
    public void detach(SessionId session, SessionReceiver receiver) {
        attached.remove(session, receiver);
    }

    public boolean hasAttachedClients() {
        return attached.hasClients();
    }

    /** Returns the status of a command as of the last applied slot. */
    public ApplyTask.CommandStatus statusOf(SessionId session, long boot, long sequence) {
        return ApplyTask.CommandStatus.lookUp(tables.sessions, session, boot, sequence);
    }

    // ---- snapshots ------------------------------------------------------------------------------------------

    /**
     * Captures the state after the last applied slot, never inside a batch.
     *
     * @throws UnsupportedOperationException if the application does not support snapshots
     */
    public SnapshotContent capture() {
        return capture(recording::sampleIndex);
    }

    /** Like {@link #capture()}, but the slot does not become a possible floor of the log. */
    public SnapshotContent captureEarly() {
        return capture(recording::indexForRestart);
    }

    private SnapshotContent capture(Supplier<LogIndex> index) {
        byte[] encoded = encodeTables();
        CapturedState state = application.capture(tables.agreedRelease);
        long hash = isWitness ? SnapshotMeta.WITNESS_CHAIN : chainValue();
        return new SnapshotContent(applied, agreedTimeMillis, hash, encoded, state, history(), index.get());
    }

    /** Captures the tables after the last applied slot, for a store. */
    public StoreBase captureBase() {
        return new StoreBase(
                applied,
                agreedTimeMillis,
                encodeTables(),
                Objects.requireNonNull(stored).batchOfNextSlot());
    }

    public byte[] encodeTables() {
        return tables.encode(rules.encodeSections());
    }

    /** See {@link SnapshotContent#chain}. */
    public long chainValue() {
        return digests.chain().value();
    }

    public @Nullable MembershipHistory history() {
        return tables.members == null ? null : tables.members.history();
    }

    public LogRecording recording() {
        return recording;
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

    InstallResult restore(
            SnapshotId id,
            long slotTimeMillis,
            long snapshotChain,
            byte[] table,
            ThrowingRunnable<IOException> replaceState)
            throws IOException {
        requireIntact();
        boolean older = id.slot() <= applied;
        if (!older) {
            broken = true;
            tables = decodeTables(table, true);
            replaceState.run();
            agreedTimeMillis = slotTimeMillis;
            continueAfter(id.slot(), snapshotChain);
            reportSessions();
        }
        return installResult(id, older);
    }

    private ReplicatedTables decodeTables(byte[] encoded, boolean withMembers) throws IOException {
        ReplicatedTables decoded = ReplicatedTables.decode(encoded, rules, withMembers);
        if (!isWitness) {
            AgreedReleaseException.requireRelease(release, decoded.agreedRelease);
        }
        return decoded;
    }

    public StoredHashes newStoredHashes() {
        return new StoredHashes(ownSession, release);
    }

    /** Replaces the tables with the base of a store. The slots up to the store's are then replayed from its results. */
    public void continueAt(StoreBase base, ResultBatches results) throws IOException {
        broken = true;
        tables = base.slot() == 0 ? ReplicatedTables.reset(rules) : decodeTables(base.tables(), true);
        agreedTimeMillis = base.agreedTimeMillis();
        stored = results;
        results.passSkipsTo(skips);
        continueAfter(base.slot(), 0); // only snapshots of a state in memory need the chain
    }

    /** Replays the store's results up to the slot without the log, as if a snapshot had replaced these slots. */
    public void replayStored(long lastSlot) {
        requireIntact();
        broken = true;
        while (applied < lastSlot) {
            ResultBatches results = Objects.requireNonNull(stored);
            replayUnreported(results.read(applied + 1).results(), applied + 1, results.lastTape());
        }
        continueAfter(lastSlot, 0);
    }

    /** Applies a slot of which the driver gets no report. */
    void replayUnreported(Value value, long slot, byte @Nullable [] tape) {
        applyBatch(new Proposal(slot, ANY_BALLOT, value), Batch.decode(value), tape);
        digests.take();
        attached.endUnreportedSlot();
    }

    void continueAfter(long slot, long snapshotChain) {
        applied = slot;
        if (tables.usesNewFormats) {
            hasPassedSwitch = true;
        }
        stateReplacements++;
        isInOldLog = false;
        digests.continueAfter(slot, snapshotChain);
        clock.observe(tables.commitMicros);
        recording.onStateReplaced();
        attached.forgetPostponed();
        rules.onStateReplaced(this, stored == null ? null : stored.rangeAfter(slot));
        digests.continueHashesOf(stored, applied);
        broken = false;
    }

    /** Sends each receiver the state of its session, after the tables were replaced. */
    public void reportSessions() {
        attached.reportAll(tables.sessions);
    }

    public InstallResult installResult(SnapshotId id, boolean skipped) {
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

    public RestorePoint restorePoint(long snapshotBytes) {
        return new RestorePoint(
                applied, agreedTimeMillis, snapshotBytes, tables.members, hasOwnSession(), tables.commitMicros);
    }

    /** Loads the tables for an {@link OldClusterReplay}. They are empty if that cluster had no snapshot. */
    public void beginOldCluster(byte[] encoded, long timeMillis) throws IOException {
        requireIntact();
        broken = true;
        isInOldLog = true;
        stored = null;
        tables = encoded.length == 0 ? ReplicatedTables.reset(rules) : decodeTables(encoded, false);
        agreedTimeMillis = timeMillis;
    }

    // ---- status ---------------------------------------------------------------------------------------------

    public Application application() {
        return application;
    }

    /** Only the applying thread may use the result. */
    public InFlightGuard inFlight() {
        return inFlight;
    }

    public LogRules rules() {
        return rules;
    }

    public ReplicatedTables tables() {
        return tables;
    }

    /** Returns the commit time of the last applied slot, or 0. */
    public long commitMicros() {
        return tables.commitMicros;
    }

    /** Returns a commit time since which the state and its locks are the same. */
    public long changedMicros() {
        return stateChanges() == changesAtLastSlot ? changedMicros : tables.commitMicros;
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

    /** Returns the release that every member must have, according to the applied log. Any thread may call this. */
    public int agreedRelease() {
        return tables.agreedRelease;
    }

    /** Returns whether this process has applied the switch to the formats of version 0.7. Any thread may call this. */
    public boolean usesNewFormats() {
        return hasPassedSwitch;
    }

    public UsedRelease usedRelease() {
        return usedRelease;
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
        return currentSlot.appliedCommands();
    }

    /** Returns the slot of the last of the {@link #appliedCommands}, or 0. */
    public long lastCommandSlot() {
        return currentSlot.lastCommandSlot();
    }

    /**
     * Returns a number that rises with each command and each restore, and stays while the state is unchanged. An undone
     * command counts too, because a faulty step may have modified the state that it was given.
     */
    public long stateChanges() {
        return appliedCommands() + stateReplacements + interruptions;
    }

    /** Returns the hash of the results in the current interval. See {@link StateHashChain}. */
    public StateHashChain.ResultsHash resultsHash() {
        return digests.chain().results();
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
