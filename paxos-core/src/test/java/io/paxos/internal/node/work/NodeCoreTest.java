// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.work;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.message.Message;
import io.paxos.internal.message.MessageFrame;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.SlotRange;
import io.paxos.internal.node.apply.ReadFailure;
import io.paxos.internal.node.apply.ReadTask;
import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.internal.node.driver.command.NodeOutcomes;
import io.paxos.internal.node.driver.read.LogRead;
import io.paxos.internal.protocol.Event;
import io.paxos.internal.protocol.HostView;
import io.paxos.model.FoundingId;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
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

    /** Some duties precede the inputs. An iteration that only ends as a full one has skipped them. */
    @Test
    void otherInputsDoNotPostponeTheTick() throws IOException {
        node.start();
        node.iterate();

        List<Integer> fullAtMillis = IntStream.rangeClosed(1, 20)
                .filter(millis -> !isBriefAfter(1, millis % 9 == 0 ? driver -> {} : SLOT_INPUT))
                .boxed()
                .toList();

        assertEquals(List.of(9, 10, 18, 20), fullAtMillis);
    }

    @Test
    void iterationThatEndsAsAFullOneFiresTheTimers() throws IOException {
        node.start();
        node.iterate();
        node.events.clear();

        assertFalse(isBriefAfter(1));

        assertTrue(node.events.contains(new Event.TimeIsNow(node.nowMillis)), node.events::toString);
    }

    @Test
    void noticeOfTheCoreEndsABriefIteration() throws IOException {
        node.start();
        node.iterate();

        assertFalse(isBriefAfter(1, driver -> {
            driver.transferLeadership(null);
            SLOT_INPUT.applyTo(driver);
        }));
    }

    @Test
    void largeBacklogEndsTheBriefIterations() throws IOException {
        node.start();
        node.iterate();

        assertTrue(isBriefAfter(1, clientCommand(300_000)));
        assertFalse(isBriefAfter(1, SLOT_INPUT));
    }

    @Test
    void noIterationIsBriefWhileAReadWaits() throws IOException {
        node.start();
        var reader = new ReadTask.Reader() {
            @Override
            public void read() {}

            @Override
            public void answered(long slot, long ageMillis) {}

            @Override
            public void failed(ReadFailure failure) {}
        };
        node.iterate(driver -> driver.read(new ReadTask(ReadTask.Kind.AT_LEAST, 100, 0, 60_000, reader)));

        assertFalse(isBriefAfter(1, SLOT_INPUT));
    }

    @Test
    void noIterationIsBriefWhileAReaderOfTheLogWaits() throws IOException {
        node.start();
        long nextSlot = node.core.driver().replicaStatus().knownChosen() + 1;
        node.iterate(driver -> driver.readLog(new LogRead(nextSlot, 60_000, 1_000, answer -> {})));

        assertFalse(isBriefAfter(1, SLOT_INPUT));
    }

    @Test
    void noCommandIsProposedAfterASlotMessageOfARival() throws IOException {
        node.start();
        node.iterate();
        var rival = new MemberId(new NodeId(7), new Incarnation(7));
        var notice = new Message.ChosenNotice(new Ballot(1, rival), new SlotRange(1, 1), 1);
        var frame = new MessageFrame(new FoundingId(70, 70), 0, rival, 1, notice);

        isBriefAfter(1, driver -> driver.receive(frame), clientCommand(1));

        assertEquals(0, node.core.driver().backlogBytes());
    }

    private static DriverInput clientCommand(int bytes) {
        var command = new Command(Command.Kind.COMMAND, new SessionId(0, 77), 1, 2, 0, new byte[bytes]);
        return driver -> driver.submitForClients(List.of(command));
    }

    private boolean isBriefAfter(long millis, DriverInput... inputs) {
        node.nowMillis += millis;
        node.core.runIteration(node.nowMillis, List.of(inputs), true, () -> false);
        return node.core.wasBrief();
    }
}
