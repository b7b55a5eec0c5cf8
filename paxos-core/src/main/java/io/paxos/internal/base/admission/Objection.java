// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.base.admission;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Why a command must not enter the log now. */
public record Objection(Cause cause, String reason) {

    /** Begins the reason if a transaction is refused for its size. Its sender recognizes this text. */
    public static final String TOO_LARGE = "the transaction is too large: ";

    private static final Pattern NEEDS_RELEASE =
            Pattern.compile("(?:the command needs|cannot confirm) release ([0-9]{1,10}) of the state machine; ");

    /** Decides what happens to the command. */
    public enum Cause {
        /** No later attempt can succeed. A message is returned to its sender. */
        INVALID,

        /** An upgrade or a repair must come first. A caller gets the refusal, and a message waits. */
        BLOCKED,

        /** A member will soon report its release. The command waits, or is sent again. */
        UNDECIDED
    }

    public static Objection invalid(String reason) {
        return new Objection(Cause.INVALID, reason);
    }

    /** Returns the objection to a command for which these members may be too old. */
    public static Objection needsRelease(int release, String members) {
        return lacksRelease(release, "first upgrade " + members);
    }

    /** Returns the objection to a command whose release the cluster lacks. */
    public static Objection lacksRelease(int release, String remedy) {
        return new Objection(
                Cause.BLOCKED, "the command needs release " + release + " of the state machine; " + remedy);
    }

    /** Returns the release that the reason of a refusal names as missing, or 0. Version 0.4.0 sends the same text. */
    public static int releaseIn(@Nullable String reason) {
        Matcher matcher = NEEDS_RELEASE.matcher(String.valueOf(reason));
        return matcher.lookingAt() ? (int) Math.min(Integer.MAX_VALUE, Long.parseLong(matcher.group(1))) : 0;
    }

    /**
     * Returns the release that a member is taken to have before its first report. That is the lowest one from which an
     * upgrade can start. Applications declare release 1 for their ordinary commands, and those must not wait.
     */
    public static int assumedRelease(int own) {
        return own > 1 ? 1 : 0;
    }

    /** Returns the reason for an operator who has tried to confirm a release, and has sent no command. */
    public String reasonForConfirmation() {
        return NEEDS_RELEASE.matcher(reason).replaceFirst("cannot confirm release $1 of the state machine; ");
    }

    public boolean isInvalid() {
        return cause == Cause.INVALID;
    }

    public boolean isUndecided() {
        return cause == Cause.UNDECIDED;
    }
}
