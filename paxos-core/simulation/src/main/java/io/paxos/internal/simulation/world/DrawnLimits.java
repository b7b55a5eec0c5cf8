// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.world;

import io.paxos.internal.group.exchange.ExchangeLimits;
import java.util.SplittableRandom;

/** Draws the limits of the exchange. A run reaches only tiny ones, and then shows whether their relief still works. */
final class DrawnLimits {
    private DrawnLimits() {}

    /** Half of the runs keep the standard, because refusals and missing results leave less to check. */
    static ExchangeLimits draw(SplittableRandom random) {
        ExchangeLimits standard = ExchangeLimits.STANDARD;
        if (random.nextBoolean()) {
            return standard;
        }
        // The outbox takes at least one message without being full, so that a failed target need not stop its sender.
        boolean limitsOutboxBytes = random.nextBoolean();
        boolean limitsOpenBytes = random.nextBoolean();
        return new ExchangeLimits(
                limitsOutboxBytes ? standard.outboxMessagesMax() : random.nextInt(2, 5),
                limitsOutboxBytes ? random.nextInt(100, 300) : standard.outboxBytesMax(),
                random.nextInt(1, 3),
                maybeTiny(random, 4, standard.deliveryMessagesMax()),
                maybeTiny(random, 200, standard.payloadBytesMax()),
                limitsOpenBytes ? standard.openMax() : random.nextInt(1, 5),
                maybeTiny(random, 4, standard.openPerGroupMax()),
                limitsOpenBytes ? random.nextInt(1, 300) : standard.openBytesMax(),
                maybeTiny(random, 4, standard.outcomesMax()),
                maybeTiny(random, 200, standard.outcomeBytesMax()),
                maybeTiny(random, 40, standard.partResultBytesMax()),
                maybeTiny(random, 80, standard.resultBytesMax()),
                maybeTiny(random, 80, standard.keptBytesMax()),
                maybeTiny(random, 80, standard.replyBytesMax()),
                maybeTiny(random, 2, standard.claimsMax()),
                maybeTiny(random, 4, standard.waitersMax()),
                maybeTiny(random, 200, standard.waiterBytesMax()),
                maybeTiny(random, 3, standard.orderedPartsMax()));
    }

    private static int maybeTiny(SplittableRandom random, int tinyMax, int standard) {
        return random.nextBoolean() ? random.nextInt(1, tinyMax + 1) : standard;
    }
}
