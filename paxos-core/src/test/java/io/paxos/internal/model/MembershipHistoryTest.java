// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.model;

import static io.paxos.internal.model.MembershipCommands.change;
import static io.paxos.internal.model.MembershipCommands.complete;
import static io.paxos.internal.model.MembershipCommands.featureLevel;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.QuorumSystem;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class MembershipHistoryTest {
    private static final Membership FIRST = voters(1, 1, 2, 3);
    private static final Membership SECOND = voters(2, 3, 4, 5);
    private static final Membership THIRD = voters(3, 5);

    private final MembershipHistory founded = MembershipHistory.founded(FIRST);
    private final MembershipHistory raised = founded.after(5, featureLevel(1));
    private final MembershipHistory changing = raised.after(10, change(SECOND));
    private final MembershipHistory changed = changing.after(15, complete(2));

    private static Membership voters(long version, int... nodes) {
        List<MemberId> voters = Arrays.stream(nodes)
                .mapToObj(node -> new MemberId(new NodeId(node), new Incarnation(node)))
                .toList();
        return new Membership(version, voters, List.of(), new QuorumSystem.Majority(), 4);
    }

    @Test
    void newVotersGovernFromAlphaSlotsAfterTheChange() {
        assertEquals(FIRST, changing.forSlot(13));
        assertEquals(SECOND, changing.forSlot(14));
        assertEquals("[n1, n2, n3, n4, n5]", changing.voterNodes().toString());
        assertEquals(new MembershipHistory(1, 15, SECOND, 14, null), changed);
    }

    @Test
    void aChangeOfLearnersIsCompleteAtOnceAndAChangeOfQuorumsIsNot() {
        Membership learner = new Membership(2, FIRST.voters(), List.of(new NodeId(9)), FIRST.quorums(), 4);
        assertEquals(new MembershipHistory(1, 10, learner, 11, null), raised.after(10, change(learner)));
        Membership flexible = new Membership(2, FIRST.voters(), List.of(), new QuorumSystem.FlexibleSizes(3, 1), 4);
        assertEquals(new MembershipHistory(1, 10, flexible, 14, FIRST), raised.after(10, change(flexible)));
    }

    @Test
    void aChangeNeedsTheFeatureLevelTheNextVersionAndTheSameAlpha() {
        assertSame(founded, founded.after(10, change(SECOND)));
        assertSame(raised, raised.after(10, featureLevel(1)));
        assertSame(raised, raised.after(10, change(THIRD)));
        assertSame(changed, changed.after(20, change(voters(2, 1))));
        assertSame(
                raised, raised.after(10, change(new Membership(2, SECOND.voters(), List.of(), SECOND.quorums(), 5))));
    }

    @Test
    void aSecondChangeHasNoEffectWhileOneIsInProgress() {
        assertSame(changing, changing.after(12, change(THIRD)));
    }

    @Test
    void anIgnoredChangeStaysIgnoredWhenTheLogIsPassedAgain() {
        assertSame(changed, changed.after(12, change(THIRD)));
        assertEquals(THIRD, changed.after(16, change(THIRD)).current());
    }

    @Test
    void onlyTheNewVotersCompleteAChangeAndOnlyTheirOwn() {
        assertSame(changing, changing.after(13, complete(2)));
        assertSame(changing, changing.after(14, complete(1)));
        assertSame(changed, changed.after(16, complete(2)));
    }

    @Test
    void aHistoryIsReadBackAndEveryTruncationIsRefused() {
        for (MembershipHistory history : List.of(founded, raised, changing, changed)) {
            byte[] bytes = history.encode();
            assertEquals(history, MembershipHistory.decode(ByteBuffer.wrap(bytes)));
            for (int length = 0; length < bytes.length; length++) {
                ByteBuffer cut = ByteBuffer.wrap(bytes, 0, length);
                assertThrows(CorruptValueException.class, () -> MembershipHistory.decode(cut));
                assertEquals(0, cut.position());
            }
        }
    }

    @Test
    void aMembershipCommandIsFoundOnlyInABatchOfItsOwn() {
        Command command = change(SECOND);
        assertEquals(
                command,
                MembershipCommands.find(MembershipCommands.batchOf(command, 7).encode()));
        assertNull(MembershipCommands.find(Batch.noOp(7).encode()));
        assertNull(MembershipCommands.find(new Batch(0, 7, 1, List.of(command, Command.noOp())).encode()));
    }
}
