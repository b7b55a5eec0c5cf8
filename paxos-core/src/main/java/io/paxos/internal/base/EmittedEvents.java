// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.base;

import static io.paxos.internal.base.Checks.checkState;

import io.paxos.model.GroupMessage;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Collects the events and messages of one command, within the limits. Not thread-safe. */
public sealed class EmittedEvents extends AbstractList<byte[]> {

    /** Maximum size of one command's events. Never change it, because a replay must refuse the same events. */
    public static final int BYTES_MAX = 4 << 20;

    /** The bytes that each event counts besides its own, so that empty events are bounded too. */
    public static final int OVERHEAD_BYTES = Integer.BYTES;

    /** The same for each message. */
    private static final int MESSAGE_OVERHEAD_BYTES = 256;

    /** The refusal of an event beyond {@link #BYTES_MAX}, a misplaced row or a text. It is equal on all replicas. */
    public static final class LimitException extends IllegalArgumentException {
        private static final long serialVersionUID = 1;

        /** Bounds the search, because causes can form a cycle. */
        private static final int CAUSES_MAX = 16;

        private transient @Nullable Object undoneBy;

        private final EventOverflow endIfUndone;

        private final boolean isOfText;

        public LimitException(String message, EventOverflow endIfUndone) {
            this(message, endIfUndone, false);
        }

        private LimitException(String message, EventOverflow endIfUndone, boolean isOfText) {
            super(message);
            this.endIfUndone = endIfUndone;
            this.isOfText = isOfText;
        }

        /** Returns the refusal of a text. It shares the code that clients of all versions report as invalid. */
        public static LimitException ofUnencodableText(String message) {
            return new LimitException(message, EventOverflow.MISPLACED_ROW, true);
        }

        public boolean isOfText() {
            return isOfText;
        }

        public boolean isOfSize() {
            return endIfUndone == EventOverflow.UNDONE;
        }

        /**
         * Returns the refusal that is or has caused the exception, or null. A suppressed exception is a second failure,
         * which may differ between replicas, so the result is null then too.
         */
        public static @Nullable LimitException causing(Throwable thrown) {
            Throwable cause = thrown;
            for (int i = 0; i < CAUSES_MAX && cause instanceof Exception && cause.getSuppressed().length == 0; i++) {
                if (cause instanceof LimitException limit) {
                    return limit;
                }
                cause = cause.getCause();
            }
            return null;
        }

        /**
         * Returns false if only an inner state machine has undone its changes, because the outer one may have more.
         */
        @SuppressWarnings("ReferenceEquality") // Two state machines may be equal.
        public boolean isUndoneBy(Object machine) {
            return undoneBy == machine;
        }

        /** Returns how the command ends, or null if it fails. After the switch, it fails unless it is undone. */
        public @Nullable EventOverflow endIn(Object machine) {
            if (isUndoneBy(machine)) {
                return endIfUndone;
            }
            return isOfSize() || isOfText ? EventOverflow.INCOMPLETE : null;
        }
    }

    /** Has its own class, so that a command of release 1 allocates no more. */
    private static sealed class AtRelease extends EmittedEvents {
        private final int release;

        AtRelease(int release) {
            this.release = release;
        }
    }

    /** The events of a command that a check tries. */
    private static final class OfTrial extends AtRelease {
        private final CheckInputs check;

        OfTrial(int release, CheckInputs check) {
            super(release);
            this.check = check;
        }
    }

    /** Null until the first event, so that a command without events allocates no more. */
    private @Nullable List<byte[]> events;

    private @Nullable List<GroupMessage> messages;

    /** The state machine that the node calls. Without a node, it is the first one that undoes the command. */
    private @Nullable Object outermost;

    private int bytes;
    private boolean isUndone;
    private boolean isSealed;
    private boolean isRefused;
    private boolean hasSqlError;
    private boolean needsReplay;
    private boolean mustBeWhole;
    private boolean isUndoneForSkip;

    /** Returns an empty list for a command that is applied at this agreed release. */
    public static EmittedEvents at(int agreedRelease) {
        return agreedRelease > 1 ? new AtRelease(agreedRelease) : new EmittedEvents();
    }

    /** Returns an empty list with the agreed release of another. */
    static EmittedEvents ofTrial(List<byte[]> eventsOfEntry, CheckInputs check) {
        return new OfTrial(agreedReleaseOf(eventsOfEntry), check);
    }

    /** Records, if the entry is only tried, that its position or session is read. */
    public static void markOriginShown(List<byte[]> eventsOfEntry) {
        if (eventsOfEntry instanceof OfTrial trial) {
            trial.check.onOriginShown();
        }
    }

    /** Returns the agreed release that {@link #at} has stored, and 1 for any other list. */
    public static int agreedReleaseOf(List<byte[]> eventsOfEntry) {
        return eventsOfEntry instanceof AtRelease known ? known.release : 1;
    }

    /** Returns the size that counts against {@link #BYTES_MAX}. */
    public static int bytesOf(List<byte[]> events) {
        int bytes = 0;
        for (int i = 0; i < events.size(); i++) {
            bytes += OVERHEAD_BYTES + events.get(i).length;
        }
        return bytes;
    }

