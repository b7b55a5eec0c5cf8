// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import io.paxos.ClientGateway;
import io.paxos.model.Command;
import io.paxos.model.SessionId;
import io.paxos.session.SessionOpening;
import io.paxos.session.SessionReceiver;
import io.paxos.session.SessionResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Serves the session of one {@code ONCE} name on this node. Sequence 1 opens the session, so the client's number n is
 * sequence n + 1.
 * <pre>
 *   attaching ── the node reports the due sequence ──▶ attached
 *
 *   a sequence below it     gets the stored reply, or APPLIED
 *   the next sequence       is sent until it is answered
 *   a higher sequence       gets GAP or EXPIRED, after a linearizable read
 * </pre>
 *
 * <p>This node may lag behind the node that last answered the client. It therefore catches up with a linearizable read
 * before it refuses a command or opens a session.
 *
 * <p>Two nodes may open the same session at different times. An opening is valid for one session timeout, and the
 * session lives at least that long. A late copy of an opening therefore never reopens an expired session.
 *
 * <p>One thread owns the session. The receiver methods pass their work to that thread.
 */
final class OnceSession implements SessionReceiver {

    /** Decides whether a new command may enter the log. */
    @FunctionalInterface
    interface Entry {

        /** Returns the error reply for an encoded command, or null to accept it. */
        byte @Nullable [] refusal(byte[] command);
    }

    /** Limits the sessions that {@code ONCE} opens. */
    @FunctionalInterface
    interface Quota {

        /** Reserves a place for the session while it {@linkplain #isOpening opens}. Returns false if none is free. */
        boolean reserve(OnceSession session);
    }

    /** A caller's command. */
    record Call(OnceCommand command, long deadlineNanos, CompletableFuture<byte[]> reply) {

        long sequence() {
            return command.sequence() + 1;
        }
    }

    /** A command in flight, and the calls that wait for it. */
    private static final class Pending {
        private final Command command;
        private final List<Call> calls = new ArrayList<>();

        Pending(Command command) {
            this.command = command;
        }
    }

    private static final long OPENING = 1;
    private static final long FIRST = 2;
    private static final long BOOT = 1;

    /** The number of replies that the log stores for each name. */
    static final int ANSWERS_KEPT = 64;

    private static final long RESEND_NANOS = 500_000_000;

    private final OnceName name;
    private final SessionId id;
    private final long timeoutMillis;
    private final ClientGateway gateway;
    private final Executor thread;

    /** Completes when this node has applied every command that any node has answered. */
    private final Supplier<CompletableFuture<?>> upToDate;

    private final Entry entry;
    private final Quota quota;
    private final TreeMap<Long, Pending> pending = new TreeMap<>();
    private final TreeMap<Long, SessionResult> answers = new TreeMap<>();

    /** Calls that arrived before the session was attached. */
    private final List<Call> early = new ArrayList<>();

    /** Calls that wait for this node to be up to date. */
    private final List<Call> unsure = new ArrayList<>();

    /** The next sequence that the session accepts, or 0 while it is unknown. */
    private long due;

    private long sentNanos;
    private boolean resend;

