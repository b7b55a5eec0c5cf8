// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.group.exchange;

import static io.paxos.internal.group.exchange.ExchangeLimits.STANDARD;
import static io.paxos.internal.group.exchange.ScriptedGroup.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.base.GroupRange;
import io.paxos.internal.base.admission.Objection;
import io.paxos.internal.group.exchange.ExchangeCommand.Delivery;
import io.paxos.internal.group.exchange.ExchangeCommand.Existence;
import io.paxos.internal.group.exchange.ExchangeCommand.Lookup;
import io.paxos.internal.group.exchange.ExchangeCommand.NarrowHold;
import io.paxos.internal.group.exchange.ExchangeCommand.Part;
import io.paxos.internal.group.exchange.ExchangeCommand.Receipt;
import io.paxos.internal.group.exchange.ExchangeCommand.Request;
import io.paxos.internal.group.exchange.ExchangeCommand.Requests;
import io.paxos.internal.group.exchange.ExchangeCommand.Route;
import io.paxos.internal.group.exchange.ExchangeCommand.Sender;
import io.paxos.internal.group.exchange.ExchangeCommand.Step;
import io.paxos.internal.group.exchange.ExchangeCommand.Submission;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.Decline;
import io.paxos.internal.node.apply.Admission;
import io.paxos.model.GroupMessage;
import io.paxos.model.HashSlotRange;
import io.paxos.model.HashSlots;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Group 1 sends, and group 2 receives. */
class MessageTablesTest {
    private static final Route TO_SELF = new Route(1, HashSlotRange.EMPTY, true);
    private static final Route TO_TWO = new Route(2, HashSlotRange.ALL, false);

    private final ScriptedGroup one = new ScriptedGroup();
    private final ScriptedGroup two = new ScriptedGroup();

    private static List<Envelope> next(ScriptedGroup sender, Route route) {
        return sender.tables.outbox().next(route, 1 << 20);
    }

    private Position last() {
        return one.tables.outbox().status().oldest();
    }

    @Test
    void aMessageIsEitherReturnedOrDeliveredToANewGroup() {
        one.send(GroupMessage.toGroup(2, bytes("2 a")).ifRefused(bytes("1 back")));
        assertEquals(List.of(), next(one, TO_TWO));

        one.log(new Lookup(2, Existence.EXISTS, last()));
        one.log(new Lookup(2, Existence.NOT_CREATED, last()));
        assertEquals(1, next(one, TO_TWO).size());
        assertEquals(List.of(), next(one, TO_SELF));

        one.log(new Lookup(2, Existence.DELETED, last()));
        one.log(new Delivery(new Sender(1, 0), TO_SELF, next(one, TO_SELF)));
        assertEquals(List.of("1 back"), one.applied);
        assertFalse(one.tables.outbox().hasDueMessages());
    }

    @Test
    void aRepeatedRefusalReturnsOnceAndOneWithoutARefundIsCounted() {
        one.send(GroupMessage.toKey(bytes("k"), bytes("2 bad")).ifRefused(bytes("1 bad")));
        one.send(GroupMessage.toKey(bytes("k"), bytes("2 bad")));
        var delivery = new Delivery(new Sender(1, 0), TO_TWO, next(one, TO_TWO));
        two.log(delivery);
        two.log(delivery);
        two.log(new Lookup(1, Existence.EXISTS, Position.FIRST));
        var back = new Route(1, HashSlotRange.EMPTY, false);
        one.log(new Delivery(new Sender(2, 0), back, next(two, back)));

        assertEquals(List.of(), two.applied);
        assertEquals(List.of("1 bad"), one.applied);
        assertEquals(1, two.tables.outbox().status().droppedCount());
    }

    @Test
    void aFullOutboxDeclinesClientsAndStillTakesMessages() {
        for (int i = 0; i < STANDARD.outboxMessagesMax() - 1; i++) {
            two.send(GroupMessage.toGroup(3, bytes("3 a")));
        }
        assertNull(two.tables.admit(bytes("2 a"), two));
        two.send(GroupMessage.toGroup(3, bytes("3 a")));
        one.send(GroupMessage.toKey(bytes("k"), bytes("2 b")));

        assertEquals(new Admission.Declined(Decline.OUTBOX_FULL), two.tables.admit(bytes("2 a"), two));
        var alone = new Submission(List.of(new Part(2, ScriptedGroup.commands("2 c"))), null, false);
        assertEquals(
                TransactionReply.Status.OVERLOADED,
                TransactionReply.decode(two.log(alone)).status());
        two.log(new Delivery(new Sender(1, 0), TO_TWO, next(one, TO_TWO)));
        assertEquals(List.of("2 b"), two.applied);
    }

