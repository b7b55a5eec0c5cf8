// SPDX-License-Identifier: Apache-2.0
package io.paxos.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.apply.ApplyTask;
import io.paxos.message.Frame;
import io.paxos.message.Message;
import io.paxos.model.FoundingId;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.node.SoleVoter;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class BacklogBudgetTest {
    private final BacklogBudget budget = new BacklogBudget(300);
    private final AtomicLong values = new AtomicLong();
    private final AtomicLong commands = new AtomicLong();

    private static List<Boolean> refusals(BacklogBudget.Share share) {
        return List.of(share.refusesCommands(), share.refusesValues());
    }

    private List<Boolean> refusalsWith(BacklogBudget.Share share, long valueBytes, long commandBytes) {
        values.set(valueBytes);
        commands.set(commandBytes);
        budget.measure();
        return refusals(share);
    }

    @Test
    void onlyAReplicaAboveItsShareOfAnExceededLimitRefuses() {
        BacklogBudget.Share busy = new BacklogBudget.Share(new TickGate());
        BacklogBudget.Share modest = new BacklogBudget.Share(new TickGate());
        budget.add(busy, values::get, commands::get);
        budget.add(modest, () -> 50, () -> 50);

        assertEquals(List.of(false, false), refusalsWith(busy, 200, 0));
        assertEquals(List.of(true, true), refusalsWith(busy, 201, 0));
        assertEquals(List.of(true, false), refusalsWith(busy, 0, 201));
        assertEquals(List.of(false, false), refusals(modest));
        assertEquals(List.of(false, false), refusalsWith(busy, 0, 200));
    }

    @Test
    void theInboxDropsValuesButNotOtherFramesOfAReplicaAboveItsShare() {
        CoreInbox inbox = new CoreInbox(1 << 20, false, new StopSignal(), message -> {});
        budget.add(inbox.backlogShare(), () -> 301, () -> 0);
        budget.measure();
        MemberId sender = new MemberId(new NodeId(2), new Incarnation(2));
        for (Message message : List.of(
                new Message.ChosenValues(((ApplyTask.Slots) SoleVoter.slot(1)).chosen(), 1),
                new Message.ProgressRequest(1))) {
            inbox.receive(new Frame(new FoundingId(1, 1), 0, sender, 1, message));
        }
        assertEquals(1, inbox.takeDropped());
        assertEquals(1, inbox.poll().size());
    }
}
