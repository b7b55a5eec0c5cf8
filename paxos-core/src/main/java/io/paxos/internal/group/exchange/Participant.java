// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.group.exchange;

import io.paxos.internal.base.FieldBuffer;
import io.paxos.internal.base.GroupRange;
import io.paxos.internal.base.LockedInputs;
import io.paxos.internal.group.exchange.ExchangeCommand.Request;
import io.paxos.internal.group.exchange.ExchangeCommand.Sender;
import io.paxos.internal.group.exchange.ExchangeCommand.Seniority;
import io.paxos.internal.group.exchange.TransactionReply.Status;
import io.paxos.internal.node.failure.FailedCall;
import io.paxos.model.HashSlotRange;
import io.paxos.model.Position;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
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
 * <p>A late copy of a {@code PREPARE} must not lock its keys again. In version 1, a coordinator prepares its
 * transactions in the order of their ids. So a transaction without a lock is closed once a request has named it or a
 * later one. In version 2, {@link WaitingParts} remembers each of them.
 */
final class Participant {
    private static final TransactionReply PREPARED = TransactionReply.of(Status.PREPARED);
    static final TransactionReply CONFLICT =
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

    boolean isClosed(Sender coordinator, Position transaction) {
        return transaction.compareTo(firstPreparable.getOrDefault(coordinator, Position.FIRST)) < 0;
    }

    /** Returns the vote on a request that must not take a lock again. */
    TransactionReply repeatVote(TransactionId id) {
        return locks.isHeldBy(id) ? PREPARED : CONFLICT;
    }

    /**
     * Checks the commands, and locks their hash slots. It never waits for a lock.
     *
     * @param hasWaiters whether a queued part wants one of the hash slots
     */
    TransactionReply prepare(
            TransactionId id, Request request, List<Integer> hashSlots, boolean hasWaiters, ExchangeMachine machine) {
        Seniority seniority = request.seniority();
        long nowMillis = machine.agreedTimeMillis();
        boolean isFree = !hasWaiters
                && !locks.isPaused(hashSlots, nowMillis)
                && claims.admits(hashSlots, seniority, nowMillis)
                && locks.admits(hashSlots, nowMillis);
        if (seniority != null && !isFree && !locks.hasOldLock(hashSlots, nowMillis)) {
            claims.add(seniority, hashSlots, nowMillis);
        } else if (seniority != null) {
            claims.remove(seniority);
        }
        return isFree
                ? checkAndLock(id, request.commands(), hashSlots, machine)
                : conflictOf(request.commands(), hashSlots, machine);
    }

    /** Returns whether no older transaction has claimed a hash slot. The transaction's own claim then ends. */
    boolean passesClaims(List<Integer> hashSlots, @Nullable Seniority seniority, long nowMillis) {
        boolean passes = claims.admits(hashSlots, seniority, nowMillis);
        if (passes && seniority != null) {
            claims.remove(seniority);
        }
        return passes;
    }

    /** The hash slots must admit a lock. */
    TransactionReply checkAndLock(
            TransactionId id, List<byte[]> commands, List<Integer> hashSlots, ExchangeMachine machine) {
        TransactionReply refusal = refusalOf(commands, hashSlots, 0, machine);
        if (refusal != null) {
            return refusal;
        }
        locks.lock(new SlotLocks.Lock(
                id, hashSlots, machine.slot(), machine.agreedTimeMillis(), machine.inputsOfLastCheck()));
        return PREPARED;
    }

    /** The hash slots must have no lock. */
    TransactionReply checkAndApply(
            List<byte[]> commands, List<Integer> hashSlots, int firstEntry, ExchangeMachine machine) {
        TransactionReply refusal = refusalOf(commands, hashSlots, firstEntry, machine);
        return refusal == null ? apply(commands, firstEntry, machine, null, null) : refusal;
    }

    /** In version 1, runs a transaction that has no other part. It needs no lock, and reserves like a command. */
    TransactionReply runAlone(List<byte[]> commands, ExchangeMachine machine) {
        List<Integer> hashSlots = machine.hashSlotsOf(commands);
        boolean isFree = locks.passOrReserve(hashSlots, machine.agreedTimeMillis()) == null;
        return isFree ? checkAndApply(commands, hashSlots, 0, machine) : conflictOf(commands, hashSlots, machine);
    }

    private static TransactionReply conflictOf(
            List<byte[]> commands, List<Integer> hashSlots, ExchangeMachine machine) {
        return Objects.requireNonNullElse(refusalOfRange(commands, hashSlots, machine), CONFLICT);
    }

    private static @Nullable TransactionReply refusalOfRange(
            List<byte[]> commands, List<Integer> hashSlots, ExchangeMachine machine) {
        GroupRange range = machine.range();
        return range == null || isServed(commands, hashSlots, range, machine)
                ? null
                : TransactionReply.of(range.isChanging() ? Status.CONFLICT : Status.MOVED, range.describeRefusal());
    }

    private static @Nullable TransactionReply refusalOf(
            List<byte[]> commands, List<Integer> hashSlots, int firstEntry, ExchangeMachine machine) {
        TransactionReply ofRange = refusalOfRange(commands, hashSlots, machine);
        if (ofRange != null) {
            return ofRange;
        }
        String refusal = machine.check(commands, firstEntry);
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
        LockedInputs locked = locks.inputsOf(id);
        LockedInputs inputs = locked == null ? null : machine.inputsAtCommit(commands, firstEntry, locked);
        TransactionReply reply = apply(commands, firstEntry, machine, only, inputs);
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
            List<byte[]> commands,
            int firstEntry,
            ExchangeMachine machine,
            @Nullable HashSlotRange only,
            @Nullable LockedInputs inputs) {
        List<byte[]> results = new ArrayList<>(commands.size());
        String failure = null;
        int bytesLeft = limits.partResultBytesMax();
        for (int i = 0; i < commands.size(); i++) {
            if (only != null
                    && !machine.hashSlotsOf(List.of(commands.get(i))).stream().allMatch(only::contains)) {
                continue;
            }
            LockedInputs own = inputs == null ? null : inputs.ofCommand(i);
            ExchangeMachine.Execution execution =
                    machine.apply(firstEntry + i, commands.get(i), FailedCall.Kind.PART, bytesLeft, own);
            if (execution.overflow() != null) {
                failure = "a command has no result: " + execution.overflow().describe();
            } else if (execution.isRefused()) {
                // Replies count against replicated limits, so the text has the same length as in release 0.4.0.
                failure = "a command has passed its check, and then refused itself, or the operator has skipped it";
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

    void readFrom(FieldBuffer in) {
        ExchangeCodec.readPositions(in, firstPreparable);
        kept.readFrom(in);
        claims.readFrom(in);
    }
}