    @Test
    void aMessageReturnsIfItIsUndoneOrItsKeyHasMoved() {
        one.send(GroupMessage.toGroup(2, bytes("2 undone")).ifRefused(bytes("1 back")));
        one.send(GroupMessage.toGroup(2, bytes("9 moved")).ifRefused(bytes("1 back")));
        one.log(new Lookup(2, Existence.EXISTS, last()));
        two.range = GroupRange.settled(1, new HashSlotRange(0, 5));
        var route = new Route(2, two.range.owned(), false);

        two.log(new Delivery(new Sender(1, 0), route, next(one, route)));

        assertEquals(List.of(), two.applied);
        assertEquals(2, two.tables.outbox().size());
    }

    @Test
    void theChildOfAHeldGroupIsHeldToo() {
        one.send(GroupMessage.toGroup(9, bytes("9 first")));
        one.tables.onRangeChanged(++one.slot, null, new GroupRange(1, HashSlotRange.ALL, 8_192, false));
        ExchangeTables child = one.tables.forChild();

        child.onRangeChanged(++one.slot, null, new GroupRange(2, new HashSlotRange(8_192, 8_192), 4_096, false));

        assertTrue(child.forChild().outbox().status().isHeld());
    }

    @Test
    void aChildTakesAnOldMessageToItsNumber() {
        one.send(GroupMessage.toGroup(3, bytes("3 early")));
        one.send(GroupMessage.toGroup(2, bytes("2 late")));
        one.log(new Lookup(2, Existence.EXISTS, last()));
        two.log(new Delivery(new Sender(1, 0), TO_TWO, next(one, TO_TWO)));
        ScriptedGroup child = new ScriptedGroup();
        child.tables = two.tables.forChild();

        one.log(new Lookup(3, Existence.EXISTS, last()));
        var toChild = new Route(3, HashSlotRange.EMPTY, false);
        child.log(new Delivery(new Sender(1, 0), toChild, next(one, toChild)));
        assertEquals(List.of("3 early"), child.applied);
    }

    @Test
    void aDeliveryForOtherHashSlotsIsNotTaken() {
        one.send(GroupMessage.toKey(bytes("k"), bytes(HashSlots.of(bytes("k")) + " a")));
        two.range = GroupRange.settled(1, HashSlotRange.ALL);
        var narrow = new Route(2, new HashSlotRange(1, HashSlots.COUNT - 1), false);

        assertEquals(0, two.log(new Delivery(new Sender(1, 0), narrow, next(one, narrow))).length);
        assertEquals(
                last(),
                ExchangeCodec.decodePosition(two.log(new Delivery(new Sender(1, 0), TO_TWO, next(one, TO_TWO)))));
    }

    @Test
    void aChildSendsOnlyAfterTheEarlierMessagesOfItsParent() {
        var cut = new GroupRange(1, HashSlotRange.ALL, 8_192, false);
        var toChild = new Route(3, cut.ofChild().owned(), false);
        var toTenant = new Route(9, HashSlotRange.EMPTY, false);
        one.send(GroupMessage.toGroup(9, bytes("9 first")));
        Position first = last();
        one.tables.onRangeChanged(++one.slot, null, cut);
        ScriptedGroup child = new ScriptedGroup();
        child.tables = one.tables.forChild();
        one.tables.onRangeChanged(++one.slot, cut, GroupRange.settled(2, cut.served()));
        child.send(GroupMessage.toGroup(9, bytes("9 second")));
        child.log(new Lookup(9, Existence.EXISTS, first));
        assertEquals(List.of(), next(child, toTenant));
        assertEquals(List.of(), next(one, toChild));

        one.log(new Receipt(toTenant, first));
        child.log(new Delivery(new Sender(1, 0), toChild, next(one, toChild)));
        assertEquals(1, next(child, toTenant).size());
    }

