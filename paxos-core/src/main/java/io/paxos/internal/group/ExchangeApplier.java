// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.group;

import io.paxos.internal.base.CheckInputs;
import io.paxos.internal.base.EmittedEvents;
import io.paxos.internal.base.EventOverflow;
import io.paxos.internal.base.FieldBuffer;
import io.paxos.internal.base.GroupRange;
import io.paxos.internal.base.LockedInputs;
import io.paxos.internal.group.exchange.ExchangeCodec;
import io.paxos.internal.group.exchange.ExchangeCommand;
import io.paxos.internal.group.exchange.ExchangeLimits;
import io.paxos.internal.group.exchange.ExchangeMachine;
import io.paxos.internal.group.exchange.ExchangeTables;
import io.paxos.internal.group.exchange.SentMessage;
import io.paxos.internal.group.exchange.TransactionReply;
import io.paxos.internal.message.Skip;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.Decline;
import io.paxos.internal.model.GroupName;
import io.paxos.internal.node.apply.Application;
import io.paxos.internal.node.apply.ApplyFailedException;
import io.paxos.internal.node.apply.CurrentSlot;
import io.paxos.internal.node.apply.EventOverflowException;
import io.paxos.internal.node.failure.FailedCall;
import io.paxos.model.Entry;
import io.paxos.model.GroupMessage;
import io.paxos.model.HashSlots;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Applies the messages and transactions of a slot, and connects their tables to the state machine. */
final class ExchangeApplier implements ExchangeMachine {
    private final Application application;
    private final GroupTables tables;
    private final MachineTape tape = new MachineTape();
    private final ExchangeLimits limits;

    /** Null in a cluster with one log. */
    private final @Nullable GroupName group;

    /** Null before the first slot. */
    private @Nullable CurrentSlot current;

    // The current command.
    private SessionId session = SessionId.NONE;
    private Position carrier = Position.FIRST;
    private int nextEntry;
    private boolean hasCheckReadTimes;
    private boolean hasCheckReadOrigin;

    ExchangeApplier(Application application, GroupTables tables, @Nullable GroupName group, ExchangeLimits limits) {
        this.application = application;
        this.tables = tables;
        this.group = group;
        this.limits = limits;
    }

    void beginSlot(CurrentSlot slot) {
        current = slot;
        byte[] replayed = slot.tape();
        if (replayed == null) {
            tape.beginLive(slot.hasStore());
        } else {
            tape.beginReplay(replayed);
        }
    }

    CurrentSlot openSlot() {
        return Objects.requireNonNull(current);
    }

    /** Ends a slot that was not replayed, and returns its {@link MachineTape}. */
    byte[] takeTape() {
        return tape.take();
    }

    /** Sets the session of the next command. */
    void setSession(SessionId next) {
        session = next;
    }

    /** Creates the tables at their first use. Their identity comes from the log, so every replay finds the same. */
    private ExchangeTables tablesInUse() {
        ExchangeTables inUse = tables.exchange;
        if (inUse == null) {
            inUse = new ExchangeTables(31 * (session.tag() + session.owner()) + agreedTimeMillis(), limits);
            tables.exchange = inUse;
        }
        return inUse;
    }

    /** Applies a command that is next in its session, and returns its result. */
    byte[] apply(Position position, Command logged) {
        ExchangeCommand command = ExchangeCodec.decode(logged);
        if (ExchangeCodec.isVersion2(logged.payload())) {
            tablesInUse().upgrade();
        }
        if (command instanceof ExchangeCommand.Advance) {
            openSlot().countAsCommand();
        }
        carrier = position;
        nextEntry = 0;
        byte[] result = tablesInUse().apply(position, command, this);
        skipUpTo(command.entries().size());
        return result;
    }

    private void skipUpTo(int entry) {
        for (; nextEntry < entry; nextEntry++) {
            openSlot().onSkipped(openSlot().nextPosition());
        }
    }

    /** Adds the messages that the command at this position has just sent to the outbox. */
    void send(Position position, List<GroupMessage> messages) {
        for (GroupMessage message : messages) {
            SentMessage sent = SentMessage.of(position.index(), message, keyOwners(), application::keys);
            tape.record(sent);
            tablesInUse().send(slot(), sent);
        }
    }

    private SentMessage.KeyOwners keyOwners() {
        if (group == null || group.group() <= group.hashSlotGroups() || tables.range != null) {
            return SentMessage.KeyOwners.INCLUDE_SENDER;
        }
        return group.hashSlotGroups() == 0 ? SentMessage.KeyOwners.NONE : SentMessage.KeyOwners.OTHER_GROUPS;
    }

    /** During a replay, adds the messages that the command at this position once sent. */
    void sendRecorded(Position position) {
        for (SentMessage sent = tape.takeSent(position.index()); sent != null; sent = tape.takeSent(position.index())) {
            tablesInUse().send(slot(), sent);
        }
    }

    @Override
    public long slot() {
        return openSlot().number();
    }

    @Override
    public long agreedTimeMillis() {
        return openSlot().agreedTimeMillis();
    }

    @Override
    public @Nullable GroupRange range() {
        return tables.range;
    }

    @Override
    public List<Integer> hashSlotsOf(List<byte[]> commands) {
        return tape.answer(
                () -> findHashSlots(commands),
                (out, hashSlots) -> out.putList(hashSlots, out::putInt),
                in -> in.getList(in::getInt));
    }