    /** Adds a copy of the event. */
    @Override
    public boolean add(byte[] event) {
        requireUnsealed();
        long total = (long) bytes + OVERHEAD_BYTES + Objects.requireNonNull(event, "event").length;
        if (total > BYTES_MAX) {
            throw new LimitException(
                    "event: " + event.length + " bytes would take the events of this command to " + total
                            + " bytes, above the limit of " + BYTES_MAX + "; emit a key instead of the data",
                    EventOverflow.UNDONE);
        }
        if (events == null) {
            events = new ArrayList<>(2);
        }
        bytes = (int) total;
        return events.add(event.clone());
    }

    public void send(GroupMessage message) {
        requireUnsealed();
        long total = bytes + MESSAGE_OVERHEAD_BYTES + message.bytes();
        if (message.bytes() > GroupMessage.BYTES_MAX || total > BYTES_MAX) {
            throw new LimitException(
                    "message: " + message.bytes() + " bytes exceed the limit of " + GroupMessage.BYTES_MAX
                            + ", or take the events and messages of this command above " + BYTES_MAX,
                    EventOverflow.UNDONE);
        }
        if (messages == null) {
            messages = new ArrayList<>(2);
        }
        bytes = (int) total;
        messages.add(message);
    }

    public List<GroupMessage> messages() {
        return messages == null ? List.of() : List.copyOf(messages);
    }

    /** Withdraws all events and messages. */
    @Override
    public void clear() {
        requireUnsealed();
        events = null;
        messages = null;
        bytes = 0;
    }

    /** Records that the command follows the switch to version 0.7, and so cannot end as incomplete. */
    public void requireWhole() {
        mustBeWhole = true;
    }

    public static boolean mustBeWhole(List<byte[]> eventsOfEntry) {
        return eventsOfEntry instanceof EmittedEvents emitted && emitted.mustBeWhole;
    }

    /** Records that the entry's command has refused itself, so that a transaction or a sender learns of that. */
    public static void markRefused(List<byte[]> eventsOfEntry) {
        if (eventsOfEntry instanceof EmittedEvents emitted) {
            emitted.isRefused = true;
        }
    }

    public boolean isRefused() {
        return isRefused;
    }

    /** Records the state machine that the node calls for the entry. */
    public static void markOutermost(List<byte[]> eventsOfEntry, Object machine) {
        if (eventsOfEntry instanceof EmittedEvents emitted) {
            emitted.outermost = machine;
        }
    }

    /** Returns whether another state machine has passed the entry to this one, and so may catch its exception. */
    @SuppressWarnings("ReferenceEquality") // Two state machines may be equal.
    public static boolean isInner(List<byte[]> eventsOfEntry, Object machine) {
        return eventsOfEntry instanceof EmittedEvents emitted
                && emitted.outermost != null
                && emitted.outermost != machine;
    }

    /** Records that the entry's command has thrown, and that this state machine has kept none of its changes. */
    public static void markUndone(List<byte[]> eventsOfEntry, Object machine, Throwable thrown) {
        if (eventsOfEntry instanceof EmittedEvents emitted && !isInner(emitted, machine)) {
            emitted.outermost = machine;
            emitted.isUndone = true;
        }
        LimitException limit = LimitException.causing(thrown);
        if (limit != null) {
            limit.undoneBy = machine;
        }
    }

    /**
     * Replaces {@link #markUndone} if the command may have left changes. The cluster skips it in the same way, but this
     * replica then rebuilds its state by a replay. Replicas may differ in which of the two methods they call. So a
     * {@link LimitException} ends the command as after {@code markUndone}, without a replay.
     */
    public static void markUndoByReplay(List<byte[]> eventsOfEntry, Object machine, Throwable thrown) {
        markUndone(eventsOfEntry, machine, thrown);
        if (eventsOfEntry instanceof EmittedEvents emitted) {
            emitted.needsReplay = true;
        }
    }

    /**
     * Records that a limit has ended the command, and that the outermost state machine has kept none of its changes.
     * Other replicas may need a replay for that. So unlike {@link #markUndone}, this leaves the command to a skip.
     */
    public static void markUndoneForSkip(List<byte[]> eventsOfEntry) {
        if (eventsOfEntry instanceof EmittedEvents emitted) {
            emitted.isUndoneForSkip = true;
        }
    }

    public boolean isUndoneForSkip() {
        return isUndoneForSkip;
    }

    public boolean needsReplay() {
        return needsReplay;
    }

    /** Returns false if only an inner state machine has undone its changes, because the outer one may have more. */
    @SuppressWarnings("ReferenceEquality") // Two state machines may be equal.
    public boolean isUndoneBy(Object machine) {
        return isUndone && outermost == machine;
    }

    /** Records, for a check, that a migration has failed, or a statement for another reason than a constraint. */
    public static void markSqlError(List<byte[]> eventsOfEntry) {
        if (eventsOfEntry instanceof EmittedEvents emitted) {
            emitted.hasSqlError = true;
        }
    }

    public boolean hasSqlError() {
        return hasSqlError;
    }

    /** Refuses all later changes, which no reader would see. */
    public void seal() {
        isSealed = true;
    }

    private void requireUnsealed() {
        checkState(!isSealed, "the events of an entry can change only while apply handles that entry");
    }

    @Override
    public byte[] get(int index) {
        return (events == null ? List.<byte[]>of() : events).get(index);
    }

    @Override
    public int size() {
        return events == null ? 0 : events.size();
    }
}
