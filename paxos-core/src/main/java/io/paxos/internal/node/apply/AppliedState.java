// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply;

import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.CommitTimes;
import io.paxos.internal.model.EpochList;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.node.apply.store.ResultBatches;
import io.paxos.internal.node.failure.Attendance;
import io.paxos.internal.node.time.CommitClock;
import io.paxos.internal.session.SessionCensus;
import io.paxos.model.SessionId;
import org.jspecify.annotations.Nullable;

/**
 * What the applied log has produced besides the state machine's own state: the tables, the last slot, and its times.
 * Slots advance it, and {@link StateSnapshots} replace it.
 *
 * <p>Used only by the applying thread, unless a method states otherwise.
 */
public final class AppliedState {
    private final CurrentSlot currentSlot;

    private CommitClock clock = CommitClock.off();
    private volatile ReplicatedTables tables = new ReplicatedTables();

    /** Unlike the tables, it stays set while a rebuild repeats the slots before the switch. */
    private volatile boolean hasPassedSwitch;

    /** The longest list of epochs that the tables have had. A rebuild shortens theirs, while answers are in flight. */
    private EpochList latestEpochs = EpochList.EMPTY;

    private volatile EpochList publishedEpochs = EpochList.EMPTY;
    private boolean keepsEpochs = true;

    /** Null unless the state lives in a store. */
    private @Nullable ResultBatches stored;

    private long applied;
    private long agreedTimeMillis;
    private long previousCommitMicros;
    private long changedMicros;
    private long changesAtLastSlot = -1;
    private long stateReplacements;
    private long interruptions;

    /** Set while an old cluster's log is applied. The clock learns only its last time, which may be a reset. */
    private boolean isInOldLog;

    AppliedState(CurrentSlot currentSlot) {
        this.currentSlot = currentSlot;
    }

    /** Sets the clock that learns each commit time. Call it before the first slot. */
    public void useClock(CommitClock shared) {
        clock = shared;
        shared.observe(tables.commitMicros);
    }

    /** Keeps and reports no epochs, on a witness or on all replicas of a simulated log. Call it before any slot. */
    public void omitEpochs() {
        keepsEpochs = false;
        publishedEpochs = EpochList.UNKNOWN;
    }

    // ---- slots -------------------------------------------------------------------------------------------------

    /** Advances the formats, the attendance and the times to those of a slot, before its commands run. */
    void beginSlot(Proposal proposal, Batch batch) {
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
            tables.attendance = tables.attendance.in(batch.commands(), batch.featureLevel());
            clock.observe(tables.commitMicros); // No result may leave this process before it has seen the time.
        }
    }

    /** A wake opens a session, and a read at a time asks for a tick. No query can see either. */
    private static boolean mayChangeState(Command.Kind kind) {
        return switch (kind) {
            case COMMAND, RANGE_STEP, TRANSACTION, EXCHANGE, AGREED_RELEASE, SKIP -> true;
            case NO_OP, TICK, SESSION_OPEN, SESSION_CLOSE -> false;
            case MEMBERSHIP, MEMBERSHIP_COMPLETE, FEATURE_LEVEL, NODE_ADDRESS -> false;
        };
    }

    /** Adds the slot that has begun to the epochs, before any of its results can leave. */
    void advanceEpochs(long slot, Batch batch) {
        if (tables.usesNewFormats && keepsEpochs && !isInOldLog) {
            tables.epochs = tables.epochs.after(slot, batch);
        }
        publishEpochs(slot);
    }

    private void publishEpochs(long slot) {
        if (tables.epochs.lastFirstSlot() > latestEpochs.lastFirstSlot()) {
            latestEpochs = tables.epochs;
        }
        // Reads already see the slots of a store, while the tables still replay them.
        boolean isBehindReads = stored != null && slot < stored.storeSlot();
        EpochList epochs = isBehindReads || !keepsEpochs ? EpochList.UNKNOWN : latestEpochs;
        if (!epochs.equals(publishedEpochs)) {
            publishedEpochs = epochs;
        }
    }

    void endSlot(long slot) {
        applied = slot;
    }

    void onCallFailed() {
        interruptions++;
    }

    /** Lets even an older snapshot or commit replace the state. */
    void forgetAppliedSlots() {
        applied = 0;
    }

    // ---- replacing ---------------------------------------------------------------------------------------------

    /** Replaces the tables. {@link #continueAfter} ends the replacement. */
    void load(ReplicatedTables loaded, long timeMillis) {
        tables = loaded;
        agreedTimeMillis = timeMillis;
    }

    void useStore(ResultBatches results) {
        stored = results;
    }

    void enterOldLog() {
        isInOldLog = true;
        stored = null;
    }

    void continueAfter(long slot) {
        applied = slot;
        if (tables.usesNewFormats) {
            hasPassedSwitch = true;
        }
        publishEpochs(slot);
        stateReplacements++;
        isInOldLog = false;
        clock.observe(tables.commitMicros);
    }

    // ---- status ------------------------------------------------------------------------------------------------

    @Nullable
    ResultBatches stored() {
        return stored;
    }

    public ReplicatedTables tables() {
        return tables;
    }

    long applied() {
        return applied;
    }

    /**
     * Returns the last slot that a read sees. While a store's slots are replayed, it is above
     * {@link LogApplier#applied}.
     */
    public long stateSlot() {
        return stored == null ? applied : Math.max(applied, stored.storeSlot());
    }

    long agreedTimeMillis() {
        return agreedTimeMillis;
    }

    /** Returns the commit time of the last applied slot, or 0. */
    public long commitMicros() {
        return tables.commitMicros;
    }

    /** Returns the commit time before the slot at which {@link LogApplier#apply} has thrown. */
    public long previousCommitMicros() {
        return previousCommitMicros;
    }

    /** Returns a commit time since which the state and its locks are the same. */
    public long changedMicros() {
        return stateChanges() == changesAtLastSlot ? changedMicros : tables.commitMicros;
    }

    /** Returns the release that every member must have, according to the applied log. Any thread may call this. */
    public int agreedRelease() {
        return tables.agreedRelease;
    }

    /** Returns whether this process has applied the switch to the formats of version 0.7. Any thread may call this. */
    public boolean usesNewFormats() {
        return hasPassedSwitch;
    }

    /** Returns the epochs, which cover the slot of each earlier result and answer. Any thread may call this. */
    public EpochList epochs() {
        return publishedEpochs;
    }

    /** Returns the attendance in the slot that has begun last. */
    public Attendance attendance() {
        return tables.attendance;
    }

    public @Nullable MembershipHistory history() {
        return tables.members == null ? null : tables.members.history();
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

    /** Returns the status of a command as of the last applied slot. */
    public ApplyTask.CommandStatus statusOf(SessionId session, long boot, long sequence) {
        return ApplyTask.CommandStatus.lookUp(tables.sessions, session, boot, sequence);
    }

    /** Returns the census of the current session table. Any thread may call this. */
    public SessionCensus sessionCensus() {
        return tables.sessions.census();
    }

    /** Returns the number of sessions in the table. */
    public int sessionCount() {
        return tables.sessions.size();
    }

    boolean hasSession(SessionId session) {
        return tables.sessions.bootOf(session) > 0;
    }
}
