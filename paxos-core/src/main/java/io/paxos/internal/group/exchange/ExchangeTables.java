// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.group.exchange;

import io.paxos.internal.base.FieldBuffer;
import io.paxos.internal.base.GroupRange;
import io.paxos.internal.base.GroupSections;
import io.paxos.internal.group.exchange.ExchangeCommand.Delivery;
import io.paxos.internal.group.exchange.ExchangeCommand.Lookup;
import io.paxos.internal.group.exchange.ExchangeCommand.NarrowHold;
import io.paxos.internal.group.exchange.ExchangeCommand.Pause;
import io.paxos.internal.group.exchange.ExchangeCommand.Receipt;
import io.paxos.internal.group.exchange.ExchangeCommand.Replies;
import io.paxos.internal.group.exchange.ExchangeCommand.Requests;
import io.paxos.internal.group.exchange.ExchangeCommand.Submission;
import io.paxos.internal.group.exchange.ExchangeCommand.Unlock;
import io.paxos.internal.model.Decline;
import io.paxos.internal.node.apply.Admission;
import io.paxos.message.MalformedFrameException;
import io.paxos.model.Position;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A group's replicated state for messages and transactions. Passes each command to its table. Only the applying thread
 * may change it. The tables begin in version 1 of the format, until an {@link #upgrade}.
 */
public final class ExchangeTables {
    private static final byte[] NO_RESULT = new byte[0];

    /**
     * A random number that a restore keeps. It distinguishes this group from a later one with the same number,
     * in a restored cluster. That group's slots begin at 1, so its messages would look like repeated ones.
     */
    public final long identity;

    public final ExchangeLimits limits;
    final Outbox outbox;
    final SlotLocks locks;
    final Coordinator coordinator;
    final WaitingParts waiting;
    private final Inbox inbox;
    private final Participant participant;
    private final TransactionSteps transactions;
    private volatile boolean isUpgraded;

    /** Creates the tables of a group that has exchanged nothing. See {@link #identity}. */
    public ExchangeTables(long identity, ExchangeLimits limits) {
        this(identity, limits, new Outbox(limits));
    }

    private ExchangeTables(long identity, ExchangeLimits limits, Outbox outbox) {
        this.identity = identity;
        this.limits = limits;
        this.outbox = outbox;
        this.locks = new SlotLocks();
        this.inbox = new Inbox(outbox, locks);
        this.participant = new Participant(locks, limits);
        this.coordinator = new Coordinator(limits);
        this.waiting = new WaitingParts(participant, coordinator, locks, limits);
        this.transactions = new TransactionSteps(participant, coordinator, waiting, outbox, limits);
    }

    public Outbox outbox() {
        return outbox;
    }

    public SlotLocks locks() {
        return locks;
    }

    public Coordinator coordinator() {
        return coordinator;
    }

    /** Returns whether the tables have version 2. Any thread may call this. */
    public boolean isUpgraded() {
        return isUpgraded;
    }

    /** Switches to version 2, permanently. Call it before each command of that version. */
    public void upgrade() {
        if (!isUpgraded) {
            isUpgraded = true;
            outbox.upgrade();
            coordinator.upgrade();
        }
    }

    // ---- ordinary commands ----

    /** A command waits until this transaction has ended. */
    record LockWait(SlotLocks locks, TransactionId owner) implements Admission.Waits {
        @Override
        public boolean isReleased() {
            return !locks.isHeldBy(owner);
        }
    }

    /** Decides about a command that is next in its session. Returns null if it may run. */
    public @Nullable Admission admit(byte[] command, ExchangeMachine machine) {
        long nowMillis = machine.agreedTimeMillis();
        if (outbox.isFull()) {
            return new Admission.Declined(Decline.OUTBOX_FULL);
        }
        if (locks.isIdle(nowMillis)) {
            return null;
        }
        SlotLocks.Lock blocking = locks.passOrReserve(machine.hashSlotsOf(List.of(command)), nowMillis);
        if (blocking == null) {
            return null;
        }
        return blocking.isYoung(nowMillis)
                ? new LockWait(locks, blocking.owner())
                : new Admission.Declined(Decline.LOCKED);
    }

    /** Returns the groups whose transactions hold locks here. */
    public List<Integer> lockingGroups() {
        return locks.all().stream()
                .map(lock -> lock.owner().coordinator())
                .distinct()
                .toList();
    }

    /** Adds a message that a command of this slot has sent. A message without a target returns at once. */
    public void send(long slot, SentMessage message) {
        if (message.envelope().type() == Envelope.Type.REJECTED) {
            outbox.refuse(slot, message.envelope(), Envelope.Target.SENDER);
        } else {
            outbox.add(slot, message.envelope());
        }
    }

    // ---- splits ----

    /** Returns false while a lock is in the range that the step would pause. The host then repeats the step. */
    public boolean admitsStep(GroupRange step, long nowMillis) {
        if (!step.isSplitting()) {
            return true;
        }
        SlotLocks.Lock blocking = locks.oldestIn(step.ofChild().owned());
        if (blocking == null) {
            locks.endReservations(List.of());
        } else {
            locks.reserve(List.of(), blocking, SlotLocks.WAIT_MILLIS, nowMillis);
        }
        return blocking == null;
    }

    public void onRangeChanged(long slot, @Nullable GroupRange before, GroupRange after) {
        outbox.onRangeChanged(slot, before, after);
    }

    /** Returns the tables with which a child begins. All transactions stay with the parent. */
    public ExchangeTables forChild() {
        var child = new ExchangeTables(identity, limits, outbox.forChild());
        inbox.passTo(child.inbox);
        if (isUpgraded) {
            child.upgrade();
        }
        return child;
    }

    // ---- commands of the exchange ----

    /** Applies a command that is next in its session, and returns its result. */
    public byte[] apply(Position position, ExchangeCommand command, ExchangeMachine machine) {
        byte[] result = execute(position, command, machine);
        waiting.advance(machine);
        outbox.sendDueReleases(position.slot());
        return result;
    }

    private byte[] execute(Position position, ExchangeCommand command, ExchangeMachine machine) {
        long nowMillis = machine.agreedTimeMillis();
        if (command instanceof Submission submission) {
            return transactions.submit(position, submission, machine).encode();
        } else if (command instanceof Requests requests) {
            return ExchangeCodec.encodeReplies(transactions.answer(requests, machine));
        } else if (command instanceof Delivery delivery) {
            Position last = inbox.receive(delivery, machine);
            return last == null ? NO_RESULT : ExchangeCodec.encodePosition(last);
        } else if (command instanceof Replies replies) {
            replies.answers().forEach(answer -> transactions.onAnswer(replies.participant(), answer, nowMillis));
        } else if (command instanceof Receipt receipt) {
            outbox.confirm(receipt.route(), receipt.last());
        } else if (command instanceof Lookup lookup) {
            outbox.apply(position.slot(), lookup);
        } else if (command instanceof Unlock unlock) {
            return FieldBuffer.empty().putInt(unlock(unlock, nowMillis)).toArray();

        } else if (command instanceof NarrowHold hold) {
            return narrowHold(hold, machine.range());
        } else if (command instanceof Pause pause && pause.millis() > 0) {
            locks.pause(pause.hashSlots(), pause.millis(), nowMillis);
        } else if (command instanceof Pause) {
            SlotLocks.Lock blocking = locks.oldestOn(List.of());
            if (blocking != null) {
                locks.reserve(List.of(), blocking, SlotLocks.READ_GRACE_MILLIS, nowMillis);
            }
        }
        return NO_RESULT;
    }

    /** A courier with an old placement sends the command to the parent, whose own hold it does not describe. */
    private byte[] narrowHold(NarrowHold hold, @Nullable GroupRange range) {
        if (range == null || range.owned().first() != hold.child().code()) {
            return NO_RESULT;
        }
        outbox.narrowHold(hold.targets());
        return new byte[] {1};
    }

    private int unlock(Unlock order, long nowMillis) {
        if (order.releasesOutbox()) {
            outbox.release();
        }
        int group = order.coordinator();
        return group < 1 || group == Integer.MAX_VALUE
                ? 0
                : locks.unlockAll(TransactionId.firstOf(group), TransactionId.firstOf(group + 1), nowMillis);
    }

    // ---- snapshots ----

    /** Returns the section that precedes the other tables of a snapshot or a store, after the range. */
    public byte[] encodeSection() {
        int marker = isUpgraded ? GroupSections.UPGRADED_EXCHANGE_MARKER : GroupSections.EXCHANGE_MARKER;
        FieldBuffer out = FieldBuffer.empty().putInt(marker).putInt(0).putLong(identity);
        outbox.writeTo(out);
        inbox.writeTo(out);
        locks.writeTo(out);
        participant.writeTo(out);
        coordinator.writeTo(out);
        if (isUpgraded) {
            outbox.writeHoldsTo(out);
            locks.writeVersion2To(out);
            waiting.writeTo(out);
        }
        byte[] section = out.toArray();
        ByteBuffer.wrap(section).putInt(Integer.BYTES, section.length - GroupSections.EXCHANGE_HEADER_BYTES);
        return section;
    }

    /**
     * Reads the section at the buffer's position, or returns null if there is none.
     *
     * @throws MalformedFrameException if the section is malformed
     */
    public static @Nullable ExchangeTables readSection(ByteBuffer tables, ExchangeLimits limits) {
        if (tables.remaining() < GroupSections.EXCHANGE_HEADER_BYTES || !GroupSections.isAtExchange(tables)) {
            return null;
        }
        boolean isVersion2 = tables.getInt() == GroupSections.UPGRADED_EXCHANGE_MARKER;
        int length = tables.getInt();
        if (length < 0 || length > tables.remaining()) {
            throw new MalformedFrameException("the tables of the exchange claim " + length + " bytes");
        }
        ByteBuffer section = tables.slice(tables.position(), length);
        tables.position(tables.position() + length);
        return FieldBuffer.read(section, in -> readFrom(in, limits, isVersion2));
    }

    private static ExchangeTables readFrom(FieldBuffer in, ExchangeLimits limits, boolean isVersion2) {
        var tables = new ExchangeTables(in.getLong(), limits, Outbox.readFrom(in, limits));
        tables.inbox.readFrom(in);
        tables.locks.readFrom(in);
        tables.participant.readFrom(in);
        tables.coordinator.readFrom(in);
        if (isVersion2) {
            tables.outbox.readHoldsFrom(in);
            tables.locks.readVersion2From(in);
            tables.waiting.readFrom(in);
            tables.upgrade();
        }
        return tables;
    }
}
