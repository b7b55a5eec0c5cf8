// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static io.paxos.RecordingMachine.text;

import io.paxos.model.Entry;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CopyOnWriteArrayList;

/** Echoes commands and queries, and runs a replaceable hook in each method. */
final class HookedMachine implements StateMachine {

    final List<String> applied = new CopyOnWriteArrayList<>();
    volatile Runnable onApply = () -> {};
    volatile Runnable onValidate = () -> {};
    volatile Runnable onDigest = () -> {};
    volatile Runnable onQuery = () -> {};
    volatile Runnable onSnapshot = () -> {};
    volatile Runnable onWrite = () -> {};
    volatile Runnable onRelease = () -> {};
    volatile Runnable onRestore = () -> {};
    volatile int snapshotBytes = 1;

    /** Shortens the heartbeat and the election timeout, so that a single node leads soon after its start. */
    static void useShortTimeouts(NodeBuilder builder) {
        builder.heartbeat(Duration.ofMillis(10)).electionTimeout(Duration.ofMillis(30), Duration.ofMillis(60));
    }

    /** Returns a hook that throws anything, as code in other JVM languages can. */
    static Runnable throwing(Throwable thrown) {
        return () -> HookedMachine.<RuntimeException>throwUnchecked(thrown);
    }

    @SuppressWarnings("unchecked")
    private static <T extends Throwable> void throwUnchecked(Throwable thrown) throws T {
        throw (T) thrown;
    }

    @Override
    public byte[] apply(Entry entry) {
        onApply.run();
        applied.add(text(entry.command()));
        return entry.command();
    }

    @Override
    public void validate(byte[] command) {
        onValidate.run();
    }

    @Override
    public OptionalLong digest() {
        onDigest.run();
        return OptionalLong.empty();
    }

    @Override
    public byte[] query(byte[] query) {
        onQuery.run();
        return query;
    }

    @Override
    public Snapshot snapshot() {
        onSnapshot.run();
        return new Snapshot() {
            @Override
            public void writeTo(DataOutput out) throws IOException {
                onWrite.run();
                out.write(new byte[snapshotBytes]);
                onWrite.run();
            }

            @Override
            public void releaseCapture() {
                onRelease.run();
            }
        };
    }

    @Override
    public void restore(DataInput in) throws IOException {
        onRestore.run();
        in.readFully(new byte[snapshotBytes]);
        onRestore.run();
    }
}
