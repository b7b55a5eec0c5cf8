// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.group.exchange;

import io.paxos.internal.base.AllowedRange;
import io.paxos.model.HashSlotRange;
import io.paxos.model.Position;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The payload of a {@code TRANSACTION} or {@code EXCHANGE} command. Each may reach a log late or repeatedly, except a
 * {@link Submission}, which its session protects.
 *
 * <pre>
 *   client ─ Submission ─▶ coordinator ─ Requests (PREPARE) ─▶ participant      sender ─ Delivery ─▶ target
 *                          coordinator ◀─ Replies (votes) ────┘                 sender ◀─ Receipt ──┘
 *                          coordinator ─ Requests (COMMIT or ABORT) ─▶ participant
 *                          coordinator ◀─ Replies (results) ──────────┘
 * </pre>
 *
 * <p>With {@link Step#DECIDE}, the first request and its reply are the only ones.
 */
public sealed interface ExchangeCommand {
    /** In {@link Requests}, stands for the group that gets them. They concern the coordinator's own part. */
    int OWN_GROUP = 0;

    /**
     * Returns the commands that may reach the state machine with this one. Each has its own position after that of this
     * command, whether it takes effect or not.
     */
    default List<byte[]> entries() {
        return List.of();
    }

    /**
     * The group that sends messages or coordinates transactions.
     *
     * @param identity see {@link ExchangeTables#identity}
     */
    record Sender(int group, long identity) implements Comparable<Sender> {
        /** The coordinator in the requests for its own part. */
        public static final Sender OWN = new Sender(OWN_GROUP, 0);

        public Sender {
            AllowedRange.require("sender", group, OWN_GROUP, Integer.MAX_VALUE);
        }

        @Override
        public int compareTo(Sender other) {
            return group != other.group ? Integer.compare(group, other.group) : Long.compare(identity, other.identity);
        }
    }

    /** The commands of a transaction for one group. */
    record Part(int group, List<byte[]> commands) {
        public Part {
            AllowedRange.require("group", group, 1, Integer.MAX_VALUE);
            AllowedRange.require("part", commands.size(), "commands", 1, Integer.MAX_VALUE);
            commands = List.copyOf(commands);
        }
    }

    /**
     * Lets a transaction that has often conflicted claim its hash slots. See {@link LockClaims}.
     *
     * @param token a random number that is equal in all attempts
     * @param ageMillis the time since the first attempt
     */
    record Seniority(long token, int ageMillis) {}

    /**
     * Begins a transaction, whose id is this command's position. The result is a {@link TransactionReply}.
     *
     * @param parts the first is that of the coordinator
     * @param mayDelegate whether the second of two groups may decide, because it seemed to serve. Needs version 2
     */
    record Submission(List<Part> parts, @Nullable Seniority seniority, boolean mayDelegate) implements ExchangeCommand {

        public Submission {
            parts = List.copyOf(parts);
            if (parts.isEmpty() || parts.stream().map(Part::group).distinct().count() < parts.size()) {
                throw new IllegalArgumentException("a transaction needs parts for different groups");
            }
        }

        /** Two parts always lock one after another. More do so only after a conflict, because it takes more slots. */
        boolean locksInOrder(int partsMax) {
            return parts.size() <= (seniority == null ? 2 : Math.max(2, partsMax))
                    && IntStream.range(1, parts.size()).allMatch(i -> parts.get(i - 1).group < parts.get(i).group);
        }

        int commandBytes() {
            return parts.stream()
                    .mapToInt(part -> ExchangeCodec.bytesOf(part.commands))
                    .sum();
        }

        @Override
        public List<byte[]> entries() {
            return parts.size() == 1 ? parts.get(0).commands : List.of();
        }
    }

    /** The order of the constants is part of the format. */
    enum Step {
        /** Checks and locks the part, or reports a conflict. All parts get it at once. */
        PREPARE,
        COMMIT,
        ABORT,
        /** Like {@link #PREPARE}, but waits for a lock. A part gets it once all lower groups have locked. */
        LOCK,
        /** Waits for a lock, and then checks and applies the second of two parts. That decides the transaction. */
        DECIDE;

        /** Returns whether the step precedes the decision, and brings its commands to a group for the first time. */
        public boolean isFirst() {
            return this != COMMIT && this != ABORT;
        }
    }

    /**
     * One step of one transaction.
     *
     * @param commands empty for an abort
     * @param rejection null unless the validation has refused the commands of a first step
     * @param seniority that of the submission. An abort has it only if a conflict is the cause, so a retry follows
     */
    record Request(
            Position transaction,
            Step step,
            List<byte[]> commands,
            @Nullable String rejection,
            @Nullable Seniority seniority) {
        private static final int OVERHEAD_BYTES = 32;

        List<byte[]> entries() {
            return step == Step.COMMIT || step == Step.DECIDE ? commands : List.of();
        }

        /** Returns an upper bound of the encoded size, without a rejection. */
        public int bytes() {
            return OVERHEAD_BYTES + ExchangeCodec.bytesOf(commands);
        }
    }

    /**
     * The requests of one coordinator. The result has one {@link TransactionReply} for each.
     *
     * @param oldestOpen the coordinator has finished all earlier transactions with this group
     */
    record Requests(Sender coordinator, Position oldestOpen, List<Request> requests) implements ExchangeCommand {
        @Override
        public List<byte[]> entries() {
            List<byte[]> all = new ArrayList<>();
            requests.forEach(request -> all.addAll(request.entries()));
            return all;
        }
    }

    /** The answer to one {@link Request}. */
    record Answer(Position transaction, Step step, TransactionReply reply) {}

    /** Brings the answers of one participant into the coordinator's log. */
    record Replies(int participant, List<Answer> answers) implements ExchangeCommand {}

    /**
     * Selects the messages for one group.
     *
     * @param hashSlots the group's hash slots according to the courier
     * @param isSender whether the group has sent these messages itself
     */
    record Route(int group, HashSlotRange hashSlots, boolean isSender) {
        public Route {
            AllowedRange.require("group", group, 1, Integer.MAX_VALUE);
        }

        boolean leadsTo(Envelope.Target target) {
            return target.isHashSlot()
                    ? hashSlots.contains(target.code())
                    : target.group() == group || (isSender && target.group() == 0);
        }
    }

    /**
     * The oldest unconfirmed messages of a route, without a gap. The result is the number of the last one that has
     * taken effect or was refused, or empty.
     *
     * @param pressure a target at its hard limit takes the messages while the load of its {@link Outbox} is at most
     *     this. Any value but 0 needs version 2 on all hosts
     */
    record Delivery(Sender sender, Route route, List<Envelope> messages, long pressure) implements ExchangeCommand {
        public Delivery {
            AllowedRange.require("pressure", pressure, 0, Long.MAX_VALUE);
        }

        public Delivery(Sender sender, Route route, List<Envelope> messages) {
            this(sender, route, messages, 0);
        }

        Delivery withMessages(List<Envelope> others) {
            return new Delivery(sender, route, others, pressure);
        }

        @Override
        public List<byte[]> entries() {
            return messages.stream().map(Envelope::command).toList();
        }
    }

    /** Removes the messages of a route up to this one from the outbox. */
    record Receipt(Route route, Position last) implements ExchangeCommand {}

    /** What the placement knows about a group. The order of the constants is part of the format. */
    enum Existence {
        EXISTS,
        NOT_CREATED,
        DELETED
    }

    /**
     * Records whether a group exists, for the messages that name it by number. Only this record lets a courier
     * deliver them. Otherwise courier A could return a message, while courier B delivers it to the new group.
     *
     * @param last the last message that was sent before the placement was read
     */
    record Lookup(int group, Existence existence, Position last) implements ExchangeCommand {}

    /**
     * Admits no new lock, because a read waits.
     *
     * @param millis the duration, for a read at a time. With 0, the pause ends with the last lock
     * @param hashSlots none for the whole group. Any others need version 2, and a duration
     */
    record Pause(int millis, List<Integer> hashSlots) implements ExchangeCommand {

        public Pause {
            AllowedRange.require("pause", millis, "ms", hashSlots.isEmpty() ? 0 : 1, SlotLocks.WAIT_MILLIS);
        }

        public Pause(int millis) {
            this(millis, List.of());
        }
    }

    /**
     * Aborts this group's parts of all transactions of a coordinator that was deleted or restored.
     *
     * @param releasesOutbox lets a child of a split send, whose parent has lost the {@link Envelope.Type#RELEASE}
     */
    record Unlock(int coordinator, boolean releasesOutbox) implements ExchangeCommand {}

    /**
     * Has only the effects of every command of version 2: it upgrades the tables, and ends the waits that are due. It
     * also counts as a use of the group, which delays the dormancy of its replicas.
     */
    record Advance() implements ExchangeCommand {}

    /**
     * Lets the held child of a split send to all other targets than these. It needs version 2. The result
     * is empty if the group is not that child.
     *
     * @param child the child's first hash slot, which its own splits never change
     * @param targets the targets of the earlier messages that its ancestors still have
     */
    record NarrowHold(Envelope.Target child, List<Envelope.Target> targets) implements ExchangeCommand {}
}
