// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.relay;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.internal.base.admission.Objection;
import io.paxos.internal.group.exchange.Envelope;
import io.paxos.internal.group.exchange.Exchange;
import io.paxos.internal.group.exchange.ExchangeCodec;
import io.paxos.internal.group.exchange.ExchangeCommand;
import io.paxos.internal.host.relay.RelayMessage.Rejected;
import io.paxos.internal.host.relay.RelayMessage.Submit;
import io.paxos.internal.model.Command;
import io.paxos.internal.session.SessionReceiver;
import io.paxos.internal.session.SessionResult;
import io.paxos.model.FoundingId;
import io.paxos.model.HashSlotRange;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ServedLinkTest {

    private static final SessionId SESSION = new SessionId(0, 7);
    private static final byte INVALID = 1;
    private static final int UNDECIDED = 77;

    private final List<Long> forwarded = new ArrayList<>();
    private boolean isOutdated;
    private SessionReceiver attached;
    private final List<Long> passedBytes = new ArrayList<>();
    private final List<RelayMessage> answers = new ArrayList<>();
    private final ServedLink link = new ServedLink(1, new Replica(), runningAtOnce(), answers::add);

    /** The sender gives the numbers from the rejected one on to other commands, so no old copy may reach the log. */
    @Test
    void commandsAfterARejectedOneWaitForTheNextAttachment() {
        link.attach(SESSION);
        link.submit(new Submit(1, List.of(command(2, 0), command(3, INVALID), command(4, 0)), List.of()));
        link.submit(valid(5));

        assertEquals(List.of(2L), forwarded);
        assertEquals(List.of(new Rejected(1, SESSION, 3, true, "invalid")), answers);

        link.attach(SESSION);
        link.submit(valid(3, 4));

        assertEquals(List.of(2L, 3L, 4L), forwarded);
    }

    @Test
    void aRejectionStatesThatALaterCommandWasForwarded() {
        link.attach(SESSION);
        link.submit(valid(3));
        link.submit(new Submit(1, List.of(command(2, INVALID)), List.of()));

        assertEquals(List.of(new Rejected(1, SESSION, 2, false, "invalid")), answers);
    }

    @Test
    void aCommandWhoseReleaseIsUndecidedIsSentAgainWithThoseAfterIt() {
        link.attach(SESSION);
        link.submit(new Submit(1, List.of(command(2, 0), command(3, UNDECIDED), command(4, 0)), List.of()));

        assertEquals(List.of(2L), forwarded);
        assertEquals(List.of(new RelayMessage.Refused(1, SESSION, 3, true)), answers);
    }

    /** The replica's old code would call the message invalid, and its sender would then drop it. */
    @Test
    void aMessageForALaterReleaseIsRejectedAsAWholeSoThatItWaits() {
        link.attach(SESSION);

        link.submit(new Submit(1, List.of(invalidDelivery()), List.of(2)));

        assertEquals(List.of(), forwarded);
        assertEquals(
                List.of(new Rejected(
                        1, SESSION, 2, true, Objection.needsRelease(2, "[n1]").reason())),
                answers);
    }

    /** The courier runs the old release too, and so cannot state that the message is new. */
    @Test
    void anOutdatedReplicaLeavesTheRefusalOfAMessageToALaterRelease() {
        isOutdated = true;
        link.attach(SESSION);
        link.submit(new Submit(1, List.of(invalidDelivery()), List.of()));
        assertEquals(List.of(), forwarded);

        isOutdated = false;
        link.attach(SESSION);
        link.submit(new Submit(1, List.of(invalidDelivery()), List.of()));
        assertEquals(List.of(2L), forwarded);
    }

    @Test
    void manyLargeResultsTravelInSeveralMessages() {
        int half = ServedLink.RESULTS_BYTES_MAX / 2;
        List<SessionResult> results =
                List.of(result(1, half), result(2, half), result(3, 1), result(4, 4 * half), result(5, 1));
        link.attach(SESSION);

        attached.results(results);

        assertEquals(
                List.of(results.subList(0, 2), results.subList(2, 3), results.subList(3, 4), results.subList(4, 5)),
                answers.stream()
                        .map(answer -> ((RelayMessage.Results) answer).results())
                        .toList());
        assertEquals(List.of(2L * half, 1L, 4L * half, 1L), passedBytes);
    }

    private static SessionResult result(long sequence, int bytes) {
        return new SessionResult(sequence, SessionResult.Status.APPLIED, Position.FIRST, new byte[bytes]);
    }

    private static Command invalidDelivery() {
        var message =
                new Envelope(Position.FIRST, Envelope.Type.COMMAND, new Envelope.Target(0), new byte[] {INVALID}, null);
        byte[] delivery = ExchangeCodec.encode(new ExchangeCommand.Delivery(
                new ExchangeCommand.Sender(1, 1),
                new ExchangeCommand.Route(2, HashSlotRange.ALL, false),
                List.of(message)));
        return new Command(Command.Kind.EXCHANGE, SESSION, 1, 2, 0, delivery);
    }

    private static Submit valid(long... sequences) {
        return new Submit(
                1, LongStream.of(sequences).mapToObj(each -> command(each, 0)).toList(), List.of());
    }

    private static Command command(long sequence, int payload) {
        return new Command(Command.Kind.COMMAND, SESSION, 1, sequence, 0, new byte[] {(byte) payload});
    }

    /** A link uses only {@link RelayPorts#execute}. */
    private static RelayPorts runningAtOnce() {
        return (RelayPorts) Proxy.newProxyInstance(
                RelayPorts.class.getClassLoader(), new Class<?>[] {RelayPorts.class}, (ports, method, arguments) -> {
                    ((Runnable) arguments[0]).run();
                    return null;
                });
    }

    private final class Replica implements RelayTarget {
        @Override
        public AnswerLimit answerLimit() {
            return new AnswerLimit() {
                @Override
                public void onPassed(long bytes) {
                    passedBytes.add(bytes);
                }
            };
        }

        @Override
        public FoundingId founding() {
            return FoundingId.NONE;
        }

        @Override
        public Exchange exchange() {
            return new Exchange(false);
        }

        @Override
        public boolean isStandby() {
            return false;
        }

        @Override
        public int commandBytesMax() {
            return 1_000;
        }

        @Override
        public int release() {
            return 0;
        }

        @Override
        public long agreedTimeMillis() {
            return 0;
        }

        @Override
        public void attach(SessionId session, SessionReceiver receiver) {
            attached = receiver;
        }

        @Override
        public void detach(SessionId session, SessionReceiver receiver) {}

        @Override
        public CheckExecutor checks() {
            return (bytes, check) -> {
                check.run();
                return true;
            };
        }

        @Override
        public @Nullable Objection objectionToRelease(int required) {
            return Objection.needsRelease(required, "[n1]");
        }

        @Override
        public boolean isOutdated() {
            return isOutdated;
        }

        @Override
        public boolean isWitnessFull() {
            return false;
        }

        @Override
        public @Nullable Objection validate(byte[] command) {
            if (command[0] == UNDECIDED) {
                return new Objection(Objection.Cause.UNDECIDED, "undecided");
            }
            return command[0] == INVALID ? Objection.invalid("invalid") : null;
        }

        @Override
        public boolean submit(List<Command> commands) {
            commands.forEach(command -> forwarded.add(command.sequence()));
            return true;
        }

        @Override
        public Runnable watchLeader(Runnable watcher) {
            return () -> {};
        }

        @Override
        public Runnable call(byte[] request, long timeoutMillis, Reply reply) {
            throw new UnsupportedOperationException("a link makes no calls");
        }
    }
}
