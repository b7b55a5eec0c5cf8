// SPDX-License-Identifier: Apache-2.0
package io.paxos.model;

import io.paxos.internal.base.EmittedEvents;
import io.paxos.internal.model.BytesPreview;
import java.time.Instant;
import java.util.List;

/**
 * A command as the state machine receives it.
 *
 * <p><em>Agreed time</em> is a clock that all replicas derive from the leaders' timestamps in the log. <b>It is not a
 * time of day.</b> It starts near zero at the cluster's first start. Use it for durations, such as the term of a lease.
 * For a date, use the <em>commit time</em>. See {@code docs/groups/commit-time.md}.
 *
 * <p>The state machine sees agreed time advance only with commands. A query can therefore show a lease that has
 * expired in the meantime. Use a command for any decision that depends on expiry.
 *
 * <p>Agreed time stops while there is no leader, and can fall behind when the leader changes. It loses under a second
 * in a planned transfer, and up to a minute after a crash or a full restart. Idle groups can lose more.
 *
 * @param position the place in the log. Positions are unique and ordered, so they can serve as fencing tokens. See
 *     {@link #position()} for the command of a transaction
 * @param agreedTimeMillis the leader's timestamp in milliseconds. It is the same on every replica. It never decreases,
 *     except between hash slots for the command of a transaction. See {@code CheckContext}
 * @param session the session that submitted the command
 * @param command the submitted bytes. The state machine owns the array
 * @param events for a reader, the events that {@code apply} has {@linkplain #emit emitted} for this command, in order.
 *     During {@code apply}, the events so far; {@code clear()} withdraws them
 * @param commitTime a time of day in whole microseconds. It is the same on every replica, rises from slot to slot, and
 *     is higher for an effect than for its cause. It is {@link Instant#EPOCH} in the slots from before
 *     {@code commitTime(true)} was set on the builder
 */
