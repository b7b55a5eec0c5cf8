// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.batch;

import static io.paxos.internal.base.Checks.checkPresent;

import io.paxos.CommandToken;
import io.paxos.Outcome;
import io.paxos.internal.tables.state.KeySpan;
import io.paxos.internal.tables.state.StateCapture;
import io.paxos.internal.tables.state.TableLimits;
import io.paxos.internal.tables.state.UpdateBatchCodec;
import io.paxos.internal.tables.state.UpdateRecord;
import io.paxos.internal.tables.state.UpdateVerdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Runs the updates of one node in order, collects them in batches, and acts on their verdicts. Not thread-safe.
 *
 * <pre>
 *   if (prepare()) {
 *       open(replica.capture(), now);
 *       while ((attempt = next(now)) != null) { attempt.run(); finish(attempt); }
 *       batch = close();                     // Submit it, and pass its outcome to onOutcome.
 *   }
 * </pre>
 *
 * <p>Several batches may be in flight. Only an update that needs a write of an undecided batch waits, in one of the
 * {@link WaitingLines}. The caller also calls {@link #tick} regularly, and completes the calls from {@link #drainEnded}
 * after each step.
 */
public final class UpdateBatcher {
    /** Maximum number of calls in progress. */
    public static final int CALLS_MAX = 16_384;

    /** An update that loses once more asks for a turn. */
    static final int LOSSES_WITHOUT_TURN = 1;

    static final int BATCHES_MAX = 64;
    private static final long IN_FLIGHT_BYTES_MAX = 4 << 20;

    /** A batch takes no further update after this size or time, so that its first updates need not wait. */
    private static final int BATCH_BYTES = 128 << 10;

    private static final long BATCH_MILLIS = 5;

    /** A lookup for a batch whose outcome is unknown. Pass its outcome to {@link #onOutcome}. */
    public record Lookup(PendingBatch batch, CommandToken token) {}

    private final int commandBytesMax;
    private final LiveCalls calls = new LiveCalls();
    private final Reservations reservations = new Reservations();
    private final KeyGuesses guesses = new KeyGuesses();
    private final List<PendingBatch> inFlight = new ArrayList<>();

    /** Changes only between two attempts, so that the running one can read it without a lock. */
    private final TreeMap<byte[], PendingWrite> pending = new TreeMap<>(KeySpan.ORDER);

    /** Decided batches whose writes are still in {@link #pending}, because the open capture may lack them. */
    private final List<PendingBatch> decided = new ArrayList<>();

    private @Nullable PendingBatch open;
    private @Nullable StateCapture capture;
    private long openedMillis;
    private int runsLeft;
    private long lastBatch;
    private long inFlightBytes;

    /** Set by a refusal until the next tick, because an immediate retry would be refused too. */
    private boolean isPaused;

    private CallEnd.@Nullable Refused stop;

    /** @param commandBytesMax the node's limit for a command */
    public UpdateBatcher(int commandBytesMax) {
        this.commandBytesMax = Math.min(commandBytesMax, TableLimits.BATCH_BYTES_MAX);
    }

    /** Queues a call, or ends it at once. */
    public void add(UpdateCall call) {
        if (stop != null) {
            calls.end(call, stop);
        } else if (calls.size() >= CALLS_MAX) {
            String detail = "this node has its maximum of " + CALLS_MAX + " updates in progress";
            calls.end(call, new CallEnd.Refused(Outcome.Reason.OVERLOADED, detail));
        } else {
            calls.add(call);
        }
    }

    /** Call this while the node has an active turn. It gives up that turn, unless a call still needs it. */
    public void onActiveTurn(long nowMillis) {
        if (!calls.needsTurn()) {
            add(new TurnReturn(nowMillis));
        }
    }

    /** Ends a call instead of queueing it. */
    public void refuse(UpdateCall call, CallEnd.Refused reason) {
        calls.end(call, reason);
    }

    public boolean isIdle() {
        return calls.size() == 0 && inFlight.isEmpty();
    }

    /** Returns whether {@link #prepare} would begin a batch. */
    public boolean hasWork() {
        boolean hasCapacity = inFlight.size() < BATCHES_MAX && inFlightBytes < IN_FLIGHT_BYTES_MAX;
        return open == null && calls.hasQueued() && hasCapacity && !isPaused && stop == null;
    }

    /** Precedes the capture for a batch, which therefore contains all decided batches. Returns {@link #hasWork}. */
    public boolean prepare() {
        if (!hasWork()) {
            return false;
        }
        for (PendingBatch batch : decided) {
            for (UpdateRecord update : batch.updates) {
                for (UpdateRecord.Write write : update.writes()) {
                    pending.computeIfPresent(write.key(), (key, newest) -> newest.batch() == batch ? null : newest);
                }
            }
        }
        decided.clear();
        runsLeft = calls.resumeDeferred();
        return true;
    }

    public void open(StateCapture state, long nowMillis) {
        capture = state;
        open = new PendingBatch(++lastBatch, state);
        openedMillis = nowMillis;
    }

    /** Returns the attempt to run next, or null if the open batch is complete. */
    public @Nullable UpdateAttempt next(long nowMillis) {
        PendingBatch batch = checkPresent(open, "no batch is open");
        boolean isFull = batch.bytes >= BATCH_BYTES || batch.calls.size() == TableLimits.BATCH_UPDATES_MAX;
        boolean isLate = !batch.calls.isEmpty() && nowMillis - openedMillis >= BATCH_MILLIS;
        StateCapture state = Objects.requireNonNull(capture);
        UpdateCall call;
        do {
            call = runsLeft-- <= 0 || isFull || isLate ? null : calls.poll(nowMillis);
        } while (call != null && (endsAsFull(call, state) || waitsWithoutRun(call, batch)));
        if (call == null) {
            return null;
        }
        call.stage = UpdateCall.Stage.RUNNING;
        call.attempt = new UpdateAttempt(call, state, batch, pending, updateBytesMax());
        return call.attempt;
    }

    /** The log has confirmed the reads of a call with unfit writes, so this capture was current during the call. */
    private boolean endsAsFull(UpdateCall call, StateCapture state) {
        List<UpdateRecord.Write> writes = call.unfitWrites;
        if (writes == null) {
            return false;
        }
        call.unfitWrites = null;
        CallEnd.Full refusal = refusalOf(writes, state);
        call.sendsAllWrites = refusal == null;
        if (refusal != null) {
            calls.end(call, refusal);
        }
        return refusal != null;
    }

    private static CallEnd.@Nullable Full refusalOf(List<UpdateRecord.Write> writes, StateCapture state) {
        UpdateVerdict.Kind verdict = state.verdictOnSpace(writes);
        return verdict == UpdateVerdict.Kind.COMMITTED
                ? null
                : new CallEnd.Full(verdict == UpdateVerdict.Kind.REQUESTS_FULL);
    }

    /** Lets a call wait if a run would only find its key busy. */
    private boolean waitsWithoutRun(UpdateCall call, PendingBatch batch) {
        byte[] key = call.awaitedKey != null ? call.awaitedKey : guesses.keyOf(call);
        if (key == null) {
            return false;
        }
        PendingWrite write = pending.get(key);
        PendingBatch blocker = write != null && write.batch() != batch ? write.batch() : null;
        if (blocker == null && !calls.lines.hasHeadBefore(call, key)) {
            return false;
        }
        call.waitsByGuess |= call.awaitedKey == null;
        call.contendedKey = key;
        if (blocker != null) {
            blocker.claims.add(KeySpan.of(key));
        }
        await(blocker, call, key);
        return true;
    }

    private int updateBytesMax() {
        return commandBytesMax - UpdateBatchCodec.HEADER_BYTES;
    }

    /** Adds the attempt to the open batch, unless it must run again. */
    public void finish(UpdateAttempt attempt) {
        PendingBatch batch = checkPresent(open, "no batch is open");
        if (attempt.call.isRehearsing && !attempt.call.hasEnded()) {
            attempt.call.isRehearsing = false;
            calls.repeat(attempt.call);
            runsLeft++;
            return;
        }
        if (!attempt.isClosed()
                && !attempt.call.sendsAllWrites
                && attempt.blocker == null
                && refusalOf(attempt.record().writes(), Objects.requireNonNull(capture)) != null) {
            // Later updates would read these writes, and lose when the log refuses them.
            attempt.withholdEffects();
        }
        if (tryAdd(attempt, batch)) {
            for (UpdateRecord.Write write : attempt.record().writes()) {
                pending.put(write.key(), new PendingWrite(write.value(), batch, batch.calls.size() - 1));
            }
        }
    }

    private boolean tryAdd(UpdateAttempt attempt, PendingBatch batch) {
        UpdateCall call = attempt.call;
        if (attempt.isClosed()) {
            calls.defer(call);
            return false;
        }
        UpdateRecord update = attempt.record();
        PendingBatch blocker = attempt.blocker != null ? attempt.blocker : claimantOf(attempt);
        byte[] busyKey =
                blocker == null || attempt.blocker != null ? attempt.blockedKey : blocker.claimedWriteOf(update);
        learnFrom(call, update, busyKey);
        if (blocker != null) {
            call.contendedKey = attempt.blockedKey != null ? attempt.blockedKey : call.contendedKey;
            call.previousRun = attempt.isDetached() ? update.withoutValues() : call.previousRun;
            update.addKeysTo(blocker.claims);
            await(blocker, call, Objects.requireNonNull(busyKey));
            return false;
        }
        long bytes = UpdateBatchCodec.sizeOf(update);
        if (batch.bytes + bytes <= commandBytesMax && batch.rows + update.rows() <= TableLimits.BATCH_ROWS_MAX) {
            call.stage = UpdateCall.Stage.SENT;
            batch.add(call, update, bytes);
            runsLeft += calls.leaveLine(call) ? 1 : 0;
            return true;
        }
        if (batch.calls.isEmpty()) {
            String detail = UpdateAttempt.describeSizeLimit(updateBytesMax());
            calls.end(call, new CallEnd.Refused(Outcome.Reason.TOO_LARGE, detail));
        } else {
            calls.defer(call);
            runsLeft = 0;
        }
        return false;
    }

    private void learnFrom(UpdateCall call, UpdateRecord update, byte @Nullable [] busyKey) {
        if (guesses.onRun(call, update, busyKey)) {
            for (UpdateCall delayed : calls.lines.removeGuessed(call.origin())) {
                delayed.waitsByGuess = false;
                delayed.awaitedKey = null;
                calls.defer(delayed);
            }
        }
        call.waitsByGuess = false;
    }

    /** Returns the batch that claims a key which this attempt writes, or null. A slow run is too costly to drop. */
    private @Nullable PendingBatch claimantOf(UpdateAttempt attempt) {
        for (int i = inFlight.size() - 1; i >= 0 && !attempt.isDetached(); i--) {
            if (inFlight.get(i).claimsWriteOf(attempt.record())) {
                return inFlight.get(i);
            }
        }
        for (int i = 0; i < decided.size() && !attempt.isDetached(); i++) {
            if (decided.get(i).claimsWriteOf(attempt.record())) {
                return decided.get(i); // Its waiters run only in the next batch.
            }
        }
        return reservations.claimantOf(attempt.call, attempt.record());
    }

    /** @param blocker null only if an older call heads the line of the key */
    private void await(@Nullable PendingBatch blocker, UpdateCall call, byte[] key) {
        call.stage = UpdateCall.Stage.WAITING;
        call.attempt = null;
        call.awaitedKey = key;
        if (calls.lines.join(call, key)) {
            PendingBatch awaited = Objects.requireNonNull(blocker);
            if (awaited.isDecided) {
                calls.defer(call);
            } else {
                awaited.waiters.add(call);
            }
        }
    }

    /** Ends the open batch. Returns it for submission, or null if it is empty. */
    public @Nullable PendingBatch close() {
        PendingBatch batch = checkPresent(open, "no batch is open");
        open = null;
        capture = null;
        return launch(batch);
    }

    private @Nullable PendingBatch launch(PendingBatch batch) {
        if (batch.calls.isEmpty() || stop != null) {
            return null;
        }
        inFlight.add(batch);
        inFlightBytes += batch.bytes;
        return batch;
    }

    /**
     * Lets the other updates continue without a slow function. Ends the open batch like {@link #close}. The function
     * keeps running, and its result goes to {@link #finishDetached}.
     */
    public @Nullable PendingBatch detach(UpdateAttempt attempt, long nowMillis) {
        attempt.detach();
        calls.leaveLine(attempt.call);
        reservations.add(attempt, nowMillis);
        return close();
    }

    /** Returns a batch with only this attempt, or null if it must run again. Later functions do not see its writes. */
    public @Nullable PendingBatch finishDetached(UpdateAttempt attempt) {
        if (attempt.call.isRehearsing) {
            attempt.call.isRehearsing = false;
            attempt.close();
        }
        PendingBatch batch = new PendingBatch(++lastBatch, attempt);
        List<UpdateCall> waiters = reservations.remove(attempt);
        if (!tryAdd(attempt, batch)) {
            waiters.forEach(calls::defer);
            return null;
        }
        batch.waiters.addAll(waiters);
        attempt.record().addKeysTo(batch.claims);
        return launch(batch);
    }

    /** Acts on the outcome of a submission or a lookup. This node must have applied a batch that is done. */
    public void onOutcome(PendingBatch batch, Outcome outcome) {
        if (batch.isDecided) {
            return;
        }
        if (outcome instanceof Outcome.Unknown unknown && unknown.token().isPresent()) {
            batch.token = unknown.token().get();
            return;
        }
        if (outcome instanceof Outcome.Done done) {
            onVerdicts(batch, UpdateVerdict.decode(done.result()));
        } else if (outcome instanceof Outcome.Refused refused) {
            onRefusal(batch, refused);
        } else {
            batch.calls.forEach(this::onVerdictMissing);
        }
        forget(batch);
    }

    private void onVerdicts(PendingBatch batch, List<UpdateVerdict> verdicts) {
        if (verdicts.size() != batch.calls.size()) {
            onRefusal(batch, new Outcome.Refused(Outcome.Reason.INVALID, "the tables have refused the batch"));
            return;
        }
        for (int i = 0; i < verdicts.size(); i++) {
            UpdateCall call = batch.calls.get(i);
            UpdateAttempt attempt = call.attempt;
            if (attempt == null) {
                continue; // The call has ended.
            }
            UpdateVerdict verdict = verdicts.get(i);
            call.refusal = null;
            switch (verdict.kind()) {
                case COMMITTED -> onCommitted(call, attempt);
                case FULL -> calls.end(call, new CallEnd.Full(false));
                case REQUESTS_FULL -> calls.end(call, new CallEnd.Full(true));
                case LOST -> {
                    call.losses++;
                    call.previousRun = attempt.record().withoutValues();
                    call.contendedKey = attempt.record().keyAt(verdict.item());
                    calls.defer(call);
                }
            }
        }
    }

    private void onCommitted(UpdateCall call, UpdateAttempt attempt) {
        call.unfitWrites = attempt.withheldWrites;
        if (call.unfitWrites == null) {
            calls.end(call, attempt.result());
        } else {
            calls.defer(call);
        }
    }

    private void onRefusal(PendingBatch batch, Outcome.Refused refused) {
        boolean isTransient = CallFailures.isTransient(refused.reason());
        isPaused = true;
        for (UpdateCall call : batch.calls) {
            if (isTransient) {
                call.refusal = refused;
                calls.defer(call);
            } else {
                calls.end(call, new CallEnd.Refused(refused.reason(), refused.detail()));
            }
        }
    }

    /** The batch may have been applied, but its verdicts are lost. Only an attempt without effect may run again. */
    private void onVerdictMissing(UpdateCall call) {
        if (call.mayTakeEffect()) {
            calls.end(call, new CallEnd.Unknown("the update was sent, but its verdict is not available"));
        } else {
            calls.defer(call);
        }
    }

    private void forget(PendingBatch batch) {
        batch.isDecided = true;
        inFlight.remove(batch);
        inFlightBytes -= batch.bytes;
        decided.add(batch);
        batch.waiters.forEach(calls::defer);
    }

    /** Ends the calls whose time is over. Returns the lookups to start. */
    public List<Lookup> tick(long nowMillis) {
        isPaused = false;
        calls.expire(nowMillis);
        reservations.expire(nowMillis).forEach(calls::defer);
        List<Lookup> lookups = new ArrayList<>();
        for (PendingBatch batch : List.copyOf(inFlight)) {
            CommandToken token = batch.token;
            batch.token = null;
            if (token != null && batch.calls.stream().allMatch(UpdateCall::hasEnded)) {
                forget(batch);
            } else if (token != null) {
                lookups.add(new Lookup(batch, token));
            }
        }
        return lookups;
    }

    /** Ends a call whose caller no longer waits. */
    public void withdraw(UpdateCall call, String cause) {
        calls.giveUp(call, new CallEnd.TimedOut(cause, null), cause);
    }

    /** Ends all calls, and refuses later ones. */
    public void stop(CallEnd.Refused reason) {
        if (stop == null) {
            stop = reason;
            calls.giveUpAll(reason, reason.detail());
        }
    }

    /** Returns the calls that have ended since the last call of this method. */
    public List<UpdateCall> drainEnded() {
        return calls.drainEnded();
    }
}
