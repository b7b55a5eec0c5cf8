// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol.proposer;

import io.paxos.internal.base.admission.CommandRules;
import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Command;
import io.paxos.internal.protocol.MessageSizes;
import io.paxos.internal.protocol.ProtocolLimits;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The leader's queue of commands that wait for a slot. It is bounded in bytes. Sessions are served in the order in
 * which their commands arrived. Within a session, a {@link SessionQueue} drops duplicates and restores the order.
 *
 * <p>The queue refuses a command only for a while, never for its size. Suppose B has a higher {@code batchBytesMax}
 * than the leader A. B has numbered its large command, so all its later ones wait for it. B cannot withdraw it,
 * because an earlier leader may have proposed it. So A gives it a slot of its own.
 */
public final class PendingCommands {

    private final ProtocolLimits limits;
    private final MessageSizes sizes;
    private final SessionQueues sessions = new SessionQueues();

    /** One entry for each queued command, in order of arrival. An entry yields the first command of its session. */
    private final ArrayDeque<SessionQueue> arrivals = new ArrayDeque<>(1);

    private long bytes;

    /** The size of the last admitted run that exceeds the whole queue, until the queue is within its limit again. */
    private long oversizeBytes;

    public PendingCommands(ProtocolLimits limits) {
        this(new MessageSizes(limits));
    }

    public PendingCommands(MessageSizes sizes) {
        this.limits = sizes.limits;
        this.sizes = sizes;
    }

    /**
     * Queues the commands that fit, skipping duplicates. Consecutive commands of one session are accepted or refused
     * together. After a refusal, the session's remaining commands in the list are refused too.
     *
     * @return the first refused command of each session; empty if all were accepted
     */
    public List<Command> offer(List<Command> commands) {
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

    /** Queues consecutive commands of one session. Returns false, and queues none, unless all new ones fit. */
    private boolean offerRun(List<Command> run) {
        SessionQueue queue = sessions.find(run.get(0));
        if (!fits(run, queue)) {
            return false;
        }
        for (int i = 0; i < run.size(); i++) {
            Command command = run.get(i);
            if (queue == null || queue.isReplacedBy(command)) {
                queue = sessions.create(command);
            }
            if (queue.add(command)) {
                arrivals.add(queue);
                bytes += command.encodedLength();
                sessions.onQueued();
            }
        }
        return true;
    }

    /** Whether the commands that may be new are valid and within the limit. */
    private boolean fits(List<Command> run, @Nullable SessionQueue current) {
        SessionQueue queue = current;
        long addedBytes = 0;
        for (int i = 0; i < run.size(); i++) {
            Command command = run.get(i);
            if (queue != null && queue.isReplacedBy(command)) {
                queue = null;
            }
            // After a new command, the proposed ones may have to be queued again. SessionQueue has an example.
            if (queue != null && (queue.isQueued(command) || (addedBytes == 0 && queue.isProposed(command)))) {
                continue;
            }
            if (!CommandRules.of(command.kind()).mayComeFrom(CommandRules.Sender.MEMBER)) {
                return false;
            }
            addedBytes += command.encodedLength();
        }
        return addedBytes == 0 || bytes + addedBytes <= limits.pendingBytesMax() || admitsOversize(addedBytes);
    }

    /** A member with higher limits can send more at once than the whole queue holds. One such run may wait. */
    private boolean admitsOversize(long runBytes) {
        boolean admits = runBytes > limits.pendingBytesMax() && bytes <= limits.pendingBytesMax();
        oversizeBytes = admits ? runBytes : oversizeBytes;
        return admits;
    }

    /** Returns by how much the queue may exceed its limit now. */
    public long oversizeBytes() {
        return oversizeBytes;
    }

    public boolean isEmpty() {
        return arrivals.isEmpty();
    }

    public long bytes() {
        return bytes;
    }

    /** Removes and returns the commands of one batch. It ends at its limits, or once it has {@code enoughBytes}. */
    List<Command> takeBatch(int enoughBytes) {
        List<Command> batch = new ArrayList<>();
        int batchBytes = Batch.HEADER_BYTES;
        while (!arrivals.isEmpty() && batch.size() < limits.batchCommandsMax() && batchBytes < enoughBytes) {
            Command next = arrivals.getFirst().first();
            if (!batch.isEmpty() && batchBytes + next.encodedLength() > sizes.batchBytes()) {
                break;
            }
            arrivals.removeFirst().removeFirst();
            batch.add(next);
            batchBytes += next.encodedLength();
            bytes -= next.encodedLength();
        }
        oversizeBytes = bytes > limits.pendingBytesMax() ? oversizeBytes : 0;
        return batch;
    }

    /**
     * Lets retries of already proposed commands into the queue again. Called when the ballot changes, because proposals
     * of the old ballot may never be chosen, and when the log has postponed a command. Queued commands stay.
     */
    void forgetProposed() {
        sessions.forgetProposed();
    }

    void clear() {
        arrivals.clear();
        sessions.clear();
        bytes = 0;
        oversizeBytes = 0;
    }
}
