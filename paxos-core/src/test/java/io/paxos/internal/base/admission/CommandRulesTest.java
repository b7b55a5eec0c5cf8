// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.base.admission;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.group.exchange.Envelope;
import io.paxos.internal.group.exchange.ExchangeCommand;
import io.paxos.internal.group.exchange.ExchangeCommand.Request;
import io.paxos.internal.group.exchange.ExchangeCommand.Requests;
import io.paxos.internal.group.exchange.ExchangeCommand.Route;
import io.paxos.internal.group.exchange.ExchangeCommand.Sender;
import io.paxos.internal.group.exchange.ExchangeCommand.Step;
import io.paxos.internal.group.exchange.ExchangeValidator;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.MembershipCommands;
import io.paxos.model.HashSlotRange;
import io.paxos.model.Position;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Fails for a new kind of command, or of an exchange's payload, until its limits are decided here. */
class CommandRulesTest {
    private static final byte[] COMMAND = {1};

    @Test
    void eachKindHasItsRow() {
        assertEquals(
                """
                COMMAND: CLIENT, ONE_COMMAND, REFUSED
                NO_OP: MEMBER, NOTHING, USES_RESERVE
                MEMBERSHIP: LEADER, NOTHING, PASSES
                SESSION_OPEN: CLIENT, NOTHING, USES_RESERVE
                SESSION_CLOSE: CLIENT, NOTHING, USES_RESERVE
                TICK: MEMBER, NOTHING, USES_RESERVE
                FEATURE_LEVEL: LEADER, NOTHING, PASSES
                MEMBERSHIP_COMPLETE: LEADER, NOTHING, PASSES
                NODE_ADDRESS: MEMBER, NOTHING, PASSES
                RANGE_STEP: MEMBER, NOTHING, PASSES
                TRANSACTION: CLIENT, CARRIED_COMMANDS, REFUSED
                EXCHANGE: HOST, CARRIED_COMMANDS, USES_RESERVE
                AGREED_RELEASE: MEMBER, NOTHING, PASSES
                SKIP: MEMBER, NOTHING, PASSES
                """,
                Stream.of(Command.Kind.values()).map(CommandRulesTest::rowOf).collect(Collectors.joining()));
    }

    private static String rowOf(Command.Kind kind) {
        CommandRules rules = CommandRules.of(kind);
        return kind + ": " + rules.sender() + ", " + rules.content() + ", " + rules.atFullWitness() + "\n";
    }

    @Test
    void onlyALeaderCreatesTheCommandsOfAMembershipChange() {
        for (Command.Kind kind : Command.Kind.values()) {
            assertEquals(
                    !MembershipCommands.includes(kind),
                    CommandRules.of(kind).mayComeFrom(CommandRules.Sender.MEMBER),
                    kind::toString);
        }
    }

    @Test
    void atAFullWitnessNoKindThatAClientOrAHostCanRepeatPassesWithoutABound() {
        for (Command.Kind kind : Command.Kind.values()) {
            WitnessGate gate = new WitnessGate();
            gate.setFull(true);
            boolean wasAdmitted = gate.admit(kind, WitnessGate.RESERVE_BYTES);

            assertFalse(CommandRules.of(kind).mayComeFrom(CommandRules.Sender.HOST) && gate.admit(kind, 0), kind::name);

            gate.setFull(false);
            assertTrue(gate.admit(kind, 0), kind::name);
            gate.setFull(true);
            assertEquals(wasAdmitted, gate.admit(kind, 0), "the reserve is renewed for " + kind);
        }
    }

    @Test
    void eachPayloadOfTheExchangeEitherBeginsWorkOrContinuesIt() {
        var route = new Route(2, HashSlotRange.ALL, false);
        var message = new Envelope(Position.FIRST, Envelope.Type.COMMAND, new Envelope.Target(0), COMMAND, null);
        List<ExchangeCommand> beginning = List.of(
                new ExchangeCommand.Submission(List.of(new ExchangeCommand.Part(1, List.of(COMMAND))), null, false),
                new ExchangeCommand.Delivery(new Sender(1, 1), route, List.of(message)),
                requests(Step.COMMIT, Step.PREPARE));
        List<ExchangeCommand> continuing = List.of(
                requests(Step.COMMIT, Step.ABORT),
                new ExchangeCommand.Replies(2, List.of()),
                new ExchangeCommand.Receipt(route, Position.FIRST),
                new ExchangeCommand.Lookup(2, ExchangeCommand.Existence.EXISTS, Position.FIRST),
                new ExchangeCommand.Pause(0),
                new ExchangeCommand.Unlock(1, false),
                new ExchangeCommand.Advance(),
                new ExchangeCommand.NarrowHold(new Envelope.Target(0), List.of()));

        beginning.forEach(each -> assertEquals(List.of(COMMAND), ExchangeValidator.newCommandsOf(each)));
        continuing.forEach(each -> assertEquals(List.of(), ExchangeValidator.newCommandsOf(each)));
        assertEquals(
                Set.of(ExchangeCommand.class.getPermittedSubclasses()),
                Stream.concat(beginning.stream(), continuing.stream())
                        .map(Object::getClass)
                        .collect(Collectors.toSet()));
    }

    private static Requests requests(Step... steps) {
        return new Requests(
                new Sender(1, 1),
                Position.FIRST,
                Stream.of(steps)
                        .map(step -> new Request(Position.FIRST, step, List.of(COMMAND), null, null))
                        .toList());
    }
}