    @Test
    void aHoldIsNarrowedOnlyInItsChildAndNeverWidenedAgain() {
        var cut = new GroupRange(1, HashSlotRange.ALL, 8_192, false);
        var toTenant = new Route(9, HashSlotRange.EMPTY, false);
        var child = new Envelope.Target(8_192);
        one.send(GroupMessage.toGroup(9, bytes("9 first")));
        one.tables.onRangeChanged(++one.slot, null, cut);
        two.tables = one.tables.forChild();
        two.range = GroupRange.settled(1, cut.ofChild().owned());
        two.send(GroupMessage.toGroup(9, bytes("9 second")));
        two.log(new Lookup(9, Existence.EXISTS, last()));

        assertEquals(0, two.log(new NarrowHold(new Envelope.Target(12_288), List.of())).length);
        assertEquals(List.of(), next(two, toTenant));
        two.log(new NarrowHold(child, List.of(Envelope.Target.ofGroup(9))));
        assertEquals(List.of(), next(two, toTenant));
        two.log(new NarrowHold(child, List.of()));
        two.log(new NarrowHold(child, List.of(Envelope.Target.ofGroup(9))));
        assertEquals(1, next(two, toTenant).size());
    }

    @Test
    void aDeliveryKeepsItsPressureIfTheValidationRejectsAMessage() {
        one.send(GroupMessage.toKey(bytes("k"), bytes("2 a")));
        byte[] payload = ExchangeCodec.encode(new Delivery(new Sender(1, 0), TO_TWO, next(one, TO_TWO), 5));
        var command = new Command(Command.Kind.EXCHANGE, new SessionId(0, 1), 1, 2, 0, payload);

        var marked =
                (Delivery) ExchangeCodec.decode(new ExchangeValidator(each -> Objection.invalid("no"), true, 1 << 20)
                        .mark(command, ExchangeCodec.decode(command), temporary -> {}));

        assertEquals(Envelope.Type.REJECTED, marked.messages().get(0).type());
        assertEquals(5, marked.pressure());
    }

    @Test
    void aReleaseAndARejectedMessageBringNoCommandToTheStateMachine() {
        var release = new Envelope(Position.FIRST, Envelope.Type.RELEASE, new Envelope.Target(7), new byte[0], null);

        var delivery = new Delivery(new Sender(1, 0), TO_TWO, List.of(release, release.rejected()));

        assertEquals(List.of(), ExchangeValidator.newCommandsOf(delivery));
    }

    @Test
    void aNewGroupWithTheNumberOfARestoredClustersOldGroupIsAnotherSender() {
        one.send(GroupMessage.toKey(bytes("k"), bytes("2 a")));
        List<Envelope> firstOfEachGroup = next(one, TO_TWO);
        var prepare = new Request(last(), Step.PREPARE, ScriptedGroup.commands("3 bad"), null, null);

        for (Sender sender : List.of(new Sender(1, 7), new Sender(1, 8))) {
            two.log(new Delivery(sender, TO_TWO, firstOfEachGroup));
            byte[] votes = two.log(new Requests(sender, last(), List.of(prepare)));
            assertEquals(
                    TransactionReply.Status.REFUSED,
                    ExchangeCodec.decodeReplies(votes).get(0).status());
        }

        assertEquals(List.of("2 a", "2 a"), two.applied);
    }

    @Test
    void messagesOfOtherGroupsWaitAtTheHardLimit() {
        var large = GroupMessage.toGroup(3, new byte[GroupMessage.BYTES_MAX]);
        for (int i = 0; i < STANDARD.hardLimitFactor() * STANDARD.outboxBytesMax() / GroupMessage.BYTES_MAX; i++) {
            two.send(large);
        }
        one.send(GroupMessage.toKey(bytes("k"), bytes("2 b")));
        var delivery = new Delivery(new Sender(1, 0), TO_TWO, next(one, TO_TWO));

        assertEquals(0, two.tables.apply(Position.FIRST, delivery, two).length);
        two.tables
                .outbox()
                .confirm(
                        new Route(3, HashSlotRange.EMPTY, false),
                        two.tables.outbox().status().oldest());
        two.tables.apply(Position.FIRST, delivery, two);
        assertEquals(List.of("2 b"), two.applied);
    }
}
