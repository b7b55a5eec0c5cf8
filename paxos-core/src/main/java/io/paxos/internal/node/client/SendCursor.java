// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.client;

import io.paxos.internal.model.Command;
import io.paxos.internal.session.SessionTable;
import org.jspecify.annotations.Nullable;

/** Tracks which command of the {@link SequenceWindow} to send next, and limits how fast commands are resent. */
final class SendCursor {

    /**
     * Maximum number of commands that are resent before a result arrives. Without this limit, an outage would use up
     * the retry budget, which the client needs when the cluster answers again.
     */
    static final int UNANSWERED_RESENDS_MAX = 16;

    /**
     * Minimum time between two resends of a command that the node reports as missing. The node repeats its report for
     * each later command, which would otherwise cause one resend each.
     */
    static final int GAP_QUIET_MILLIS = 100;

    private final OpenCommands commands;
    private final RetryBudget budget;
    private long next = OpenCommands.FIRST_SEQUENCE;
    private int resendsLeft = UNANSWERED_RESENDS_MAX;
    private long lastMissingSequence;
    private long gapQuietUntilMillis;

    /** Whether the node has announced that its next gap follows the end of a lock. */
    private boolean hasLockEnded;

    /** Whether the resends in progress follow a lock. No limit applies to them, because the log works. */
    private boolean isResuming;

    SendCursor(OpenCommands commands, RetryBudget budget) {
        this.commands = commands;
        this.budget = budget;
    }

    /** Returns the next command to resend. Returns null if there is none, or if a limit is reached. */
    @Nullable
    Command takeResend(long nowMillis) {
        for (; !isAtEnd(); next++) {
            PendingCommand command = commands.window().get(next);
            if (command != null) {
                if (!isResuming && !tryCharge(nowMillis)) {
                    return null;
                }
                next++;
                return command.numberedCommand();
            }
        }
        return null;
    }

    private boolean tryCharge(long nowMillis) {
        if (resendsLeft == 0 || !budget.take(nowMillis)) {
            return false;
        }
        resendsLeft--;
        return true;
    }

    /** Returns whether the whole window has been sent. */
    boolean isAtEnd() {
        return next >= commands.window().next();
    }

    /** Returns whether a command has been sent whose result is missing. */
    boolean isAwaitingResult() {
        return !commands.window().isEmpty() && next > commands.window().first();
    }

    void moveToEnd() {
        next = commands.window().next();
    }

    /** Resends the whole window. */
    void rewind() {
        next = commands.window().first();
        resendsLeft = UNANSWERED_RESENDS_MAX;
        lastMissingSequence = 0;
        isResuming = false;
    }

    /** Resends from this sequence on, unless the cursor is already before it. */
    void rewindTo(long sequence) {
        next = Math.min(next, Math.max(sequence, commands.window().first()));
        isResuming = false;
        resendsLeft = UNANSWERED_RESENDS_MAX;
    }

    void onGap(long missingSequence, long nowMillis) {
        boolean followsLock = hasLockEnded;
        hasLockEnded = missingSequence == SessionTable.LOCK_ENDED_GAP;
        boolean isDue =
                missingSequence < next && (missingSequence != lastMissingSequence || nowMillis >= gapQuietUntilMillis);
        if (missingSequence >= commands.window().first() && (followsLock || isDue)) {
            lastMissingSequence = missingSequence;
            gapQuietUntilMillis = nowMillis + GAP_QUIET_MILLIS;
            rewindTo(missingSequence);
            isResuming = followsLock;
        }
    }

    void onResult() {
        next = Math.max(next, commands.window().first());
        resendsLeft = Integer.MAX_VALUE;
        budget.onAnswer();
    }
}
