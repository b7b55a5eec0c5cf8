// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.consumer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.paxos.HoldResult;
import io.paxos.LogReader;
import io.paxos.NoLeaderException;
import io.paxos.Outcome;
import io.paxos.examples.cli.ParsedOptions;
import io.paxos.model.NodeId;
import io.paxos.model.Position;
import java.lang.reflect.Proxy;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** The {@code log} commands wait for a cluster or a replica that is starting. */
class LogRetriesTest {
    private final NoLeaderException down = assertThrows(
            NoLeaderException.class,
            new Outcome.Refused(Outcome.Reason.NO_LEADER, "no node answered in time")::resultOrThrow);
    private static final HoldResult MISSED = new HoldResult(List.of(new NodeId(4)));

    /** Returns a reader whose calls get these results and failures. */
    private static LogReader answering(Object... answers) {
        Iterator<Object> next = List.of(answers).iterator();
        return (LogReader) Proxy.newProxyInstance(
                LogReader.class.getClassLoader(), new Class<?>[] {LogReader.class}, (proxy, method, arguments) -> {
                    Object answer = next.next();
                    return answer instanceof Throwable failure
                            ? CompletableFuture.failedFuture(failure)
                            : CompletableFuture.completedFuture(answer);
                });
    }

    @Test
    void onlyFollowWaitsForItsStartPosition() throws Exception {
        LogRange following = ParsedOptions.of(new LogRange(), "--follow", "--from=end");
        assertEquals(new Position(7, 0), following.start(answering(down, new Position(7, 0))));
        assertThrows(CompletionException.class, () -> following.start(answering(new IllegalArgumentException())));
        assertThrows(CompletionException.class, () -> new LogRange().start(answering(down)));
    }

    @Test
    void releaseWaitsForAReplicaThatIsStarting() throws Exception {
        assertEquals(List.of(), release("--group=1").release(answering(down, MISSED, new HoldResult(List.of()))));
        assertEquals(MISSED.missed(), release("--wait=0s").release(answering(MISSED)));
    }

    private static LogReleaseCommand release(String option) {
        return CommandLine.populateCommand(new LogReleaseCommand(), "audit", "--servers=127.0.0.1:1", option);
    }
}
