// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.paxos.model.Entry;
import io.paxos.model.Position;
import io.paxos.testing.TestCluster;
import io.paxos.typed.Codec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;

/** What the tests of failed commands do with a cluster of {@link CommandCounter}s. */
final class CounterCalls {

    static final Duration TIMEOUT = Duration.ofSeconds(30);

    private CounterCalls() {}

    static CompletableFuture<Outcome> send(ReplicatedLog log, String command) {
        return log.execute(Codec.STRING.encode(command), TIMEOUT);
    }

    static long add(ReplicatedLog log, String command) {
        return Codec.LONG.decode(log.submitAndWait(Codec.STRING.encode(command), TIMEOUT));
    }

    static long countOf(ReplicatedLog log) {
        return Codec.LONG.decode(log.query(ReadLevel.LINEARIZABLE, Codec.STRING.encode("count"), TIMEOUT)
                .join()
                .value());
    }

    static FailedCommand awaitFailure(TestCluster<?> cluster, List<PaxosNode> nodes) {
        cluster.await(
                "the nodes fail",
                () -> nodes.stream().allMatch(node -> node.failedCommand().isPresent()));
        return nodes.get(0).failedCommand().orElseThrow();
    }

    /**
     * Cuts n3 off while it applies the command {@code bad}, which the step must send. So the others cannot know whether
     * n3 has applied it.
     */
    static <T> T loseThirdInTheMomentOf(
            TestCluster<StateMachine> cluster, CommandCounter kind, Function<PaxosNode, T> step) {
        var isCalled = new CompletableFuture<Boolean>();
        var isCutOff = new CompletableFuture<Boolean>();
        PaxosNode third = cluster.restart(
                cluster.node(3),
                () -> kind.create(command -> command.equals("bad") && (!isCalled.complete(true) || isCutOff.join())));
        add(third, "first");
        T sent = step.apply(cluster.node(1));
        cluster.await("n3 meets the command", isCalled::isDone);
        cluster.isolate(third);
        isCutOff.complete(true);
        return sent;
    }

    static void awaitReason(TestCluster<?> cluster, PaxosNode node, String text) {
        cluster.await(text, () -> node.health().reasons().toString().contains(text));
    }

    static void awaitCount(TestCluster<?> cluster, long count) {
        for (PaxosNode node : cluster.nodes()) {
            node.awaitReady(TIMEOUT);
            assertEquals(count, countOf(node), node::toString);
        }
    }

    static String refusalOf(CompletableFuture<?> skip) {
        Throwable cause = assertThrows(CompletionException.class, skip::join).getCause();
        return assertInstanceOf(IllegalStateException.class, cause).getMessage();
    }

    /** Returns each entry's command, followed by its events. */
    static List<String> readLog(PaxosNode node) {
        List<String> texts = new ArrayList<>();
        for (Position from = Position.FIRST; from.compareTo(node.reader().end().join()) < 0; ) {
            LogPage page = node.reader().read(from, Duration.ZERO).join();
            for (Entry entry : page.entries()) {
                texts.add(Codec.STRING.decode(entry.command()));
                entry.events().forEach(event -> texts.add(Codec.STRING.decode(event)));
            }
            from = page.next();
        }
        return texts;
    }

    /** Returns the text with which the command was refused. */
    static String rejectionOf(CompletableFuture<byte[]> result) {
        Throwable cause = assertThrows(CompletionException.class, result::join).getCause();
        return assertInstanceOf(InvalidCommandException.class, cause).getMessage();
    }

    static CompletableFuture<byte[]> submit(ReplicatedLog log, String command) {
        return log.submit(Codec.STRING.encode(command), TIMEOUT);
    }

    static List<CompletableFuture<byte[]>> submitAll(ReplicatedLog log, List<String> commands) {
        return log.submitAll(commands.stream().map(Codec.STRING::encode).toList(), TIMEOUT);
    }
}
