// SPDX-License-Identifier: Apache-2.0
package io.paxos.protocol;

import io.paxos.model.Batch;
import io.paxos.model.Command;
import io.paxos.model.MembershipCommands;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * The leader's queue of commands that wait for a slot. It is bounded in bytes and drops duplicates of commands that
 * this leader has already accepted.
 */
final class PendingCommands {

    private final ProtocolLimits limits;
    private final ArrayDeque<Command> queue = new ArrayDeque<>();
    private final DuplicateFilter duplicates = new DuplicateFilter();
    private long bytes;

    PendingCommands(ProtocolLimits limits) {
        this.limits = limits;
    }

    /**
     * Queues the commands that fit, skipping duplicates. Consecutive commands of one session are accepted or refused
     * together. After a refusal, the session's remaining commands in the list are refused too.
     *
     * @return the first refused command of each session; empty if all were accepted
     */
    List<Command> offer(List<Command> commands) {
        List<Command> refused = new ArrayList<>(0);
        int from = 0;
        while (from < commands.size()) {
            Command first = commands.get(from);
            int to = from + 1;
            while (to < commands.size() && isOfSameSession(first, commands.get(to))) {
                to++;
            }
            if (isRefused(first, refused) || !offerRun(commands.subList(from, to))) {
                noteRefused(first, refused);
            }
            from = to;
        }
        return refused;
    }

    private static boolean isOfSameSession(Command one, Command other) {
        return one.boot() == other.boot() && one.session().equals(other.session());
    }

    private static boolean isRefused(Command first, List<Command> refused) {
        for (Command each : refused) {
            if (isOfSameSession(each, first)) {
                return true;
            }
        }
        return false;
    }

    private static void noteRefused(Command first, List<Command> refused) {
        if (!isRefused(first, refused)) {
            refused.add(first);
        }
    }

    private boolean offerRun(List<Command> run) {
        int leadingDuplicates = 0;
        while (leadingDuplicates < run.size() && duplicates.contains(run.get(leadingDuplicates))) {
            leadingDuplicates++;
        }
        // Skip only the duplicates at the front. If a session resends from an earlier command, the commands after that
        // one must be queued again too. DuplicateFilter has an example.
        List<Command> toQueue = run.subList(leadingDuplicates, run.size());
        long addedBytes = 0;
        for (Command command : toQueue) {
            if (command.encodedLength() + Batch.HEADER_BYTES > limits.batchBytesMax()) {
                return false;
            }
            if (MembershipCommands.includes(command.kind())) {
                return false; // only the leader itself creates these commands
            }
            addedBytes += command.encodedLength();
        }
        if (bytes + addedBytes > limits.pendingBytesMax()) {
            return false;
        }
        toQueue.forEach(duplicates::add);
        queue.addAll(toQueue);
        bytes += addedBytes;
        return true;
    }

    boolean isEmpty() {
        return queue.isEmpty();
    }

    long bytes() {
        return bytes;
    }

    /** Removes and returns as many commands as fit into one batch. */
    List<Command> takeBatch() {
        List<Command> batch = new ArrayList<>();
        int batchBytes = Batch.HEADER_BYTES;
        Command next = queue.peek();
        while (next != null
                && batch.size() < limits.batchCommandsMax()
                && batchBytes + next.encodedLength() <= limits.batchBytesMax()) {
            batch.add(queue.remove());
            batchBytes += next.encodedLength();
            bytes -= next.encodedLength();
            next = queue.peek();
        }
        return batch;
    }

    /**
     * Lets retries of already proposed commands into the queue again. Called when the ballot changes, because proposals
     * of the old ballot may never be chosen. Queued commands stay.
     */
    void forgetProposed() {
        duplicates.clear();
        queue.forEach(duplicates::add);
    }

    void clear() {
        queue.clear();
        duplicates.clear();
        bytes = 0;
    }
}
