// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.paxos.NoLeaderException;
import io.paxos.PaxosNode;
import io.paxos.ReadLevel;
import io.paxos.UnknownOutcomeException;
import io.paxos.testing.TestCluster;
import io.paxos.typed.Codec;
import io.paxos.typed.Codecs;
import io.paxos.typed.Transition;
import io.paxos.typed.ValueMachine;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the sample of {@code docs/one-log/failures.md}, and what the page says about a partition. */
@Tag("slow")
class FailuresPageTest {
    private static final Codecs<Long, Long, Long, Long> CODECS = Codecs.of(Codec.LONG, Codec.LONG);
    private static final Duration SHORT = Duration.ofSeconds(1);
    private static final Duration LONG = Duration.ofMinutes(1);

    @Test
    void theSampleCompiles(@TempDir Path project) throws IOException {
        String sample =
                MarkdownPage.read("docs/one-log/failures.md").codeBlocks("java").get(0);

        SnippetCompiler.compile(List.of("""
                import io.paxos.ReplicatedLog;
                import java.util.List;
                import java.util.concurrent.Semaphore;

                final class Loader {
                    void handle(byte[] result, Throwable failure) {}
                    void load(ReplicatedLog log, List<byte[]> commands) throws InterruptedException {
                        %s
                    }
                }
                """.formatted(sample)), project);
    }

    @Test
    void theSmallerSideOfAPartitionAnswersOnlyLocalReads() throws Exception {
        try (var cluster = TestCluster.of(
                3,
                () -> ValueMachine.of(CODECS, 0L, Codec.LONG, (sum, add) -> new Transition<>(sum + add, sum + add))
                        .withQueries((sum, query) -> sum))) {
            PaxosNode cutOff = cluster.leader();
            cutOff.submitAndWait(bytesOf(1), LONG);

            cluster.isolate(cutOff);
            assertInstanceOf(UnknownOutcomeException.class, failureOf(cutOff.submit(bytesOf(10), SHORT)));
            cluster.await(
                    "the node is not ready",
                    () -> !cutOff.isReady() && cutOff.leader().isEmpty());
            assertInstanceOf(NoLeaderException.class, failureOf(cutOff.submit(bytesOf(100), SHORT)));
            assertInstanceOf(
                    NoLeaderException.class, failureOf(cutOff.query(ReadLevel.LINEARIZABLE, bytesOf(0), SHORT)));
            assertEquals(1, sumOn(cutOff, ReadLevel.LOCAL));
            cluster.leader().submitAndWait(bytesOf(1_000), LONG);

            cluster.heal();
            cluster.await("the unknown command takes effect", () -> sumOn(cutOff, ReadLevel.LOCAL) == 1_011);
        }
    }

    private static byte[] bytesOf(long number) {
        return Codec.LONG.encode(number);
    }

    private static long sumOn(PaxosNode node, ReadLevel level) {
        return Codec.LONG.decode(node.query(level, bytesOf(0), LONG).join().value());
    }

    private static Throwable failureOf(CompletableFuture<?> call) {
        return assertThrows(CompletionException.class, call::join).getCause();
    }
}
