// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.relay;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.internal.host.placement.GroupRecord;
import io.paxos.internal.host.placement.Lineage;
import io.paxos.internal.host.placement.ReplicaHolds;
import io.paxos.internal.host.placement.ReplicaRecord;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.HoldName;
import io.paxos.internal.model.Membership;
import io.paxos.model.FoundingId;
import io.paxos.model.HashSlotRange;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.Position;
import io.paxos.model.QuorumSystem;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;

class ReaderSessionTest {
    private static final NodeId N1 = new NodeId(1);
    private static final NodeId N2 = new NodeId(2);

    private final TreeMap<NodeId, ReplicaRecord> replicas = new TreeMap<>();
    private final List<NodeId> asked = new ArrayList<>();

    /** The next calls fail in this order. */
    private final ArrayDeque<Throwable> failures = new ArrayDeque<>();

    private final ArrayDeque<Runnable> due = new ArrayDeque<>();
    private final ReaderSession session = new ReaderSession(new AgreeingGroup());

    @Test
    void aHoldReachesTheNextDirectoryOfAHost() {
        report(N1, 1);
        report(N2, 2);
        session.hold(new HoldName("audit"), Position.FIRST, missed -> {}, Assertions::fail);
        runSteps();
        assertEquals(List.of(N1, N2), asked);

        report(N2, 3);
        runSteps();

        assertEquals(List.of(N1, N2, N2), asked);
    }

    @Test
    void aHoldStillSpreadsAfterItsChangeHasFailed() {
        report(N1, 1);
        session.hold(new HoldName("audit"), Position.FIRST, missed -> {}, Assertions::fail);
        runSteps();
        var timeout = new IllegalStateException("no answer");
        failures.add(timeout);
        List<Throwable> reported = new ArrayList<>();
        session.hold(new HoldName("audit"), new Position(9, 0), missed -> Assertions.fail(), reported::add);
        runSteps();
        assertEquals(List.of(timeout), reported);

        report(N2, 2);
        runSteps();

        assertEquals(List.of(N1, N1, N2), asked);
    }

    @Test
    void aReachableVoterIsAskedAgainBeforeAGapIsReported() {
        failures.add(new ReplicaCall.TrimmedException(N2, 5));
        failures.add(new IllegalStateException("no answer"));
        failures.add(new ReplicaCall.TrimmedException(N1, 5));
        List<String> reported = new ArrayList<>();

        session.read(Position.FIRST, 0, page -> Assertions.fail(), gap -> reported.add(gap.getMessage()));
        while (!due.isEmpty()) {
            due.remove().run();
        }

        assertEquals(List.of(NodeId.NONE, N1, N1), asked);
        assertEquals(List.of(Position.FIRST + " is trimmed"), reported);
    }

    private void report(NodeId host, long directory) {
        replicas.put(host, new ReplicaRecord(1, new Incarnation(directory), ReplicaHolds.NONE));
    }

    /** The check of the holds repeats itself, so a step is always due. */
    private void runSteps() {
        for (int step = 0; step < 10; step++) {
            due.remove().run();
        }
    }

    /** A group whose only voter is n1, and whose replicas accept every hold. */
    private final class AgreeingGroup implements ReaderSession.Port {

        @Override
        public GroupRecord group() {
            List<MemberId> voters = List.of(new MemberId(N1, new Incarnation(1)));
            var membership = new Membership(1, voters, List.of(), new QuorumSystem.Majority(), 8);
            var log = new GroupRecord.Log(
                    new Founding(new FoundingId(1, 1), membership), membership, Ballot.NONE, new TreeMap<>());
            return new GroupRecord(
                    1,
                    new HashSlotRange(0, 1),
                    GroupRecord.Phase.RUNNING,
                    List.of(N1),
                    false,
                    log,
                    replicas,
                    Lineage.NONE);
        }

        @Override
        public boolean isOfEarlierLog() {
            return false;
        }

        @Override
        public boolean isReachable(NodeId host) {
            return true;
        }

        @Override
        public long nowMillis() {
            return 0;
        }

        @Override
        public long timeoutMillis() {
            return 1_000;
        }

        @Override
        public Runnable schedule(long delayMillis, Runnable task) {
            due.add(task);
            return () -> due.remove(task);
        }

        @Override
        public <T> Runnable call(
                NodeId host, ReplicaCall<T> call, Consumer<T> onAnswer, Consumer<Throwable> onFailure) {
            asked.add(host);
            Throwable failure = failures.poll();
            if (failure != null) {
                return schedule(0, () -> onFailure.accept(failure));
            }
            var done = new RelayCall.Answered(
                    host, ReplicaCall.begin(ReplicaCall.Status.DONE).toArray());
            return schedule(
                    0,
                    () -> onAnswer.accept(
                            call.decode(done, (status, reason, text) -> new IllegalStateException(text))));
        }

        @Override
        public boolean canRetry(Throwable failure) {
            return true;
        }

        @Override
        public RuntimeException trimmed(Position from, long firstSlot, List<NodeId> nodes, List<NodeId> unchecked) {
            return new IllegalStateException(from + " is trimmed");
        }
    }
}
