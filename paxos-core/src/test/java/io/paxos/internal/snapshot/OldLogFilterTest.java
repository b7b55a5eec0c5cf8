// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.snapshot;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.paxos.build.GoldenFile;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.Value;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class OldLogFilterTest {
    private static final Ballot BALLOT = new Ballot(1, new MemberId(new NodeId(1), new Incarnation(1)));
    private static final Value BATCH = Value.of(new byte[64]);

    /** Filters a log of the slots 10 to 16, in which slot 12 ends a gap. */
    private static List<Long> slotsPassedOn(long stateSlot, long lastDependentSlot) {
        List<Long> slots = new ArrayList<>();
        OldLogFilter filter = new OldLogFilter(stateSlot, proposal -> slots.add(proposal.slot()));
        for (long slot = 10; slot <= 16; slot++) {
            filter.accept(new Proposal(slot, BALLOT, slot == 12 ? new LogGap(lastDependentSlot).encode() : BATCH));
        }
        return slots;
    }

    @Test
    void aStateBeforeTheGapSkipsTheSlotsThatDependOnIt() {
        assertEquals(List.of(11L, 15L, 16L), slotsPassedOn(10, 14));
        assertEquals(List.of(15L, 16L), slotsPassedOn(11, 14));
    }

    @Test
    void aStateThatIncludesTheGapContinuesAfterIt() {
        assertEquals(List.of(13L, 14L, 15L, 16L), slotsPassedOn(12, 14));
        assertEquals(List.of(14L, 15L, 16L), slotsPassedOn(13, 14));
    }

    @Test
    void theGapKeepsItsEncoding() throws IOException {
        byte[] sample = GoldenFile.read("store", "log-gap-v1.hex");
        assertArrayEquals(sample, new LogGap(300).encode().bytes());
        assertEquals(new LogGap(300), LogGap.decode(Value.of(sample)));
    }

    @Test
    void onlySkippedSlotsCauseAWarning() {
        Logger logger = (Logger) LoggerFactory.getLogger(OldLogFilter.class);
        ListAppender<ILoggingEvent> events = new ListAppender<>();
        events.start();
        logger.addAppender(events);
        logger.setLevel(Level.WARN);
        try {
            slotsPassedOn(12, 15);
            slotsPassedOn(11, 14);
        } finally {
            logger.setLevel(null);
            logger.detachAppender(events);
        }
        assertEquals(
                List.of("the restored store lacks slot 12, so the old log up to slot 14 is left out;"
                        + " another survivor may have it"),
                events.list.stream().map(ILoggingEvent::getFormattedMessage).toList());
    }
}
