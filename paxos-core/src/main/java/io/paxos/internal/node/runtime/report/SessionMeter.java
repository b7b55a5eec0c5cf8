// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime.report;

import io.paxos.internal.model.Command;
import io.paxos.internal.session.SessionResult;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Matches the results of one remote session with its submissions, for the {@link CommandMeter}. It counts a resent
 * command once, and ignores commands that went through other nodes. Thread-safe.
 */
public final class SessionMeter {

    /** Maximum number of unanswered {@link CommandRun}s. Further commands join the last run and share its timestamp. */
    private static final int RUNS_MAX = 256;

    /** Commands with consecutive sequence numbers that arrived together. */
    private static final class CommandRun {
        long firstSequence;
        int commands;
        long submittedNanos;
    }

    private final CommandMeter meter;
    private final ArrayDeque<CommandRun> runs = new ArrayDeque<>(2);

    /** A finished run for reuse, so that a client with one command in flight causes no allocation. */
    private @Nullable CommandRun spare;

    private long highestSequence;

    public SessionMeter(CommandMeter meter) {
        this.meter = meter;
    }

    /** Records the commands at the indexes {@code from} to {@code to - 1}, which belong to this session. */
    public synchronized void onSubmitted(List<Command> commands, int from, int to, long nowNanos) {
        int added = 0;
        for (int i = from; i < to; i++) {
            Command command = commands.get(i);
            if (command.kind() == Command.Kind.COMMAND
                    && command.sequence() > highestSequence
                    && add(command, nowNanos)) {
                highestSequence = command.sequence();
                added++;
            }
        }
        meter.onRemoteSubmitted(added);
    }

    private boolean add(Command command, long nowNanos) {
        CommandRun last = runs.peekLast();
        boolean full = runs.size() == RUNS_MAX;
        if (last != null
                && last.firstSequence + last.commands == command.sequence()
                && (full || last.submittedNanos == nowNanos)) {
            last.commands++;
            return true;
        }
        if (full) {
            return false;
        }
        CommandRun run = spare == null ? new CommandRun() : spare;
        spare = null;
        run.firstSequence = command.sequence();
        run.commands = 1;
        run.submittedNanos = nowNanos;
        return runs.add(run);
    }

    /** Records results, which are in log order. */
    public synchronized void onResults(List<SessionResult> results) {
        long highestApplied = 0;
        boolean expired = false;
        for (int i = 0; i < results.size(); i++) {
            SessionResult result = results.get(i);
            if (result.status() == SessionResult.Status.APPLIED
                    || result.status() == SessionResult.Status.RESULT_GONE) {
                highestApplied = Math.max(highestApplied, result.sequence());
            }
            if (result.status() == SessionResult.Status.DECLINED) {
                onDeclined(result.sequence(), result.isDeferral());
            }
            expired |= result.status() == SessionResult.Status.EXPIRED;
        }
        onAppliedUpTo(highestApplied);
        if (expired) {
            failAll(true);
        }
    }

    private void onDeclined(long sequence, boolean isDeferral) {
        onAppliedUpTo(sequence - 1);
        highestSequence = Math.max(highestSequence, sequence);
        CommandRun run = runs.peek();
        if (run != null && run.firstSequence == sequence) {
            run.firstSequence++;
            if (--run.commands == 0) {
                spare = runs.poll();
            }
            if (isDeferral) {
                meter.onRemoteSubmitted(-1); // The client submits it again.
            } else {
                meter.onRemoteFailed(true, 1);
            }
        }
    }

    /** Records that this command and all earlier ones took effect. */
    public synchronized void onAppliedUpTo(long sequence) {
        highestSequence = Math.max(highestSequence, sequence);
        for (CommandRun run = runs.peek(); run != null && run.firstSequence <= sequence; run = runs.peek()) {
            int done = (int) Math.min(run.commands, sequence - run.firstSequence + 1);
            run.firstSequence += done;
            run.commands -= done;
            if (run.commands == 0) {
                spare = runs.poll();
            }
            meter.onRemoteDone(run.submittedNanos, done);
        }
    }

    /** Counts the outcomes of unanswered commands as unknown, because the client has left. Ignores later commands. */
    public synchronized void onDetached() {
        highestSequence = Long.MAX_VALUE;
        failAll(false);
    }

    private void failAll(boolean wasRefused) {
        for (CommandRun run = runs.poll(); run != null; run = runs.poll()) {
            meter.onRemoteFailed(wasRefused, run.commands);
        }
    }
}
