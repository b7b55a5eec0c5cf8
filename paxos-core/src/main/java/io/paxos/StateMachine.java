// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.model.Entry;
import java.io.DataInput;
import java.io.IOException;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The deterministic state of the application. Every node applies the same commands to its own instance.
 *
 * <p><b>Threads.</b> The node makes one call at a time, in slot order, so the state needs no lock. The exceptions are
 * {@link #validate}, {@link #prepareRestore} and the methods of {@link Snapshot}, which run concurrently with other
 * calls.
 *
 * <p><b>Determinism.</b> The same entries must lead to the same state and results on every node. Do not use a clock,
 * random numbers, hash order or the environment.
 *
 * <p><b>Time.</b> {@link Entry#agreedTimeMillis()} measures durations, such as the term of a lease. It is not a time of
 * day. The state machine sees this clock advance only with commands, so a {@link #query} can show a lease that has
 * expired. If the state needs a date, turn on {@link NodeBuilder#commitTime} and use {@link Entry#commitTime()}.
 *
 * <p><b>Restart.</b> A {@link DiskStateMachine} keeps its state on disk. Otherwise the state lives in memory. After a
 * restart, the node restores its newest snapshot and applies the
 * remaining log. Without a snapshot, it applies the whole log to a new instance. See {@link #release} for upgrades.
 *
 * <p><b>Exceptions.</b> {@link #apply} must not throw. Return a business failure as data in the result.
 * <table>
 *   <caption>Effect of an exception</caption>
 *   <tr><th>Thrown by</th><th>Effect</th></tr>
 *   <tr><td>{@link #validate}</td><td>The node refuses the command.</td></tr>
 *   <tr><td>{@link #apply}</td><td>Every node stops serving, until you correct the code or
 *       {@linkplain PaxosNode#skipCommand skip the command}. See {@link NodeBuilder#onFailedCommand}. A
 *       {@link io.paxos.typed.ValueMachine} and the bundled stores undo the command instead, and only its sender gets
 *       an exception. An {@linkplain Entry#emit oversized event} costs only its command, if the machine has
 *       snapshots or a store.</td></tr>
 *   <tr><td>{@link #query}</td><td>The read fails, and the node continues.</td></tr>
 *   <tr><td>{@link #digest}</td><td>The node logs it and skips this comparison of digests.</td></tr>
 *   <tr><td>{@link #snapshot}, {@link Snapshot#writeTo}</td><td>The node logs it and keeps its log.</td></tr>
 *   <tr><td>{@link Snapshot#releaseCapture}</td><td>The node logs it and continues.</td></tr>
 *   <tr><td>{@link #restore}</td><td>The node stops, or does not start.</td></tr>
 *   <tr><td>{@link #prepareRestore}</td><td>The node logs it and calls {@link #restore}.</td></tr>
 * </table>
 */
@FunctionalInterface
public interface StateMachine {
    /**
     * Makes the cluster a plain durable log, which {@link LogReader} reads. Results are empty, and {@link Outcome.Done}
     * holds the position. Set it on every member, with {@link NodeBuilder#logRetainedBytes} or
     * {@link NodeBuilder#logRetainedAge}. A new member fetches the retained log, and a backup contains it.
     */
    StateMachine NONE = new StateMachine() {
        @Override
        public byte[] apply(Entry entry) {
            return new byte[0];
        }

        @Override
        public boolean appliesQuickly() {
            return true;
        }

        @Override
        public Snapshot snapshot() {
            return out -> {};
        }

        @Override
        public void restore(DataInput in) {}

        @Override
        public byte[] query(byte[] query) {
            throw new UnsupportedOperationException("StateMachine.NONE answers no queries; read the log instead");
        }
    };

    /**
     * Applies one command. Must not throw, even for a malformed command.
     *
     * @param entry the command with its position, its agreed time and its session; its bytes belong to the callee.
     *     {@link Entry#emit} adds events for the readers of the log
     * @return the result for the command's submitter; may be empty, but not null. The library takes ownership of it
     */
    byte[] apply(Entry entry);

    /**
     * Checks the form of a command before it enters the log. The default accepts every command.
     *
     * <p>Only the node that receives the command calls this method. Any thread may call it, concurrently with all other
     * methods. It must be fast, and must not read or change the state.
     *
     * <p>If it does not return for ten seconds, the health reports that. The log of a host then gives up the command.
     *
     * @param command the bytes that {@link #apply} would get; do not change or keep them
     * @throws RuntimeException to refuse the command, which then has no effect
     */
    default void validate(byte[] command) {}

    /**
     * Returns the version number of this state machine's behaviour. Raise it when results or digests change, because
     * members compare them only within one release. The node asks once, at its start.
     *
     * <p>If the state machine has no {@link #digest}, members compare the results of {@link #apply} instead. If a
     * majority of the voters has other results, a node with a release above 0 stops. With release 0, it reports the
     * difference, but stays ready and answers reads, because an undeclared upgrade looks the same. New applications
     * should therefore begin with release 1.
     *
     * <p>A new release must reach the same state from old commands, and read old snapshots. See
     * {@code docs/one-log/changing.md} for the rules.
     *
     * @return 0 or more; the default is 0
     */
    default int release() {
        return 0;
    }

    /**
     * Returns the lowest {@link #release} that can apply a valid command. The node refuses the command until every
     * member has reported that release, because an older member would stop or diverge at it. That includes the parts
     * of a transaction. A message waits instead. The refusal is transient, and has a
     * {@link InvalidCommandException#missingRelease}.
     *
     * <p>The first such command raises the {@linkplain Entry#agreedRelease agreed release}, unless
     * {@link NodeBuilder#automaticReleaseMax} holds it back. Older code is refused from then on.
     *
     * <p>A member that is down counts with its last report, also after a restart of this node. If it has never
     * reported, it counts as release 1 if this node has a later one, and otherwise as release 0.
     *
     * <p>The rules of {@link #validate} hold for this method too. The node calls it only until it knows that no member
     * is older. A host also calls it for the commands that it passes to other hosts.
     *
     * @return 0, the default, if every release can apply the command
     */
    default int requiredRelease(byte[] command) {
        return 0;
    }

    /**
     * Declares that {@link #apply} and {@link #digest} take at most a few tens of microseconds, for any command and
     * state. They must not wait for a lock, a disk or the network, or scan the whole state. The node asks once, at its
     * start.
     *
     * <p>If true, the node may call both methods on the thread that learns of the chosen command, usually a transport's
     * event loop. This saves two thread switches per command. Stages that are chained to results without an executor
     * can then run there too. Queries, snapshot captures and restores stay on the node's apply thread.
     *
     * <p>A slow call on that thread delays heartbeats and can cost the node its leadership. If calls take many
     * milliseconds, the node logs a warning and uses its apply thread until they are consistently fast again.
     *
     * @return true only if these limits always hold; the default is false
     */
    default boolean appliesQuickly() {
        return false;
    }

    /**
     * Returns a hash of the whole state. Members of the same {@link #release} compare it every 256 slots, when a
     * node has started, and at least every 30 seconds while commands arrive. A node stops if a majority of the voters
     * agrees on another digest. If no majority agrees, only the nodes with one of the digests keep serving.
     *
     * <p>No command is applied during the call, so update the hash as the state changes.
     *
     * @return the same value for the same state; empty, the default, if the state machine keeps no hash
     */
    default OptionalLong digest() {
        return OptionalLong.empty();
    }

    /**
     * Captures the current state. Another thread writes it later, while {@link #apply} continues. No command is applied
     * during this call, so keep it fast.
     *
     * <p>Snapshots are optional. Without them the log is never trimmed, every restart replays all of it, and members
     * can catch up only from the log. The node logs this once. A node without snapshots also needs a restart to undo a
     * command with {@linkplain Entry#emit oversized events}. Each start takes one snapshot of the initial state.
     *
     * <p>Without a {@link #digest}, the members of one log also compare the written bytes, about every 30 seconds while
     * commands arrive. A node that a majority contradicts answers nothing from its state, so write equal states as
     * equal bytes. The node also takes a snapshot after each restore. If that has other bytes than the restored one, a
     * difference is only reported. The node never holds two captures for these purposes at once.
     *
     * @throws UnsupportedOperationException if the state machine does not support snapshots, which is the default
     */
    default Snapshot snapshot() {
        throw new UnsupportedOperationException(getClass().getName() + " takes no snapshots");
    }

    /**
     * Like {@link #snapshot()}, for a state machine that changes its format. The node calls only this method, and the
     * default calls the other one. A state machine that wraps another one must pass this call on.
     *
     * <p>Write the new format only from the release that introduced it. No older member reads the snapshot then.
     * {@link #restore} must read both formats.
     *
     * @param agreedRelease the {@linkplain Entry#agreedRelease agreed release} of the captured state
     */
    default Snapshot snapshot(int agreedRelease) {
        return snapshot();
    }

    /**
     * Replaces the whole state with the output of {@link Snapshot#writeTo}. Discard all previous state, because the
     * node also calls this on an instance that has applied commands. Never runs concurrently with {@link #apply}.
     *
     * @throws IOException if the input is malformed. The node then stops, because it has no valid state
     */
    default void restore(DataInput in) throws IOException {
        throw new UnsupportedOperationException(getClass().getName() + " takes no snapshots");
    }

    /**
     * Builds a new state from a snapshot that is still arriving from another member. The transfer and the restore then
     * overlap, which shortens the join of a large state. Optional: without it, the node calls {@link #restore} after
     * the transfer. A start always uses {@link #restore}.
     *
     * <pre>{@code
     * public Optional<Runnable> prepareRestore(DataInput in) throws IOException {
     *     TreeMap<String, Long> next = readBalances(in);
     *     return Optional.of(() -> balances = next);
     * }
     * }</pre>
     *
     * <p>A separate thread calls this method, concurrently with all methods, including itself. So it must not read or
     * change the current state. Reads of the input block until their bytes arrive. If the transfer ends early, they
     * throw an exception, which this method should pass on.
     *
     * <p>The node runs the returned action instead of {@link #restore}, when the whole snapshot is verified and
     * durable. It drops the action if the transfer fails, so the new state must hold no resource except memory. The
     * heap needs space for both states. The node never calls this method on a {@link DiskStateMachine}. A host calls it
     * for at most two replicas at once.
     *
     * <p>If this method throws, the node calls {@link #restore} after the transfer. If it blocks, the installation
     * waits for it. If the returned action throws, the node stops, as after an exception from {@link #apply}.
     *
     * @param in the output of {@link Snapshot#writeTo}; read all of it
     * @return a fast action that replaces the whole state with the new one; or empty, the default
     */
    default Optional<Runnable> prepareRestore(DataInput in) throws IOException {
        return Optional.empty();
    }

    /**
     * Answers a query from {@link PaxosNode#query} or a remote client, without changing the state. Runs between slots,
     * so no command is applied during the call.
     *
     * @param query the encoded query, which belongs to the callee
     * @return the answer, never null. The library takes ownership of it
     * @throws RuntimeException to fail this read; the node continues
     * @throws UnsupportedOperationException if the state machine does not support queries, which is the default
     */
    default byte[] query(byte[] query) {
        throw new UnsupportedOperationException(getClass().getName() + " answers no queries");
    }

    /**
     * Estimates the heap in bytes that a snapshot of the present state needs. The default is 0, which means unknown. If
     * the result exceeds the heap, the node's health warns, and the node takes only the snapshots that it must. Any
     * thread may call this method, and it must neither block nor throw.
     */
    default long snapshotHeapBytes() {
        return 0;
    }
}
