// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.paxos.NodeStartException;
import io.paxos.Snapshot;
import io.paxos.StateMachine;
import io.paxos.model.Entry;
import java.io.DataOutput;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class StateMachineAdapterTest {

    private record Machine(int release, Supplier<OptionalLong> digests) implements StateMachine {
        @Override
        public byte[] apply(Entry entry) {
            return entry.command();
        }

        @Override
        public OptionalLong digest() {
            return digests.get();
        }
    }

    private static OptionalLong digestOf(Supplier<OptionalLong> digests) {
        return new StateMachineAdapter(new Machine(0, digests)).digest();
    }

    @Test
    void aDigestThatFailsIsSkipped() {
        assertEquals(OptionalLong.of(7), digestOf(() -> OptionalLong.of(7)));
        assertEquals(OptionalLong.empty(), digestOf(() -> null));
        assertEquals(OptionalLong.empty(), digestOf(() -> {
            throw new IllegalStateException("a bug in digest()");
        }));
        assertEquals(OptionalLong.empty(), digestOf(() -> {
            throw new AssertionError("a bug in digest()");
        }));
    }

    @Test
    void anExceptionWhileReleasingACaptureIsNotPassedOn() {
        AtomicInteger releases = new AtomicInteger();
        class OwnSnapshot implements StateMachine, Snapshot {
            @Override
            public byte[] apply(Entry entry) {
                return entry.command();
            }

            @Override
            public Snapshot snapshot() {
                return this;
            }

            @Override
            public void writeTo(DataOutput out) {}

            @Override
            public void releaseCapture() {
                releases.incrementAndGet();
                throw new IllegalStateException("a bug in releaseCapture()");
            }
        }
        new StateMachineAdapter(new OwnSnapshot()).capture(1).release();
        assertEquals(1, releases.get());
    }

    @Test
    void aNegativeReleaseIsRefused() {
        assertEquals(3, new StateMachineAdapter(new Machine(3, OptionalLong::empty)).release());
        StateMachineAdapter negative = new StateMachineAdapter(new Machine(-1, OptionalLong::empty));
        assertEquals(
                "the state machine's release() returned -1; use 0 or more",
                assertThrows(NodeStartException.class, negative::release).getMessage());
    }
}
