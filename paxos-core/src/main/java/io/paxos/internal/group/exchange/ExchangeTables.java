// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.group.exchange;

import io.paxos.internal.base.FieldBuffer;
import io.paxos.internal.base.GroupRange;
import io.paxos.internal.base.GroupSections;
import io.paxos.internal.group.exchange.ExchangeCommand.Answer;
import io.paxos.internal.group.exchange.ExchangeCommand.Delivery;
import io.paxos.internal.group.exchange.ExchangeCommand.Lookup;
import io.paxos.internal.group.exchange.ExchangeCommand.NarrowHold;
import io.paxos.internal.group.exchange.ExchangeCommand.Part;
import io.paxos.internal.group.exchange.ExchangeCommand.Pause;
import io.paxos.internal.group.exchange.ExchangeCommand.Receipt;
import io.paxos.internal.group.exchange.ExchangeCommand.Replies;
import io.paxos.internal.group.exchange.ExchangeCommand.Request;
import io.paxos.internal.group.exchange.ExchangeCommand.Requests;
import io.paxos.internal.group.exchange.ExchangeCommand.Sender;
import io.paxos.internal.group.exchange.ExchangeCommand.Step;
import io.paxos.internal.group.exchange.ExchangeCommand.Submission;
import io.paxos.internal.group.exchange.ExchangeCommand.Unlock;
import io.paxos.internal.group.exchange.TransactionReply.Status;
import io.paxos.internal.node.apply.Admission;
import io.paxos.internal.node.failure.FailedCall;
import io.paxos.message.MalformedFrameException;
import io.paxos.model.Decline;
import io.paxos.model.Position;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A group's replicated state for messages and transactions, and the rules that change it. Only the applying thread may
 * change it. The tables begin in version 1 of the format, until an {@link #upgrade}.
 */
public final class ExchangeTables {
    private static final byte[] NO_RESULT = new byte[0];

    private final long identity;
    private final ExchangeLimits limits;
    final Outbox outbox;
    final SlotLocks locks;
    final Coordinator coordinator;
    final WaitingParts waiting;
    private final Inbox inbox;
    private final Participant participant;
    private volatile boolean isUpgraded;

    /** Creates the tables of a group that has exchanged nothing. See {@link #identity}. */
    public ExchangeTables(long identity) {
        this(identity, ExchangeLimits.STANDARD);
    }

    public ExchangeTables(long identity, ExchangeLimits limits) {
        this(identity, limits, new Outbox(limits), new Inbox());
    }

    private ExchangeTables(long identity, ExchangeLimits limits, Outbox outbox, Inbox inbox) {
        this.identity = identity;
        this.limits = limits;
        this.outbox = outbox;
        this.inbox = inbox;
        this.locks = new SlotLocks();
        this.participant = new Participant(locks, limits);
        this.coordinator = new Coordinator(limits);
        this.waiting = new WaitingParts(participant, coordinator, locks, limits);
    }

    private ExchangeTables(FieldBuffer in, ExchangeLimits limits, boolean isVersion2) {
        this.identity = in.getLong();
        this.limits = limits;
        this.outbox = Outbox.readFrom(in, limits);
        this.inbox = Inbox.readFrom(in);
        this.locks = SlotLocks.readFrom(in);
        this.participant = Participant.readFrom(in, locks, limits);
        this.coordinator = Coordinator.readFrom(in, limits);
        this.waiting = new WaitingParts(participant, coordinator, locks, limits);
        if (isVersion2) {
            outbox.readHoldsFrom(in);
            locks.readVersion2From(in);
            waiting.readFrom(in);
            upgrade();
        }
    }

    /**
     * Returns a random number that a restore keeps. It distinguishes this group from a later one with the same number,
     * in a restored cluster. That group's slots begin at 1, so its messages would look like repeated ones.
     */
    public long identity() {
        return identity;
    }

    public ExchangeLimits limits() {
        return limits;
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
        var child = new ExchangeTables(identity, limits, outbox.forChild(), inbox.forChild());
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
            return submit(position, submission, machine).encode();
        } else if (command instanceof Requests requests) {
            return ExchangeCodec.encodeReplies(answer(requests, machine));
        } else if (command instanceof Delivery delivery) {
            Position last = receive(delivery, machine);
            return last == null ? NO_RESULT : ExchangeCodec.encodePosition(last);
        } else if (command instanceof Replies replies) {
            replies.answers().forEach(answer -> onAnswer(replies.participant(), answer, nowMillis));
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

    private TransactionReply submit(Position id, Submission submission, ExchangeMachine machine) {
        List<Part> parts = submission.parts();
        String obstacle = outbox.isFull() ? Decline.OUTBOX_FULL.describe() : coordinator.obstacleOf(parts);
        List<byte[]> own = parts.get(0).commands();
        TransactionReply reply;
        if (obstacle != null) {
            reply = TransactionReply.of(Status.OVERLOADED, obstacle);
        } else if (isUpgraded) {
            reply = waiting.submit(id, submission, machine);
        } else if (parts.size() == 1) {
            reply = participant.runAlone(own, machine);
        } else {
            var request = new Request(id, Step.PREPARE, own, null, submission.seniority());
            reply = prepareInVersion1(new TransactionId(ExchangeCommand.OWN_GROUP, id), request, machine);
        }
        if (reply.status() != Status.PREPARED && reply.status() != Status.QUEUED) {
            coordinator.count(reply);
            return reply;
        }
        Step first = coordinator.firstStepOf(submission);
        coordinator.add(new OpenTransaction(id, machine.agreedTimeMillis(), submission, first, reply));
        return TransactionReply.of(Status.PENDING);
    }

    private void onAnswer(int group, Answer answer, long nowMillis) {
        Request abort = coordinator.onAnswer(group, answer);
        if (abort != null) {
            participant.abort(
                    new TransactionId(ExchangeCommand.OWN_GROUP, abort.transaction()), abort.seniority(), nowMillis);
        }
    }

    private List<TransactionReply> answer(Requests all, ExchangeMachine machine) {
        boolean isOwn = all.coordinator().group() == ExchangeCommand.OWN_GROUP;
        if (!isOwn) {
            participant.closeBelow(all.coordinator(), all.oldestOpen(), machine.agreedTimeMillis());
            waiting.forgetBelow(all.coordinator(), all.oldestOpen());
        }
        List<TransactionReply> replies = new ArrayList<>();
        long replyBytes = 0;
        int entry = 0;
        for (Request request : all.requests()) {
            var id = new TransactionId(all.coordinator().group(), request.transaction());
            if (isOwn) {
                commitOwnPart(id, request, entry, machine);
            } else {
                TransactionReply reply = answer(all.coordinator(), request, entry, machine);
                boolean fits =
                        replyBytes < limits.replyBytesMax() || reply.results().isEmpty();
                replies.add(fits ? reply : TransactionReply.of(Status.PENDING));
                replyBytes += reply.bytes();
            }
            entry += request.entries().size();
        }
        return replies;
    }

    private TransactionReply answer(Sender from, Request request, int entry, ExchangeMachine machine) {
        var id = new TransactionId(from.group(), request.transaction());
        boolean isLate = !isUpgraded && !participant.passes(from, id.position());
        if (request.step() == Step.COMMIT) {
            return participant.commit(id, request.commands(), entry, machine);
        } else if (request.step() == Step.ABORT) {
            participant.abort(id, request.seniority(), machine.agreedTimeMillis());
            return isUpgraded ? waiting.abort(from, id.position()) : TransactionReply.of(Status.ABORTED);
        } else if (isLate) {
            return participant.repeatVote(id);
        }
        TransactionReply obstacle = obstacleTo(request);
        if (isUpgraded) {
            return waiting.answer(from, request, obstacle, entry, machine);
        }
        return obstacle != null ? obstacle : prepareInVersion1(id, request, machine);
    }

    private @Nullable TransactionReply obstacleTo(Request request) {
        if (outbox.isFull()) {
            return TransactionReply.of(Status.OVERLOADED, Decline.OUTBOX_FULL.describe());
        }
        return request.rejection() == null ? null : TransactionReply.of(Status.INVALID, request.rejection());
    }

    private TransactionReply prepareInVersion1(TransactionId id, Request request, ExchangeMachine machine) {
        return participant.prepare(id, request, machine.hashSlotsOf(request.commands()), false, machine);
    }

    /** A courier sends this request together with the last vote, so the decision may be another one. */
    private void commitOwnPart(TransactionId id, Request request, int entry, ExchangeMachine machine) {
        if (request.step() == Step.COMMIT && coordinator.isOwnCommitDue(id.position())) {
            TransactionReply reply = participant.commit(id, request.commands(), entry, machine);
            onAnswer(id.coordinator(), new Answer(id.position(), Step.COMMIT, reply), machine.agreedTimeMillis());
        }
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

    /**
     * Takes the messages in order, until one must wait. Returns the last one that needs no further delivery.
     *
     * <p>The delivery must be made for exactly the group's hash slots. Otherwise it could lack an earlier message,
     * which would later look like a repeated one.
     */
    private @Nullable Position receive(Delivery delivery, ExchangeMachine machine) {
        GroupRange range = machine.range();
        if (range != null && !range.owned().equals(delivery.route().hashSlots())) {
            return null;
        }
        Position last = null;
        for (int entry = 0; entry < delivery.messages().size(); entry++) {
            Envelope message = delivery.messages().get(entry);
            if (!inbox.isRepeated(delivery.sender(), message)) {
                if (!take(delivery, entry, machine)) {
                    break;
                }
                inbox.record(delivery.sender(), message);
            }
            last = message.number();
        }
        if (last != null && delivery.route().isSender()) {
            outbox.confirm(delivery.route(), last);
        }
        return last;
    }

    /** Applies or refuses a message. Returns false if it must wait for a lock, a split or space in the outbox. */
    private boolean take(Delivery delivery, int entry, ExchangeMachine machine) {
        Envelope message = delivery.messages().get(entry);
        GroupRange range = machine.range();
        if (range != null
                && message.to().isHashSlot()
                && !range.served().contains(message.to().code())) {
            return false;
        }
        if (message.type() == Envelope.Type.RELEASE) {
            outbox.release();
            return true;
        }
        if (!delivery.route().isSender() && !outbox.hasSpaceAt(delivery.pressure())) {
            return false;
        }
        boolean isRefused = message.type() == Envelope.Type.REJECTED;
        if (!isRefused) {
            List<byte[]> command = List.of(message.command());
            List<Integer> hashSlots = machine.hashSlotsOf(command);
            boolean isServed = range == null || range.servesHashSlots(hashSlots);
            if ((range != null && !isServed && range.isChanging())
                    || locks.passOrReserve(hashSlots, machine.agreedTimeMillis()) != null) {
                return false;
            }
            FailedCall.Kind kind =
                    message.type() == Envelope.Type.REFUND ? FailedCall.Kind.REFUND : FailedCall.Kind.MESSAGE;
            isRefused = !isServed
                    || (message.type() == Envelope.Type.COMMAND && machine.check(command) != null)
                    || machine.apply(entry, message.command(), kind, -1, null).isUndone();
        }
        if (isRefused) {
            int sender = delivery.route().isSender() ? 0 : delivery.sender().group();
            outbox.refuse(machine.slot(), message, Envelope.Target.ofGroup(sender));
        }
        return true;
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
        return FieldBuffer.read(section, in -> new ExchangeTables(in, limits, isVersion2));
    }
}
