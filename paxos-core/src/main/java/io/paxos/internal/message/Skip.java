// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.message;

import io.paxos.internal.base.AllowedRange;
import io.paxos.model.Position;
import java.util.Comparator;

/**
 * A call of the state machine that every replica leaves out, because it throws. Internal: applications must not depend
 * on this class.
 *
 * @param position the position of the entry. For a check, that of the command that carries the checked entries
 * @param check 0 for a call of {@code apply}. The calls of {@code check} in a slot count from 1
 * @param reason the text of the exception, for the sender of the command
 */
public record Skip(Position position, int check, String reason) {

    /** Maximum length of the reason, in characters. */
    public static final int REASON_CHARS_MAX = 200;

    /** Orders skips by their calls, and ignores their reasons. */
    public static final Comparator<Skip> CALL_ORDER =
            Comparator.comparing(Skip::position).thenComparingInt(Skip::check);

    public Skip {
        AllowedRange.require("check", check, 0, Integer.MAX_VALUE);
        AllowedRange.require("reason", reason.length(), "characters", 0, REASON_CHARS_MAX);
    }

    /** Returns whether both name the same call. The reason can differ between replicas. */
    public boolean isSameCall(Skip other) {
        return position.equals(other.position) && check == other.check;
    }
}
