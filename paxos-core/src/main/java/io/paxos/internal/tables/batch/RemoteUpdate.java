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
 * One update of a remote client. Each run becomes a command of its own, because each has read another state. Not
 * thread-safe.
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
    private int commandBytesMax;

    /** @param number identifies the call's turn. See {@link BatchSender} */
    public RemoteUpdate(UpdateCall call, int number) {
        this.call = call;
        this.number = number;
    }

    public boolean hasEnded() {
        return call.hasEnded();
    }

    public long millisLeft(long nowMillis) {
        return call.deadlineMillis - nowMillis;
    }

    /** Returns the key that has caused the last loss, or null. */
    public byte @Nullable [] contendedKey() {
        return call.contendedKey;
    }

    /** Runs the function on the calling thread, and returns what it has read and written. */
    public UpdateRecord run(StateView state, int memberCommandBytesMax) {
        commandBytesMax = Math.min(memberCommandBytesMax, TableLimits.BATCH_BYTES_MAX);
        var attempt = new UpdateAttempt(call, state, updateBytesMax());
        call.stage = UpdateCall.Stage.RUNNING;
        call.attempt = attempt;
        attempt.run();
        return attempt.record();
    }

    private int updateBytesMax() {
        return commandBytesMax - UpdateBatchCodec.HEADER_BYTES;
    }

    /** Returns the command of the last run, or ends the call and returns null. */
    public byte @Nullable [] send(long cluster, long version, long retentionMillis) {
        UpdateRecord update = attempt().record();
        if (UpdateBatchCodec.sizeOf(update) > updateBytesMax()) {
            call.end = new CallEnd.Refused(Outcome.Reason.TOO_LARGE, UpdateAttempt.describeSizeLimit(updateBytesMax()));
            return null;
        }
        call.stage = UpdateCall.Stage.SENT;
        return UpdateBatchCodec.encodeRemote(
                BatchSender.ofRemoteCall(number, retentionMillis), cluster, version, update);
    }

    private UpdateAttempt attempt() {
        return checkPresent(call.attempt, "the function has not run");
    }

    /** Ends the call, or lets it run again. Returns whether that run should wait a moment. */
    public boolean onOutcome(Outcome outcome) {
        call.refusal = null;
        if (outcome instanceof Outcome.Done done) {
            onVerdicts(UpdateVerdict.decode(done.result()));
        } else if (outcome instanceof Outcome.Refused refused) {
            onRefusal(refused);
        } else if (call.mayTakeEffect()) {
            String cause = outcome instanceof Outcome.Unknown unknown ? unknown.detail() : "its verdict is lost";
            call.end = new CallEnd.Unknown("the update was sent, but " + cause);
        }
        call.stage = UpdateCall.Stage.QUEUED;
        return !(outcome instanceof Outcome.Done);
    }

    private void onVerdicts(List<UpdateVerdict> verdicts) {
        if (verdicts.size() != 1) {
            call.end = new CallEnd.Refused(Outcome.Reason.INVALID, "the tables have refused the update");
            return;
        }
        switch (verdicts.getFirst().kind()) {
            case COMMITTED -> call.end = attempt().result();
            case FULL -> call.end = new CallEnd.Full(false);
            case REQUESTS_FULL -> call.end = new CallEnd.Full(true);
            case LOST -> {
                call.losses++;
                call.contendedKey = attempt().record().keyAt(verdicts.getFirst().item());
            }
        }
    }

    /** Takes the refusal of the command, or that of a read. */
    public void onRefusal(Outcome.Refused refused) {
        if (CallFailures.isTransient(refused.reason())) {
            call.refusal = refused;
        } else {
            call.end = new CallEnd.Refused(refused.reason(), refused.detail());
        }
    }

    /** Takes the failure of a read. No run may be in flight. */
    public void onReadFailure(RuntimeException failure) {
        if (failure instanceof PaxosException known && known.isTransient() && !(known instanceof NodeClosedException)) {
            call.refusal = new Outcome.Refused(Outcome.Reason.NO_LEADER, String.valueOf(failure.getMessage()));
        } else {
            call.end = new CallEnd.Threw(failure);
        }
    }

    /** Ends the call, because its time is over or its caller no longer waits. */
    public void giveUp(String cause) {
        Outcome.Refused refusal = call.refusal;
        if (call.mayTakeEffect()) {
            call.end = new CallEnd.Unknown("the update was sent, but " + cause);
        } else if (refusal != null && call.losses == 0) {
            call.end = new CallEnd.Refused(refusal.reason(), refusal.detail());
        } else {
            String losses = call.losses == 0 ? "" : "it has lost " + call.losses + " conflicts, and ";
            call.end = new CallEnd.TimedOut(losses + cause, call.contendedKey);
        }
    }
}
