// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply;

import io.paxos.internal.base.GroupRange;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.Value;
import io.paxos.internal.node.apply.store.ResultBatches;
import io.paxos.internal.node.apply.store.StoredSlot;
import io.paxos.internal.node.failure.SkipTable;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.SessionId;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Applies chosen slots in order, with a {@link CommandApplier}. Higher layers extend the log only through the
 * {@link LogRules}.
 *
 * <ul>
 *   <li>{@link #state()} has the tables, slots and times that the log has produced.
 *   <li>{@link #sessions()} delivers the results.
 *   <li>{@link #snapshots()} captures and replaces the state between two slots.
 *   <li>{@link #integrity()} records whether an exception has left the state invalid.
 * </ul>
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
    private final AppliedState state;
    private final ApplyIntegrity integrity = new ApplyIntegrity();
    private final StateSnapshots snapshots;
    final CommandApplier commands;
    final DigestRecorder digests;
    private final InFlightGuard inFlight;
    private final UsedRelease usedRelease;

    /** A witness follows only the members. It has no sessions, no state and no hashes. */
    private final boolean isWitness;

    /** The size of the slots that were applied since the last report. */
    private long unreportedBytes;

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
        this.currentSlot = new CurrentSlot(application, rules, events, skips);
        this.state = new AppliedState(currentSlot);
        this.attached = new AttachedSessions(ownAttachment, state, skips);
        this.commands = new CommandApplier(rules, currentSlot, ownAttachment, attached, release);
        this.digests = new DigestRecorder(application, events, release, digestSlots, isWitness);
        this.snapshots = new StateSnapshots(this);
        if (isWitness) {
            state.omitEpochs();
        }
    }

    /** Call this before the first slot. Otherwise all results of the own session wait for their report. */
    public void boundResultsBy(OwnResults bound) {
        attached.ownAdmission = bound::admit;
        attached.earlyReceiver = results -> bound.send(new EarlyResults(
                results, commands.superseded, state.tables().processes.processOf(ownSession, ownBoot)));
    }

    /** Sets the guard. Call it before the first slot. */
    public void useGuard(CallGuard guard) {
        commands.guard = guard;
    }

    /** Sets the cluster's initial membership. Any thread may call this, before the first slot. */
    public void setFoundingMembership(Membership membership) {
        commands.foundingMembership = membership;
    }

    // ---- slots -------------------------------------------------------------------------------------------------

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
        integrity.requireIntact(state.applied());
        integrity.beginChange();
        // A series of failures must not postpone the report without end.
        boolean isResumed = integrity.isInterrupted();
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
        integrity.endChange();
        ReplicatedTables tables = state.tables();
        attached.resumePostponed(tables.sessions);
        rules.endBatch(this);
        AppliedReport report = new AppliedReport(
                state.applied(),
                bytes,
                ownAttachment.takeResults(),
                ownAttachment.takeGap(),
                ownAttachment.takeIsResumed(),
                commands.superseded,
                tables.processes.processOf(ownSession, ownBoot),
                state.agreedTimeMillis(),
                tables.sessions.nothingExpiresBeforeMillis(),
                digests.take(),
                tables.members,
                state.hasSession(ownSession),
                recording.index());
        attached.notifyReceivers();
        return report;
    }

    void applySlot(Proposal proposal) {
        long slot = proposal.slot();
        if (slot != state.applied() + 1) {
            throw new IllegalStateException("slot " + slot + " was passed to apply after slot " + state.applied());
        }
        usedRelease.onSlot(proposal);
        ResultBatches stored = state.stored();
        if (stored != null && slot <= stored.storeSlot()) {
            applyBatch(proposal, stored.readResultsOf(proposal, events::add), stored.lastTape());
            digests.continueHashesOf(stored, state.applied());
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
        Batch resumed = integrity.takeInterrupted();
        Batch batch = resumed != null ? resumed : Batch.decode(proposal.value());
        try {
            if (resumed == null) {
                applyBatch(proposal, batch, null);
            } else {
                commands.resume(batch.commands());
                endBatch(proposal, batch, false);
            }
        } catch (ApplyFailedException failed) {
            if (failed.failureCause().keepsState()) {
                integrity.interrupt(batch);
            }
            state.onCallFailed();
            throw failed;
        }
        return batch;
    }

    /** Applies a slot of which the driver gets no report. */
    void replayUnreported(Value value, long slot, byte @Nullable [] tape) {
        applyBatch(new Proposal(slot, ANY_BALLOT, value), Batch.decode(value), tape);
        digests.take();
        attached.endUnreportedSlot();
    }

    /** @param tape null unless the batch comes from a {@link StoredSlot}, so that the state includes it already */
    private void applyBatch(Proposal proposal, Batch batch, byte @Nullable [] tape) {
        long slot = proposal.slot();
        if (batch.group() != 0 || batch.featureLevel() > Batch.NEW_FORMATS_LEVEL) {
            throw new IllegalStateException("slot " + slot + ": group " + batch.group() + " at feature level "
                    + batch.featureLevel() + " is unknown to this version");
        }
        state.beginSlot(proposal, batch);
        ReplicatedTables tables = state.tables();
        commands.use(tables, digests.chain(), recording.builder, state.stored());
        currentSlot.begin(slot, state.agreedTimeMillis(), tables, tape);
        if (isWitness) {
            commands.applyToMembers(batch.commands());
        } else {
            state.advanceEpochs(slot, batch);
            commands.applyAll(batch.commands());
        }
        endBatch(proposal, batch, tape != null);
    }

    private void endBatch(Proposal proposal, Batch batch, boolean isReplayed) {
        recording.endSlot(proposal, batch, currentSlot.hasEntries());
        state.endSlot(proposal.slot());
        digests.endSlot(proposal, batch.commands(), isReplayed, state.stored());
    }

    /** Adds a new range to the results of the last applied slot, if there is a store. See {@link LogRules#endSlot}. */
    public void storeRange(GroupRange range) {
        ResultBatches stored = state.stored();
        if (stored != null) {
            stored.addRange(state.applied(), range);
        }
    }

    /** Commits the applied slots, if there is a store. */
    public void commitStore() {
        ResultBatches stored = state.stored();
        if (stored != null) {
            stored.commit(digests.chain());
        }
    }

    void forgetUnreportedBytes() {
        unreportedBytes = 0;
    }

    /** Returns whether a command has waited for a lock since the last call. */
    public boolean takeHasPostponed() {
        boolean had = commands.hasPostponed;
        commands.hasPostponed = false;
        return had;
    }

    /** Returns the last completely applied slot. */
    public long applied() {
        return state.applied();
    }

    /** Returns the cluster's clock, which is the highest timestamp in the applied slots. */
    public long agreedTimeMillis() {
        return state.agreedTimeMillis();
    }

    /** Returns the hash of the results in the current interval. See {@link StateHashChain}. */
    public StateHashChain.ResultsHash resultsHash() {
        return digests.chain().results();
    }

    // ---- parts -------------------------------------------------------------------------------------------------

    public AppliedState state() {
        return state;
    }

    public AttachedSessions sessions() {
        return attached;
    }

    public StateSnapshots snapshots() {
        return snapshots;
    }

    public ApplyIntegrity integrity() {
        return integrity;
    }

    public SkipTable skips() {
        return skips;
    }

    public LogRecording recording() {
        return recording;
    }

    public Application application() {
        return application;
    }

    /** Returns the version of the state machine's behaviour. */
    public int release() {
        return release;
    }

    public UsedRelease usedRelease() {
        return usedRelease;
    }

    /** Only the applying thread may use the result. */
    public InFlightGuard inFlight() {
        return inFlight;
    }

    public LogRules rules() {
        return rules;
    }
}
