// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.endpoint;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.ClusterLayout;
import io.paxos.ReadLevel;
import io.paxos.internal.facade.EndpointStatus;
import io.paxos.internal.facade.GroupGateways;
import io.paxos.internal.facade.ReadReceiver;
import io.paxos.internal.facade.SessionGateway;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.EpochList;
import io.paxos.internal.session.SessionReceiver;
import io.paxos.internal.session.SessionResult;
import io.paxos.model.FoundingId;
import io.paxos.model.NodeId;
import io.paxos.model.SessionId;
import io.paxos.transport.netty.internal.guard.RateLimitedLog;
import io.paxos.transport.netty.internal.wire.ClientCodec;
import io.paxos.transport.netty.internal.wire.ClientMessage;
import io.paxos.transport.netty.internal.wire.ClientMessage.Group;
import io.paxos.transport.netty.internal.wire.ClientMessage.Join;
import io.paxos.transport.netty.internal.wire.ClientMessage.Joined;
import io.paxos.transport.netty.internal.wire.ClientMessage.NotHosted;
import io.paxos.transport.netty.internal.wire.ClientMessage.ReadAnswer;
import io.paxos.transport.netty.internal.wire.ClientMessage.ReadRequest;
import io.paxos.transport.netty.internal.wire.ClientMessage.ReadStatus;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** One connection to a host whose replicas the test controls. */
class HostRequestsTest {
    private static final SessionId SESSION = new SessionId(0, 7);
    private static final int READS_MAX = 4;
    private static final int MEMORY_BYTES = 1 << 20;

    private final Map<Integer, Replica> replicas = new HashMap<>(Map.of(1, new Replica(1), 2, new Replica(2)));
    private final EndpointContext endpoint = new EndpointContext(
            new Replica(100),
            new Host(),
            new EndpointLimits(4, 2, 64, 4_096, READS_MAX, 1 << 20, 1 << 20, 3_000, 1, MEMORY_BYTES),
            Map.of(),
            new RateLimitedLog(LoggerFactory.getLogger(HostRequestsTest.class), System::nanoTime),
            false,
            null);
    private final EmbeddedClient client = new EmbeddedClient(endpoint, ClientCodec.VERSION_MAX, 1 << 20);

    private static final class Replica extends SilentGateway {
        private final FoundingId founding;
        private final List<Command> accepted = new ArrayList<>();
        private final List<ReadReceiver> reads = new ArrayList<>();
        private final Map<SessionId, SessionReceiver> attached = new HashMap<>();
        private Runnable atEnd = () -> {};
        private boolean isOverloaded;
        private EpochList epochs = EpochList.UNKNOWN;

        Replica(long founding) {
            this.founding = new FoundingId(0, founding);
        }

        @Override
        public FoundingId founding() {
            return founding;
        }

        @Override
        public EpochList epochs() {
            return epochs;
        }

        @Override
        public void attach(SessionId session, long boot, SessionReceiver receiver) {
            attached.put(session, receiver);
        }

        @Override
        public void detach(SessionId session, SessionReceiver receiver) {
            attached.remove(session);
        }

        @Override
        public boolean submit(List<Command> commands) {
            return !isOverloaded && accepted.addAll(commands);
        }

        @Override
        public void read(ReadLevel level, List<byte[]> queries, long timeoutMillis, ReadReceiver receiver) {
            reads.add(receiver);
        }
    }

    private final class Host implements GroupGateways {
        @Override
        public Optional<SessionGateway> group(int number) {
            return Optional.ofNullable(replicas.get(number));
        }

        @Override
        public void runAtEnd(int group, SessionGateway replica, Runnable action) {
            ((Replica) replica).atEnd = action;
        }

        @Override
        public SessionGateway placement() {
            throw new UnsupportedOperationException();
        }

