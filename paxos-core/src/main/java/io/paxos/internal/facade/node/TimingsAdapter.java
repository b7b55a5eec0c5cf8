// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.node;

import io.paxos.internal.facade.NodeCounts;
import io.paxos.internal.facade.NodeTimings;
import io.paxos.internal.node.runtime.report.TimingObservers;
import java.util.function.Supplier;

/** Adapts the application's {@link NodeTimings} to the runtime. */
record TimingsAdapter(NodeTimings timings, Supplier<NodeCounts> counts) implements TimingObservers.Observer {

    @Override
    public void measured(TimingObservers.Measurement measurement, long nanos, long amount) {
        switch (measurement) {
            case FORCED -> timings.forced(nanos, amount);
            case CHOSEN -> timings.chosen(nanos, (int) amount);
            case APPLIED -> timings.applied(nanos, (int) amount);
            case SNAPSHOT_WRITTEN -> timings.snapshotWritten(nanos, amount);
            case ANSWERED -> timings.answered(nanos, (int) amount);
            case STATUS -> timings.sampled(counts.get());
        }
    }
}
