// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.model.Entry;
import java.io.DataInput;
import java.io.IOException;
import java.util.OptionalLong;

/**
 * The deterministic state of the application. Every node applies the same commands to its own instance.
 *
 * <p><b>Threads.</b> The node makes one call at a time, in slot order, so the state needs no lock. The exceptions are
 * {@link #validate} and {@link Snapshot#writeTo}, which run concurrently with other calls.
 *
 * <p><b>Determinism.</b> The same entries must lead to the same state and results on every node. Do not use a clock,
 * random numbers, hash order or the environment.
 *
 * <p><b>Time.</b> {@link Entry#agreedTimeMillis()} measures durations, such as the term of a lease. It is not a time of
 * day. If the state needs a date, the client puts the date into the command. The state machine sees agreed time advance
 * only with commands, so a {@link #query} can show a lease that has expired.
 *
 * <p><b>Restart.</b> The state lives in memory. After a restart, the node restores its newest snapshot and applies the
 * rest of the log. Without a snapshot, it applies the whole log to a new instance. See {@link #release} for upgrades.
 *
 * <p><b>Exceptions.</b> {@link #apply} must not throw. Return a business failure as data in the result.
 *
 * <table>
 *   <caption>Effect of an exception</caption>
 *   <tr><th>Thrown by</th><th>Effect</th></tr>
 *   <tr><td>{@link #validate}</td><td>The node refuses the command.</td></tr>
 *   <tr><td>{@link #apply}</td><td>Every node stops at this command, and again after a restart.</td></tr>
 *   <tr><td>{@link #query}</td><td>The read fails, and the node continues.</td></tr>
 *   <tr><td>{@link #digest}</td><td>The node logs it and skips this comparison of digests.</td></tr>
 *   <tr><td>{@link #snapshot}, {@link Snapshot#writeTo}</td><td>The node logs it and keeps its log.</td></tr>
 *   <tr><td>{@link #restore}</td><td>The node stops, or does not start.</td></tr>
 * </table>
 */
@FunctionalInterface
public interface StateMachine {

    /**
     * Applies one command. Must not throw, even for a malformed command.
     *
     * @param entry the command with its position, its agreed time and its session; its bytes belong to the callee
     * @return the result, which belongs to the library from now on; empty for none, never null. It reaches the caller
     *     of {@code submit} on the node that submitted the command, and nobody else
     */
    byte[] apply(Entry entry);

    /**
     * Checks the form of a command before it enters the log. The default accepts every command.
     *
     * <p>Only the node that receives the command calls this method. Any thread may call it, concurrently with all other
     * methods. It must be fast, and must not read or change the state.
     *
     * @param command the bytes that {@link #apply} would get; do not change or keep them
     * @throws RuntimeException to refuse the command, which then has no effect
     */
    default void validate(byte[] command) {}

    /**
     * Returns the release of this state machine. Raise it when results or digests change, because members compare them
     * only within one release. The node asks once, at its start.
     *
     * <p>A state machine without a {@link #digest} is compared by its results. If a majority of the voters has other
     * results, a node with a release above 0 stops. With release 0, it reports the difference and continues.
     *
     * <p>A new release must follow these rules:
     *
     * <ol>
     *   <li>Old commands lead to the same state, because a restart applies them again. Their results may change.
     *   <li>A new effect needs a new command, or a switch in the state that a command sets. Send that command when all
     *       nodes run the new release.
     *   <li>{@link #restore} reads the snapshots of the previous release. {@link #snapshot} writes the previous format
     *       until all nodes are upgraded, because a slow node may fetch a snapshot.
     * </ol>
     *
     * @return 0 or more; the default is 0
     */
    default int release() {
        return 0;
    }

    /**
     * Whether {@link #apply} and {@link #digest} take a few tens of microseconds at most, whatever the command and whatever the
     * state, and wait for nothing: no lock, no disk, no network, no walk through all of the state. Then the node also calls them on
     * the thread that found the command chosen, a transport's event loop most of the time, which saves two hand-overs between
     * threads for each command. Queries, captures and restores stay on the thread of the node. What is chained to results without
     * an executor of its own runs on those threads, too.
     *
     * <p>An {@code apply} that takes long there holds up this node's heartbeats, and may cost it the leadership. A machine that is
     * caught taking many milliseconds is called on the thread of the node until it has been quick for a while, with a warning.
     * Asked once, at the start.
     *
     * @return false, as this default does, unless it is sure
     */
    default boolean appliesQuickly() {
        return false;
    }

    /**
     * Returns a hash of the whole state. Members of the same {@link #release} compare it every 256 slots, and when a
     * node has started. A node stops if a majority of the voters agrees on another digest.
     *
     * <p>No command is applied during the call, so update the hash as the state changes.
     *
     * @return the same value for the same state; empty, the default, if the state machine keeps no hash
     */
    default OptionalLong digest() {
        return OptionalLong.empty();
    }

    /**
     * Captures the state as it is now; it is written later, on another thread, while {@link #apply} goes on. Keep it cheap:
     * nothing is applied while it runs.
     *
     * <p>A machine without snapshots works, but its log is never trimmed, is applied from its start after each restart, and
     * no member can be brought up from another one's state; the node says so once in its log.
     *
     * @throws UnsupportedOperationException as this default does, if the machine takes no snapshots
     */
    default Snapshot snapshot() {
        throw new UnsupportedOperationException(getClass().getName() + " takes no snapshots");
    }

    /**
     * Replaces the whole state by one that {@link Snapshot#writeTo} wrote: nothing of what was there before may be left, for
     * the state that this is called on may be of any age. Never beside {@link #apply}.
     *
     * @throws IOException if the input is not what was written. The node stops then: it has no state to go on with
     */
    default void restore(DataInput in) throws IOException {
        throw new UnsupportedOperationException(getClass().getName() + " takes no snapshots");
    }

    /**
     * Answers a question about the state, without changing it: what {@link PaxosNode#query} and remote clients read.
     * Between slots: nothing is applied while it runs.
     *
     * @param query the question; it belongs to the callee
     * @return the answer, which belongs to the library from now on; never null
     * @throws RuntimeException passed on to whoever asked; the node goes on
     * @throws UnsupportedOperationException as this default does, if the machine answers none
     */
    default byte[] query(byte[] query) {
        throw new UnsupportedOperationException(getClass().getName() + " answers no queries");
    }
}
