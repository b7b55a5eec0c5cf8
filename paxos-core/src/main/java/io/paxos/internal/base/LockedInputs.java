// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.base;

import io.paxos.model.Position;
import io.paxos.model.SessionId;
import org.jspecify.annotations.Nullable;

/**
 * The inputs of a part's check, which its lock keeps for {@code apply}.
 *
 * @param agreedRelease kept even if the check has not read it, because old and new code can differ in that
 * @param times null if the check has read none
 * @param origin null if no tried command has read its position or session
 */
public record LockedInputs(
        int agreedRelease,
        @Nullable EntryTimes times,
        @Nullable Origin origin) {

    /** The position and the session of the first tried command. */
    public record Origin(Position position, SessionId session) {}

    public LockedInputs withoutOrigin() {
        return new LockedInputs(agreedRelease, times, null);
    }

    /** Returns the inputs of the part's command with this index. */
    public LockedInputs ofCommand(int index) {
        if (origin == null) {
            return this;
        }
        var position = new Position(origin.position.slot(), origin.position.index() + index);
        return new LockedInputs(agreedRelease, times, new Origin(position, origin.session));
    }
}
