// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.property;

import io.paxos.internal.simulation.trace.TraceEvent;
import io.paxos.internal.simulation.trace.TraceEvent.Kind;
import io.paxos.model.NodeId;
import java.util.BitSet;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Checks that the final state of every live node contains every acknowledged operation. */
public final class Durability implements Property {

    private final BitSet acknowledged = new BitSet();
    private final BitSet witnesses = new BitSet();

    private final AppliedOperations appliedOperations = new AppliedOperations();

    /** Creates the property for one run. */
    public Durability() {}

    @Override
    public Set<Kind> watches() {
        return EnumSet.of(Kind.CLIENT_ANSWERED, Kind.STARTED, Kind.EXECUTED, Kind.RESTORED, Kind.RUN_ENDED);
    }

    @Override
    public @Nullable String observe(TraceEvent event) {
        appliedOperations.observe(event);
        if (event instanceof TraceEvent.ClientAnswered answered) {
            if (answered.answer() == TraceEvent.Answer.DONE) {
                acknowledged.set(Math.toIntExact(answered.operation()));
            }
        } else if (event instanceof TraceEvent.Started started) {
            witnesses.set(started.member().node().number(), started.member().isWitness());
        } else if (event instanceof TraceEvent.RunEnded ended) {
            for (NodeId node : ended.live()) {
                BitSet missing = (BitSet) acknowledged.clone();
                missing.andNot(appliedOperations.of(node));
                if (!missing.isEmpty() && !witnesses.get(node.number())) {
                    return "operation " + missing.nextSetBit(0) + " was acknowledged and is not in the state of "
                            + node;
                }
            }
        }
        return null;
    }
}
