// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.courier;

import io.paxos.internal.group.exchange.Exchange.QueueTimer;
import io.paxos.internal.group.exchange.ExchangeCommand.Advance;
import org.jspecify.annotations.Nullable;

/** Gives a group a slot when a part in its lock queue is due. Agreed time does not advance in an idle log. */
final class QueueWatch {

    private final Courier courier;

    private @Nullable QueueTimer observed;
    private long dueMillis;
    private boolean isBusy;

    QueueWatch(Courier courier) {
        this.courier = courier;
    }

    void check(@Nullable QueueTimer timer) {
        if (timer != null && !timer.equals(observed)) {
            dueMillis = courier.nowMillis() + timer.delayMillis();
        }
        observed = timer;
        if (timer != null && !isBusy && !courier.waitsUntil(dueMillis)) {
            isBusy = true;
            dueMillis = courier.nowMillis() + courier.retryMillis();
            courier.submit(courier.group, new Advance(), outcome -> isBusy = false);
        }
    }
}
