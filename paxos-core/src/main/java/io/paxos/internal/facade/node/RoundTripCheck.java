// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.node;

import io.paxos.internal.node.apply.CapturedState;
import java.io.BufferedOutputStream;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Arrays;

/**
 * Checks whether a restored state writes the bytes that it was read from, in any order. One instance serves one
 * restore, on one thread at a time.
 */
final class RoundTripCheck {
    private final long[] readCounts = new long[256];

    /** Returns the input for the state machine. */
    DataInput observe(DataInput snapshot) {
        return snapshot instanceof InputStream stream ? new DataInputStream(new CountedInput(stream)) : snapshot;
    }

    /** Writes and releases the capture of the restored state. */
    boolean isPassedBy(CapturedState restored) throws IOException {
        long[] writtenCounts = new long[readCounts.length];
        try {
            var out = new DataOutputStream(new BufferedOutputStream(new CountedOutput(writtenCounts)));
            restored.writeTo(out);
            out.flush();
        } finally {
            restored.release();
        }
        return Arrays.equals(readCounts, writtenCounts);
    }

    private static void count(long[] counts, byte[] bytes, int offset, int length) {
        for (int i = offset; i < offset + length; i++) {
            counts[bytes[i] & 0xff]++;
        }
    }

    private final class CountedInput extends InputStream {
        private final InputStream source;

        CountedInput(InputStream source) {
            this.source = source;
        }

        @Override
        public int read() throws IOException {
            int value = source.read();
            if (value >= 0) {
                readCounts[value]++;
            }
            return value;
        }

        @Override
        public int read(byte[] bytes, int offset, int lengthMax) throws IOException {
            int length = source.read(bytes, offset, lengthMax);
            count(readCounts, bytes, offset, length);
            return length;
        }

        @Override
        public int available() throws IOException {
            return source.available();
        }

        @Override
        public void close() throws IOException {
            source.close();
        }
    }

    private static final class CountedOutput extends OutputStream {
        private final long[] counts;

        CountedOutput(long[] counts) {
            this.counts = counts;
        }

        @Override
        public void write(int value) {
            counts[value & 0xff]++;
        }

        @Override
        public void write(byte[] bytes, int offset, int length) {
            count(counts, bytes, offset, length);
        }
    }
}
