// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.paxos.internal.base.jvm.RunningCheck;
import io.paxos.internal.facade.node.StateMachineAdapter;
import io.paxos.internal.group.exchange.Envelope;
import io.paxos.internal.group.exchange.ExchangeCodec;
import io.paxos.internal.group.exchange.ExchangeCommand;
import io.paxos.internal.group.exchange.ExchangeCommand.Delivery;
import io.paxos.internal.group.exchange.ExchangeCommand.Part;
import io.paxos.internal.group.exchange.ExchangeCommand.Request;
import io.paxos.internal.group.exchange.ExchangeCommand.Requests;
import io.paxos.internal.group.exchange.ExchangeCommand.Route;
import io.paxos.internal.group.exchange.ExchangeCommand.Sender;
import io.paxos.internal.group.exchange.ExchangeCommand.Step;
import io.paxos.internal.group.exchange.ExchangeCommand.Submission;
import io.paxos.internal.message.Skip;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.Proposal;
import io.paxos.model.Entry;
import io.paxos.model.HashSlotRange;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import io.paxos.typed.Codec;
import io.paxos.typed.Codecs;
import io.paxos.typed.Transition;
import io.paxos.typed.ValueMachine;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Commands that refuse themselves because of their position or session. Slot n has the agreed time n. */
class TrialPositionsTest {
    private static final MemberId SELF = new MemberId(new NodeId(1), new Incarnation(11));
    private static final SessionId ANN = new SessionId(2, 1);
    private static final SessionId BOB = new SessionId(3, 2);
    private static final Sender COORDINATOR = new Sender(1, 0);

    private final Map<Long, Long> sequences = new TreeMap<>();
    private final List<String> applied = new ArrayList<>();
    private int trials;
    private boolean isLogging;
    private LogApplier log = start();

    private LogApplier start() {
        var machine = ValueMachine.of(Codecs.of(Codec.STRING, Codec.STRING), 0L, Codec.LONG, this::step)
                .withTransactions("refused"::equals);
        LogApplier started = Appliers.of(StateMachineAdapter.of(machine, Path.of("unused")), SessionId.ofNode(SELF), 1);
        sequences.clear();
        byte[] none = new byte[0];
        apply(started, next(ANN, Command.Kind.SESSION_OPEN, none), next(BOB, Command.Kind.SESSION_OPEN, none));
        return started;
    }

    /** A command is a rule and a number. The state is the slot of the last "mark". */
    private Transition<Long, String> step(long marked, String command, Entry entry) {
        String rule = command.substring(0, command.indexOf(' '));
        long number = Long.parseLong(command.substring(rule.length() + 1));
        boolean passes = switch (rule) {
            case "until" -> entry.position().slot() <= number;
            case "parity" -> entry.position().index() % 2 == number;
            case "from" -> entry.session().tag() == number;
            case "marked" -> marked <= number;
            case "due" -> entry.position().slot() > 0 && entry.agreedTimeMillis() <= number;
            case "throws" -> 1 / (entry.position().slot() - number) != 0;
            default -> !isLogging || !entry.toString().isEmpty();
        };
        if (RunningCheck.inputs().isPresent()) {
            trials++;
        } else {
            Position position = entry.position();
            applied.add((passes ? rule : "BROKEN") + " at " + position.slot() + "." + position.index() + " from "
                    + entry.session().tag());
        }
        return new Transition<>(rule.equals("mark") ? entry.position().slot() : marked, passes ? "done" : "refused");
    }

    private Command next(SessionId session, Command.Kind kind, byte[] payload) {
        return new Command(kind, session, 1, sequences.merge(session.tag(), 1L, Long::sum), 0, payload);
    }

    private static void apply(LogApplier log, Command... commands) {
        long slot = log.applied() + 1;
        var batch = new Batch(0, slot, 0, List.of(commands));
        log.apply(List.of(new Proposal(slot, new Ballot(1, SELF), batch.encode())));
    }

    private void send(SessionId session, ExchangeCommand command) {
        var kind = command instanceof Submission ? Command.Kind.TRANSACTION : Command.Kind.EXCHANGE;
        apply(log, next(session, kind, ExchangeCodec.encode(command, true)));
    }

    private static List<byte[]> encode(String... commands) {
        return Stream.of(commands).map(Codec.STRING::encode).toList();
    }

    private static Request request(int id, Step step, String... commands) {
        return new Request(new Position(id, 0), step, encode(commands), null, null);
    }

    private static Requests all(Request... requests) {
        return new Requests(COORDINATOR, Position.FIRST, List.of(requests));
    }

    /** Ann locks in slot 2. The lock passes through a snapshot, and Bob commits in slot 3. */
    private void lockAndCommit(String... commands) {
        send(ANN, all(request(1, Step.LOCK, commands)));
        assertDoesNotThrow(
                () -> log.rules().readSections(ByteBuffer.wrap(log.rules().encodeSections())));
        send(BOB, all(request(1, Step.COMMIT, commands)));
    }

