// SPDX-License-Identifier: Apache-2.0
package io.paxos.transaction;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Commands for several keys or groups, of which all take effect exactly once, or none. Transactions, commands and
 * linearizable reads are strictly serializable together. Thread-safe. Only the library implements this interface.
 *
 * <pre>{@code
 * TransactionOutcome outcome = host.transaction().add(withdraw("ann", 5)).add(deposit("bob", 5)).commit().join();
 * }</pre>
 *
 * <p>The groups finish a transaction by themselves, so its caller may crash at any time. Later commands of the caller
 * can overtake a transaction, unless the caller waits for its outcome.
 *
 * <table>
 *   <caption>What waits for a lock</caption>
 *   <tr><th>Request</th><th>Behaviour</th></tr>
 *   <tr><td>Another transaction</td>
 *       <td>Waits in a queue for up to 2 s, and is then repeated ahead of younger ones. A lock older than 2 s has no
 *       queue, so any transaction may follow it. There is no deadlock. With more than 16 groups, a transaction is
 *       repeated at once, and after three attempts the oldest goes first</td></tr>
 *   <tr><td>A command of {@code forKey}, or one that is routed by its keys</td>
 *       <td>Waits, and so do the sender's later such commands for that hash slot. If one pipeline meets more than 64
 *       locked hash slots of a group at once, the next row applies</td></tr>
 *   <tr><td>A command for a numbered group, or for a local replica</td>
 *       <td>Waits, and so do the later commands of its host or client for that group. A {@code ReplicatedLog}
 *       promises the order of the calls, so none may overtake. Use {@code forKey} to let other keys continue</td></tr>
 *   <tr><td>A command, at a lock older than 2 s</td>
 *       <td>Is refused as {@code OVERLOADED}, and the later ones continue</td></tr>
 *   <tr><td>A message or a split</td><td>Waits, and so do later messages from the same group</td></tr>
 *   <tr><td>A linearizable or leased read</td><td>Waits. Its function may run several times</td></tr>
 * </table>
 *
 * <p>A command or read without keys waits until its group has no lock, and stops new transactions there meanwhile. So
 * call {@code HostedGroup.requireKeys} in a direct read.
 *
 * <p>The {@code add} methods copy their arrays, and return this object. They throw {@link IllegalStateException} after
 * the first {@link #commit}.
 */
public interface Transaction {
    /** Maximum number of commands. Together they must also fit into the size limit of one command. */
    int COMMANDS_MAX = 16_384;

    /**
     * Adds a command for the group that owns its keys.
     *
     * @throws IllegalArgumentException if it has no keys, or keys of different hash slots
     */
    Transaction add(byte[] command);

    /** Adds a command for the group that owns the key. */
    Transaction add(byte[] key, byte[] command);

    /** Adds a command for this group. Without keys, it locks the whole group. */
    Transaction add(int group, byte[] command);

    /**
     * Declares the release that a command needs. Call it before adding the command, and do not change the array.
     * {@code Codecs.withReleases} calls this method, so a wrapper must forward it.
     */
    default void requireRelease(byte[] command, int release) {}

    /** Like {@link #commit(Duration)}, with the default timeout of commands. */
    CompletableFuture<TransactionOutcome> commit();

    /**
     * Runs the transaction, and repeats it after conflicts until the timeout. The future never fails.
     *
     * <p>A further call never makes the commands take effect again. After {@link TransactionOutcome.Unknown}, it
     * continues to wait for the outcome. After {@link TransactionOutcome.Refused}, it tries again. Otherwise it returns
     * the same outcome.
     *
     * @throws IllegalArgumentException if the timeout is not between 1 ms and one day
     */
    CompletableFuture<TransactionOutcome> commit(Duration timeout);
}