        @Override
        public ClusterLayout layout() {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletableFuture<ClusterLayout> confirmedLayout() {
            throw new UnsupportedOperationException();
        }

        @Override
        public Runnable register(EndpointStatus status) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void advertiseClientAddress(String address) {
            throw new UnsupportedOperationException();
        }
    }

    @BeforeEach
    void joinBothGroups() {
        for (int group = 1; group <= 2; group++) {
            send(group, new Join(replicas.get(group).founding), new ClientMessage.Attach(SESSION, 1));
            assertEquals(
                    List.of(new Group(group), new Joined(replicas.get(group).founding, READS_MAX, 1_024, NodeId.NONE)),
                    client.received());
        }
    }

    @AfterEach
    void close() {
        client.close();
    }

    private void send(int group, ClientMessage... messages) {
        client.send(new Group(group));
        Stream.of(messages).forEach(client::send);
    }

    private static ClientMessage submit(long sequence) {
        return new ClientMessage.Submit(
                List.of(new Command(Command.Kind.COMMAND, SESSION, 1, sequence, 2, new byte[1])));
    }

    private static ClientMessage read(long id) {
        return new ClientMessage.Reads(List.of(new ReadRequest(id, ReadLevel.LOCAL, 1_000, new byte[0])));
    }

    private List<ReadAnswer> answers() {
        return client.received().stream()
                .filter(ClientMessage.Answers.class::isInstance)
                .flatMap(message -> ((ClientMessage.Answers) message).answers().stream())
                .toList();
    }

    @Test
    void resultNeverReachesTheSessionOfAnotherGroup() {
        List<ClientMessage> expected = new ArrayList<>();
        for (int sequence = 2; sequence < 6; sequence++) {
            int group = 1 + sequence % 2; // both groups have a session with the same id
            send(3 - group, submit(sequence));
            List<SessionResult> results =
                    List.of(new SessionResult(sequence, SessionResult.Status.RESULT_GONE, null, new byte[0]));
            replicas.get(group).attached.get(SESSION).results(results);
            expected.addAll(List.of(new Group(group), new ClientMessage.Results(SESSION, results)));
        }
        assertEquals(frames(expected), frames(client.received()));
    }

    private static List<String> frames(List<ClientMessage> messages) {
        return messages.stream()
                .map(ClientCodec::encode)
                .map(HexFormat.of()::formatHex)
                .toList();
    }

    @Test
    void epochsFollowEachJoinedWithoutARequest() {
        Replica replica = new Replica(3);
        replica.epochs = EpochList.EMPTY;
        replicas.put(3, replica);
        var joined = new Joined(replica.founding, READS_MAX, 1_024, NodeId.NONE);
        var epochs = new ClientMessage.Epochs(replica.founding, EpochList.EMPTY);

        send(3, new Join(replica.founding));
        assertEquals(List.of(new Group(3), joined, epochs), client.received());
        send(3, new Join(replica.founding));
        assertEquals(List.of(joined, epochs), client.received());
    }

    @Test
    void overloadedReplicaRefusesItsCommandsAndTheOthersContinue() {
        replicas.get(1).isOverloaded = true;
        send(1, submit(2));
        send(2, submit(2));

        assertEquals(
                List.of(new Group(1), new ClientMessage.Refused(SESSION, 2, SessionReceiver.Refusal.OVERLOADED)),
                client.received());
        assertEquals(1, replicas.get(2).accepted.size());

        replicas.get(1).isOverloaded = false;
        assertEquals(List.of(), client.receivedWithin(100));
        assertEquals(List.of(), replicas.get(1).accepted);
    }

    @Test
    void readsBeyondTheLimitAreRefusedAndTheOthersContinue() {
        for (int id = 1; id <= READS_MAX + 1; id++) {
            send(1, read(id));
        }
        send(2, submit(2));

        assertEquals(
                List.of(List.of(READS_MAX + 1L, ReadStatus.OVERLOADED)),
                answers().stream()
                        .map(answer -> List.of(answer.id(), answer.status()))
                        .toList());
        assertEquals(1, replicas.get(2).accepted.size());
    }

