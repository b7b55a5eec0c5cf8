// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.NodeStartException;
import io.paxos.Snapshot;
import io.paxos.StateMachine;
import io.paxos.model.Entry;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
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

    /** Its state is a text, and a restore trims it. */
    private static final class TrimmedText implements StateMachine {
        private String text = "";

        @Override
        public byte[] apply(Entry entry) {
            return new byte[0];
        }

        @Override
        public Snapshot snapshot() {
            String reversed = new StringBuilder(text).reverse().toString();
            return out -> out.writeUTF(reversed);
        }

        @Override
        public void restore(DataInput in) throws IOException {
            prepareRestore(in).orElseThrow().run();
        }

        @Override
        public Optional<Runnable> prepareRestore(DataInput in) throws IOException {
            String next = in.readUTF().trim();
            return Optional.of(() -> text = next);
        }
    }

    private static DataInput snapshotOf(String text) throws IOException {
        var bytes = new ByteArrayOutputStream();
        new DataOutputStream(bytes).writeUTF(text);
        return new DataInputStream(new ByteArrayInputStream(bytes.toByteArray()));
    }

    @Test
    void bothKindsOfRestoreNoticeOtherBytesButNotAnotherOrder() throws IOException {
        var adapter = new StateMachineAdapter(new TrimmedText());
        for (String text : List.of("ab", "ab ")) {
            adapter.restore(snapshotOf(text));
            assertEquals(text.equals("ab"), adapter.writesRestoredBytes(1));
            adapter.prepareRestore(snapshotOf(text)).orElseThrow().run();
            assertEquals(text.equals("ab"), adapter.writesRestoredBytes(1));
        }
    }

    @Test
    void aRestoreDuringASnapshotTakesNoSecondCaptureAndProvesNothing() throws IOException {
        var adapter = new StateMachineAdapter(new TrimmedText());
        var open = adapter.capture(1);
        adapter.restore(snapshotOf("ab"));
        assertFalse(adapter.writesRestoredBytes(1));

        open.release();
        adapter.restore(snapshotOf("ab"));
        assertTrue(adapter.writesRestoredBytes(1));
    }
}
