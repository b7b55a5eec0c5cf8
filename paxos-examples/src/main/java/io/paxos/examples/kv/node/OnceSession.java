// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.node;

import io.paxos.internal.facade.SessionGateway;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.Decline;
import io.paxos.internal.session.SessionCensus;
import io.paxos.internal.session.SessionOpening;
import io.paxos.internal.session.SessionReceiver;
import io.paxos.internal.session.SessionResult;
import io.paxos.internal.session.SessionTable;
import io.paxos.model.SessionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Serves one client of the {@code ONCE client number command} request on this node. Each client name has a session in
 * the replicated log, which detects duplicates by sequence number. Sequence 1 is the <em>opening</em>, the command that
 * creates the session. The client's number n is therefore sequence n + 1.
 *
 * <p>This object first <em>attaches</em>: it subscribes to the session's results, and learns the next expected
 * sequence.
 * <pre>
 *   attaching ── the node reports the expected sequence ──▶ attached
 *
 *   an earlier sequence     gets the stored reply, or the error APPLIED if the reply is no longer stored
 *   the next sequence       is submitted to the log, repeatedly if needed, until it is answered
 *   a higher sequence       gets the error GAP, or EXPIRED if no session exists, after a linearizable read
 * </pre>
 *
 * <p>This node may lag behind the node that last answered the client. It therefore catches up with a linearizable read
 * before it refuses a command or opens a session.
 *
 * <p>Two nodes may each send an opening for the same session. If a delayed opening recreated an expired session, old
 * commands could take effect again. An opening is therefore valid for only one session timeout, and the session exists
 * for at least that long.
 *
 * <p>A split refuses a command and <em>fences</em> the session, so that the log skips all later ones. The calls then
 * end with {@link LogErrors#KEY_MOVED}, and their sender repeats them with the same numbers. The next command lifts the
 * fence, which a cancelled split leaves behind and a child can inherit.
 *
 * <p>One thread owns the session. The {@link SessionReceiver} methods pass their work to that thread.
 */
final class OnceSession implements SessionReceiver {

    /** Decides whether a new command may enter the log. */
    @FunctionalInterface
    public interface Admission {

        /** Returns the error reply for an encoded command, or null to accept it. */
        byte @Nullable [] refusal(byte[] command);
    }

    /** Limits the sessions that {@code ONCE} opens. */
    @FunctionalInterface
    interface Quota {

        /**
         * Reserves a place for the session while it {@linkplain #isOpening opens}. Returns the error if none is free.
         */
        byte @Nullable [] reserve(OnceSession session, OnceCommand command);
    }

    /** A caller's command. */
    record Call(OnceCommand command, long deadlineNanos, CompletableFuture<byte[]> reply) {

        /** Returns the sequence in the session, which is the client's number plus one for the opening. */
        long sequence() {
            return command.sequence() + 1;
        }
    }

    /** A command in flight, and the calls that wait for it. */
    private record Pending(Command command, List<Call> calls) {
        Pending(Command command) {
            this(command, new ArrayList<>());
        }
    }

    private static final long OPENING = 1;
    private static final long FIRST_COMMAND = 2;
    private static final long BOOT = 1;

    /** The number of replies that the log stores for each name. */
    static final int ANSWERS_KEPT = 64;

    private static final long RESEND_NANOS = 500_000_000;

    final OnceName name;
    private final SessionId id;
    private final long timeoutMillis;
    private final SessionGateway gateway;
    private final Executor ownerThread;

    /** Completes when this node has applied every command that any node has answered. */
    private final Supplier<CompletableFuture<?>> catchUp;

    private final Admission admission;
    private final Quota quota;
    private final TreeMap<Long, Pending> pending = new TreeMap<>();
    private final TreeMap<Long, SessionResult> answers = new TreeMap<>();

    /** Calls that arrived before the session was attached. */
    private final List<Call> awaitingAttach = new ArrayList<>();

    /** Calls that wait for this node to be up to date. */
    private final List<Call> awaitingCatchUp = new ArrayList<>();

    /** The next sequence that the session accepts, or 0 while it is unknown. */
    private long expectedSequence;

    /** The last command that the group has declined. An earlier one without a stored reply may be declined too. */
    private @Nullable SessionResult lastDeclined;

    private long answerBytes;
    private long sentNanos;
    private boolean needsResend;
    private boolean isFenced;

    OnceSession(
            OnceName name,
            long timeoutMillis,
            SessionGateway gateway,
            Executor ownerThread,
            Supplier<CompletableFuture<?>> catchUp,
            Admission admission,
            Quota quota) {
        this.name = name;
        this.id = name.session();
        this.timeoutMillis = timeoutMillis;
        this.gateway = gateway;
        this.ownerThread = ownerThread;
        this.catchUp = catchUp;
        this.admission = admission;
        this.quota = quota;
    }

    void attach() {
        gateway.attach(id, BOOT, this);
    }

    void detach() {
        gateway.detach(id, this);
    }

    boolean isOpening() {
        return pending.containsKey(OPENING);
    }

    /** Returns the size of the replies that this object keeps for repeated calls. */
    long answerBytes() {
        return answerBytes;
    }

    boolean isIdle() {
        return pending.isEmpty() && awaitingAttach.isEmpty() && awaitingCatchUp.isEmpty();
    }

    // ---- requests of clients ----

    void onCall(Call call) {
        if (expectedSequence == 0) {
            awaitingAttach.add(call);
        } else {
            handle(call, false);
        }
    }

    /**
     * Answers, sends or refuses a call. {@code caughtUp} is true if a linearizable read has completed after the call
     * arrived. This node then knows every command that was answered before the call.
     */
    private void handle(Call call, boolean caughtUp) {
        long sequence = call.sequence();
        Pending duplicate = pending.get(sequence);
        if (sequence < expectedSequence) {
            call.reply.complete(answerTo(sequence));
        } else if (duplicate != null) {
            duplicate.calls.add(call);
        } else if (sequence <= nextUnusedSequence()
                && (expectedSequence > OPENING || pending.containsKey(OPENING) || caughtUp)) {
            byte[] command = call.command.command().encode();
            byte[] refusal = admission.refusal(command);
            if (refusal == null && expectedSequence == OPENING && !isOpening()) {
                refusal = quota.reserve(this, call.command);
            }
            if (refusal == null) {
                enqueue(call, command);
            } else if (caughtUp) {
                call.reply.complete(refusal);
            } else {
                retryAfterCatchUp(call); // the command may have taken effect through another node
            }
        } else if (!caughtUp) {
            retryAfterCatchUp(call);
        } else {
            call.reply.complete(
                    expectedSequence == OPENING && !isOpening()
                            ? OnceErrors.noSession(call.command)
                            : OnceErrors.gap(call.command, nextUnusedSequence() - 1));
        }
    }

    private long nextUnusedSequence() {
        return Math.max(Math.max(expectedSequence, FIRST_COMMAND), pending.isEmpty() ? 0 : pending.lastKey() + 1);
    }

    private void enqueue(Call call, byte[] command) {
        if (expectedSequence == OPENING && !pending.containsKey(OPENING)) {
            enqueueOpening();
        }
        long sequence = call.sequence();
        Pending entry = new Pending(
                new Command(Command.Kind.COMMAND, id, BOOT, sequence, Math.max(0, sequence - ANSWERS_KEPT), command));
        entry.calls.add(call);
        pending.put(sequence, entry);
        // Commands wait until the session is open. Send the opening once, when the first command is queued.
        if (!pending.containsKey(OPENING) || pending.size() == 2) {
            send(pending.containsKey(OPENING) ? OPENING : sequence);
        }
    }

    private void retryAfterCatchUp(Call call) {
        awaitingCatchUp.add(call);
        var _ = catchUp.get()
                .whenComplete((nothing, failure) -> ownerThread.execute(() -> {
                    if (!awaitingCatchUp.remove(call)) {
                        return; // already answered
                    }
                    if (failure != null) {
                        call.reply.complete(LogErrors.replyToRead(failure));
                    } else if (expectedSequence == 0) {
                        awaitingAttach.add(call); // the session is no longer attached
                    } else {
                        handle(call, true);
                    }
                }));
    }

    private byte[] answerTo(long sequence) {
        SessionResult declined = lastDeclined;
        SessionResult result = declined != null && declined.sequence() == sequence ? declined : answers.get(sequence);
        if (result != null && result.status() == SessionResult.Status.APPLIED) {
            return result.result();
        }
        if (result != null && result.status() == SessionResult.Status.DECLINED) {
            return OnceErrors.declined(name, sequence - 1, Decline.decode(result.result()));
        }
        return declined != null && sequence < declined.sequence()
                ? OnceErrors.appliedOrDeclined(name, sequence - 1)
                : OnceErrors.replyNotStored(name, sequence - 1, expectedSequence - FIRST_COMMAND);
    }

    private void remember(SessionResult result) {
        if (answers.putIfAbsent(result.sequence(), result) == null) {
            answerBytes += result.result().length;
        }
        if (result.status() == SessionResult.Status.DECLINED
                && (lastDeclined == null || lastDeclined.sequence() < result.sequence())) {
            lastDeclined = result;
        }
    }

    /** Keeps the newest replies, within the limits that the log has for one session. */
    private void trimAnswers() {
        while ((!answers.isEmpty() && answers.firstKey() < expectedSequence - ANSWERS_KEPT)
                || (answers.size() > 1 && answerBytes > SessionTable.SESSION_RESULT_BYTES_MAX)) {
            answerBytes -= answers.pollFirstEntry().getValue().result().length;
        }
    }

    private void forgetAnswers() {
        answers.clear();
        answerBytes = 0;
        lastDeclined = null;
    }

    // ---- commands to the log ----

    private void enqueueOpening() {
        SessionOpening opening = name.user()
                .openingInLog(SessionOpening.at(
                        gateway.agreedTimeMillis(), name.nonceHigh(), name.nonceLow(), timeoutMillis));
        pending.put(
                OPENING, new Pending(new Command(Command.Kind.SESSION_OPEN, id, BOOT, OPENING, 0, opening.encode())));
    }

    /** Sends the pending commands, starting at the given sequence. An opening is sent alone. */
    private void send(long from) {
        List<Command> commands = new ArrayList<>();
        for (Map.Entry<Long, Pending> each : pending.tailMap(from, true).entrySet()) {
            commands.add(each.getValue().command);
            if (each.getKey() == OPENING) {
                break;
            }
        }
        if (!commands.isEmpty()) {
            sentNanos = System.nanoTime();
            Command first = commands.get(0);
            boolean mayForward = first.sequence() == OPENING || name.mayForward(gateway);
            if (isFenced && mayForward && first.sequence() != OPENING) {
                commands.add(0, SessionOpening.resumptionOf(id));
                isFenced = false; // if the resumption is lost, the log reports the fence again
            }
            needsResend = !gateway.submit(mayForward ? commands : List.of(SessionCensus.probeOf(first)));
        }
    }

    /** Answers the calls that have timed out, and resends commands that may be lost. */
    void tick(long nowNanos) {
        pending.values().removeIf(each -> {
            each.calls.removeIf(call -> failIfTimedOut(call, nowNanos));
            return each.calls.isEmpty() && each.command.sequence() != OPENING;
        });
        awaitingAttach.removeIf(call -> failIfTimedOut(call, nowNanos));
        awaitingCatchUp.removeIf(call -> failIfTimedOut(call, nowNanos));
        if (pending.size() == 1 && pending.containsKey(OPENING)) {
            pending.clear(); // no call needs the session any more
        }
        if (!pending.isEmpty() && (needsResend || nowNanos - sentNanos > RESEND_NANOS)) {
            send(pending.firstKey());
        }
    }

    private static boolean failIfTimedOut(Call call, long nowNanos) {
        return nowNanos - call.deadlineNanos > 0 && call.reply.complete(OnceErrors.unknown(call.command));
    }

    // ---- events of the node ----

    @Override
    public void attached(long reportedSequence, List<SessionResult> cached) {
        ownerThread.execute(() -> {
            if (leaveIfTaken()) {
                return;
            }
            expectedSequence = reportedSequence;
            forgetAnswers();
            Predicate<SessionResult> isFence = result -> result.status() == SessionResult.Status.KEY_MOVED;
            isFenced = cached.stream().anyMatch(isFence);
            cached.stream().filter(isFence.negate()).forEach(this::remember);
            if (expectedSequence == OPENING && !pending.isEmpty() && !pending.containsKey(OPENING)) {
                failPending(OnceErrors::expiredWithUnknownOutcome);
            }
            for (Pending each :
                    List.copyOf(pending.headMap(expectedSequence, false).values())) {
                pending.remove(each.command.sequence());
                each.calls.forEach(call -> call.reply.complete(answerTo(call.sequence())));
            }
            List<Call> waiting = List.copyOf(awaitingAttach);
            awaitingAttach.clear();
            waiting.forEach(call -> handle(call, false));
            trimAnswers();
            if (!pending.isEmpty()) {
                send(pending.firstKey());
            }
        });
    }

    @Override
    public void results(List<SessionResult> results) {
        ownerThread.execute(() -> {
            if (!leaveIfTaken()) {
                results.forEach(this::onResult);
                trimAnswers();
            }
        });
    }

    /** Fails all calls if the node's reports concern the session of another user. */
    private boolean leaveIfTaken() {
        if (!name.isTaken(gateway)) {
            return false;
        }
        failPending(expectedSequence > OPENING ? OnceErrors::expiredWithUnknownOutcome : OnceErrors::notOpened);
        failWaiting(OnceErrors::notOpened);
        expectedSequence = OPENING;
        forgetAnswers();
        return true;
    }

    private void failWaiting(Function<OnceCommand, byte[]> errorReply) {
        awaitingAttach.addAll(awaitingCatchUp);
        awaitingCatchUp.clear();
        awaitingAttach.forEach(call -> call.reply.complete(errorReply.apply(call.command)));
        awaitingAttach.clear();
    }

    private void onResult(SessionResult result) {
        switch (result.status()) {
            case APPLIED, RESULT_GONE, DECLINED -> onSequenceUsed(result);
            case EXPIRED -> onExpired(result.sequence());
            case KEY_MOVED -> {
                isFenced = true;
                failPending(command -> LogErrors.KEY_MOVED);
            }
            case REFUSED_TOO_MANY_SESSIONS -> onOpeningRefused(OnceErrors::tooManyClients);
            case COLLISION, REFUSED_OUT_OF_RANGE -> onOpeningRefused(OnceErrors::notOpened);
        }
    }

    private void onSequenceUsed(SessionResult result) {
        long sequence = result.sequence();
        expectedSequence = Math.max(expectedSequence, sequence + 1);
        remember(result);
        Pending entry = pending.remove(sequence);
        if (entry != null) {
            entry.calls.forEach(call -> call.reply.complete(answerTo(sequence)));
        }
        if (sequence == OPENING && !pending.isEmpty()) {
            send(FIRST_COMMAND);
        }
    }

    /** Handles an {@code EXPIRED} result. An expired opening is sent again, and other commands fail. */
    private void onExpired(long sequence) {
        if (sequence == OPENING && expectedSequence <= OPENING) {
            if (expectedSequence == OPENING && pending.containsKey(OPENING)) {
                enqueueOpening();
                send(OPENING);
            }
        } else if (!pending.containsKey(OPENING)) {
            expectedSequence = OPENING;
            forgetAnswers();
            failPending(OnceErrors::expired);
        }
    }

    /** Fails the pending calls, unless another node has opened the session first. */
    private void onOpeningRefused(Function<OnceCommand, byte[]> errorReply) {
        if (expectedSequence == OPENING && pending.containsKey(OPENING)) {
            failPending(errorReply);
        }
    }

    private void failPending(Function<OnceCommand, byte[]> errorReply) {
        List<Pending> all = List.copyOf(pending.values());
        pending.clear();
        all.forEach(each -> each.calls.forEach(call -> call.reply.complete(errorReply.apply(call.command))));
    }

    /** Resends the pending commands from the missing sequence on, if that sequence is among them. */
    @Override
    public void gap(long missingSequence) {
        ownerThread.execute(() -> {
            if (pending.containsKey(missingSequence)) {
                send(missingSequence);
            }
        });
    }

    @Override
    public void refused(long firstSequence, Refusal reason) {
        ownerThread.execute(() -> needsResend = true);
    }

    @Override
    public void ended(String reason) {
        ownerThread.execute(() -> {
            expectedSequence = 0;
            failPending(OnceErrors::unknown);
            failWaiting(OnceErrors::unknown);
        });
    }
}
