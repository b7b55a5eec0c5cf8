// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.HoldResult;
import io.paxos.LogTrimmedException;
import io.paxos.ReadLevel;
import io.paxos.internal.model.HoldName;
import io.paxos.internal.node.client.NodeLimits;
import io.paxos.model.NodeId;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import io.paxos.transport.netty.internal.client.Call;
import io.paxos.transport.netty.internal.client.ClientSettings;
import io.paxos.transport.netty.internal.client.Denials;
import io.paxos.transport.netty.internal.client.FutureCompleter;
import io.paxos.transport.netty.internal.client.InFlightLimiter;
import io.paxos.transport.netty.internal.client.LogCall;
import io.paxos.transport.netty.internal.client.LogClient;
import io.paxos.transport.netty.internal.client.NodeLink;
import io.paxos.transport.netty.internal.client.PendingRead;
import io.paxos.transport.netty.internal.client.ReaderBinding;
import io.paxos.transport.netty.internal.client.RemoteWatch;
import io.paxos.transport.netty.internal.wire.ClientMessage;
import io.paxos.transport.netty.internal.wire.ClientMessage.LeaderHint;
import io.paxos.transport.netty.internal.wire.ClientMessage.LogStatus;
import io.paxos.transport.netty.internal.wire.ClientMessageKind;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests which nodes receive the messages of a client. */
@Tag("slow")
class LogClientTest {
    private static final byte[] BYTES = {1};
    private static final int LIMIT = 1 << 20;

    private final ClientSettings settings =
            PaxosClient.builder().address("127.0.0.1", 1).toSettings();
    private final long nowMillis = settings.nowMillis();
    private final long deadlineMillis = nowMillis + 600_000;
    private final List<RecordingLink> links = new ArrayList<>();
    private final List<String> sent = new ArrayList<>();
    private final FutureCompleter completer = new FutureCompleter("test", Runnable::run);
    private final LogClient client = new LogClient(settings, links, new InFlightLimiter(settings), completer, () -> "");

    /** An open link to a node that reports n2 as the leader. */
    private final class RecordingLink extends NodeLink {
        private final boolean isIncoming;
        private final List<SessionId> attached = new ArrayList<>();

        RecordingLink(NodeId node, boolean isIncoming) {
            super(State.OPEN, node, settings);
            this.isIncoming = isIncoming;
            limits = new NodeLimits(64, LIMIT, 64, 1_024, LIMIT);
            reportedLeader = new LeaderHint(new NodeId(2), "", 0);
        }

        @Override
        public boolean isIncoming() {
            return isIncoming;
        }

        @Override
        public boolean isInFirstAttempt() {
            return false;
        }

        @Override
        public void send(ClientMessage message) {
            sent.add(node + " " + ClientMessageKind.of(message));
            if (message instanceof ClientMessage.Attach attach) {
                attached.add(attach.session());
            }
        }

        @Override
        public String describe() {
            return node.toString();
        }
    }

    @AfterEach
    void close() {
        completer.close();
    }

    private void openNextNode(boolean isIncoming) {
        links.add(new RecordingLink(new NodeId(links.size() + 1), isIncoming));
        client.addNode();
        client.onOpened(links.size() - 1);
        flush();
    }

    private void offer(Call request) {
        client.offer(request);
        flush();
    }

    private void flush() {
        client.flush(new Denials(null, null, null), nowMillis);
    }

    private void submit() {
        offer(new Call.Submission(BYTES, deadlineMillis, outcome -> {}));
    }

    @Test
    void theLimitOfBytesStillHoldsAfterALargerCommand() {
        var limiter = new InFlightLimiter(settings);
        int limit = settings.commandBytesMax();
        assertTrue(limiter.reserveCommand(2 * limit));
        limiter.releaseCommand(2 * limit);

        assertTrue(limiter.reserveCommand(limit));
        assertFalse(limiter.reserveCommand(1));
    }

    @Test
    void anUnusedSessionMovesWithoutAMessage() {
        openNextNode(false);
        openNextNode(false);
        assertEquals(List.of(), sent);
    }

    @Test
    void anAttachedSessionDetachesBeforeItMoves() {
        openNextNode(false);
        submit();
        openNextNode(false);
        assertEquals(List.of("n1 ATTACH", "n1 DETACH", "n2 ATTACH"), sent);
    }

    @Test
    void anIncomingReplicaGetsNoCommandReadOrWatchBeforeItsPromotion() {
        openNextNode(true);
        submit();
        offer(new PendingRead(ReadLevel.LOCAL, BYTES, deadlineMillis, new CompletableFuture<>()));
        offer(new Call.WatchUpdate(new RemoteWatch(BYTES, result -> {}, watch -> {})));
        assertEquals(List.of(), sent);

        links.set(0, new RecordingLink(new NodeId(1), false));
        client.onOpened(0);
        flush();
        assertEquals(List.of("n1 ATTACH", "n1 SUBSCRIBE", "n1 READS"), sent);
    }

    @Test
    void aReaderHoldsAllReplicasButReadsFromAVoter() {
        openNextNode(true);
        openNextNode(false);
        offer(new LogCall.Bound(new ReaderBinding(), false, deadlineMillis, new CompletableFuture<>()));
        offer(new LogCall.Read(new ReaderBinding(), Position.FIRST, 0, deadlineMillis, new CompletableFuture<>()));
        offer(new LogCall.HoldChange(
                new ReaderBinding(), new HoldName("audit"), Position.FIRST, deadlineMillis, new CompletableFuture<>()));
        assertEquals(List.of("n2 LOCATE", "n2 FETCH", "n2 HOLD"), sent);
        answer(1, 3, LogStatus.ANSWERED);
        assertEquals(List.of("n1 HOLD"), sent.subList(3, sent.size()));
    }

    private void answer(int link, long requestId, LogStatus status) {
        client.onMessage(link, new ClientMessage.Page(requestId, status, new Position(9, 0), 0, "", List.of()));
        flush();
        completer.flush();
    }

    @Test
    void aHoldThatTheVotersHaveTrimmedFailsDespiteAnIncomingReplica() {
        openNextNode(true);
        openNextNode(false);
        CompletableFuture<HoldResult> result = new CompletableFuture<>();
        offer(new LogCall.HoldChange(
                new ReaderBinding(), new HoldName("audit"), Position.FIRST, deadlineMillis, result));
        answer(1, 1, LogStatus.TRIMMED);
        assertInstanceOf(
                LogTrimmedException.class,
                assertThrows(ExecutionException.class, () -> result.get(30, TimeUnit.SECONDS))
                        .getCause());
        assertEquals(List.of("n2 HOLD"), sent);
    }

    @Test
    void aReadThatAnIncomingReplicaHasTrimmedWaitsForAVoter() {
        openNextNode(true);
        offer(new LogCall.Read(new ReaderBinding(), Position.FIRST, 0, deadlineMillis, new CompletableFuture<>()));
        answer(0, 1, LogStatus.TRIMMED);
        openNextNode(false);
        assertEquals(List.of("n1 FETCH", "n2 FETCH"), sent);
    }
}
