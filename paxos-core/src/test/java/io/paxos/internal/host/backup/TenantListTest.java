// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.internal.host.placement.Placement;
import io.paxos.internal.host.placement.Placements;
import io.paxos.model.ClusterId;
import java.util.Set;
import org.junit.jupiter.api.Test;

class TenantListTest {
    private static final ClusterId SHOP = new ClusterId("shop");

    @Test
    void aTenantIsListedOnlyOnceItHasALog() {
        Placement created = Placements.plan(Placements.planned(3, 0, 2, 3), planner -> planner.createGroup(50));

        assertEquals(Set.of(), TenantList.of(SHOP, created).tenants());
        assertEquals(
                Set.of(50), TenantList.of(SHOP, Placements.founded(created)).tenants());
    }
}
