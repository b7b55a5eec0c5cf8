// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.work;

import io.paxos.internal.model.DurableState;
import io.paxos.internal.model.FoundingPlan;
import io.paxos.internal.node.driver.Driver;
import io.paxos.model.NodeId;
import java.io.IOException;

/** Reports a {@link FoundingPermit} to the driver of one process, and revokes it. One thread at a time may use it. */
public final class PermitWatch {
    private final FoundingPermit permit;
    private final NodeId self;
    private final NodeId founder;
    private final ReportInbox inbox;
    private boolean isRevoked;

    /** Reads the permit. The driver must not have run yet. */
    public PermitWatch(
            FoundingPermit permit, DurableState recovered, FoundingPlan plan, Driver driver, ReportInbox inbox)
            throws IOException {
        this.permit = permit;
        this.self = recovered.self().node();
        this.founder = plan.founder();
        this.inbox = inbox;
        if (recovered.founding() == null) {
            driver.foundingGate().setMissingStep(permit.missingStep(self, founder));
        }
    }

    /**
     * Reads or deletes the file. The owner calls this regularly.
     *
     * @param belongsToCluster whether the directory has stored a founding
     */
    public void poll(boolean belongsToCluster) throws IOException {
        if (belongsToCluster && !isRevoked) {
            permit.revoke();
            isRevoked = true;
            inbox.put(driver -> driver.foundingGate().setMissingStep(null));
        } else if (!belongsToCluster && permit.isNeeded()) {
            String step = permit.missingStep(self, founder);
            inbox.put(driver -> driver.foundingGate().setMissingStep(step));
        }
    }
}
