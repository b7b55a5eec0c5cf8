// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.HoldResult;
import io.paxos.LogTrimmedException;
import io.paxos.ReadLevel;
import io.paxos.ReadResult;
import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.EpochList;
import io.paxos.internal.model.HoldName;
import io.paxos.internal.node.client.NodeLimits;
import io.paxos.internal.session.SessionResult;
import io.paxos.model.FoundingId;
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
import io.paxos.transport.netty.internal.client.RewindVerdict;
import io.paxos.transport.netty.internal.wire.ClientMessage;
import io.paxos.transport.netty.internal.wire.ClientMessage.LeaderHint;
import io.paxos.transport.netty.internal.wire.ClientMessage.LogStatus;
import io.paxos.transport.netty.internal.wire.ClientMessage.ReadAnswer;
import io.paxos.transport.netty.internal.wire.ClientMessage.ReadStatus;
import io.paxos.transport.netty.internal.wire.ClientMessageKind;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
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
    private long nowMillis = settings.nowMillis();
    private final long deadlineMillis = nowMillis + 600_000;
    private final List<RecordingLink> links = new ArrayList<>();
    private final List<String> sent = new ArrayList<>();
    private final ArrayDeque<SentRead> reads = new ArrayDeque<>();
    private final FutureCompleter completer = new FutureCompleter("test", Runnable::run);
    private final LogClient client = new LogClient(settings, links, new InFlightLimiter(settings), completer, () -> "");

    private FoundingId logOfNextNode = FoundingId.NONE;

    private record SentRead(int link, ClientMessage.ReadRequest request) {}

    /** An open link to a node that reports n2 as the leader. */
    private final class RecordingLink extends NodeLink {
        private final boolean isIncoming;
        private final List<SessionId> attached = new ArrayList<>();

        RecordingLink(NodeId node, boolean isIncoming) {
            super(State.OPEN, node, settings);
            this.isIncoming = isIncoming;
            limits = new NodeLimits(64, LIMIT, 64, 1_024, LIMIT);
            reportedLeader = new LeaderHint(new NodeId(2), "", 0);
            log = logOfNextNode;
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
            } else if (message instanceof ClientMessage.Reads batch) {
                batch.reads().forEach(read -> reads.add(new SentRead(node.number() - 1, read)));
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

    private CompletableFuture<ReadResult<byte[]>> read(ReadLevel level) {
        var future = new CompletableFuture<ReadResult<byte[]>>();
        offer(new PendingRead(level, BYTES, deadlineMillis, future));
        return future;
    }

    /** Answers the only open read, and returns its node. */
    private int answer(ReadLevel expected, long slot) {
        SentRead read = reads.remove();
        assertEquals(List.of(), List.copyOf(reads));
        assertEquals(expected, read.request.level());
        var answer = new ReadAnswer(read.request.id(), ReadStatus.ANSWERED, slot, 0, BYTES);
        client.onMessage(read.link, new ClientMessage.Answers(List.of(answer)));
        flush();
        completer.flush();
        return read.link + 1;
    }

    private void receiveResult(Position position) {
        var result = new SessionResult(2, SessionResult.Status.RESULT_GONE, position, new byte[0]);
        client.onMessage(1, new ClientMessage.Results(new SessionId(0, 1), List.of(result)));
    }

    @Test
    void aWeakReadThatMissesAWriteOrAnEarlierAnswerIsRepeatedAtTheLeader() {
        openNextNode(false);
        openNextNode(false);
        receiveResult(new Position(10, 0));
        long seen = 10;
        for (ReadLevel level : List.of(
                ReadLevel.LOCAL, ReadLevel.atLeast(3), ReadLevel.LEASED, ReadLevel.notOlderThan(Duration.ofHours(1)))) {
            var stale = read(level);
            answer(level, seen - 1);
            boolean needsNoLeader = level.kind() == ReadLevel.Kind.LOCAL || level.kind() == ReadLevel.Kind.AT_LEAST;
            assertEquals(2, answer(needsNoLeader ? ReadLevel.atLeast(seen) : ReadLevel.LINEARIZABLE, seen + 5));
            seen += 5;
            assertEquals(seen, stale.join().slot());

            var current = read(level);
            answer(level, seen);
            assertEquals(seen, current.join().slot());
        }
    }

    @Test
    void aWriteWithoutAPositionMakesOneReadLinearizable() {
        openNextNode(false);
        openNextNode(false);
        receiveResult(null);

        var first = read(ReadLevel.LOCAL);
        answer(ReadLevel.LINEARIZABLE, 7);
        var second = read(ReadLevel.LOCAL);
        answer(ReadLevel.LOCAL, 7);

        assertEquals(List.of(7L, 7L), List.of(first.join().slot(), second.join().slot()));
    }

    @Test
    void aWriteThatOnlyAnAttachmentConfirmsMakesOneReadLinearizable() {
        openNextNode(false);
        submit();
        SessionId session = links.getFirst().attached.getFirst();
        client.onMessage(0, new ClientMessage.Attached(session, 2, 0));
        flush();
        var before = read(ReadLevel.LOCAL);
        answer(ReadLevel.LOCAL, 6);

        client.onMessage(0, new ClientMessage.Attached(session, 3, 0));
        var after = read(ReadLevel.LOCAL);
        answer(ReadLevel.LINEARIZABLE, 7);

        assertEquals(List.of(6L, 7L), List.of(before.join().slot(), after.join().slot()));
    }

    /** Lets a node report a log in which runs of no-ops and of commands alternate, and begin at these slots. */
    private void reportEpochs(int link, long log, long... firstSlots) {
        EpochList epochs = EpochList.EMPTY;
        var write = new Command(Command.Kind.COMMAND, new SessionId(0, 1), 1, 2, 0, BYTES);
        for (int i = 0; i < firstSlots.length; i++) {
            epochs = epochs.after(firstSlots[i], new Batch(0, 0, 0, List.of(i % 2 == 0 ? Command.noOp() : write)));
        }
        client.onMessage(link, new ClientMessage.Epochs(new FoundingId(1, log), epochs));
    }

    /** Reads slot 10 of log 1, whose last epoch begins at slot 2. */
    private void readSlotTen() {
        openNextNode(false);
        reportEpochs(0, 1, 1, 2);
        var unusedRead = read(ReadLevel.LOCAL);
        answer(ReadLevel.LOCAL, 10);
    }

    /** Reconnects to the only node, and answers the probe from a log with these epochs. */
    private void reconnect(long slot, long... firstSlots) {
        client.onClosed(0);
        client.onOpened(0);
        reads.clear();
        nowMillis += 1_000;
        flush();
        if (firstSlots.length > 0) {
            reportEpochs(0, 1, firstSlots);
        }
        answer(ReadLevel.LINEARIZABLE, slot);
    }

    @Test
    void aLaterEpochIsNoLossButOneBeforeTheSeenSlotIs() {
        readSlotTen();

        reconnect(12, 1, 2, 11, 12);
        assertEquals(null, client.loss());
        reconnect(30, 1, 2, 12, 13);

        assertEquals(RewindVerdict.describeLoss("its log has other entries up to slot 12"), client.loss());
    }

    @Test
    void aLossEndsOnlyWithTheSeenEpochAndTheSeenSlot() {
        readSlotTen();
        reconnect(5, 1, 2, 4, 5);

        reconnect(30, 1, 2, 4, 5);
        assertNotNull(client.loss(), "a refilled log");
        reconnect(9, 1, 2);
        assertNotNull(client.loss(), "a later snapshot");
        reconnect(40, 1, 2, 11, 12);

        assertEquals(null, client.loss());
    }

    /** Returns the first slots of {@link #readSlotTen}, and then this number of consecutive ones. */
    private static long[] laterEpochs(long firstSlot, int count) {
        return LongStream.concat(LongStream.of(1, 2), LongStream.range(firstSlot, firstSlot + count))
                .toArray();
    }

    @Test
    void aLogThatHasDroppedTheSeenEpochIsRefusedUntilAVolumeShowsIt() {
        readSlotTen();

        reconnect(900, laterEpochs(11, EpochList.EPOCHS_MAX));
        assertEquals(
                "this client cannot check that the cluster still has what it has seen: its log has had too many"
                        + " restarts or elections since their last contact. Make sure that the nodes run on their"
                        + " latest volumes, and restart this client",
                client.loss());
        reconnect(800, laterEpochs(11, EpochList.EPOCHS_MAX));
        assertNotNull(client.loss(), "a shorter log is no evidence");
        reconnect(900, laterEpochs(11, EpochList.EPOCHS_MAX - 1));

        assertEquals(null, client.loss());
    }

    @Test
    void anIdleClientFollowsManyElectionsWithoutARequestAndStillNoticesARewind() {
        readSlotTen();
        sent.clear();
        for (int count = 2; count <= 1_000; count += 2) {
            reportEpochs(0, 1, laterEpochs(11, count));
            flush();
        }
        assertEquals(List.of(), sent);

        reconnect(2_000, laterEpochs(11, 1_000));
        assertEquals(null, client.loss());
        reconnect(2_000, laterEpochs(5, 1_000));
        assertNotNull(client.loss());
    }

    @Test
    void anIdleClientNoticesAShortLogOfWhichItKeepsNoEpoch() {
        readSlotTen();
        for (int count = 2; count <= 1_000; count += 2) {
            reportEpochs(0, 1, laterEpochs(11, count));
        }

        reconnect(30, 1, 2, 5, 6);

        assertEquals(RewindVerdict.describeLoss("its log ends at slot 30, but had reached slot 1001"), client.loss());
    }

    @Test
    void anIdleClientDoesNotFollowTheElectionsOfARewoundLog() {
        readSlotTen();
        for (int count = 2; count <= 1_000; count += 2) {
            reportEpochs(0, 1, laterEpochs(5, count));
        }

        reconnect(2_000, laterEpochs(5, 1_000));

        assertNotNull(client.loss());
    }

    @Test
    void aWeakReadFailsOnARefilledLogWithoutALeader() {
        readSlotTen();
        var local = read(ReadLevel.LOCAL);

        reportEpochs(0, 1, 1, 2, 10);
        SentRead sentRead = reads.remove();
        var refilled = new ReadAnswer(sentRead.request.id(), ReadStatus.ANSWERED, 10, 0, BYTES);
        client.onMessage(0, new ClientMessage.Answers(List.of(refilled)));
        completer.flush();

        String failure = assertThrows(CompletionException.class, local::join).getMessage();
        assertTrue(failure.contains("its log has other entries up to slot 10"), failure);
    }

    @Test
    void aWeakReadAtAReplayingNodeIsRepeatedUntilItsEpochsCanBeCompared() {
        logOfNextNode = new FoundingId(1, 1);
        readSlotTen();
        client.onClosed(0);
        client.onOpened(0);
        var local = read(ReadLevel.LOCAL);
        reads.removeIf(probe -> probe.request.level().equals(ReadLevel.LINEARIZABLE));

        answer(ReadLevel.LOCAL, 30);
        assertFalse(local.isDone());
        nowMillis += 60_000; // The client notes the start of the pause with its real clock.
        flush();
        reportEpochs(0, 1, 1, 2, 5, 6);
        answer(ReadLevel.LOCAL, 30);

        String failure = assertThrows(CompletionException.class, local::join).getMessage();
        assertTrue(failure.contains("its log has other entries up to slot 10"), failure);
    }

    @Test
    void aFirstAnswerOfAReplayingNodeIsFollowedByOneReadForTheEpochs() {
        logOfNextNode = new FoundingId(1, 1);
        openNextNode(false);
        var local = read(ReadLevel.LOCAL);
        answer(ReadLevel.LOCAL, 10);
        assertEquals(10, local.join().slot());

        reportEpochs(0, 1, 1, 2);
        answer(ReadLevel.LINEARIZABLE, 10);
        reconnect(30, 1, 2, 5, 6);

        assertEquals(RewindVerdict.describeLoss("its log has other entries up to slot 10"), client.loss());
    }

    @Test
    void aLogWithoutEpochsServesWeakReadsAndGetsOneProbe() {
        logOfNextNode = new FoundingId(1, 1);
        openNextNode(false);
        var unusedRead = read(ReadLevel.LOCAL);
        answer(ReadLevel.LOCAL, 10);
        answer(ReadLevel.LINEARIZABLE, 10);
        nowMillis += 1_000;

        var local = read(ReadLevel.LOCAL);
        answer(ReadLevel.LOCAL, 11);

        assertEquals(11, local.join().slot());
        assertEquals(List.of(), List.copyOf(reads));
    }

    @Test
    void theLossOfAPartOfATransactionIsNoticedWithoutAnotherCall() {
        openNextNode(false);
        client.seen().onUnplacedWrite();
        flush();
        reportEpochs(0, 1, 1, 2);
        answer(ReadLevel.LINEARIZABLE, 10);

        reconnect(30, 1, 2, 10, 11);

        assertEquals(RewindVerdict.describeLoss("its log has other entries up to slot 10"), client.loss());
    }

    @Test
    void theReadForThePositionOfATransactionIsRepeatedAfterATimeout() {
        openNextNode(false);
        client.seen().onUnplacedWrite();
        flush();
        reads.clear();

        nowMillis += settings.timeoutMillis() + 60_000;
        client.tick(nowMillis);
        flush();

        answer(ReadLevel.LINEARIZABLE, 10);
        assertEquals(0, client.seen().unplacedWrite());
    }

    @Test
    void manyTransactionsShareOneReadForTheirPositions() {
        openNextNode(false);
        for (int transaction = 0; transaction < 3; transaction++) {
            client.seen().onUnplacedWrite();
            flush();
        }
        answer(ReadLevel.LINEARIZABLE, 10);
        assertEquals(List.of(), List.copyOf(reads));

        nowMillis += 100;
        flush();
        answer(ReadLevel.LINEARIZABLE, 12);
        nowMillis += 100;
        flush();

        assertEquals(List.of(), List.copyOf(reads));
        assertEquals(0, client.seen().unplacedWrite());
    }

    @Test
    void aLaggingNodeThatLacksTheLastEpochIsNoLoss() {
        readSlotTen();
        reportEpochs(0, 1, 1);
        var local = read(ReadLevel.LOCAL);
        answer(ReadLevel.LOCAL, 1);

        reportEpochs(0, 1, 1, 2);
        answer(ReadLevel.atLeast(10), 10);

        assertEquals(10, local.join().slot());
    }

    @Test
    void aReportOfAnEarlierConnectionOrOfAnotherLogIsNotCompared() {
        readSlotTen();
        reportEpochs(0, 1, 1);

        reconnect(12);
        reportEpochs(0, 2, 5, 6);
        var restored = read(ReadLevel.LOCAL);
        answer(ReadLevel.LOCAL, 100);

        assertEquals(100, restored.join().slot());
        assertEquals(null, client.loss());
    }

    @Test
    void aReadIsComparedWithWhatWasSeenWhenItBegan() {
        openNextNode(false);
        openNextNode(false);
        var early = read(ReadLevel.LINEARIZABLE);
        receiveResult(new Position(10, 0));
        answer(ReadLevel.LINEARIZABLE, 9);

        assertEquals(9, early.join().slot());
        assertEquals(null, client.loss());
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
