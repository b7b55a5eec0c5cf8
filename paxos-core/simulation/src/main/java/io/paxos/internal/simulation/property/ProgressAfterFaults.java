// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.property;

import io.paxos.internal.simulation.trace.TraceEvent;
import io.paxos.internal.simulation.trace.TraceEvent.Kind;
import java.util.EnumSet;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Checks that the cluster answers a new operation within ten election timeouts after the faults end (Paxos Made Simple,
 * section 2.4). While clients wait, each further answer must follow within the same time.
 */
public final class ProgressAfterFaults implements Property {

    private static final int ELECTION_TIMEOUTS_MAX = 10;
    private static final long NEVER = Long.MAX_VALUE;

    /** Unanswered operations that began after the faults ended. */
    private final TreeSet<Long> pending = new TreeSet<>();

    private long electionTimeoutMicros;
    private long faultsEndedMicros = NEVER;
    private boolean progressed;

    /** The time since which clients have waited without any answer. */
    private long waitingSinceMicros;

    /** Creates the property for one run. */
    public ProgressAfterFaults() {}

    @Override
    public Set<Kind> watches() {
        return EnumSet.of(Kind.RUN_BEGAN, Kind.FAULTS_ENDED, Kind.CLIENT_INVOKED, Kind.CLIENT_ANSWERED, Kind.RUN_ENDED);
    }

    @Override
    public @Nullable String observe(TraceEvent event) {
        if (event instanceof TraceEvent.RunBegan began) {
            electionTimeoutMicros = 1_000 * began.electionTimeoutMaxMillis();
        } else if (event instanceof TraceEvent.FaultsEnded) {
            faultsEndedMicros = event.atMicros();
        } else if (event instanceof TraceEvent.ClientInvoked invoked) {
            if (faultsEndedMicros != NEVER) {
                waitingSinceMicros = pending.isEmpty() ? invoked.atMicros() : waitingSinceMicros;
                pending.add(invoked.operation());
            }
        } else if (event instanceof TraceEvent.ClientAnswered answered) {
            return pending.remove(answered.operation()) ? check(answered) : null;
        } else if (event instanceof TraceEvent.RunEnded && !progressed) {
            return "no operation that began after the faults was answered";
        }
        return null;
    }

    private @Nullable String check(TraceEvent.ClientAnswered answered) {
        long limitMicros = ELECTION_TIMEOUTS_MAX * electionTimeoutMicros;
        long startMicros = progressed ? waitingSinceMicros : faultsEndedMicros;
        if (answered.answer() != TraceEvent.Answer.DONE) {
            return null;
        }
        String description = progressed ? "an answer long after the faults" : "the first answer after the faults";
        progressed = true;
        waitingSinceMicros = answered.atMicros();
        long waitMicros = answered.atMicros() - startMicros;
        return waitMicros <= limitMicros
                ? null
                : description + " took " + waitMicros / 1_000 + " ms; the limit is " + limitMicros / 1_000;
    }
}
