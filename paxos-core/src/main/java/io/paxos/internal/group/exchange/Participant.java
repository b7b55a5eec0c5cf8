// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.group.exchange;

import io.paxos.internal.base.FieldBuffer;
import io.paxos.internal.base.GroupRange;
import io.paxos.internal.group.exchange.ExchangeCommand.Request;
import io.paxos.internal.group.exchange.ExchangeCommand.Sender;
import io.paxos.internal.group.exchange.ExchangeCommand.Seniority;
import io.paxos.internal.group.exchange.TransactionReply.Status;
import io.paxos.internal.node.failure.FailedCall;
import io.paxos.model.HashSlotRange;
import io.paxos.model.Position;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A group's side of the transactions that include it. Used only by the applying thread.
 *
 * <pre>
 *   unknown ── PREPARE passes ──▶ locked ── COMMIT ──▶ applied, reply kept ── the coordinator has it ──▶ closed
 *      └── PREPARE fails, or ABORT ──▶ closed ◀── ABORT ──┘
 * </pre>
 *
 * <p>A coordinator prepares its transactions in the order of their ids. So a transaction without a lock is closed once
 * a request has named it or a later one. Otherwise a late copy of its {@code PREPARE} would lock its keys again.
 */
final class Participant {
    private static final TransactionReply PREPARED = TransactionReply.of(Status.PREPARED);
    private static final TransactionReply CONFLICT =
            TransactionReply.of(Status.CONFLICT, "another transaction has locked one of its keys");

    private final SlotLocks locks;
    private final ExchangeLimits limits;
    private final LockClaims claims;

    /** By coordinator, the lowest id that may still be prepared. */
    private final TreeMap<Sender, Position> firstPreparable = new TreeMap<>();

    /** The replies to commits, because a repeated {@code COMMIT} needs the results again. */
    private final ReplyTable kept = new ReplyTable();

    Participant(SlotLocks locks, ExchangeLimits limits) {
        this.locks = locks;
        this.limits = limits;
        this.claims = new LockClaims(limits.claimsMax());
    }

    /** Forgets the transactions that the coordinator has finished. Only a restore leaves locks among them. */
    void closeBelow(Sender coordinator, Position oldestOpen, long nowMillis) {
        TransactionId first = TransactionId.firstOf(coordinator.group());
        var end = new TransactionId(coordinator.group(), oldestOpen);
        kept.removeAll(first, end);
        locks.unlockAll(first, end, nowMillis);
        raiseFirstPreparable(coordinator, oldestOpen);
    }

    /** Records a request. Returns false if an earlier request has named this transaction or a later one. */
    boolean passes(Sender coordinator, Position transaction) {
        return raiseFirstPreparable(coordinator, new Position(transaction.slot(), transaction.index() + 1));
    }

    private boolean raiseFirstPreparable(Sender coordinator, Position position) {
        Position known = firstPreparable.get(coordinator);
        if (known != null && known.compareTo(position) >= 0) {
            return false;
        }
        firstPreparable.put(coordinator, position);
        return true;
    }

    /** Returns the vote on a request that does not {@linkplain #passes pass}. */
    TransactionReply repeatVote(TransactionId id) {
        return locks.isHeldBy(id) ? PREPARED : CONFLICT;
    }

    /** Returns the first vote on a request of another group. */
    TransactionReply vote(TransactionId id, Request request, ExchangeMachine machine) {
        return request.rejection() == null
                ? prepare(id, request.commands(), request.seniority(), machine)
                : TransactionReply.of(Status.INVALID, request.rejection());
    }

    /** Checks the commands, and locks their hash slots. It never waits for a lock, so there is no deadlock. */
    TransactionReply prepare(
            TransactionId id, List<byte[]> commands, @Nullable Seniority seniority, ExchangeMachine machine) {
        List<Integer> hashSlots = machine.hashSlotsOf(commands);
        long nowMillis = machine.agreedTimeMillis();
        boolean isFree = !locks.isPaused(nowMillis)
                && claims.admits(hashSlots, seniority, nowMillis)
                && locks.admits(hashSlots, nowMillis);
        if (seniority != null && !isFree && !hasOldLock(hashSlots, nowMillis)) {
            claims.add(seniority, hashSlots, nowMillis);
        } else if (seniority != null) {
            claims.remove(seniority);
        }
        TransactionReply refusal = refusalOf(commands, hashSlots, isFree, machine);
        if (refusal != null) {
            return refusal;
        }
        locks.lock(new SlotLocks.Lock(id, hashSlots, machine.slot(), nowMillis));
        return PREPARED;
    }

    private boolean hasOldLock(List<Integer> hashSlots, long nowMillis) {
        SlotLocks.Lock oldest = locks.oldestOn(hashSlots);
        return oldest != null && !oldest.isYoung(nowMillis);
    }

