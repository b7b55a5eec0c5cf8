// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static io.paxos.internal.base.Checks.checkArgument;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/**
 * Offers the bytes of a snapshot as streams, which most serialization libraries need.
 * <pre>{@code
 * public Snapshot snapshot() {
 *     var copy = new TreeMap<>(levels);
 *     return out -> json.writeValue(SnapshotStreams.output(out), copy);
 * }
 *
 * public void restore(DataInput in) throws IOException {
 *     levels = json.readValue(SnapshotStreams.input(in), LEVELS);
 * }
 * }</pre>
 *
 * <p>The streams add no bytes, and a reader may read ahead to the end. So write all other fields before the stream.
 *
 * <p>A restore fails if it leaves bytes unread, and a parser may stop before a trailer or a last line break. <b>So
 * close the input</b>, which skips the remaining bytes. Closing the output has no effect.
 */
public final class SnapshotStreams {
    private SnapshotStreams() {}

    /** Returns a stream for the argument of {@link Snapshot#writeTo}. */
    public static OutputStream output(DataOutput out) {
        return new OutputStream() {
            @Override
            public void write(int value) throws IOException {
                out.write(value);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                out.write(bytes, offset, length);
            }
        };
    }

    /**
     * Returns a stream for the argument of {@link StateMachine#restore} or {@link StateMachine#prepareRestore}.
     *
     * @throws IllegalArgumentException if the input is no {@link InputStream}. The library always passes one
     */
    public static InputStream input(DataInput in) {
        checkArgument(in instanceof InputStream, "the input must be an InputStream, such as a DataInputStream");
        return new FilterInputStream((InputStream) in) {
            @Override
            public void close() throws IOException {
                transferTo(OutputStream.nullOutputStream());
            }
        };
    }
}
