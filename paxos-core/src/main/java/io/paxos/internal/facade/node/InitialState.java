// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.node;

import io.paxos.DiskStateMachine;
import io.paxos.Snapshot;
import io.paxos.StateMachine;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The state before the first command. A replica returns to it if it skips a command before its first snapshot. */
@FunctionalInterface
public interface InitialState {

    InitialState UNKNOWN = () -> null;

    /** Returns the output of {@link Snapshot#writeTo}, or null if the state machine provides none. */
    byte @Nullable [] snapshot();

    /** Takes the snapshot now, from a machine that has applied nothing. */
    static InitialState of(StateMachine unused) {
        byte[] snapshot = unused instanceof DiskStateMachine ? null : snapshotOf(unused);
        return () -> snapshot;
    }

    /** Takes the snapshot when it is needed, from a new machine. A factory that returns the running one gives none. */
    @SuppressWarnings("ReferenceEquality")
    static InitialState from(Supplier<? extends StateMachine> factory, StateMachine running) {
        return () -> {
            StateMachine created = factory.get();
            return created == running ? null : snapshotOf(created);
        };
    }

    private static byte @Nullable [] snapshotOf(StateMachine machine) {
        try {
            var bytes = new ByteArrayOutputStream();
            Snapshot snapshot = machine.snapshot(1);
            try {
                snapshot.writeTo(new DataOutputStream(bytes));
            } finally {
                snapshot.releaseCapture();
            }
            return bytes.toByteArray();
        } catch (IOException | RuntimeException | AssertionError | LinkageError | StackOverflowError noSnapshots) {
            return null; // The first regular snapshot reports the cause.
        }
    }
}
