// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.node;

import io.paxos.internal.facade.NodeReports;
import io.paxos.internal.node.driver.DriverStatus;
import io.paxos.internal.node.runtime.NodeRuntime;
import io.paxos.internal.node.runtime.report.NodeInstruments;
import io.paxos.internal.node.runtime.report.StallReport;
import io.paxos.transport.Transport;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Assembles the {@link DetailedStatus} from the core's last report, the journal and the transport. Applications ask for
 * the role or the leader before each command, so calls within one millisecond share the result. Thread-safe.
 */
final class StatusSource {

    private static final long REUSE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(1);

    private record Assembled(DetailedStatus status, DriverStatus report, long uptimeNanos) {}

    private final NodeRuntime runtime;
    private final Transport transport;
    private volatile @Nullable Assembled latest;

    StatusSource(NodeRuntime runtime, Transport transport) {
        this.runtime = runtime;
        this.transport = transport;
    }

    /** Returns the status. After a new report of the core or a stop of the node, it is assembled again. */
    @SuppressWarnings("ReferenceEquality") // each report is a new object
    DetailedStatus get() {
        DriverStatus report = runtime.status();
        if (runtime.stopOutcome() != null) {
            return assemble(report, false);
        }
        long nowNanos = runtime.instruments().uptimeNanos();
        Assembled previous = latest;
        if (previous != null && previous.report == report && nowNanos - previous.uptimeNanos < REUSE_NANOS_MAX) {
            return previous.status;
        }
        DetailedStatus status = assemble(report, true);
        latest = new Assembled(status, report, nowNanos);
        return status;
    }

    private DetailedStatus assemble(DriverStatus report, boolean live) {
        NodeInstruments instruments = runtime.instruments();
        StallReport stalls = live ? instruments.stallReport() : StallReport.NONE;
        return new DetailedStatus(new NodeReports(
                report,
                runtime.serviceState(report, stalls),
                runtime.damage(),
                runtime.unknownSlots(),
                stalls,
                instruments.snapshotAgeMillis(),
                live ? MembershipViews.reachable(report, transport) : Set.of()));
    }
}