@SuppressWarnings("ArrayRecordComponent") // Entries are not compared.
public record Entry(
        Position position,
        long agreedTimeMillis,
        SessionId session,
        byte[] command,
        List<byte[]> events,
        Instant commitTime) {

    /** Maximum size of all events of one command: 4 MiB. Each event counts four bytes more than its length. */
    public static final int EVENT_BYTES_MAX = EmittedEvents.BYTES_MAX;

    /** Creates an entry without a commit time. */
    public Entry(Position position, long agreedTimeMillis, SessionId session, byte[] command, List<byte[]> events) {
        this(position, agreedTimeMillis, session, command, events, Instant.EPOCH);
    }

    /** Creates an entry that accepts events, for example to test a state machine without a node. */
    public Entry(Position position, long agreedTimeMillis, SessionId session, byte[] command) {
        this(position, agreedTimeMillis, session, command, new EmittedEvents());
    }

    /**
     * Returns the place in the log.
     *
     * <p>There is one exception, for a transaction that {@code TypedStateMachine.tryInOrder} has checked. If its
     * commands would refuse their real positions or session, they keep those of their check. Such a position is unique
     * and rises only within the hash slots of those commands. Readers of the log get the real one.
     */
    @Override
    public Position position() {
        EmittedEvents.markOriginShown(events);
        return position;
    }

    /** Returns the session that submitted the command. The exception of {@link #position()} applies here too. */
    @Override
    public SessionId session() {
        EmittedEvents.markOriginShown(events);
        return session;
    }

    /** Returns a copy with another commit time, for example to test a state machine. It shares the events. */
    public Entry withCommitTime(Instant time) {
        return new Entry(position, agreedTimeMillis, session, command, events, time);
    }

    /**
     * During {@code apply}, returns the <em>agreed release</em>: a {@code StateMachine.release()} that every member
     * has, according to the log. It is the same on every replica, also when a restart applies the entry again. So a
     * command can change its behaviour at one position on all replicas:
     *
     * <pre>{@code
     * long fee = entry.agreedRelease() >= 2 ? roundedFee(amount) : truncatedFee(amount);
     * }</pre>
     *
     * <p>It begins at 1, also for a state machine of release 0, and never falls. It rises just before the first command
     * that needs a later release, or when an operator confirms one. The builder's {@code automaticReleaseMax} selects
     * another moment. Keep the old branch while a log or a backup has entries from before the rise. Each new cluster
     * or group begins with such entries.
     *
     * <p>The command of a transaction gets the release of its check. Other hash slots may have seen a higher one by
     * then. See {@code CheckContext}.
     *
     * @return 1 or more; always 1 if the entry comes from a reader
     */
    public int agreedRelease() {
        return EmittedEvents.agreedReleaseOf(events);
    }

    /**
     * Returns a copy with another {@link #agreedRelease}, to test a state machine without a node. The copy has its own
     * events and messages, and begins with none.
     *
     * @throws IllegalArgumentException if the release is below 1
     */
    public Entry withAgreedRelease(int release) {
        if (release < 1) {
            throw new IllegalArgumentException("release: " + release + " is below 1");
        }
        return new Entry(position(), agreedTimeMillis, session(), command, EmittedEvents.at(release), commitTime);
    }

    /**
     * Adds an event, which readers of the log get with this entry. Call it during {@code apply}. Events must be as
     * deterministic as results. The method copies the array. To pass another entry to an inner state machine, give it
     * the same {@link #events} and {@link #commitTime}.
     *
     * <p>If {@code apply} does not catch the refusal of an oversized event, the command has no effect, and its
     * submitter gets a {@code CommandTooLargeException}. {@code SqliteStateMachine} treats it as an error of the data.
     * {@code ValueMachine} and {@code RocksStateMachine} undo the command. With any other machine, each node
     * replays the log since its last snapshot. If the machine has no snapshots, the node stops, and needs a restart.
     *
     * <p>Until all members run version 0.7, your own machine keeps the command's earlier changes and events instead.
     * The submitter then gets an {@code UnknownOutcomeException}.
     *
     * @throws IllegalArgumentException beyond {@link #EVENT_BYTES_MAX}, on every replica alike
     * @throws IllegalStateException after {@code apply} has returned
     * @throws UnsupportedOperationException if the entry comes from a reader
     */
    public void emit(byte[] event) {
        events.add(event);
    }

    /**
     * Sends a command to a key or a group. Call it during {@code apply}, as deterministically as {@link #emit}. The
     * command takes effect there exactly once, later, and also if hosts crash meanwhile. Messages from one hash slot to
     * another keep their order, and so do those between two groups. In a cluster with one log, they return to that log.
     *
     * <p>The target's {@code validate} and {@code check} can refuse a message. See {@link GroupMessage#ifRefused}.
     * Messages count against {@link #EVENT_BYTES_MAX}, and {@code events().clear()} withdraws them too.
     *
     * @throws IllegalArgumentException beyond that limit or {@link GroupMessage#BYTES_MAX}, with the effects that
     *     {@link #emit} describes
     * @throws IllegalStateException after {@code apply} has returned
     * @throws UnsupportedOperationException if the entry comes from a reader
     */
    public void send(GroupMessage message) {
        if (!(events instanceof EmittedEvents emitted)) {
            throw new UnsupportedOperationException("only an entry that apply handles can send messages");
        }
        emitted.send(message);
    }

    /** During {@code apply}, returns the messages that were {@linkplain #send sent} so far. Readers get none. */
    public List<GroupMessage> messages() {
        return events instanceof EmittedEvents emitted ? emitted.messages() : List.of();
    }

    @Override
    public String toString() {
        return "Entry[position=" + position() + ", agreedTimeMillis=" + agreedTimeMillis + ", session=" + session
                + ", command=" + BytesPreview.of(command) + (events.isEmpty() ? "" : ", events=" + events.size())
                + (commitTime.equals(Instant.EPOCH) ? "" : ", commitTime=" + commitTime) + "]";
    }
}