    private List<Integer> findHashSlots(List<byte[]> commands) {
        TreeSet<Integer> hashSlots = new TreeSet<>();
        for (byte[] command : commands) {
            List<byte[]> keys = application.keys(command);
            if (keys.isEmpty()) {
                return List.of();
            }
            keys.forEach(key -> hashSlots.add(HashSlots.of(key)));
        }
        return List.copyOf(hashSlots);
    }

    @Override
    public @Nullable String check(List<byte[]> commands, int firstEntry) {
        int check = openSlot().nextCheck();
        Skip skip = openSlot().takeSkip(carrier, check);
        if (skip != null) {
            return TransactionReply.shorten(Decline.SKIPPED.describe() + " " + skip.reason());
        }
        return tape.<Optional<String>>answer(
                        () -> checkAndHash(check, commands, firstEntry),
                        (out, refusal) -> out.putOptional(refusal.orElse(null), out::putText),
                        in -> Optional.ofNullable(in.getOptional(in::getText)))
                .orElse(null);
    }

    private Optional<String> checkAndHash(int check, List<byte[]> commands, int firstEntry) {
        Optional<String> refusal = callCheck(check, commands, firstEntry, null);
        // The hash leaves out the replies, because a repeated one can hold the results of an earlier release.
        openSlot().addToHash(new byte[] {(byte) (refusal.isEmpty() ? 1 : 0)});
        return refusal.map(TransactionReply::shorten);
    }

    private Optional<String> callCheck(
            int check, List<byte[]> commands, int firstEntry, @Nullable LockedInputs locked) {
        EmittedEvents events = openSlot().newEvents(locked);
        Entry first = openSlot().entryOf(positionOf(firstEntry), session, new byte[0], events, locked);
        var inputs = new CheckInputs(first, tablesInUse().isUpgraded());
        Optional<String> refusal;
        try {
            refusal = application.check(commands, inputs);
        } catch (Throwable thrown) {
            throw new ApplyFailedException(
                    FailedCall.of(carrier, check, FailedCall.Kind.CHECK, commands, thrown), thrown);
        }
        hasCheckReadTimes = inputs.hasShownTimes();
        hasCheckReadOrigin = inputs.hasShownOrigin();
        return refusal;
    }

    /** Returns the position that this entry will get. For one that has passed, returns the next position. */
    private Position positionOf(int entry) {
        return openSlot().peekPosition(Math.max(0, entry - nextEntry));
    }

    @Override
    public @Nullable LockedInputs inputsOfLastCheck() {
        if (!tablesInUse().isUpgraded()) {
            return null;
        }
        boolean keepsTimes = tape.answer(() -> hasCheckReadTimes, FieldBuffer::putBoolean, FieldBuffer::getBoolean);
        boolean keepsOrigin = tape.answer(() -> hasCheckReadOrigin, FieldBuffer::putBoolean, FieldBuffer::getBoolean);
        return new LockedInputs(
                openSlot().agreedRelease(),
                keepsTimes ? openSlot().times() : null,
                keepsOrigin ? new LockedInputs.Origin(positionOf(0), session) : null);
    }

    /**
     * Replicas can differ in whether a trial reads its position, for example for a log line. So the second check has a
     * number even if it does not run, and its verdict enters neither the hash nor the tape.
     */
    @Override
    public LockedInputs inputsAtCommit(List<byte[]> commands, int firstEntry, LockedInputs locked) {
        int check = openSlot().nextCheck();
        if (openSlot().takeSkip(carrier, check) != null
                || locked.origin() == null
                || openSlot().isReplayed()) {
            return locked;
        }
        LockedInputs real = locked.withoutOrigin();
        return ownsAll(commands) && callCheck(check, commands, firstEntry, real).isPresent() ? locked : real;
    }

    /** A restored parent can have a lock on keys of its child. It cannot try their commands, and leaves them out. */
    private boolean ownsAll(List<byte[]> commands) {
        GroupRange range = tables.range;
        return range == null
                || commands.stream()
                        .flatMap(command -> findHashSlots(List.of(command)).stream())
                        .allMatch(range.owned()::contains);
    }

    @Override
    public Execution apply(
            int entry, byte[] command, FailedCall.Kind kind, int resultBytesMax, @Nullable LockedInputs inputs) {
        skipUpTo(entry);
        nextEntry++;
        Position position = openSlot().nextPosition();
        if (openSlot().takeSkip(position, 0) != null) {
            openSlot().onSkipped(position);
            return new Execution(null, null, true);
        }
        openSlot().onExecuted();
        Execution execution = tape.answer(
                () -> call(position, command, kind, resultBytesMax, inputs),
                (out, done) -> out.putOptional(done.result(), out::putBytes)
                        .putOptional(done.overflow(), out::putConstant)
                        .putBoolean(done.isRefused()),
                in -> new Execution(
                        in.getOptional(in::getBytes),
                        in.getOptional(() -> in.getConstant(EventOverflow.values())),
                        in.getBoolean()));
        sendRecorded(position);
        return execution;
    }

    private Execution call(
            Position position,
            byte[] command,
            FailedCall.Kind kind,
            int resultBytesMax,
            @Nullable LockedInputs inputs) {
        try {
            byte[] result = openSlot().apply(position, session, command, kind, inputs);
            return new Execution(
                    result.length <= resultBytesMax ? result : null,
                    null,
                    openSlot().wasRefused());
        } catch (EventOverflowException ended) {
            return new Execution(null, ended.overflow(), false);
        }
    }
}