    @Test
    void commandsAfterTheEndOfAReplicaNeverReachItsSuccessor() {
        Replica old = replicas.put(1, new Replica(11));
        old.atEnd.run();
        assertEquals(List.of(new Group(1), new NotHosted(old.founding)), client.received());
        assertEquals(Map.of(), old.attached);

        send(1, new ClientMessage.Attach(SESSION, 1), submit(2), new Join(old.founding), submit(2));

        assertEquals(List.of(new NotHosted(old.founding)), client.received());
        assertEquals(Map.of(), replicas.get(1).attached);
        assertEquals(List.of(), replicas.get(1).accepted);
        assertEquals(List.of(), old.accepted);
    }

    @Test
    void lateAnswerOfAnEndedReplicaIsDroppedAndFreesItsMemory() {
        send(1, read(1));
        Replica old = replicas.put(1, new Replica(1));
        old.atEnd.run();
        send(1, new Join(old.founding));
        assertEquals(List.of(), answers());
        long bytesBefore = endpoint.memory.bytes();

        old.reads.get(0).answered(0, new byte[200_000], 1, 0);

        assertEquals(List.of(), client.received());
        assertEquals(bytesBefore, endpoint.memory.bytes());
    }

    @Test
    void watchesOfAllGroupsShareTheMemory() {
        byte[] query = new byte[MEMORY_BYTES * 6 / 10];
        send(1, new ClientMessage.Subscribe(-1, query));
        assertEquals(List.of(), answers());

        send(2, new ClientMessage.Subscribe(-1, new byte[1]));

        assertEquals(
                List.of(ReadStatus.OVERLOADED),
                answers().stream().map(ReadAnswer::status).toList());
    }

    @Test
    void closedConnectionLeavesAllGroups() {
        client.close();
        replicas.values().forEach(replica -> assertEquals(Map.of(), replica.attached));
    }

    @Test
    void inRandomStreamsACommandReachesOnlyTheLogThatItsGroupHasJoined() {
        long seed = Long.getLong("paxos.fuzz.seed", System.nanoTime());
        SplittableRandom random = new SplittableRandom(seed);
        String replay = "replay with -Dpaxos.fuzz.seed=" + seed;
        List<Replica> all = new ArrayList<>(replicas.values());
        long[] joined = {0, 1, 2, 0};
        for (int step = 0; step < 3_000; step++) {
            int group = 1 + random.nextInt(3);
            Replica running = replicas.get(1 + random.nextInt(2));
            switch (random.nextInt(8)) {
                case 0, 1 -> {
                    joined[group] = running.founding.low();
                    send(group, new Join(running.founding), new ClientMessage.Attach(SESSION, 1));
                }
                case 2 -> {
                    all.add(new Replica(random.nextBoolean() ? step + 10 : running.founding.low()));
                    replicas.replaceAll((number, replica) -> replica == running ? all.get(all.size() - 1) : replica);
                    running.atEnd.run();
                }
                case 3 -> send(group, read(step), new ClientMessage.Subscribe(-1, new byte[1]));
                default -> {
                    byte[] log = ByteBuffer.allocate(Long.BYTES)
                            .putLong(joined[group])
                            .array();
                    send(
                            group,
                            new ClientMessage.Submit(
                                    List.of(new Command(Command.Kind.COMMAND, SESSION, 1, 2, 2, log))));
                }
            }
            client.received();
            assertTrue(client.isOpen(), replay);
        }
        for (Replica replica : all) {
            for (Command command : replica.accepted) {
                assertEquals(
                        replica.founding.low(),
                        ByteBuffer.wrap(command.payload()).getLong(),
                        replay);
            }
        }
        assertTrue(all.stream().mapToInt(replica -> replica.accepted.size()).sum() > 50, replay);
    }
}
