// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.node;

import static io.paxos.Eventually.eventually;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.LogPage;
import io.paxos.LogReader;
import io.paxos.LogTrimmedException;
import io.paxos.NoLeaderException;
import io.paxos.NodeClosedException;
import io.paxos.NodeFailedException;
import io.paxos.RecordingSubscriber;
import io.paxos.ScriptedLogReader;
import io.paxos.model.Entry;
import io.paxos.model.NodeId;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Flow;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks {@link LogReader#follow} against the rules of Reactive Streams. Each slot holds one entry. */
@Timeout(60)
class LogSubscriptionTest {
    private final ScriptedLogReader reader = new ScriptedLogReader();
    private final RecordingSubscriber<Entry> subscriber = newSubscriber();

    @Test
    void nothingIsReadWithoutDemand() throws Exception {
        Flow.Subscription subscription = subscribe();
        assertEquals(0, reader.newReads());

        subscription.request(2);
        reader.awaitRead(at(1)).complete(page(1, 3));
        assertEquals(List.of(1L, 2L), subscriber.signals());
        assertEquals(0, reader.newReads());
    }

    @Test
    void demandIsServedFromThePageBeforeTheNextRead() throws Exception {
        Flow.Subscription subscription = subscribe();
        subscription.request(1);
        reader.awaitRead(at(1)).complete(page(1, 4));
        assertEquals(List.of(1L), subscriber.signals());

        subscription.request(1);
        assertEquals(List.of(1L, 2L), subscriber.signals());
        assertEquals(0, reader.newReads());

        subscription.request(2);
        reader.awaitRead(at(4)).complete(page(4, 9));
        assertEquals(List.of(1L, 2L, 3L, 4L), subscriber.signals());
    }

    @Test
    void requestsAddUpAndShareOneRead() throws Exception {
        Flow.Subscription subscription = subscribe();
        subscription.request(1);
        subscription.request(2);
        assertEquals(1, reader.newReads());

        reader.awaitRead(at(1)).complete(page(1, 9));
        assertEquals(List.of(1L, 2L, 3L), subscriber.signals());
    }

    @Test
    void anEmptyPageAdvancesThePosition() throws Exception {
        subscribe().request(1);
        reader.awaitRead(at(1)).complete(new LogPage(List.of(), at(7), 6));
        reader.awaitRead(at(7)).complete(page(7, 8));
        assertEquals(List.of(7L), subscriber.signals());
    }

    @Test
    void demandThatOverflowsIsUnbounded() throws Exception {
        Flow.Subscription subscription = subscribe();
        subscription.request(Long.MAX_VALUE);
        subscription.request(Long.MAX_VALUE);
        subscription.request(3); // A sum that wraps around would be 1.
        reader.awaitRead(at(1)).complete(page(1, 5));
        assertEquals(List.of(1L, 2L, 3L, 4L), subscriber.signals());
        assertEquals(1, reader.newReads());
    }

    @ParameterizedTest
    @ValueSource(longs = {0, -1, Long.MIN_VALUE})
    void aRequestThatIsNotPositiveEndsTheSubscription(long count) throws Exception {
        Flow.Subscription subscription = subscribe();
        subscription.request(1);
        subscription.request(count);
        subscription.request(count);
        reader.awaitRead(at(1)).complete(page(1, 3));

        assertEquals(1, subscriber.signals().size());
        assertEquals(
                "request: " + count + " is not positive (Reactive Streams 3.9)",
                assertInstanceOf(
                                IllegalArgumentException.class,
                                subscriber.signals().get(0))
                        .getMessage());
        assertEquals(0, reader.newReads());
    }

    @Test
    void cancellingInsideOnNextDropsTheRemainingEntries() throws Exception {
        subscribe().request(10);
        subscriber.inEachSignal(Flow.Subscription::cancel);
        reader.awaitRead(at(1)).complete(page(1, 4));
        assertEquals(List.of(1L), subscriber.signals());
        assertEquals(0, reader.newReads());
    }

    @Test
    void aCancelledSubscriptionIgnoresItsReadAndAllCalls() throws Exception {
        Flow.Subscription subscription = subscribe();
        subscription.request(10);
        subscription.cancel();
        reader.awaitRead(at(1)).complete(page(1, 4));
        subscription.request(1);
        subscription.request(0);
        subscription.cancel();
        assertEquals(List.of(), subscriber.signals());
        assertEquals(0, reader.newReads());
    }

    @Test
    void cancellingEndsTheOpenRead() throws Exception {
        Flow.Subscription subscription = subscribe();
        subscription.request(1);
        subscription.cancel();
        assertTrue(reader.awaitRead(at(1)).isCancelled());
    }

    @Test
    void aFailureAfterCancellationIsNotSignalled() throws Exception {
        Flow.Subscription subscription = subscribe();
        subscription.request(1);
        subscription.cancel();
        reader.awaitRead(at(1)).completeExceptionally(new IllegalStateException());
        assertEquals(List.of(), subscriber.signals());
    }

    @Test
    void requestsInsideSignalsDoNotRecurse() {
        long count = 100_000;
        reader.answerWith(from ->
                from.slot() > count ? new CompletableFuture<>() : completedFuture(page(from.slot(), from.slot() + 2)));
        subscriber.inEachSignal(subscription -> subscription.request(1));
        subscribe();
        assertEquals(slots(count), subscriber.signals());
        assertEquals(1, subscriber.depthMax());
    }

    @Test
    void signalsDoNotOverlapWhenSeveralThreadsRequestAndAnswer() {
        ExecutorService threads = Executors.newFixedThreadPool(4);
        try {
            reader.answerWith(from -> CompletableFuture.supplyAsync(() -> page(from.slot(), from.slot() + 3), threads));
            Flow.Subscription subscription = subscribe();
            subscriber.inEachSignal(unused -> LockSupport.parkNanos(1_000)); // widens a possible overlap
            for (int i = 0; i < 2_000; i++) {
                threads.execute(() -> subscription.request(1));
            }
            eventually("all entries", () -> subscriber.signals().size() >= 2_000);
            assertEquals(slots(2_000), subscriber.signals());
            assertEquals(1, subscriber.depthMax());
        } finally {
            threads.shutdownNow();
        }
    }

    @Test
    void aTransientFailureIsRetriedAtTheSamePosition() throws Exception {
        subscribe().request(3);
        reader.awaitRead(at(1)).complete(page(1, 3));
        reader.awaitRead(at(3)).completeExceptionally(new NoLeaderException("no leader"));
        reader.awaitRead(at(3)).completeExceptionally(new CompletionException(new NoLeaderException("no leader")));
        reader.awaitRead(at(3)).complete(page(3, 4));
        eventually("the third entry", () -> subscriber.signals().size() >= 3);
        assertEquals(List.of(1L, 2L, 3L), subscriber.signals());
    }

    static Stream<RuntimeException> permanentFailures() {
        return Stream.of(
                new LogTrimmedException(at(2), 9, List.of(new NodeId(1)), List.of()),
                new NodeClosedException("closed"),
                new NodeFailedException("failed", null, false),
                new IllegalArgumentException("beyond the end"));
    }

    @ParameterizedTest
    @MethodSource("permanentFailures")
    void aPermanentFailureIsTheLastSignal(RuntimeException failure) throws Exception {
        Flow.Subscription subscription = subscribe();
        subscription.request(5);
        reader.awaitRead(at(1)).complete(page(1, 2));
        reader.awaitRead(at(2)).completeExceptionally(new CompletionException(failure));
        subscription.request(1);
        assertEquals(List.of(1L, failure), subscriber.signals());
        assertEquals(0, reader.newReads());
    }

    @Test
    void anExceptionThatReadThrowsReachesOnError() {
        RuntimeException failure = new IllegalStateException();
        reader.answerWith(from -> {
            throw failure;
        });
        subscribe().request(1);
        assertEquals(List.of(failure), subscriber.signals());
    }

    @Test
    void aSubscriberThatThrowsInOnNextIsCancelled() throws Exception {
        Flow.Subscription subscription = subscribe();
        subscription.request(5);
        subscriber.inEachSignal(LogSubscriptionTest::requestAndThrow);
        reader.awaitRead(at(1)).complete(page(1, 3));
        subscription.request(1);
        assertEquals(List.of(1L), subscriber.signals());
        assertEquals(0, reader.newReads());
    }

    @Test
    void aSubscriberThatThrowsInOnSubscribeIsCancelled() {
        subscriber.inEachSignal(LogSubscriptionTest::requestAndThrow);
        subscribe();
        assertEquals(List.of(), subscriber.signals());
        assertEquals(0, reader.newReads());
    }

    @Test
    void anExceptionFromOnErrorDoesNotReachTheCallerOfRequest() {
        Flow.Subscription subscription = subscribe();
        subscriber.inEachSignal(LogSubscriptionTest::requestAndThrow);
        subscription.request(0);
        assertEquals(1, subscriber.signals().size());
        assertEquals(0, reader.newReads());
    }

    @Test
    void eachSubscriberStartsAtThePositionOfThePublisher() {
        reader.answerWith(from -> completedFuture(page(from.slot(), from.slot() + 1)));
        Flow.Publisher<Entry> publisher = reader.follow(at(5));
        for (RecordingSubscriber<Entry> each : List.of(subscriber, newSubscriber())) {
            publisher.subscribe(each);
            each.subscription().request(2);
            assertEquals(List.of(5L, 6L), each.signals());
        }
    }

    @Test
    void nullIsRefused() {
        assertThrows(NullPointerException.class, () -> reader.follow(null));
        assertThrows(NullPointerException.class, () -> reader.follow(at(1)).subscribe(null));
    }

    private Flow.Subscription subscribe() {
        reader.follow(at(1)).subscribe(subscriber);
        return subscriber.subscription();
    }

    private static RecordingSubscriber<Entry> newSubscriber() {
        return new RecordingSubscriber<>(entry -> entry.position().slot());
    }

    private static void requestAndThrow(Flow.Subscription subscription) {
        subscription.request(1);
        throw new IllegalStateException("thrown by the test");
    }

    private static Position at(long slot) {
        return new Position(slot, 0);
    }

    private static List<Long> slots(long count) {
        return LongStream.rangeClosed(1, count).boxed().toList();
    }

    private static LogPage page(long firstSlot, long nextSlot) {
        List<Entry> entries = LongStream.range(firstSlot, nextSlot)
                .mapToObj(slot -> new Entry(at(slot), 0, SessionId.NONE, new byte[0]))
                .toList();
        return new LogPage(entries, at(nextSlot), nextSlot - 1);
    }
}
