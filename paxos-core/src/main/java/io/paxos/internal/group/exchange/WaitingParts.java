// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.group.exchange;

import io.paxos.internal.base.FieldBuffer;
import io.paxos.internal.group.exchange.ExchangeCommand.Request;
import io.paxos.internal.group.exchange.ExchangeCommand.Sender;
import io.paxos.internal.group.exchange.ExchangeCommand.Seniority;
import io.paxos.internal.group.exchange.ExchangeCommand.Step;
import io.paxos.internal.group.exchange.ExchangeCommand.Submission;
import io.paxos.internal.group.exchange.LockQueue.Waiter;
import io.paxos.internal.group.exchange.TransactionReply.Status;
import io.paxos.model.Position;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The rules of version 2 for a part that has no lock yet: it waits in the {@link LockQueue}, or goes to the
 * {@link Participant}. Used only by the applying thread.
 *
 * <pre>
 *   unknown ── meets a lock ──▶ queued ── timeout, or ABORT ──▶ refused
 *      └─────────────────────────┴── its turn, and the check passes ──▶ locked, or with DECIDE applied
 * </pre>
 *
 * <p>A part waits only if its transaction holds no lock in a group with a higher number. So there is no deadlock. The
 * coordinator's own part gets its lock in the slot that releases the previous one. Any other part keeps its place until
 * its request arrives again, because only that has its commands.
 */
final class WaitingParts {

    private static final TransactionReply QUEUED = TransactionReply.of(Status.QUEUED);
    private static final TransactionReply ABORTED = TransactionReply.of(Status.ABORTED);
    private static final TransactionReply FULL =
            TransactionReply.of(Status.OVERLOADED, "too many transactions wait for locks in a group; try again later");

    /** The transaction of another group holds a lock while it waits here. That lock must not become old meanwhile. */
    private static final long HOLDER_WAIT_MILLIS = SlotLocks.WAIT_MILLIS / 2;

    private final Participant participant;
    private final Coordinator coordinator;
    private final SlotLocks locks;
    private final LockQueue queue;
    private final FinalReplies finalReplies;

    WaitingParts(Participant participant, Coordinator coordinator, SlotLocks locks, ExchangeLimits limits) {
        this.participant = participant;
        this.coordinator = coordinator;
        this.locks = locks;
        this.queue = new LockQueue(limits);
        this.finalReplies = new FinalReplies(limits.keptBytesMax());
    }

    /** Takes the coordinator's own part of a new transaction. If that is the only part, it locks only after a wait. */
    TransactionReply submit(Position id, Submission submission, ExchangeMachine machine) {
        List<byte[]> commands = submission.parts().get(0).commands();
        long untilMillis = machine.agreedTimeMillis() + SlotLocks.WAIT_MILLIS;
        long bornMillis = bornMillisOf(submission.seniority(), machine);
        var part = new Waiter(
                Sender.OWN,
                id,
                machine.hashSlotsOf(commands),
                true,
                submission.commandBytes(),
                bornMillis,
                untilMillis);
        return submission.parts().size() == 1 && locks.oldestOn(part.hashSlots()) == null
                ? participant.checkAndApply(commands, part.hashSlots(), 0, machine)
                : lockOrWait(part, commands, submission.seniority(), machine);
    }

    /**
     * Answers a request of another group to vote or to decide. Only its first copy that does not wait has an effect.
     *
     * @param obstacle the refusal of a part that has no reply yet, or null
     */
    TransactionReply answer(
            Sender from, Request request, @Nullable TransactionReply obstacle, int entry, ExchangeMachine machine) {
        var id = new TransactionId(from.group(), request.transaction());
        TransactionReply earlier = finalReplies.get(from, id.position());
        if (earlier != null && earlier.status() != Status.PREPARED) {
            return earlier;
        }
        if (earlier != null || participant.isClosed(from, id.position())) {
            return participant.repeatVote(id);
        }
        TransactionReply reply = obstacle != null ? obstacle : attempt(from, request, entry, machine);
        if (reply.status() != Status.QUEUED) {
            close(from, id.position(), reply);
        }
        return reply;
    }

    private TransactionReply attempt(Sender from, Request request, int entry, ExchangeMachine machine) {
        List<byte[]> commands = request.commands();
        List<Integer> hashSlots = machine.hashSlotsOf(commands);
        long nowMillis = machine.agreedTimeMillis();
        boolean decides = request.step() == Step.DECIDE;
        long bornMillis = bornMillisOf(request.seniority(), machine);
        long untilMillis = nowMillis + HOLDER_WAIT_MILLIS;
        var part =
                new Waiter(from, request.transaction(), hashSlots, !decides, request.bytes(), bornMillis, untilMillis);
        if (decides) {
            return mustWait(part, queue::hasEarlier, nowMillis)
                    ? enqueue(part, nowMillis)
                    : participant.checkAndApply(commands, hashSlots, entry, machine);
        }
        return request.step() == Step.LOCK
                ? lockOrWait(part, commands, request.seniority(), machine)
                : participant.prepare(part.id(), request, hashSlots, queue.hasEarlier(part), machine);
    }

    private static long bornMillisOf(@Nullable Seniority seniority, ExchangeMachine machine) {
        return machine.agreedTimeMillis() - (seniority == null ? 0 : seniority.ageMillis());
    }

