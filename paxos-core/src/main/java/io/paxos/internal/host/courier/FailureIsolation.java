// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.courier;

import io.paxos.internal.group.exchange.ExchangeCommand.Advance;
import io.paxos.internal.group.exchange.ExchangeCommand.NarrowHold;
import io.paxos.internal.group.exchange.ExchangeTables;
import io.paxos.internal.node.client.CommandOutcome;
import java.util.ArrayList;
import java.util.List;

/**
 * Keeps work that waits for a failed group from delaying other work. Its commands belong to version 2 of the exchange,
 * and end the option of a rollback. So it sends them only if all hosts know that version.
 */
final class FailureIsolation {
    private final Courier courier;

    /** The holds that are in flight, or that their children have applied. */
    private final List<NarrowHold> sent = new ArrayList<>();

    FailureIsolation(Courier courier) {
        this.courier = courier;
    }

    /** Call it once per timeout. Followers narrow holds too, because the leader may lack the links to a child. */
    void check(ExchangeTables tables, boolean isLeading) {
        if (isLeading && !tables.isUpgraded() && isAllowed()) {
            courier.submit(courier.group, new Advance(), outcome -> {});
        }
        List<NarrowHold> holds = tables.outbox().holdsOfChildren();
        sent.retainAll(holds);
        for (NarrowHold hold : holds) {
            int child = courier.groupOf(hold.child());
            boolean fits = Integer.BYTES * hold.targets().size() <= courier.limitBytes();
            if (child != 0 && fits && !sent.contains(hold) && isAllowed()) {
                sent.add(hold);
                courier.submit(child, hold, outcome -> {
                    if (!(outcome instanceof CommandOutcome.Applied applied && applied.result().length > 0)) {
                        sent.remove(hold);
                    }
                });
            }
        }
    }

    private boolean isAllowed() {
        return courier.ports.ensureEnabled() && courier.usesVersion2();
    }
}
