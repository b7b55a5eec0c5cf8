// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.read;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.SlotRange;
import io.paxos.internal.model.Value;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class RecentSlotsTest {

    private static final Ballot BALLOT = new Ballot(1, new MemberId(new NodeId(1), new Incarnation(1)));
    private static final Value TEN_BYTES = Value.of(new byte[10]);

    private static RecentSlots with(long bytesMax, LongStream slots) {
        RecentSlots recent = new RecentSlots(bytesMax);
        slots.forEach(slot -> recent.add(new Proposal(slot, BALLOT, TEN_BYTES)));
        return recent;
    }

    private static List<Long> pageFrom(RecentSlots recent, long first) {
        return recent.page(new SlotRange(first, first + 9), 20).stream()
                .map(Proposal::slot)
                .toList();
    }

    @Test
    void aFullRingDropsItsOldestSlotInsteadOfServingAnother() {
        RecentSlots recent = with(1 << 20, LongStream.rangeClosed(1, 32_769));
        assertEquals(List.of(), pageFrom(recent, 1));
        assertEquals(List.of(2L, 3L), pageFrom(recent, 2));
    }

    @Test
    void theSizeIsBounded() {
        RecentSlots recent = with(30, LongStream.rangeClosed(1, 4));
        assertEquals(List.of(), pageFrom(recent, 1));
        assertEquals(List.of(2L, 3L), pageFrom(recent, 2));
    }

    @Test
    void aGapDropsTheEarlierSlots() {
        RecentSlots recent = with(1 << 20, LongStream.of(1, 2, 7));
        assertEquals(List.of(), pageFrom(recent, 2));
        assertEquals(List.of(7L), pageFrom(recent, 7));
    }
}