    private TransactionReply lockOrWait(
            Waiter part, List<byte[]> commands, @Nullable Seniority seniority, ExchangeMachine machine) {
        long nowMillis = machine.agreedTimeMillis();
        if (!queue.contains(part) && !participant.passesClaims(part.hashSlots(), seniority, nowMillis)) {
            return Participant.CONFLICT;
        }
        return mustWait(part, queue::hasEarlier, nowMillis)
                ? enqueue(part, nowMillis)
                : participant.checkAndLock(part.id(), commands, part.hashSlots(), machine);
    }

    private boolean mustWait(Waiter part, Predicate<Waiter> hasEarlier, long nowMillis) {
        return meetsLock(part, nowMillis) || (part.needsLock() && hasEarlier.test(part));
    }

    private boolean meetsLock(Waiter part, long nowMillis) {
        return part.needsLock()
                ? nowMillis < locks.freeFromMillis(part.hashSlots())
                : locks.oldestOn(part.hashSlots()) != null;
    }

    private TransactionReply enqueue(Waiter part, long nowMillis) {
        if (queue.contains(part)) {
            return QUEUED;
        }
        if (locks.hasOldLock(part.hashSlots(), nowMillis)) {
            return Participant.CONFLICT;
        }
        if (queue.isFull()) {
            return FULL;
        }
        queue.add(part);
        return QUEUED;
    }

    /** Ends a part, unless it has decided for a commit. The log's order of the two requests picks the outcome. */
    TransactionReply abort(Sender from, Position transaction) {
        TransactionReply earlier = finalReplies.get(from, transaction);
        if (earlier == null) {
            close(from, transaction, ABORTED);
        }
        return earlier != null && earlier.isApplied() ? earlier : ABORTED;
    }

    private void close(Sender from, Position transaction, TransactionReply reply) {
        queue.remove(from, transaction);
        if (from.group() == ExchangeCommand.OWN_GROUP) {
            coordinator.onOwnVote(transaction, reply);
        } else {
            finalReplies.add(from, transaction, reply);
        }
    }

    void forgetBelow(Sender from, Position oldestOpen) {
        finalReplies.removeBelow(from, oldestOpen);
    }

    /** Ends the waits that are due. Each refusal can bring the turn of a later waiter. */
    void advance(ExchangeMachine machine) {
        boolean hasRefused = !queue.isEmpty();
        while (hasRefused) {
            hasRefused = lockOwnHeads(machine) || refuseOverdue(machine.agreedTimeMillis());
        }
    }

    /** Checks and locks the own parts whose turn has come. Returns whether it has refused one. */
    private boolean lockOwnHeads(ExchangeMachine machine) {
        boolean hasRefused = false;
        for (Waiter part : queue.heads()) {
            if (part.isOwn() && machine.agreedTimeMillis() >= locks.freeFromMillis(part.hashSlots())) {
                List<byte[]> commands = coordinator.ownCommandsOf(part.transaction());
                TransactionReply vote = participant.checkAndLock(part.id(), commands, part.hashSlots(), machine);
                close(Sender.OWN, part.transaction(), vote);
                hasRefused |= vote.status() != Status.PREPARED;
            }
        }
        return hasRefused;
    }

    /** The parts that meet a lock leave first, because the others may have waited only for them. */
    private boolean refuseOverdue(long nowMillis) {
        List<Waiter> overdue =
                queue.stream().filter(part -> mustLeave(part, nowMillis)).toList();
        List<Waiter> locked =
                overdue.stream().filter(part -> meetsLock(part, nowMillis)).toList();
        for (Waiter part : locked.isEmpty() ? overdue : locked) {
            close(part.coordinator(), part.transaction(), Participant.CONFLICT);
        }
        return !overdue.isEmpty();
    }

    /** A pause ends at the time of a read. A transaction that waited for it would hold its other locks then. */
    private boolean mustLeave(Waiter part, long nowMillis) {
        return nowMillis >= part.untilMillis()
                || (part.needsLock() && !part.isOwn() && locks.isPaused(part.hashSlots(), nowMillis));
    }

    /** Returns the agreed time from which a further slot would end a wait, or {@code Long.MAX_VALUE}. */
    long dueMillis(long nowMillis) {
        long dueMillis = queue.firstDeadlineMillis();
        for (Waiter part : queue.heads()) {
            if (part.isOwn() || meetsLock(part, nowMillis)) {
                dueMillis = Math.min(dueMillis, locks.freeFromMillis(part.hashSlots()));
            }
        }
        return dueMillis;
    }

    /** Returns the parts of other groups that a repeated request would still find waiting. */
    Set<TransactionId> stillWaiting(long nowMillis) {
        Set<TransactionId> heads =
                queue.heads().stream().map(Waiter::id).collect(Collectors.toCollection(TreeSet::new));
        return queue.stream()
                .filter(part -> !part.isOwn() && mustWait(part, each -> !heads.contains(each.id()), nowMillis))
                .map(Waiter::id)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    boolean isEmpty() {
        return queue.isEmpty();
    }

    void writeTo(FieldBuffer out) {
        queue.writeTo(out);
        finalReplies.writeTo(out);
    }

    void readFrom(FieldBuffer in) {
        queue.readFrom(in);
        finalReplies.readFrom(in);
    }
}
