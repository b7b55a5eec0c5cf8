// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply;

import io.paxos.internal.base.EmittedEvents;
import io.paxos.internal.base.EntryTimes;
import io.paxos.internal.base.LockedInputs;
import io.paxos.internal.message.Skip;
import io.paxos.internal.model.CommitTimes;
import io.paxos.internal.node.apply.store.ResultBatches;
import io.paxos.internal.node.apply.store.StoredSlot;
import io.paxos.internal.node.event.EventRecord;
import io.paxos.internal.node.failure.FailedCall;
import io.paxos.internal.node.failure.OpenFailure;
import io.paxos.internal.node.failure.SkipTable;
import io.paxos.internal.session.SessionTable;
import io.paxos.model.Entry;
import io.paxos.model.GroupMessage;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The slot that is being applied. Assigns its positions, and passes its entries to the state machine: the ordinary
 * commands, and those that a command of the {@link LogRules} carries. Used only by the applying thread.
 */
public final class CurrentSlot {
    private final Application application;
    private final LogRules rules;
    private final EventRecording events;
    private final SkipTable skips;

    // A restore replaces these objects.
    private StateHashChain chain = new StateHashChain(0, true);
    private LogIndexBuilder logIndex = new LogIndexBuilder(LogIndex.startingAfter(0, 0));
    private @Nullable ResultBatches stored;
    private ReplicatedTables tables = new ReplicatedTables();

    private long number;
    private long agreedTimeMillis;
    private Instant commitTime = Instant.EPOCH;
    private byte @Nullable [] tape;
    private List<Skip> unconfirmedSkips = List.of();
    private int nextIndex;
    private int checks;
    private boolean hasEntries;
    private boolean wasRefused;

    /** The commands that the state machine has applied in this process. */
    private long appliedCommands;

    private long lastCommandSlot;

    CurrentSlot(Application application, LogRules rules, EventRecording events, SkipTable skips) {
        this.application = application;
        this.rules = rules;
        this.events = events;
        this.skips = skips;
    }

    /** Sets the objects that the next slot changes. */
    void use(StateHashChain hashes, LogIndexBuilder index, @Nullable ResultBatches results) {
        chain = hashes;
        logIndex = index;
        stored = results;
    }

    /** @param replayedTape null unless the slot is a {@link StoredSlot}, so that the state includes it already */
    void begin(long slot, long timeMillis, ReplicatedTables tables, byte @Nullable [] replayedTape) {
        this.tables = tables;
        number = slot;
        agreedTimeMillis = timeMillis;
        commitTime = CommitTimes.toInstant(tables.commitMicros);
        tape = replayedTape;
        unconfirmedSkips = tables.unconfirmedSkips;
        nextIndex = 0;
        checks = 0;
        hasEntries = false;
    }

    public long number() {
        return number;
    }

    public long agreedTimeMillis() {
        return agreedTimeMillis;
    }

    /** Returns the agreed release at the current command. */
    public int agreedRelease() {
        return tables.agreedRelease;
    }

    public boolean hasStore() {
        return stored != null;
    }

    /** Returns whether the commands hold stored results in place of their payloads. */
    public boolean isReplayed() {
        return tape != null;
    }

    /** Returns null unless the slot is replayed. */
    public byte @Nullable [] tape() {
        return tape;
    }

    /** Assigns the position of the next command, or of the next entry that a command carries. */
    public Position nextPosition() {
        return new Position(number, nextIndex++);
    }

    /** Records that an entry takes effect, now or before a replay. */
    public void onExecuted() {
        hasEntries = true;
    }

    /** Hides the entry from readers of the log. */
    public void onSkipped(Position position) {
        if (!skips.isRebuilding()) {
            logIndex.onSkipped(position, agreedTimeMillis);
        }
    }

    /** Numbers the next call of the state machine's {@code check}. See {@link Skip#check}. */
    public int nextCheck() {
        return ++checks;
    }

    /** Precedes each call of {@code apply} and {@code check}, also in a replay. Returns the skip that replaces it. */
    public @Nullable Skip takeSkip(Position position, int check) {
        Skip skip = skips.reach(position, check, isReplayed());
        if (skip != null) {
            unconfirmedSkips.add(skip);
            chain.addVerdict(SessionTable.Verdict.GAP);
            if (stored != null && !isReplayed()) {
                stored.addSkip(skip);
            }
        }
        return skip;
    }

    /** Returns whether the replica has passed the current entry before, and has recorded its results then. */
    boolean isRebuilding() {
        return skips.isRebuilding();
    }

