// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import io.paxos.model.Ballot;
import java.util.Map;
import java.util.TreeMap;

/**
 * Checks the fencing tokens of one run. A higher ballot must have a higher token, and a leader must have applied the
 * slots of all earlier leaders when it gets its token.
 */
final class FencingTokens {

    private final EventRecorder recorder;
    private final TreeMap<Ballot, Long> tokens = new TreeMap<>();

    FencingTokens(EventRecorder recorder) {
        this.recorder = recorder;
    }

    void onLeadership(Ballot ballot, long token, long appliedSlot) {
        Long earlier = tokens.put(ballot, token);
        Map.Entry<Ballot, Long> below = tokens.lowerEntry(ballot);
        Map.Entry<Ballot, Long> above = tokens.higherEntry(ballot);
        if ((earlier != null && earlier != token)
                || (below != null && below.getValue() >= token)
                || (above != null && above.getValue() <= token)) {
            recorder.reportViolation("FencingTokensRise", "the token of " + ballot + " does not fit into " + tokens);
        } else if (appliedSlot < token) {
            recorder.reportViolation(
                    "FencingTokensRise", ballot + " has the token " + token + " at the applied slot " + appliedSlot);
        }
    }
}
