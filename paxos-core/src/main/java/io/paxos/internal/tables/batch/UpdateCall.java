// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.batch;

import static io.paxos.internal.base.Checks.checkPresent;

import io.paxos.Outcome;
import io.paxos.internal.tables.state.UpdateRecord;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One call of {@code update}, from its arrival until its end. Only the {@link UpdateBatcher} changes it, or in
 * a remote client its {@link RemoteUpdate}.
 *
 * <pre>
 *   QUEUED ──▶ RUNNING ──▶ SENT ──▶ ended
 *     ▲          │           │
 *     ├── WAITING ◀┘         │      it needs a write of an undecided batch
 *     └──────────────────────┘      it has lost, or its batch was refused
 * </pre>
 *
 * A timeout ends it in any stage.
 */
public abstract class UpdateCall {
    enum Stage {
        QUEUED,
        RUNNING,
        WAITING,
        SENT
    }

    final long deadlineMillis;

    /** The order of arrival. Older calls run first. */
    long number;

    Stage stage = Stage.QUEUED;

    /** The attempt that runs or was sent. */
    @Nullable
    UpdateAttempt attempt;

    /** Whether the next run is only a test, whose result is dropped. */
    boolean isRehearsing;

    /** The keys of the last run that has not committed. */
    @Nullable
    UpdateRecord previousRun;

    /** The key for which it has last waited. It does not run while an undecided batch writes that key. */
    byte @Nullable [] awaitedKey;

    /** Whether it has not run since a {@linkplain KeyGuesses guess} made it wait. */
    boolean waitsByGuess;

    WaitingLines.@Nullable WaitingLine line;

    /** The writes that its last run has not sent, because they exceeded the quota. */
    @Nullable
    List<UpdateRecord.Write> unfitWrites;

    /** Set once such writes have fitted after all. Only the log refuses it from then on. */
    boolean sendsAllWrites;

    int losses;
    byte @Nullable [] contendedKey;

    /** The refusal of its last batch. */
    Outcome.@Nullable Refused refusal;

    @Nullable
    CallEnd end;

    /** @param runsTwice whether the function runs at least twice, which reveals its side effects */
    protected UpdateCall(long deadlineMillis, boolean runsTwice) {
        this.deadlineMillis = deadlineMillis;
        this.isRehearsing = runsTwice;
    }

    /** Runs the application's function, which may throw anything. */
    protected abstract @Nullable Object run(UpdateAttempt rows);

    /** Returns an equal value for the calls that run the same code. */
    protected Object origin() {
        return getClass();
    }

    /** Returns the end of a call that {@link UpdateBatcher#drainEnded} has listed. */
    public final CallEnd end() {
        return checkPresent(end, "the call has not ended");
    }

    final boolean hasEnded() {
        return end != null;
    }

    final boolean mayTakeEffect() {
        return stage == Stage.SENT && attempt != null && attempt.record().hasEffect();
    }
}
