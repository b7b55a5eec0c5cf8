// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.client;

import static io.paxos.transport.netty.client.SocketHosts.LOOPBACK;
import static io.paxos.transport.netty.client.SocketHosts.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.Outcome;
import io.paxos.Snapshot;
import io.paxos.StateMachine;
import io.paxos.model.Entry;
import io.paxos.testing.TestCluster;
import io.paxos.typed.Codec;
import io.paxos.typed.Codecs;
import io.paxos.typed.Transition;
import io.paxos.typed.ValueMachine;
import java.io.DataInput;
import java.io.IOException;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("slow")
@Timeout(120)
class RemoteOversizedEventsTest {

    /** A command is the size of its event. */
    private static StateMachine newMachine() {
        return ValueMachine.of(Codecs.of(Codec.LONG, Codec.LONG), 0L, Codec.LONG, (state, bytes, entry) -> {
            entry.emit(new byte[bytes.intValue()]);
            return new Transition<>(bytes, bytes);
        });
    }

    private static StateMachine newWrapper() {
        StateMachine inner = newMachine();
        return new StateMachine() {
            @Override
            public byte[] apply(Entry entry) {
                return inner.apply(entry).clone();
            }

            @Override
            public Snapshot snapshot() {
                return inner.snapshot();
            }

            @Override
            public void restore(DataInput in) throws IOException {
                inner.restore(in);
            }
        };
    }

    private static Outcome oversizedOutcome(Supplier<StateMachine> machines) throws Exception {
        try (var cluster = TestCluster.of(1, machines);
                NettyClientEndpoint endpoint = NettyClientEndpoint.on(LOOPBACK, 0)
                        .gateway(cluster.leader().clients())
                        .start();
                PaxosClient client = PaxosClient.builder()
                        .address(LOOPBACK, endpoint.localAddress().getPort())
                        .connect()) {
            Outcome outcome = client.executeAndWait(Codec.LONG.encode((long) Entry.EVENT_BYTES_MAX), TIMEOUT);
            assertInstanceOf(Outcome.Done.class, client.executeAndWait(Codec.LONG.encode(1L), TIMEOUT));
            return outcome;
        }
    }

    @Test
    void aClientLearnsTheCauseAlsoBehindAWrapper() throws Exception {
        var refused = assertInstanceOf(Outcome.Refused.class, oversizedOutcome(RemoteOversizedEventsTest::newMachine));
        var skipped = assertInstanceOf(Outcome.Refused.class, oversizedOutcome(() -> newWrapper()));

        assertEquals(Outcome.Reason.TOO_LARGE, refused.reason());
        assertTrue(refused.detail().contains("4194304"), refused.detail());
        assertEquals(Outcome.Reason.TOO_LARGE, skipped.reason());
        assertTrue(skipped.detail().contains("above the limit of 4194304"), skipped.detail());
    }
}
