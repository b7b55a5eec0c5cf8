// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.group.exchange;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.Accounts;
import io.paxos.Internals;
import io.paxos.PaxosHost;
import io.paxos.ReadLevel;
import io.paxos.internal.model.CommitTimes;
import io.paxos.model.HashSlotRange;
import io.paxos.model.HashSlots;
import io.paxos.testing.TestHostCluster;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class ReadPauseTest {

    private static final String ANN = Accounts.nameIn("ann", new HashSlotRange(0, 2_000));
    private static final String BOB = Accounts.nameIn("bob", new HashSlotRange(12_000, 4_000));

    @Test
    void aReadOfAKeyPausesOnlyItsHashSlot() {
        try (var hosts = TestHostCluster.<Accounts>builder(group -> new Accounts())
                .hosts(1)
                .groups(2)
                .configure(builder -> builder.commitTime(true))
                .start()) {
            PaxosHost<Accounts> host = hosts.host(1);
            Exchange exchange = Internals.rulesOf(hosts.leader(1).node()).exchange();
            hosts.await("the upgrade", () -> pay(host) && exchange.tables().isUpgraded());
            long soon = CommitTimes.toMicros(host.presentTime().plusSeconds(1));

            host.query(new ReadLevel(ReadLevel.Kind.LINEARIZABLE, 0, 0, soon, true), Accounts.get(ANN))
                    .join();

            SlotLocks locks = exchange.tables().locks();
            assertTrue(locks.isPaused(List.of(HashSlots.of(ANN)), 0));
            assertFalse(locks.isPaused(List.of(HashSlots.of(ANN) + 1), 0));
        }
    }

    private static boolean pay(PaxosHost<Accounts> host) {
        return host.transaction()
                .add(Accounts.add(ANN, 1))
                .add(Accounts.add(BOB, 1))
                .commit()
                .join()
                .isCommitted();
    }
}