    /** Checks and applies a transaction that has no other part. It needs no lock, and reserves like a command. */
    TransactionReply runAlone(List<byte[]> commands, ExchangeMachine machine) {
        List<Integer> hashSlots = machine.hashSlotsOf(commands);
        boolean isFree = locks.passOrReserve(hashSlots, machine.agreedTimeMillis()) == null;
        TransactionReply refusal = refusalOf(commands, hashSlots, isFree, machine);
        return refusal == null ? apply(commands, 0, machine, null) : refusal;
    }

    private static @Nullable TransactionReply refusalOf(
            List<byte[]> commands, List<Integer> hashSlots, boolean isFree, ExchangeMachine machine) {
        GroupRange range = machine.range();
        if (range != null && !isServed(commands, hashSlots, range, machine)) {
            return TransactionReply.of(range.isChanging() ? Status.CONFLICT : Status.MOVED, range.describeRefusal());
        }
        if (!isFree) {
            return CONFLICT;
        }
        String refusal = machine.check(commands);
        return refusal == null ? null : TransactionReply.of(Status.REFUSED, refusal);
    }

    /** One command without keys hides the hash slots of all others, which a split may have taken. */
    private static boolean isServed(
            List<byte[]> commands, List<Integer> hashSlots, GroupRange range, ExchangeMachine machine) {
        return hashSlots.isEmpty()
                ? commands.stream().allMatch(command -> range.servesHashSlots(machine.hashSlotsOf(List.of(command))))
                : range.servesHashSlots(hashSlots);
    }

    /** Applies a prepared part, and then releases its lock. */
    TransactionReply commit(TransactionId id, List<byte[]> commands, int firstEntry, ExchangeMachine machine) {
        if (!locks.isHeldBy(id)) {
            TransactionReply earlier = kept.get(id);
            return earlier != null
                    ? earlier
                    : TransactionReply.of(Status.BROKEN, "a restore or an operator has removed the locks of a group");
        }
        GroupRange range = machine.range();
        HashSlotRange only = range == null || locks.isWithin(id, range.owned()) ? null : range.owned();
        TransactionReply reply = apply(commands, firstEntry, machine, only);
        locks.unlock(id, machine.agreedTimeMillis());
        if (id.coordinator() == ExchangeCommand.OWN_GROUP) {
            return reply;
        }
        boolean fits = reply.status() != Status.COMMITTED || kept.bytes() + reply.bytes() <= limits.keptBytesMax();
        kept.put(id, fits ? reply : TransactionReply.of(Status.RESULTS_GONE));
        return reply;
    }

    /**
     * @param only null, or the hash slots whose commands run. A backup from before a split can have locks on the keys
     *     of a child. The split has waited for those locks, so the child's state includes their commands
     */
    private TransactionReply apply(
            List<byte[]> commands, int firstEntry, ExchangeMachine machine, @Nullable HashSlotRange only) {
        List<byte[]> results = new ArrayList<>(commands.size());
        String failure = null;
        int bytesLeft = limits.partResultBytesMax();
        for (int i = 0; i < commands.size(); i++) {
            if (only != null
                    && !machine.hashSlotsOf(List.of(commands.get(i))).stream().allMatch(only::contains)) {
                continue;
            }
            ExchangeMachine.Execution execution =
                    machine.apply(firstEntry + i, commands.get(i), FailedCall.Kind.PART, bytesLeft);
            if (execution.overflow() != null) {
                failure = "a command has no result: " + execution.overflow().describe();
            } else if (execution.isRefused()) {
                failure = "a command has passed its check, and then refused itself or was skipped; it must not depend"
                        + " on the time";
            }
            if (execution.result() != null) {
                results.add(execution.result());
                bytesLeft -= execution.result().length;
            }
        }
        if (failure != null) {
            return TransactionReply.of(Status.BROKEN, failure);
        }
        return results.size() == commands.size()
                ? new TransactionReply(Status.COMMITTED, "", results)
                : TransactionReply.of(Status.RESULTS_GONE);
    }

    /** @param seniority null unless the transaction keeps its claim for its next attempt */
    void abort(TransactionId id, @Nullable Seniority seniority, long nowMillis) {
        SlotLocks.Lock released = locks.unlock(id, nowMillis);
        if (released != null && seniority != null) {
            claims.add(seniority, released.hashSlots(), nowMillis);
        }
    }

    void writeTo(FieldBuffer out) {
        ExchangeCodec.writePositions(firstPreparable, out);
        kept.writeTo(out);
        claims.writeTo(out);
    }

    static Participant readFrom(FieldBuffer in, SlotLocks locks, ExchangeLimits limits) {
        Participant participant = new Participant(locks, limits);
        ExchangeCodec.readPositions(in, participant.firstPreparable);
        participant.kept.readFrom(in);
        participant.claims.readFrom(in);
        return participant;
    }
}
