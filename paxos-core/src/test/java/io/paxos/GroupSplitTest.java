// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static io.paxos.KeyedCounters.bytes;
import static io.paxos.KeyedCounters.keyIn;
import static io.paxos.KeyedCounters.numberOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.opentelemetry.api.OpenTelemetry;
import io.paxos.internal.facade.SessionGateway;
import io.paxos.model.Entry;
import io.paxos.opentelemetry.PaxosTracing;
import io.paxos.testing.TestHostCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Timeout(120)
class GroupSplitTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final String LOW = keyIn(0, 4_096);
    private static final String HIGH = keyIn(12_288, 16_384);

    private static TestHostCluster<KeyedCounters> start(IntFunction<KeyedCounters> machines) {
        return TestHostCluster.builder(machines).hosts(3).groups(1).start();
    }

    private static long count(ReplicatedLog log, String key) {
        return numberOf(
                log.query(ReadLevel.LINEARIZABLE, bytes(key), TIMEOUT).join().value());
    }

    @Test
    void commandsThatKeepNamingTheParentUseNoSessions() throws Exception {
        try (var hosts = TestHostCluster.builder(group -> new KeyedCounters())
                .hosts(1)
                .groups(1)
                .start()) {
            PaxosHost<KeyedCounters> host = hosts.host(1);
            host.splitGroup(1, TIMEOUT);
            host.log(1).submitAndWait(bytes(""), TIMEOUT);

            for (int i = 0; i < 20; i++) {
                Throwable thrown =
                        assertThrows(CompletionException.class, host.log(1).submit(bytes(HIGH))::join);
                assertInstanceOf(KeyMovedException.class, thrown.getCause());
            }

            host.log(1).submitAndWait(bytes(LOW), TIMEOUT);
            int sessions = SessionGateway.of(host.group(1).orElseThrow().node().clients())
                    .sessionCensus()
                    .size();
            assertTrue(sessions < 10, sessions + " sessions");
        }
    }

    @Test
    void tracedLogOfTheParentAlsoReportsThatAKeyHasMoved() throws Exception {
        try (var hosts = TestHostCluster.builder(group -> new KeyedCounters())
                .hosts(1)
                .groups(1)
                .start()) {
            hosts.host(1).splitGroup(1, TIMEOUT);
            ReplicatedLog parent = PaxosTracing.traceLog(hosts.host(1).log(1), OpenTelemetry.noop());
            parent.submitAndWait(bytes(""), TIMEOUT);

            for (var result : List.of(parent.submit(bytes(HIGH)), parent.submit(bytes(HIGH), TIMEOUT))) {
                assertInstanceOf(
                        KeyMovedException.class,
                        assertThrows(CompletionException.class, result::join).getCause());
            }
        }
    }

    @Test
    void pipelinedCommandsKeepTheirOrderWhileOneGroupBecomesFour() throws Exception {
        try (var hosts = start(group -> new KeyedCounters())) {
            PaxosHost<KeyedCounters> host = hosts.host(2);
            List<String> keys = IntStream.range(0, 4)
                    .mapToObj(quarter -> keyIn(4_096 * quarter, 4_096 * quarter + 4_096))
                    .toList();
            ReplicatedLog early = host.forKey(HIGH);
            AtomicLong watched = new AtomicLong();
            Watch watch = early.watch(bytes(HIGH), result -> watched.set(numberOf(result.value())));
            AtomicBoolean isSplit = new AtomicBoolean();
            CompletableFuture<Long> load = CompletableFuture.supplyAsync(() -> countUntil(isSplit, host, keys));

            assertEquals(List.of(2, 3, 4), hosts.host(1).splitUntil(4, TIMEOUT));
            isSplit.set(true);
            long total = load.join();

            assertEquals(
                    List.of(1, 3, 2, 4),
                    keys.stream().map(hosts.host(1)::groupOf).toList());
            assertEquals(total + 1, numberOf(early.submitAndWait(bytes(HIGH), TIMEOUT)));
            hosts.await("the watch follows its key", () -> watched.get() == total + 1);
            watch.close();
            List.copyOf(hosts.hosts()).forEach(hosts::kill);
            hosts.startAll();
            for (int group = 1; group <= 4; group++) {
                ReplicatedLog log = hosts.host(3).log(group);
                assertEquals(1, count(log, ""), "the keys of group " + group);
            }
            assertEquals(total, count(hosts.host(3).forKey(LOW), LOW));
            hosts.awaitEqualState();
        }
    }

    /** Each result is its command's number, so a lost, repeated or reordered command shows. */
    private static long countUntil(AtomicBoolean isDone, PaxosHost<?> host, List<String> keys) {
        ArrayDeque<Runnable> checks = new ArrayDeque<>();
        long sent = 0;
        while (!isDone.get()) {
            long expected = ++sent;
            for (String key : keys) {
                CompletableFuture<byte[]> result = host.forCommand(bytes(key)).submit(bytes(key), TIMEOUT);
                checks.add(() -> assertEquals(expected, numberOf(result.join()), key));
            }
            while (checks.size() > 64) {
                checks.remove().run();
            }
        }
        checks.forEach(Runnable::run);
        return sent;
    }

    @Test
    void theParentRefusesTheKeysOfItsChild() throws Exception {
        try (var hosts = start(group -> new KeyedCounters())) {
            PaxosHost<KeyedCounters> host = hosts.host(1);
            host.submit(bytes(HIGH)).join();
            assertEquals(2, host.splitGroup(1, 9_000, TIMEOUT));
            assertEquals(2, host.splitGroup(1, 9_000, TIMEOUT));
            assertEquals(0, numberOf(host.log(1).submitAndWait(bytes(""), TIMEOUT)));

            HostedGroup<KeyedCounters> parent = hosts.leader(1);
            for (CompletableFuture<?> call : List.of(
                    host.log(1).submit(bytes(HIGH)),
                    host.log(1).query(ReadLevel.LINEARIZABLE, bytes(HIGH)),
                    host.forKey(LOW).submit(bytes(HIGH)),
                    host.forKey(LOW).query(ReadLevel.LINEARIZABLE, bytes(HIGH)),
                    parent.node().submit(bytes(HIGH)),
                    parent.node().read(ReadLevel.LINEARIZABLE, () -> {
                        parent.requireKeys(List.of(bytes(HIGH)));
                        return true;
                    }))) {
                Throwable failure =
                        assertThrows(CompletionException.class, call::join).getCause();
                assertFalse(assertInstanceOf(KeyMovedException.class, failure).isTransient());
                assertEquals(
                        "a key is outside the group's hash slots 0-8999; send it to the group that owns the key",
                        failure.getMessage());
            }
            assertEquals(1, numberOf(parent.node().submit(bytes(LOW)).join()));
            assertEquals(
                    1,
                    numberOf(host.query(ReadLevel.LINEARIZABLE, bytes(HIGH))
                            .join()
                            .value()));
            assertThrows(InvalidCommandException.class, () -> host.log(1).submitAndWait(bytes("a b"), TIMEOUT));
            assertThrows(IllegalArgumentException.class, () -> host.forCommand(bytes("a b")));
            assertThrows(IllegalArgumentException.class, () -> host.forCommand(bytes("")));
            assertThrows(IllegalArgumentException.class, () -> host.splitGroup(1, 9_001, TIMEOUT));
        }
    }

    @Test
    void aFailedForkCancelsTheSplitAndLosesNothing() throws Exception {
        AtomicBoolean fails = new AtomicBoolean(true);
        try (var hosts = start(group -> new KeyedCounters() {
            @Override
            public Snapshot snapshot() {
                if (fails.get()) {
                    throw new IllegalStateException("planted");
                }
                return super.snapshot();
            }
        })) {
            PaxosHost<KeyedCounters> host = hosts.host(1);
            host.submit(bytes(HIGH)).join();

            String message = assertThrows(IllegalStateException.class, () -> host.splitGroup(1, TIMEOUT))
                    .getMessage();

            assertTrue(
                    message.matches("the split of group 1 was cancelled, and nothing is lost: on n.,"
                            + " the state machine's snapshot" + " threw java.lang.IllegalStateException"),
                    message);
            assertEquals(2, numberOf(host.forKey(HIGH).submitAndWait(bytes(HIGH), TIMEOUT)));
            fails.set(false);
            assertEquals(2, host.splitGroup(1, TIMEOUT));
            assertEquals(2, count(host.log(2), HIGH));
        }
    }

    @Test
    void aCopyThatEndsItsProcessAtEachStartEndsTheSeries(@TempDir Path images) throws Exception {
        AtomicReference<CompletableFuture<Boolean>> death = new AtomicReference<>(new CompletableFuture<>());
        Semaphore copies = new Semaphore(0);
        IntFunction<KeyedCounters> machines = group -> new KeyedCounters() {
            @Override
            public Snapshot snapshot() {
                Snapshot captured = super.snapshot();
                return out -> {
                    copies.release();
                    death.get().join();
                    captured.writeTo(out);
                };
            }
        };
        try (var hosts = TestHostCluster.builder(machines).hosts(1).groups(1).start()) {
            hosts.host(1).submit(bytes(HIGH)).join();
            assertThrows(NoLeaderException.class, () -> hosts.host(1).splitUntil(4, Duration.ofSeconds(1)));
            for (int start = 1; start <= 6; start++) {
                copies.acquire();
                Path image = images.resolve("crash-" + start);
                copyWithoutLocks(hosts.directory(1), image);
                death.get().complete(true);
                hosts.stop(hosts.host(1));
                Files.move(hosts.directory(1), images.resolve("survivor-" + start));
                copyWithoutLocks(image, hosts.directory(1));
                copies.drainPermits();
                death.set(new CompletableFuture<>());
                hosts.start(1).awaitReady(TIMEOUT);
            }

            assertEquals(2, numberOf(hosts.host(1).forKey(HIGH).submitAndWait(bytes(HIGH), TIMEOUT)));
            hosts.awaitSettled();
            assertEquals(List.of(1), hosts.host(1).groupNumbers().join());
            death.get().complete(true);
            assertEquals(2, hosts.host(1).splitGroup(1, TIMEOUT));
        }
    }

    /** Closing a lock file would release this process's lock on it. */
    private static void copyWithoutLocks(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.filter(each -> !each.endsWith("lock")).toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }

    @Test
    void anOperatorCancelsASlowSplitWhileTheOtherKeysContinue() throws Exception {
        CountDownLatch writing = new CountDownLatch(3);
        CompletableFuture<Boolean> mayFinish = new CompletableFuture<>();
        try (var hosts = start(group -> new KeyedCounters() {
            @Override
            public Snapshot snapshot() {
                Snapshot captured = super.snapshot();
                return out -> {
                    writing.countDown();
                    mayFinish.join();
                    captured.writeTo(out);
                };
            }
        })) {
            PaxosHost<KeyedCounters> host = hosts.host(1);
            try {
                assertThrows(NoLeaderException.class, () -> host.splitGroup(1, Duration.ofSeconds(2)));
                writing.await();
                CompletableFuture<byte[]> paused = host.forKey(HIGH).submit(bytes(HIGH), TIMEOUT);
                assertEquals(1, numberOf(host.forKey(LOW).submitAndWait(bytes(LOW), TIMEOUT)));
                assertFalse(paused.isDone());
                assertEquals(
                        List.of("group 2 is being split from group 1, and waits for a copy of the state on"
                                + " [n1, n2, n3]; its hash slots pause"),
                        host.layout().pendingWork());
                List<String> reasons = host.health().reasons();
                assertTrue(
                        reasons.contains(
                                "group 2: " + host.layout().pendingWork().get(0)),
                        reasons::toString);
                Metric pause = host.metrics().all().stream()
                        .filter(metric -> metric.key().equals("paxos.groups.paused.seconds"))
                        .findAny()
                        .orElseThrow();
                hosts.await("the pause is measured", () -> pause.value() > 0.1);

                assertTrue(hosts.host(2).cancelSplit(1, TIMEOUT).join());

                assertEquals(1, numberOf(paused.join()));
                assertEquals(0, pause.value());
                assertEquals(List.of(1), host.groupNumbers().join());
            } finally {
                mayFinish.complete(true);
            }
            hosts.awaitSettled();
        }
    }

    @Test
    void aMachineWithoutKeysIsRefusedBeforeAnythingChanges() {
        try (var hosts = TestHostCluster.<StateMachine>builder(group -> new StateMachine() {
                    @Override
                    public byte[] apply(Entry entry) {
                        return new byte[0];
                    }
                })
                .hosts(3)
                .groups(1)
                .start()) {
            PaxosHost<?> host = hosts.host(1);

            assertEquals(
                    "cannot split group 1: its state machine does not implement KeyedStateMachine",
                    assertThrows(IllegalArgumentException.class, () -> host.splitGroup(1, TIMEOUT))
                            .getMessage());
            assertFalse(Internals.runtimeOf(host).placement().needsLevel2());
        }
    }
}
