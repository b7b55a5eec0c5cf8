// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade;

import io.paxos.internal.journal.JournalDamage;
import io.paxos.internal.model.SlotRange;
import io.paxos.internal.node.driver.DriverStatus;
import io.paxos.internal.node.driver.ServiceState;
import io.paxos.internal.node.runtime.report.StallReport;
import io.paxos.model.NodeId;
import java.util.List;
import java.util.Set;

/** The status of the core, with the reports of the journal, the runtime and the transport. */
public record NodeReports(
        DriverStatus core,
        ServiceState service,
        List<JournalDamage> damage,
        List<SlotRange> unknownSlots,
        StallReport stalls,
        long snapshotAgeMillis,
        Set<NodeId> reachable) {

    public NodeReports {
        damage = List.copyOf(damage);
        unknownSlots = List.copyOf(unknownSlots);
    }

    public boolean live() {
        return service != ServiceState.STOPPED;
    }
}
