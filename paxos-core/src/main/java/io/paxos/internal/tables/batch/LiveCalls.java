// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.batch;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The calls of one node that have not ended. It orders those that can run, and ends those whose time is over. */
final class LiveCalls {
    /** A sent call waits this much longer than its deadline, because a verdict is more useful than a timeout. */
    private static final long VERDICT_GRACE_MILLIS = 100;

    final WaitingLines lines = new WaitingLines();

    private final Set<UpdateCall> live = new LinkedHashSet<>();
    private final PriorityQueue<UpdateCall> runnable = new PriorityQueue<>(Comparator.comparingLong(c -> c.number));

    /** Calls that must run again, but not on the capture of the open batch. */
    private final List<UpdateCall> deferred = new ArrayList<>();

    private List<UpdateCall> ended = new ArrayList<>();
    private long lastNumber;

    /** No call expires before this time. */
    private long expiryMillisMin = Long.MAX_VALUE;

    int size() {
        return live.size();
    }

    void add(UpdateCall call) {
        call.number = ++lastNumber;
        live.add(call);
        runnable.add(call);
        expiryMillisMin = Math.min(expiryMillisMin, call.deadlineMillis);
    }

    /** Lets a call run again in the next batch, unless it has ended. */
    void defer(UpdateCall call) {
        if (!call.hasEnded()) {
            call.stage = UpdateCall.Stage.QUEUED;
            call.attempt = null;
            deferred.add(call);
        }
    }

    /** Lets a call run again in the open batch. */
    void repeat(UpdateCall call) {
        call.stage = UpdateCall.Stage.QUEUED;
        runnable.add(call);
    }

    /** Takes a call out of its line. Returns whether that has made the next one runnable. */
    boolean leaveLine(UpdateCall call) {
        UpdateCall next = lines.leave(call);
        if (next != null) {
            repeat(next);
        }
        return next != null;
    }

    /** Returns whether the next run of any call would use a turn. */
    boolean needsTurn() {
        return live.stream().anyMatch(call -> call.losses >= UpdateBatcher.LOSSES_WITHOUT_TURN);
    }

    boolean hasQueued() {
        return !runnable.isEmpty() || !deferred.isEmpty();
    }

    /** Makes the deferred calls runnable. Returns the number of runnable calls. */
    int resumeDeferred() {
        runnable.addAll(deferred);
        deferred.clear();
        return runnable.size();
    }

    /** Returns the oldest runnable call that has time left, or null. */
    @Nullable
    UpdateCall poll(long nowMillis) {
        for (UpdateCall call = runnable.poll(); call != null; call = runnable.poll()) {
            if (call.hasEnded()) {
                continue;
            }
            if (nowMillis < call.deadlineMillis) {
                return call;
            }
            timeOut(call);
        }
        return null;
    }

    void expire(long nowMillis) {
        if (nowMillis < expiryMillisMin) {
            return;
        }
        expiryMillisMin = Long.MAX_VALUE;
        for (UpdateCall call : List.copyOf(live)) {
            if (nowMillis - call.deadlineMillis >= (call.stage == UpdateCall.Stage.SENT ? VERDICT_GRACE_MILLIS : 0)) {
                timeOut(call);
            } else {
                expiryMillisMin = Math.min(expiryMillisMin, call.deadlineMillis);
            }
        }
        runnable.removeIf(UpdateCall::hasEnded);
        deferred.removeIf(UpdateCall::hasEnded);
    }

    private void timeOut(UpdateCall call) {
        if (call.refusal != null && call.stage != UpdateCall.Stage.RUNNING) {
            giveUp(call, new CallEnd.Refused(call.refusal.reason(), call.refusal.detail()), "its timeout has passed");
            return;
        }
        String detail = switch (call.stage) {
            case QUEUED -> "it was queued";
            case RUNNING -> "its function was still running";
            case WAITING -> "it waited for an earlier update";
            case SENT -> "the log has not confirmed its reads";
        };
        detail = call.losses == 0 ? detail : "it has lost " + call.losses + " conflicts, and " + detail;
        giveUp(call, new CallEnd.TimedOut(detail, call.contendedKey), "its timeout has passed");
    }

    /** Ends a call without a verdict. The given end holds only if none of its attempts can commit. */
    void giveUp(UpdateCall call, CallEnd withoutEffect, String cause) {
        if (call.attempt != null) {
            call.attempt.close();
        }
        end(call, call.mayTakeEffect() ? new CallEnd.Unknown("the update was sent, but " + cause) : withoutEffect);
    }

    void giveUpAll(CallEnd withoutEffect, String cause) {
        List.copyOf(live).forEach(call -> giveUp(call, withoutEffect, cause));
    }

    /** Only the first end of a call counts. */
    void end(UpdateCall call, CallEnd end) {
        if (!call.hasEnded()) {
            call.end = end;
            call.attempt = null;
            live.remove(call);
            leaveLine(call);
            if (!(call instanceof TurnReturn)) {
                ended.add(call);
            }
        }
    }

    List<UpdateCall> drainEnded() {
        if (ended.isEmpty()) {
            return List.of();
        }
        List<UpdateCall> drained = ended;
        ended = new ArrayList<>();
        return drained;
    }
}
