// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static io.paxos.internal.base.Checks.checkIo;

import io.paxos.internal.journal.SegmentedJournal;
import io.paxos.internal.node.failure.FailureFile;
import io.paxos.internal.storage.FileStorage;
import io.paxos.model.Position;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * A command at which the state machine has thrown, has hung, or has ended the process. Decode {@link #commands} with
 * your codec to see it, and pass its position and checksum to {@link PaxosNode#skipCommand}. See
 * {@code docs/one-log/manual-skip.md}. Immutable.
 */
public final class FailedCommand {

    /** What a node does when {@link StateMachine#apply} throws. See {@link NodeBuilder#onFailedCommand}. */
    public enum Policy {
        /** The node stops at every exception, and applies the command again after a restart. */
        STOP,
        /**
         * The node keeps voting, but serves nothing until the command is skipped or the node restarts. It stops if a
         * majority of the voters has applied the command, because the fault is then local.
         */
        WAIT,
        /**
         * Like {@link #WAIT}, and the node skips the command itself unless that needs force. One such member skips for
         * all that wait. Each skip rebuilds the state, unless the state machine has undone the command.
         *
         * <p>The alert {@code PaxosCommandSkipped} and the logger {@code io.paxos.audit} report every skip.
         */
        SKIP
    }

    private final Position position;
    private final String checksum;
    private final List<byte[]> commands;
    private final String exception;
    private final boolean isPartOfTransaction;

    /** Creates a value with the results of the methods of the same names, for example for a fake node. */
    public FailedCommand(
            Position position, String checksum, List<byte[]> commands, String exception, boolean isPartOfTransaction) {
        this.position = position;
        this.checksum = checksum;
        this.commands = commands.stream().map(byte[]::clone).toList();
        this.exception = exception;
        this.isPartOfTransaction = isPartOfTransaction;
    }

    /**
     * Reads the last failure from the directory of a node or of a host's replica. The node may run or be stopped.
     *
     * @return empty if the state machine has not thrown, or the node has tried the command again since
     * @throws IOException if the directory holds no log, or the record is damaged
     */
    public static Optional<FailedCommand> readFrom(Path directory) throws IOException {
        var storage = new FileStorage(directory);
        checkIo(SegmentedJournal.isFormatted(storage), "directory " + directory + " holds no log of a node");
        return Optional.ofNullable(FailureFile.readFailureFrom(storage))
                .map(failure -> failure.describeWith(FailedCommand::new));
    }

    public Position position() {
        return position;
    }

    /** Returns eight hexadecimal digits, which are equal on all members. They confirm which command a skip means. */
    public String checksum() {
        return checksum;
    }

    /**
     * Returns a copy of the command's bytes. There are several commands only if
     * {@link TransactionalStateMachine#check} has thrown for a part of a transaction.
     */
    public List<byte[]> commands() {
        return commands.stream().map(byte[]::clone).toList();
    }

    /**
     * Returns the exception's class and message, with at most 200 characters. If the node has not called the state
     * machine, returns the reason for that.
     */
    public String exception() {
        return exception;
    }

    /** Returns whether the command belongs to a committed transaction. A skip then needs force, and breaks it. */
    public boolean isPartOfTransaction() {
        return isPartOfTransaction;
    }

    @Override
    public String toString() {
        return "position " + position() + ", checksum " + checksum() + ": " + exception();
    }
}
