// SPDX-License-Identifier: Apache-2.0
package io.paxos.protocol;

import io.paxos.model.Batch;
import io.paxos.model.Command;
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
        int known = 0;
        while (known < run.size() && duplicates.contains(run.get(known))) {
            known++;
        }
        // Skip only leading duplicates. A new command may start a new run, so its successors must be queued again.
        List<Command> fresh = run.subList(known, run.size());
        long more = 0;
        for (Command command : fresh) {
            if (command.encodedLength() + Batch.HEADER_BYTES > limits.batchBytesMax()) {
                return false;
            }
            more += command.encodedLength();
        }
        if (bytes + more > limits.pendingBytesMax()) {
            return false;
        }
        fresh.forEach(duplicates::add);
        queue.addAll(fresh);
        bytes += more;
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

    /** Forgets proposed commands at a new ballot, because they may have lost their slots. Queued commands stay. */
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
