// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.batch;

import static io.paxos.internal.base.Checks.checkPresent;

import io.paxos.NodeClosedException;
import io.paxos.Outcome;
import io.paxos.PaxosException;
import io.paxos.internal.tables.state.BatchSender;
import io.paxos.internal.tables.state.StateView;
import io.paxos.internal.tables.state.TableLimits;
import io.paxos.internal.tables.state.UpdateBatchCodec;
import io.paxos.internal.tables.state.UpdateRecord;
import io.paxos.internal.tables.state.UpdateVerdict;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One update of a remote client. Each run becomes a command of its own, because each has read another state.
 * Thread-safe, so another thread can {@link #giveUp} at any time. Only the first end counts.
 *
 * <pre>
 *   while (!hasEnded()) {
 *       run(state, bytesMax);
 *       command = send(...);           // Submit it, and pass its outcome to onOutcome.
 *   }
 * </pre>
 *
 * <p>A run that is not sent has no effect, so the caller may drop it. It must do so if a read has failed, because the
 * function may have caught that failure.
 */
public final class RemoteUpdate {
    private final UpdateCall call;
    private final int number;
    private int updateBytesMax;

    /** The command that ends the call's turn. Null while it cannot have one. */
    private byte @Nullable [] turnReturn;

    /** Creates an update whose turn has this number. See {@link BatchSender}. */
    public RemoteUpdate(UpdateCall call, int number) {
        this.call = call;
        this.number = number;
    }

    public synchronized boolean hasEnded() {
        return call.hasEnded();
    }

    public long millisLeft(long nowMillis) {
        return call.deadlineMillis - nowMillis;
    }

    /** Returns the key that has caused the last loss, or null. */
    public synchronized byte @Nullable [] contendedKey() {
        return call.contendedKey;
    }

    /** Returns whether a loss has queued the call for a turn. */
    public synchronized boolean hasAskedForTurn() {
        return call.losses > UpdateBatcher.LOSSES_WITHOUT_TURN;
    }

    /** Runs the function on the calling thread, and returns what it has read and written. */
    public UpdateRecord run(StateView state, int commandBytesMax) {
        UpdateAttempt attempt;
        synchronized (this) {
            updateBytesMax = Math.min(commandBytesMax, TableLimits.BATCH_BYTES_MAX) - UpdateBatchCodec.HEADER_BYTES;
            attempt = new UpdateAttempt(call, state, updateBytesMax);
            call.stage = UpdateCall.Stage.RUNNING;
            call.attempt = attempt;
        }
        attempt.run();
        return attempt.record();
    }

    /** Returns the command of the last run, or null if the call has ended. */
    public synchronized byte @Nullable [] send(long cluster, long version, long retentionMillis) {
        UpdateRecord update = attempt().record();
        if (UpdateBatchCodec.sizeOf(update) > updateBytesMax) {
            end(new CallEnd.Refused(Outcome.Reason.TOO_LARGE, UpdateAttempt.describeSizeLimit(updateBytesMax)));
        }
        if (call.hasEnded()) {
            return null;
        }
        call.stage = UpdateCall.Stage.SENT;
        var sender = BatchSender.ofRemoteCall(number, retentionMillis);
        if (update.wantsTurn()) {
            var empty = new UpdateRecord(false, List.of(), List.of(), List.of(), List.of());
            turnReturn = UpdateBatchCodec.encodeRemote(sender, cluster, 0, empty);
        }
        return UpdateBatchCodec.encodeRemote(sender, cluster, version, update);
    }

    /**
     * Returns a command to submit after the call's end, or null. It gives up an unused turn. That turn would make later
     * calls time out, each of which would leave a further one.
     */
    public synchronized byte @Nullable [] turnReturn() {
        return turnReturn;
    }

    private UpdateAttempt attempt() {
        return checkPresent(call.attempt, "the function has not run");
    }

    private void end(CallEnd end) {
        if (!call.hasEnded()) {
            call.end = end;
        }
    }

    /** Ends the call, or lets it run again. Returns whether that run should wait a moment. */
    public synchronized boolean onOutcome(Outcome outcome) {
        call.refusal = null;
        if (outcome instanceof Outcome.Done done) {
            onVerdicts(UpdateVerdict.decode(done.result()));
        } else if (outcome instanceof Outcome.Refused refused) {
            onRefusal(refused);
        } else if (call.mayTakeEffect()) {
            String cause = outcome instanceof Outcome.Unknown unknown ? unknown.detail() : "its verdict is lost";
            end(new CallEnd.Unknown("the update was sent, but " + cause));
        }
        call.stage = UpdateCall.Stage.QUEUED;
        return !(outcome instanceof Outcome.Done);
    }

    private void onVerdicts(List<UpdateVerdict> verdicts) {
        if (verdicts.size() != 1) {
            end(new CallEnd.Refused(Outcome.Reason.INVALID, "the tables have refused the update"));
            return;
        }
        turnReturn = verdicts.getFirst().kind() == UpdateVerdict.Kind.LOST ? turnReturn : null;
        switch (verdicts.getFirst().kind()) {
            case COMMITTED -> end(attempt().result());
            case FULL -> end(new CallEnd.Full(false));
            case REQUESTS_FULL -> end(new CallEnd.Full(true));
            case LOST -> {
                call.losses++;
                call.contendedKey = attempt().record().keyAt(verdicts.getFirst().item());
            }
        }
    }

    /** Takes the refusal of the command, or that of the whole call. */
    public synchronized void onRefusal(Outcome.Refused refused) {
        if (CallFailures.isTransient(refused.reason())) {
            call.refusal = refused;
        } else {
            end(new CallEnd.Refused(refused.reason(), refused.detail()));
        }
    }

    /** Takes the failure of a read. No run may be in flight. */
    public synchronized void onReadFailure(RuntimeException failure) {
        call.stage = UpdateCall.Stage.QUEUED;
        if (failure instanceof PaxosException known && known.isTransient() && !(known instanceof NodeClosedException)) {
            call.refusal = new Outcome.Refused(Outcome.Reason.NO_LEADER, String.valueOf(failure.getMessage()));
        } else {
            end(new CallEnd.Threw(failure));
        }
    }

    /** Ends the call, because its time is over or its caller no longer waits. */
    public synchronized void giveUp(String cause) {
        Outcome.Refused refusal = call.refusal;
        if (call.mayTakeEffect()) {
            end(new CallEnd.Unknown("the update was sent, but " + cause));
        } else if (refusal != null && call.losses == 0 && call.stage != UpdateCall.Stage.RUNNING) {
            end(new CallEnd.Refused(refusal.reason(), refusal.detail()));
        } else {
            String losses = call.losses == 0 ? "" : "it has lost " + call.losses + " conflicts, and ";
            end(new CallEnd.TimedOut(losses + cause, call.contendedKey));
        }
    }
}