    @Test
    void aLockedPartThatWouldFailAtItsCommitKeepsThePositionsOfItsCheck() {
        lockAndCommit("plain 0", "until 2");

        assertEquals(List.of("plain at 2.1 from 1", "until at 2.2 from 1"), applied);
    }

    @Test
    void aLockedPartThatWouldFailInAnotherSessionKeepsThatOfItsCheck() {
        lockAndCommit("from 1");

        assertEquals(List.of("from at 2.1 from 1"), applied);
    }

    @Test
    void aCommandMayRefuseThePositionThatAnEarlierOneOfItsPartHasStored() {
        lockAndCommit("mark 0", "marked 2");

        assertEquals(List.of("mark at 2.1 from 1", "marked at 2.2 from 1"), applied);
    }

    @Test
    void aLockedPartThatPassesAgainGetsItsRealPositions() {
        lockAndCommit("mark 0", "until 3");

        assertEquals(List.of("mark at 3.1 from 2", "until at 3.2 from 2"), applied);
    }

    @Test
    void theSecondTrialHasTheTimeOfTheLock() {
        lockAndCommit("due 2");

        assertEquals(List.of("due at 3.1 from 2"), applied);
    }

    @Test
    void theSecondTrialCountsTheUnusedEntriesBeforeItsPart() {
        send(ANN, all(request(1, Step.LOCK, "parity 1")));
        send(BOB, all(request(2, Step.COMMIT, "plain 0"), request(1, Step.COMMIT, "parity 1")));

        assertEquals(List.of("parity at 2.1 from 1"), applied);
    }

    @Test
    void aPartThatReadsNeitherPositionNorSessionIsTriedOnce() {
        lockAndCommit("plain 0");

        assertEquals(List.of("plain at 3.1 from 2"), applied);
        assertEquals(1, trials);
    }

    /** A log line that only one replica writes must not look like a divergence. */
    @Test
    void aSecondTrialThatPassesDoesNotChangeTheHash() {
        lockAndCommit("plain 0");
        long hash = log.snapshots().chainValue();
        log = start();
        isLogging = true;

        lockAndCommit("plain 0");

        assertEquals(3, trials);
        assertEquals(hash, log.snapshots().chainValue());
    }

    @Test
    void aSkipOfTheSecondTrialCommitsThePartAtThePositionOfItsCheck() {
        Skip skip = assertThrows(ApplyFailedException.class, () -> lockAndCommit("throws 3"))
                .call()
                .skip();
        log = start();
        log.skips().add(skip);

        lockAndCommit("throws 3");

        assertEquals(1, skip.check());
        assertEquals(List.of("throws at 2.1 from 1"), applied);
    }

    @Test
    void aDecidingPartIsTriedAtItsPositionsAfterARefusedOne() {
        send(
                ANN,
                all(
                        request(1, Step.DECIDE, "until 0"),
                        request(2, Step.DECIDE, "parity 1"),
                        request(3, Step.DECIDE, "parity 1", "parity 0")));

        assertEquals(List.of("parity at 2.3 from 1", "parity at 2.4 from 1"), applied);
    }

    @Test
    void aLonePartIsTriedAtItsPositions() {
        send(
                BOB,
                new Submission(List.of(new Part(2, encode("parity 1", "parity 0", "from 2", "until 2"))), null, false));
        send(BOB, new Submission(List.of(new Part(2, encode("parity 1", "parity 1"))), null, false));

        assertEquals(
                List.of("parity at 2.1 from 2", "parity at 2.2 from 2", "from at 2.3 from 2", "until at 2.4 from 2"),
                applied);
    }

    @Test
    void aMessageIsTriedAtItsPositionAfterARefusedOne() {
        List<Envelope> messages = new ArrayList<>();
        for (byte[] command : encode("until 0", "parity 1", "parity 1")) {
            var number = new Position(1, messages.size());
            messages.add(new Envelope(number, Envelope.Type.COMMAND, new Envelope.Target(7), command, null));
        }

        send(ANN, new Delivery(COORDINATOR, new Route(2, new HashSlotRange(0, 100), false), messages));

        assertEquals(List.of("parity at 2.3 from 1"), applied);
    }

    /** Release 0.4.0 tries the part in two invented slots, and applies it without another trial. */
    @Test
    void aLogOfVersion1KeepsItsVerdicts() {
        for (Step step : List.of(Step.PREPARE, Step.COMMIT)) {
            byte[] payload = ExchangeCodec.encode(all(request(1, step, "parity 0")), false);
            apply(log, next(ANN, Command.Kind.EXCHANGE, payload));
        }

        assertEquals(List.of("BROKEN at 3.1 from 1"), applied);
        assertEquals(2, trials);
    }
}
