// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.work;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.internal.node.driver.command.NodeOutcomes;
import io.paxos.internal.protocol.HostView;
import io.paxos.model.SessionId;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class NodeCoreTest {

    /** The sequence number of the first command after the opening of the session. */
    private static final long FIRST = 2;

    private static final DriverInput SLOT_INPUT = driver -> driver.submitForClients(List.of());

    private final SoleVoter node = new SoleVoter();
    private final List<CommandOutcome> answers = new ArrayList<>();

    private DriverInput lookUp(SessionId session, long boot) {
        return driver -> driver.lookUpOutcome(session, boot, FIRST, 60_000, answers::add);
    }

    @Test
    void noInputFollowsAStop() {
        List<String> ran = new ArrayList<>();
        List<DriverInput> inputs = List.of(driver -> ran.add("first"), driver -> ran.add("second"));
        assertFalse(node.core.runIteration(0, inputs, false, () -> !ran.isEmpty()));
        assertEquals(List.of("first"), ran);
    }

    /** With the opposite order, writes were delayed several times longer on a machine without an idle processor. */
    @Test
    void leaderQueuesItsWritesBeforeItSendsItsFrames() throws IOException {
        node.start();
        node.held.writesAtFlush.clear();

        node.submit(60_000);

        assertEquals(List.of(1), node.held.writesAtFlush);
    }

    @Test
    void lookupSeesTheSlotsThatWereChosenEarlierInItsIteration() throws IOException {
        node.start();
        node.submit(60_000);
        node.force();
        node.iterate(lookUp(SoleVoter.SESSION, SoleVoter.BOOT));
        node.runMillis(100);
        assertEquals(1, answers.size());
        assertInstanceOf(CommandOutcome.Applied.class, answers.get(0));
    }

    /** Each process numbers its commands from 1, so the number alone does not identify a command. */
    @Test
    void lookupForAnotherProcessIsNotAnsweredWithAnOwnCommandOfTheSameNumber() throws IOException {
        node.start();
        List<CommandOutcome> own = node.submit(10);
        node.nowMillis += 10;
        node.iterate();
        assertEquals(List.of(NodeOutcomes.timedOut(SoleVoter.SESSION, SoleVoter.BOOT, FIRST)), own);
        node.runMillis(100);

        SessionId otherNode = new SessionId(2, 22);
        node.iterate(lookUp(SoleVoter.SESSION, SoleVoter.BOOT + 1), lookUp(otherNode, SoleVoter.BOOT));
        node.runMillis(100);
        assertEquals(
                List.of(
                        NodeOutcomes.timedOut(SoleVoter.SESSION, SoleVoter.BOOT + 1, FIRST),
                        NodeOutcomes.timedOut(otherNode, SoleVoter.BOOT, FIRST)),
                answers);
    }

    /** The client's session may have expired after its command took effect. */
    @Test
    void commandOfAForgottenSessionStaysUnknown() throws IOException {
        node.start();
        SessionId client = new SessionId(0, 77);
        node.iterate(lookUp(client, 1));
        node.runMillis(100);
        assertEquals(List.of(NodeOutcomes.timedOut(client, 1, FIRST)), answers);
    }

    @Test
    void frozenProcessBetweenRareTicksIsNoStalledDisk() throws IOException {
        node.start();
        node.submit(60_000);

        iterateAfterPlannedSecond(600_000);

        assertTrue(node.core.driver().status().disk().fitToLead());
    }

    @Test
    void plannedTimeBetweenRareTicksCountsForAnUnforcedWrite() throws IOException {
        node.start();
        node.submit(60_000);

        iterateAfterPlannedSecond(1_000);

        assertEquals(1_000, node.core.driver().status().oldestUnforcedMillis());
    }

    private void iterateAfterPlannedSecond(long actualMillis) {
        node.nowMillis += actualMillis;
        node.core.driver().tickPort().onSlept(node.nowMillis, Duration.ofSeconds(1));
        node.iterate();
    }

    /** Only a full iteration reports the pause, which ends a lease. */
    @Test
    void iterationAfterAPauseIsNeverBrief() throws IOException {
        node.start();
        var crowded = new HostView.Load(true, false);
        node.core
                .driver()
                .tickPort()
                .setView(new HostView(new TreeMap<>(), false, crowded, List.of(), true, 60_000, null));
        node.iterate();
        assertTrue(isBriefAfter(100, SLOT_INPUT));
        assertFalse(isBriefAfter(1_000, SLOT_INPUT));
    }

    @Test
    void busyLogHasOneFullIterationPerTick() throws IOException {
        node.start();
        node.iterate();

        List<Integer> fullAtMillis = IntStream.rangeClosed(1, 30)
                .filter(millis -> !isBriefAfter(1, SLOT_INPUT))
                .boxed()
                .toList();

        assertEquals(List.of(10, 20, 30), fullAtMillis);
    }

    @Test
    void iterationWithoutAnInputOrWithAnotherInputIsFull() throws IOException {
        node.start();
        node.iterate();

        assertFalse(isBriefAfter(1));
        assertFalse(isBriefAfter(1, SLOT_INPUT, lookUp(SoleVoter.SESSION, SoleVoter.BOOT)));
        assertTrue(isBriefAfter(1, SLOT_INPUT));
    }

    private boolean isBriefAfter(long millis, DriverInput... inputs) {
        node.nowMillis += millis;
        node.core.runIteration(node.nowMillis, List.of(inputs), true, () -> false);
        return node.core.wasBrief();
    }
}
