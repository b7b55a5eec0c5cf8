// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A state machine that keeps its state in its own <em>store</em> on disk, such as RocksDB or SQLite. The state can
 * exceed the heap, and a restart does not read it. Pass the machine to {@link NodeBuilder#stateMachine}.
 * {@code SqliteStateMachine} and {@code RocksStateMachine} implement this interface.
 *
 * <p><b>Transactions.</b> {@link #apply} writes into an open transaction, and sees earlier writes. The node calls
 * {@link #commit} after each batch of commands. The commit also stores the node's <em>metadata</em>: its position, its
 * sessions and their results. So no crash can separate them from the state. Batches differ between nodes, and must not
 * affect results. {@link #query} runs between batches.
 *
 * <p><b>Crashes.</b> After a crash or a power loss, {@link #open} must find the state and the metadata of one commit.
 * That commit must not precede the last {@link #flush}. The node applies the later commands again.
 *
 * <p><b>Threads.</b> {@link #flush} and {@link #checkpoint} run on the snapshot thread, one at a time, while
 * {@link #apply} and {@link #commit} continue. No other call overlaps {@link #open} or {@link #close}, except
 * {@link #validate} and {@link #requiredRelease}.
 *
 * <p><b>Exceptions.</b> Throw a storage error, also from {@link #apply}, and never return it as a result. It stops only
 * this node, which commits nothing more and deletes nothing. A failed {@link #checkpoint} or {@link #query} does not
 * stop the node.
 *
 * <p><b>Errors that the node survives.</b> Some stores roll back their transaction by themselves after an error, even
 * in a read. The node continues after a failed {@link #query} or {@link #digest}, and after an error that
 * {@link #apply} catches. Such an error must leave the transaction usable, or fail the next {@link #commit}. No write
 * may ever commit without the metadata. So give queries their own connection.
 *
 * <p><b>Errors of the data</b> are equal on all nodes, such as a violated constraint, an overflow or a malformed value.
 * Undo the command's writes, and return a result. An exception would stop every node, until an operator corrects the
 * code or {@linkplain PaxosNode#skipCommand skips the command}.
 *
 * <p><b>Other writers.</b> Only this object may change the store. Lock it, or detect a foreign write and fail every
 * later call, also after a restart. A stored {@link #digest} does not reveal such a write.
 *
 * <p><b>Inherited methods.</b> The node never calls {@link #snapshot}, and ignores {@link #appliesQuickly}.
 * {@link #restore} is optional. It imports the snapshot of a member that holds its state in memory, into the open
 * transaction of an empty store. It should commit a large state in steps, because the node discards the store after a
 * crash during the import. A {@link #digest} must include the open transaction, and be stored with it.
 *
 * <p><b>Copies and results.</b> The node calls {@link #checkpoint} only for {@link PaxosNode#snapshot}, or for a member
 * that no log can serve. A commit keeps at most 32 MiB of results. A retry of a command whose result was not kept gets
 * {@link Outcome.DoneResultGone}.
 */
public interface DiskStateMachine extends StateMachine {
    /**
     * Opens the store in the directory, or creates an empty one there. Loads all fields of this object from it, because
     * the node also calls this method after {@link #close}, with another store.
     *
     * @param directory exists, and belongs to the store alone. It is empty, or holds the files of an earlier run or of
     *     a {@link #checkpoint}. The node renames the directory while the store is closed
     * @throws Exception if the store cannot be opened. Release its resources first, because no {@link #close} follows
     */
    void open(Path directory) throws Exception;

    /**
     * Commits the open transaction and the metadata atomically, and begins the next transaction. Needs no fsync.
     *
     * @param metadata the values to store under their keys; an empty array deletes its key. Keys can be negative. A
     *     value has at most a few MiB, plus one slot's results and events. Do not change the arrays or keep the map
     */
    void commit(Map<Long, byte[]> metadata) throws Exception;

    /** Returns the value that {@link #commit} has last stored under the key, or null. */
    byte @Nullable [] metadata(long key) throws Exception;

    /** Makes all earlier commits durable. The node calls this rarely, and then trims its log. */
    void flush() throws Exception;

    /**
     * Copies the store for another member or a backup. The copy holds the state and the metadata of one commit, which
     * must not precede this call. Hard links are fine if the linked files never change.
     *
     * <p>Verify the store's checksums, if it has any. The node cannot see damage within the files, and would pass it on
     * to other members and to backups.
     *
     * @param emptyDirectory exists, on the file system of the store. Receives regular files and subdirectories that
     *     {@link #open} accepts. The node deletes them later
     */
    void checkpoint(Path emptyDirectory) throws Exception;

    /** Discards the open transaction, and closes the files. Commits that were not flushed may be lost. */
    void close() throws Exception;
}
