// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.consumer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.LogReader;
import io.paxos.LogTrimmedException;
import io.paxos.OtherLogException;
import io.paxos.PaxosNode;
import io.paxos.StateMachine;
import io.paxos.model.NodeId;
import io.paxos.model.Position;
import io.paxos.testing.TestCluster;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogCopierTest {
    private static final NodeId N1 = new NodeId(1);
    private static final NodeId N2 = new NodeId(2);

    @TempDir
    Path root;

    /** n1 has trimmed the position. n2 is unreachable at first, and then reports the same. */
    private LogTrimmedException failureOfCopy(boolean awaitsMembers) throws IOException {
        Iterator<LogTrimmedException> answers = List.of(
                        new LogTrimmedException(Position.FIRST, 9, List.of(N1), List.of(N2)),
                        new LogTrimmedException(Position.FIRST, 9, List.of(N1, N2), List.of()))
                .iterator();
        LogReader reader = (LogReader) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {LogReader.class},
                (proxy, method, arguments) -> CompletableFuture.failedFuture(answers.next()));
        try (CopyFile file = CopyFile.open(root.resolve("copy"), entry -> "")) {
            LogCopier copier = new LogCopier(reader, "audit", file, awaitsMembers);
            return assertThrows(LogTrimmedException.class, () -> copier.copy(Position.FIRST, new Position(20, 0)));
        }
    }

    @Test
    void aFollowingCopyFailsOnlyOnceAllMembersHaveAnswered() throws IOException {
        assertEquals(List.of(), failureOfCopy(true).uncheckedMembers());
    }

    @Test
    void aFailedWriteEndsTheCopy() throws Exception {
        try (var cluster = TestCluster.builder(() -> StateMachine.NONE)
                        .voters(1)
                        .configure(node -> node.logRetainedBytes(1 << 20))
                        .start();
                CopyFile file = CopyFile.open(root.resolve("copy"), entry -> "")) {
            LogReader reader = cluster.leader().reader();
            cluster.leader().submit(new byte[1]).join();
            file.begin(reader.logId().join(), Position.FIRST);
            Files.move(root.resolve("copy"), root.resolve("moved"));

            LogCopier copier = new LogCopier(reader, "audit", file, true);
            IOException failure =
                    assertThrows(IOException.class, () -> copier.copy(Position.FIRST, new Position(1_000, 0)));

            assertTrue(failure.getMessage().contains("was renamed or removed"), failure::getMessage);
        }
    }

    @Test
    void aCopyStopsAtARewoundLog() throws Exception {
        try (var cluster = TestCluster.builder(() -> StateMachine.NONE)
                .voters(1)
                .configure(node -> node.logRetainedBytes(1 << 20))
                .start()) {
            writeAndCopy(cluster.leader(), 1);
            cluster.stop(cluster.leader());
            Path snapshot = root.resolve("snapshot");
            try (Stream<Path> files = Files.walk(cluster.directory(1))) {
                for (Path file : files.toList()) {
                    Files.copy(file, snapshot.resolve(cluster.directory(1).relativize(file)));
                }
            }
            writeAndCopy(cluster.start(1), 2);
            cluster.stop(cluster.leader());
            String copied = Files.readString(root.resolve("copy"));

            PaxosNode rewound = cluster.start(1, node -> node.directory(snapshot));

            assertThrows(OtherLogException.class, () -> writeAndCopy(rewound, 6));
            assertEquals(copied, Files.readString(root.resolve("copy")));
        }
    }

    private void writeAndCopy(PaxosNode node, int commands) throws IOException, InterruptedException {
        for (int i = 0; i < commands; i++) {
            node.submit(new byte[commands]).join();
        }
        try (CopyFile file = CopyFile.open(root.resolve("copy"), entry -> "entry")) {
            new LogCopier(node.reader(), "audit", file, false)
                    .copy(Position.FIRST, node.reader().end().join());
        }
    }

    @Test
    void aSingleCopyNamesTheUnreachableMemberAtOnce() throws IOException {
        assertEquals(List.of(N2), failureOfCopy(false).uncheckedMembers());
    }
}
