// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.base.admission;

import io.paxos.internal.model.Decline;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Writes a {@link RefusalCause} into the text of a refusal, and reads it back. No other class decides by such a text.
 *
 * <p>Released peers send only a text, and the released records {@code Outcome.Refused} and {@code
 * TransactionOutcome.Refused} hold only a text. So each cause has a phrase, which is part of the wire format and must
 * never change. The phrase begins the text, and the rest can be reworded freely. A text from a user or a state machine
 * always follows words of the library, so it cannot imitate a cause.
 */
public final class RefusalTexts {
    private static final String NEEDS_RELEASE = "the command needs release ";
    private static final String CANNOT_CONFIRM = "cannot confirm release ";
    private static final String HAS_ONE_LOG = "this cluster has one log and no groups";
    private static final String AFTER_RELEASE = " of the state machine; ";
    private static final Pattern RELEASE =
            Pattern.compile("(?:" + NEEDS_RELEASE + "|" + CANNOT_CONFIRM + ")([0-9]{1,10})" + AFTER_RELEASE);

    private RefusalTexts() {}

    /** Returns the text of a refusal: the phrase of its cause, and then the rest. */
    public static String textOf(RefusalCause cause, String rest) {
        return phraseOf(cause) + rest;
    }

    /** Returns the text for a command whose release the cluster lacks. */
    public static String missingRelease(int release, String remedy) {
        return textOf(RefusalCause.MISSING_RELEASE, release + AFTER_RELEASE + remedy);
    }

    /** Rewords {@link #missingRelease} for an operator who has tried to confirm a release, and has sent no command. */
    public static String forConfirmation(String text) {
        return text.startsWith(NEEDS_RELEASE) ? CANNOT_CONFIRM + text.substring(NEEDS_RELEASE.length()) : text;
    }

    /** Returns the cause of a refusal. */
    public static RefusalCause causeOf(@Nullable String text) {
        if (releaseIn(text) > 0) {
            return RefusalCause.MISSING_RELEASE;
        }
        for (RefusalCause cause : RefusalCause.values()) {
            if (cause != RefusalCause.MISSING_RELEASE && text != null && text.startsWith(phraseOf(cause))) {
                return cause;
            }
        }
        return RefusalCause.OTHER;
    }

    /** Returns the release that a refusal names as missing, or 0. */
    public static int releaseIn(@Nullable String text) {
        Matcher matcher = RELEASE.matcher(String.valueOf(text));
        return matcher.lookingAt() ? (int) Math.min(Integer.MAX_VALUE, Long.parseLong(matcher.group(1))) : 0;
    }

    /** Returns the text with which a cluster of one log refuses a request for groups. */
    public static String hasOneLog() {
        return HAS_ONE_LOG + "; use the command member";
    }

    /** Returns whether a text is that of {@link #hasOneLog}. */
    public static boolean isFromOneLog(String text) {
        return text.startsWith(HAS_ONE_LOG);
    }

    private static String phraseOf(RefusalCause cause) {
        return switch (cause) {
            case MISSING_RELEASE -> NEEDS_RELEASE;
            case UNKNOWN_FIELD -> "the state machine does not know a field of the command: ";
            case KEY_LOCKED -> Decline.LOCKED.describe();
            case WITNESS_FULL -> "a witness is full, because a full voter is down";
            case NODE_REMOVED -> "this node was removed from the cluster";
            case TRANSACTIONS_UNAVAILABLE -> "transactions are unavailable: ";
            case COMMAND_TOO_LARGE -> "command: ";
            case TRANSACTION_TOO_LARGE -> "the transaction is too large: ";
            case GROUP_DENIED -> "NOPERM ";
            case REPLICA_WAKING -> "its replica is waking";
            case OTHER -> "";
        };
    }
}
