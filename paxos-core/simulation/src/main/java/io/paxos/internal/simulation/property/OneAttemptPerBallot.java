// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.property;

import io.paxos.internal.message.Message;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.simulation.trace.TraceEvent;
import java.util.EnumSet;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a candidate uses each ballot (Raft: term) for only one election attempt, even across restarts (Paxos Made
 * Simple, section 2.5). Two attempts could propose different values at the same ballot.
 */
public final class OneAttemptPerBallot implements Property {

    private final TreeMap<Ballot, Long> attempts = new TreeMap<>();

    /** Creates the property for one run. */
    public OneAttemptPerBallot() {}

    @Override
    public Set<TraceEvent.Kind> watches() {
        return EnumSet.of(TraceEvent.Kind.MESSAGE_SENT);
    }

    @Override
    public @Nullable String observe(TraceEvent event) {
        if (event instanceof TraceEvent.MessageSent sent && sent.message() instanceof Message.Prepare prepare) {
            Long before = attempts.putIfAbsent(prepare.ballot(), prepare.attempt());
            if (before != null && before != prepare.attempt()) {
                return sent.from() + " prepares ballot " + prepare.ballot() + " in a second attempt, numbered "
                        + prepare.attempt() + " after " + before;
            }
        }
        return null;
    }
}
