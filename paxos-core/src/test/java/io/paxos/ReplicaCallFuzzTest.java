// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.paxos.internal.facade.routed.CallValues;
import io.paxos.internal.facade.routed.NodeRelayTarget;
import io.paxos.internal.host.relay.AnswerLimit;
import io.paxos.internal.host.relay.RelayCall;
import io.paxos.internal.host.relay.RelayTarget;
import io.paxos.internal.host.relay.ReplicaCall;
import io.paxos.internal.model.HoldName;
import io.paxos.message.MalformedFrameException;
import io.paxos.model.NodeId;
import io.paxos.model.Position;
import io.paxos.testing.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.provider.MethodSource;

/** A replica answers any request once, and a caller turns any answer into a value or a known exception. */
@Tag("slow")
final class ReplicaCallFuzzTest {

    private static final List<ReplicaCall<?>> CALLS = List.of(
            ReplicaCall.query(CallValues.toCall(ReadLevel.LOCAL), new byte[1]),
            ReplicaCall.awaitChange(new byte[1], new byte[1], 5),
            ReplicaCall.read(Position.FIRST, 0),
            ReplicaCall.keepForBackup(1, Duration.ofSeconds(1)),
            ReplicaCall.backupChunk(1, 1, 0),
            ReplicaCall.confirmRelease(2, true),
            ReplicaCall.first(),
            ReplicaCall.end(),
            ReplicaCall.hold(new HoldName("a"), Position.FIRST),
            ReplicaCall.release(new HoldName("a")));

    private static TestCluster<Echo> cluster;

    @BeforeAll
    static void start() {
        cluster = TestCluster.of(1, Echo::new);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    static Stream<byte[]> inputs() {
        return Stream.concat(CALLS.stream().map(ReplicaCall::request), Stream.of(new byte[0], new byte[] {99}));
    }

    @MethodSource("inputs")
    @FuzzTest(maxDuration = "3m")
    void neitherEndThrowsAnUnknownException(byte[] bytes) {
        CompletableFuture<Boolean> replied = new CompletableFuture<>();
        Runnable cancel = new NodeRelayTarget(
                        Internals.localOf(cluster.node(1)), (size, check) -> false, AnswerLimit.NONE)
                .call(bytes, 100, new RelayTarget.Reply() {
                    @Override
                    public void answer(byte[] answer) {
                        replied.complete(true);
                    }

                    @Override
                    public void unavailable(String reason) {
                        replied.complete(true);
                    }
                });
        cancel.run();
        assertTrue(replied.orTimeout(10, TimeUnit.SECONDS).join());

        for (ReplicaCall<?> call : CALLS) {
            try {
                assertNotNull(call.decode(new RelayCall.Answered(new NodeId(1), bytes), CallValues::exceptionOf));
            } catch (MalformedFrameException | IllegalArgumentException | ReadRefusedException refused) {
                assertNotNull(refused.getMessage());
            } catch (ReplicaCall.TrimmedException trimmed) {
                assertTrue(trimmed.firstSlot() > 0);
            }
        }
    }
}