    /** Adds an outcome to the hash that the replicas compare. */
    public void addToHash(byte[] outcome) {
        chain.addResult(outcome);
    }

    /**
     * Calls the state machine, and records its result, events and messages.
     *
     * @param inputs null for those of this slot
     * @throws EventOverflowException if the library has ended the command without a result
     */
    public byte[] apply(
            Position position, SessionId session, byte[] command, FailedCall.Kind kind, @Nullable LockedInputs inputs) {
        EmittedEvents emitted = newEvents(inputs);
        if (tables.usesNewFormats) {
            emitted.requireWhole();
        }
        byte[] result;
        try {
            result = application.apply(entryOf(position, session, command, emitted, inputs));
            Objects.requireNonNull(result, "apply() returned null");
        } catch (EventOverflowException ended) {
            endCommand(position, emitted);
            throw ended;
        } catch (IncompleteCommandException incomplete) {
            FailedCall call = FailedCall.of(position, 0, kind, List.of(command), incomplete.limit());
            boolean canResume = emitted.isUndoneForSkip() && kind == FailedCall.Kind.COMMAND;
            throw new ApplyFailedException(
                    call,
                    canResume ? OpenFailure.Cause.UNDONE_OVER_LIMIT : OpenFailure.Cause.OVER_LIMIT,
                    incomplete.thrown());
        } catch (Throwable thrown) {
            throw new ApplyFailedException(
                    FailedCall.of(position, 0, kind, List.of(command), thrown), causeOf(thrown, kind, emitted), thrown);
        }
        endCommand(position, emitted);
        chain.addResult(result);
        return result;
    }

    private OpenFailure.Cause causeOf(Throwable thrown, FailedCall.Kind kind, EmittedEvents emitted) {
        boolean isUndone = application.hasUndone(emitted, thrown);
        if (isUndone && emitted.needsReplay()) {
            return OpenFailure.Cause.REPLAYABLE;
        }
        // Only the applier of ordinary commands can continue in the middle of a slot.
        return isUndone && kind == FailedCall.Kind.COMMAND ? OpenFailure.Cause.UNDONE : OpenFailure.Cause.of(thrown);
    }

    /** Returns the position that follows this many others. Does not assign it. */
    public Position peekPosition(int skipped) {
        return new Position(number, nextIndex + skipped);
    }

    /** Returns an empty list at the agreed release of the inputs, or without them at that of this slot. */
    public EmittedEvents newEvents(@Nullable LockedInputs inputs) {
        return EmittedEvents.at(inputs == null ? agreedRelease() : inputs.agreedRelease());
    }

    /** Returns what the state machine sees of a command. Any inputs replace those of this slot. */
    public Entry entryOf(
            Position position, SessionId session, byte[] command, EmittedEvents events, @Nullable LockedInputs inputs) {
        EntryTimes times = inputs == null ? null : inputs.times();
        long agreedMillis = times == null ? agreedTimeMillis : times.agreedMillis();
        Instant time = times == null ? commitTime : CommitTimes.toInstant(times.commitMicros());
        LockedInputs.Origin origin = inputs == null ? null : inputs.origin();
        return origin == null
                ? new Entry(position, agreedMillis, session, command, events, time)
                : new Entry(origin.position(), agreedMillis, origin.session(), command, events, time);
    }

    public EntryTimes times() {
        return new EntryTimes(agreedTimeMillis, tables.commitMicros);
    }

    private void endCommand(Position position, EmittedEvents emitted) {
        appliedCommands++;
        lastCommandSlot = position.slot();
        wasRefused = emitted.isRefused();
        emitted.seal();
        if (!emitted.isEmpty()) {
            recordEvents(new EventRecord(position, emitted));
        }
        List<GroupMessage> messages = emitted.messages();
        if (!messages.isEmpty()) {
            chain.addEvents(messages.stream().map(GroupMessage::command).toList());
            rules.onMessages(position, messages);
        }
    }

    private void recordEvents(EventRecord record) {
        chain.addEvents(record.events());
        events.add(record);
        if (stored != null) {
            stored.addEvents(record);
        }
    }

    /** Returns whether the command of the last {@link #apply} has refused itself. */
    public boolean wasRefused() {
        return wasRefused;
    }

    /** Returns whether any entry of the slot has taken effect. */
    boolean hasEntries() {
        return hasEntries;
    }

    /** Counts the slot as a use of the group, although the state machine gets no command. */
    public void countAsCommand() {
        lastCommandSlot = number();
    }

    long lastCommandSlot() {
        return lastCommandSlot;
    }

    long appliedCommands() {
        return appliedCommands;
    }
}
