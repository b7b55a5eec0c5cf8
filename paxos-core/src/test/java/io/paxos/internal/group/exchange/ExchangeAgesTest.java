// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.group.exchange;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.model.Position;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class ExchangeAgesTest {
    @Test
    void eachMessageAgesFromItsOwnSlot() {
        AtomicLong clock = new AtomicLong();
        ExchangeAges ages = new ExchangeAges(clock::get);
        Position first = new Position(5, 0);
        Position second = new Position(6, 0);
        ages.onApplied(4, first);
        clock.set(3_000);
        ages.onApplied(5, first);
        clock.set(10_000);

        assertEquals(10_000, ages.ageMillisOf(first));
        assertEquals(7_000, ages.idleMillis());
        ages.onApplied(6, second);
        assertEquals(7_000, ages.ageMillisOf(second));
        assertEquals(0, ages.idleMillis());
    }
}