    OnceSession(
            OnceName name,
            long timeoutMillis,
            ClientGateway gateway,
            Executor thread,
            Supplier<CompletableFuture<?>> upToDate,
            Entry entry,
            Quota quota) {
        this.name = name;
        this.id = name.session();
        this.timeoutMillis = timeoutMillis;
        this.gateway = gateway;
        this.thread = thread;
        this.upToDate = upToDate;
        this.entry = entry;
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

    boolean isIdle() {
        return pending.isEmpty() && early.isEmpty() && unsure.isEmpty();
    }

    // ---- requests of clients ----

    void call(Call call) {
        if (due == 0) {
            early.add(call);
        } else {
            judge(call, false);
        }
    }

    /** Answers, sends or refuses a call. {@code certain} states that this node has caught up. */
    private void judge(Call call, boolean certain) {
        long sequence = call.sequence();
        Pending same = pending.get(sequence);
        if (sequence < due) {
            call.reply.complete(answerTo(sequence));
        } else if (same != null) {
            same.calls.add(call);
        } else if (sequence <= next() && (due > OPENING || pending.containsKey(OPENING) || certain)) {
            byte[] command = call.command.command().encode();
            byte[] refusal = entry.refusal(command);
            if (refusal == null && due == OPENING && !isOpening() && !quota.reserve(this)) {
                refusal = OnceErrors.tooMany(call.command);
            }
            if (refusal == null) {
                take(call, command);
            } else if (certain) {
                call.reply.complete(refusal);
            } else {
                bringUpToDate(call); // it may have taken effect through another node
            }
        } else if (!certain) {
            bringUpToDate(call);
        } else {
            call.reply.complete(
                    due == OPENING ? OnceErrors.noSession(call.command) : OnceErrors.gap(call.command, next() - 1));
        }
    }

    private long next() {
        return Math.max(Math.max(due, FIRST), pending.isEmpty() ? 0 : pending.lastKey() + 1);
    }

    private void take(Call call, byte[] command) {
        if (due == OPENING && !pending.containsKey(OPENING)) {
            open();
        }
        long sequence = call.sequence();
        Pending fresh = new Pending(
                new Command(Command.Kind.COMMAND, id, BOOT, sequence, Math.max(0, sequence - ANSWERS_KEPT), command));
        fresh.calls.add(call);
        pending.put(sequence, fresh);
        if (!pending.containsKey(OPENING) || pending.size() == 2) {
            send(pending.containsKey(OPENING) ? OPENING : sequence);
        }
    }

    private void bringUpToDate(Call call) {
        unsure.add(call);
        var unused = upToDate.get()
                .whenComplete((nothing, failure) -> thread.execute(() -> {
                    if (!unsure.remove(call)) {
                        return; // already answered
                    }
                    if (failure != null) {
                        call.reply.complete(LogErrors.replyToRead(failure));
                    } else if (due == 0) {
                        early.add(call); // the session is no longer attached
                    } else {
                        judge(call, true);
                    }
                }));
    }

    private byte[] answerTo(long sequence) {
        SessionResult result = answers.get(sequence);
        return result != null && result.status() == SessionResult.Status.APPLIED
                ? result.result()
                : OnceErrors.answerGone(name, sequence - 1, due - FIRST);
    }

    // ---- commands to the log ----

    private void open() {
        SessionOpening opening =
                SessionOpening.at(gateway.agreedTimeMillis(), name.nonceHigh(), name.nonceLow(), timeoutMillis);
        pending.put(
                OPENING, new Pending(new Command(Command.Kind.SESSION_OPEN, id, BOOT, OPENING, 0, opening.encode())));
    }

    /** Sends the pending commands from a sequence on. Commands after an unanswered opening wait. */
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
            resend = !gateway.submit(commands);
        }
    }

    /** Answers the calls that have timed out, and resends commands that may be lost. */
    void tick(long nowNanos) {
        pending.values().removeIf(each -> {
            each.calls.removeIf(call -> isOver(call, nowNanos));
            return each.calls.isEmpty() && each.command.sequence() != OPENING;
        });
        early.removeIf(call -> isOver(call, nowNanos));
        unsure.removeIf(call -> isOver(call, nowNanos));
        if (pending.size() == 1 && pending.containsKey(OPENING)) {
            pending.clear(); // no call needs the session any more
        }
        if (!pending.isEmpty() && (resend || nowNanos - sentNanos > RESEND_NANOS)) {
            send(pending.firstKey());
        }
    }

    private static boolean isOver(Call call, long nowNanos) {
        return nowNanos - call.deadlineNanos > 0 && call.reply.complete(OnceErrors.unknown(call.command));
    }

    // ---- events of the node ----

    @Override
    public void attached(long dueNow, List<SessionResult> cached) {
        thread.execute(() -> {
            due = dueNow;
            answers.clear();
            cached.forEach(result -> answers.put(result.sequence(), result));
            if (due == OPENING && !pending.isEmpty() && !pending.containsKey(OPENING)) {
                fail(OnceErrors::expiredUnseen);
            }
            for (Pending each : List.copyOf(pending.headMap(due, false).values())) {
                pending.remove(each.command.sequence());
                each.calls.forEach(call -> call.reply.complete(answerTo(call.sequence())));
            }
            List<Call> waiting = List.copyOf(early);
            early.clear();
            waiting.forEach(call -> judge(call, false));
            if (!pending.isEmpty()) {
                send(pending.firstKey());
            }
        });
    }

    @Override
    public void results(List<SessionResult> results) {
        thread.execute(() -> results.forEach(this::result));
    }

    private void result(SessionResult result) {
        switch (result.status()) {
            case APPLIED, RESULT_GONE -> applied(result);
            case EXPIRED -> expired(result.sequence());
            case REFUSED_TOO_MANY_SESSIONS -> notOpened(OnceErrors::tooMany);
            case COLLISION, REFUSED_OUT_OF_RANGE -> notOpened(OnceErrors::notOpened);
        }
    }

    private void applied(SessionResult result) {
        long sequence = result.sequence();
        due = Math.max(due, sequence + 1);
        answers.putIfAbsent(sequence, result);
        answers.headMap(due - ANSWERS_KEPT, false).clear();
        Pending answered = pending.remove(sequence);
        if (answered != null) {
            answered.calls.forEach(call -> call.reply.complete(answerTo(sequence)));
        }
        if (sequence == OPENING && !pending.isEmpty()) {
            send(FIRST);
        }
    }

    /** Repeats an opening that came too late. For any other sequence, the session has expired. */
    private void expired(long sequence) {
        if (sequence == OPENING) {
            if (due == OPENING && pending.containsKey(OPENING)) {
                open();
                send(OPENING);
            }
        } else if (!pending.containsKey(OPENING)) {
            due = OPENING;
            answers.clear();
            fail(OnceErrors::expired);
        }
    }

    /** Fails the pending calls, unless another node has opened the session first. */
    private void notOpened(Function<OnceCommand, byte[]> why) {
        if (due == OPENING && pending.containsKey(OPENING)) {
            fail(why);
        }
    }

    private void fail(Function<OnceCommand, byte[]> why) {
        List<Pending> all = List.copyOf(pending.values());
        pending.clear();
        all.forEach(each -> each.calls.forEach(call -> call.reply.complete(why.apply(call.command))));
    }

    /** Resends from the missing sequence, if this node has it. */
    @Override
    public void gap(long dueThere) {
        thread.execute(() -> {
            if (pending.containsKey(dueThere)) {
                send(dueThere);
            }
        });
    }

    @Override
    public void refused(long firstSequence, Refusal reason) {
        thread.execute(() -> resend = true);
    }

    @Override
    public void ended(String reason) {
        thread.execute(() -> {
            due = 0;
            fail(OnceErrors::unknown);
            early.addAll(unsure);
            unsure.clear();
            early.forEach(call -> call.reply.complete(OnceErrors.unknown(call.command)));
            early.clear();
        });
    }
}
