// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.batch;

import io.paxos.internal.tables.state.UpdateRecord;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Guesses the busy key of a call that has not run yet. If the recent functions of one {@linkplain UpdateCall#origin
 * origin} have all used that key, the next one waits for it at once. That saves the run which would only discover it.
 *
 * <p>A wrong guess only delays a call. Each one doubles the evidence that the origin's next guess needs.
 */
final class KeyGuesses {
    static final int STREAK_MIN = 8;
    private static final int STREAK_MAX = 4_096;
    private static final int ORIGINS_MAX = 256;

    private static final class KeyStreak {
        byte[] key;
        int runs;
        int runsNeeded = STREAK_MIN;

        KeyStreak(byte[] key) {
            this.key = key;
        }
    }

    private final Map<Object, KeyStreak> byOrigin = new LinkedHashMap<>();

    /** Returns the key that the call will probably use, or null. */
    byte @Nullable [] keyOf(UpdateCall call) {
        KeyStreak streak = byOrigin.get(call.origin());
        return streak != null && streak.runs >= streak.runsNeeded ? streak.key : null;
    }

    /**
     * Learns from a run.
     *
     * @param busyKey the key for which the call must wait, or null
     * @return whether the call has waited because of a wrong guess, so that others may do so too
     */
    boolean onRun(UpdateCall call, UpdateRecord update, byte @Nullable [] busyKey) {
        KeyStreak streak = byOrigin.get(call.origin());
        if (streak == null) {
            if (busyKey != null) {
                if (byOrigin.size() == ORIGINS_MAX) {
                    byOrigin.remove(byOrigin.keySet().iterator().next());
                }
                byOrigin.put(call.origin(), new KeyStreak(busyKey));
            }
            return false;
        }
        boolean continues = update.uses(streak.key);
        boolean wasWrong = !continues && call.waitsByGuess && streak.runs >= streak.runsNeeded;
        streak.runs = continues ? Math.min(streak.runs + 1, STREAK_MAX) : 0;
        streak.runsNeeded = wasWrong ? Math.min(2 * streak.runsNeeded, STREAK_MAX) : streak.runsNeeded;
        streak.key = busyKey != null ? busyKey : streak.key;
        return wasWrong;
    }
}
