// SPDX-License-Identifier: Apache-2.0
package io.paxos.apply;

import io.paxos.exchange.Exchange;
import io.paxos.exchange.ExchangeCommand;
import io.paxos.exchange.ExchangeLimits;
import io.paxos.exchange.ExchangeMachine;
import io.paxos.exchange.ExchangeTables;
import io.paxos.exchange.SentMessage;
import io.paxos.exchange.TransactionReply;
import io.paxos.model.GroupMessage;
import io.paxos.model.GroupName;
import io.paxos.model.HashSlots;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import io.paxos.model.emitted.EventOverflow;
import io.paxos.split.GroupRange;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Applies the messages and transactions of a slot, and connects their tables to the state machine. */
final class ExchangeApplier implements ExchangeMachine {
    /** What happens to the commands that an {@link ExchangeCommand} carries. */
    interface Entries {
        /** Calls the state machine. It may throw {@link EventOverflowException}. */
        byte[] apply(Position position, SessionId session, byte[] command);

        /** Returns whether the command of the last {@link #apply} has refused itself. */
        boolean wasRefused();

        void onChecked(boolean isAccepted);

        /** Records that the entry took effect, now or before a replay. */
        void onExecuted();

        void onSkipped(Position position);
    }

    private final Application application;
    private final Entries entries;
    private final Exchange exchange;
    final MachineTape tape = new MachineTape();

    /** Null in a cluster with one log. */
    @Nullable
    GroupName group;

    ExchangeLimits limits = ExchangeLimits.STANDARD;

    // The current slot.
    private ReplicatedTables tables = new ReplicatedTables();
    private long slot;
    private long agreedTimeMillis;

    // The current command.
    private SessionId session = SessionId.NONE;
    private int firstEntryIndex;
    private int nextEntry;

    ExchangeApplier(Application application, Entries entries) {
        this.application = application;
        this.entries = entries;
        this.exchange = new Exchange(application.isTransactional());
    }

    Exchange exchange() {
        return exchange;
    }

    void beginSlot(ReplicatedTables current, long nextSlot, long timeMillis) {
        tables = current;
        slot = nextSlot;
        agreedTimeMillis = timeMillis;
    }

    /** Sets the session of the next command. */
    void setSession(SessionId current) {
        session = current;
    }

    /** Creates the tables at their first use. Their identity comes from the log, so every replay finds the same. */
    private ExchangeTables tablesInUse() {
        ExchangeTables inUse = tables.exchange;
        if (inUse == null) {
            inUse = new ExchangeTables(31 * (session.tag() + session.owner()) + agreedTimeMillis, limits);
            tables.exchange = inUse;
        }
        return inUse;
    }

    /** Applies a command that is next in its session, and returns its result. */
    byte[] apply(Position position, ExchangeCommand command) {
        beginCommand(position);
        byte[] result = tablesInUse().apply(position, command, this);
        skipUpTo(command.entries().size());
        return result;
    }

    /** Skips all entries of a command that its session does not accept. */
    void skip(Position position, ExchangeCommand command) {
        beginCommand(position);
        skipUpTo(command.entries().size());
    }

    private void beginCommand(Position position) {
        firstEntryIndex = position.index() + 1;
        nextEntry = 0;
    }

    private void skipUpTo(int entry) {
        for (; nextEntry < entry; nextEntry++) {
            entries.onSkipped(new Position(slot, firstEntryIndex + nextEntry));
        }
    }

    /** Adds the messages that the command at this position has just sent to the outbox. */
    void send(Position position, List<GroupMessage> messages) {
        for (GroupMessage message : messages) {
            SentMessage sent = SentMessage.of(position.index(), message, keyOwners(), application::keys);
            tape.record(sent);
            tablesInUse().send(slot, sent);
        }
    }

    private SentMessage.KeyOwners keyOwners() {
        GroupName name = group;
        if (name == null || name.group() <= name.hashSlotGroups() || tables.range != null) {
            return SentMessage.KeyOwners.INCLUDE_SENDER;
        }
        return name.hashSlotGroups() == 0 ? SentMessage.KeyOwners.NONE : SentMessage.KeyOwners.OTHER_GROUPS;
    }

    /** During a replay, adds the messages that the command at this position once sent. */
    void sendRecorded(Position position) {
        for (SentMessage sent = tape.takeSent(position.index()); sent != null; sent = tape.takeSent(position.index())) {
            tablesInUse().send(slot, sent);
        }
    }

    @Override
    public long slot() {
        return slot;
    }

    @Override
    public long agreedTimeMillis() {
        return agreedTimeMillis;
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
    public @Nullable String check(List<byte[]> commands) {
        return tape.<Optional<String>>answer(
                        () -> callCheck(commands),
                        (out, refusal) -> out.putOptional(refusal.orElse(null), out::putText),
                        in -> Optional.ofNullable(in.getOptional(in::getText)))
                .orElse(null);
    }

    private Optional<String> callCheck(List<byte[]> commands) {
        try {
            Optional<String> refusal = application.check(commands);
            entries.onChecked(refusal.isEmpty());
            return refusal.map(TransactionReply::shorten);
        } catch (Throwable thrown) {
            throw new ApplyFailedException(new Position(slot, firstEntryIndex - 1), thrown);
        }
    }

    @Override
    public Execution apply(int entry, byte[] command, int resultBytesMax) {
        skipUpTo(entry);
        nextEntry++;
        Position position = new Position(slot, firstEntryIndex + entry);
        entries.onExecuted();
        Execution execution = tape.answer(
                () -> call(position, command, resultBytesMax),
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

    private Execution call(Position position, byte[] command, int resultBytesMax) {
        try {
            byte[] result = entries.apply(position, session, command);
            return new Execution(result.length <= resultBytesMax ? result : null, null, entries.wasRefused());
        } catch (EventOverflowException ended) {
            return new Execution(null, ended.overflow(), false);
        }
    }
}
