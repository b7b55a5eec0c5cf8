// SPDX-License-Identifier: Apache-2.0
package io.paxos.consumer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.paxos.model.NodeId;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

@Timeout(60)
class MissedHoldsTest {
    private static final NodeId N1 = new NodeId(1);
    private static final NodeId N2 = new NodeId(2);
    private static final NodeId N3 = new NodeId(3);

    @Test
    void onlyAMemberThatMissesEveryHoldOfTheGracePeriodIsReportedAndOnlyOnce() {
        MissedHolds holds = new MissedHolds(30);

        assertEquals(List.of(), holds.onHold(List.of(N1, N2), 100));
        assertEquals(List.of(), holds.onHold(List.of(N2), 129));
        assertEquals(List.of(N2), holds.onHold(List.of(N1, N2, N3), 130));
        assertEquals(List.of(), holds.onHold(List.of(N2), 200));
    }

    @Test
    void aMissedFirstHoldCausesAWarningForOneLogButNotForAGroup() {
        MemoryGroups groups = new MemoryGroups(1);
        groups.logs.get(1).missed = List.of(N3);
        Logger logger = (Logger) LoggerFactory.getLogger(LogConsumer.class);
        Level level = logger.getLevel();
        ListAppender<ILoggingEvent> events = new ListAppender<>();
        events.start();
        logger.addAppender(events);
        logger.setLevel(Level.WARN);
        try (LogConsumer ofGroups = LogConsumer.ofGroups("missed-groups", groups, new MemoryPages());
                LogConsumer ofLog = LogConsumer.ofLog("missed-log", groups.logs.get(1), new MemoryPages())) {
            ofGroups.caughtUp().join();
            ofLog.caughtUp().join();
        } finally {
            logger.setLevel(level);
            logger.detachAppender(events);
        }

        assertEquals(
                List.of("missed-log: the hold has not reached [n3], which may trim entries that are not stored"),
                events.list.stream()
                        .map(ILoggingEvent::getFormattedMessage)
                        .filter(line -> line.startsWith("missed-"))
                        .toList());
    }
}
