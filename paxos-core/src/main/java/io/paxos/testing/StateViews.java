// SPDX-License-Identifier: Apache-2.0
package io.paxos.testing;

import io.paxos.DiskStateMachine;
import io.paxos.Snapshot;
import io.paxos.StateMachine;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HexFormat;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Makes the states of several instances comparable. */
final class StateViews {

    private static final int TEXT_LENGTH_MAX = 500;

    private StateViews() {}

    /** Returns the machine's digest, or else the bytes of a snapshot. Must run between two slots. */
    static Object digestOrSnapshot(StateMachine machine) {
        OptionalLong digest = machine.digest();
        if (digest.isPresent()) {
            return digest.getAsLong();
        }
        if (machine instanceof DiskStateMachine) {
            throw new IllegalStateException(
                    "the state machine on disk has no digest; pass a function to awaitEqualState");
        }
        Snapshot snapshot;
        try {
            snapshot = machine.snapshot(Math.max(1, machine.release()));
        } catch (UnsupportedOperationException unsupported) {
            throw new IllegalStateException(
                    "the state machine has neither a digest nor snapshots; pass a function to awaitEqualState",
                    unsupported);
        }
        try {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            snapshot.writeTo(new DataOutputStream(bytes));
            return bytes.toByteArray();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        } finally {
            snapshot.releaseCapture();
        }
    }

    static String describe(@Nullable Object view) {
        String text = view instanceof byte[] bytes ? HexFormat.of().formatHex(bytes) : String.valueOf(view);
        return text.length() <= TEXT_LENGTH_MAX ? text : text.substring(0, TEXT_LENGTH_MAX) + "...";
    }
}
