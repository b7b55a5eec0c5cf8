// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.bench.load;

import static io.paxos.internal.base.Checks.checkArgument;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.zip.DataFormatException;
import org.HdrHistogram.Histogram;

/**
 * The result of one load.
 *
 * @param nanos the measured time
 * @param failures the number of refused or unanswered operations
 * @param lastFailure describes the last of them, or is empty
 * @param latencies the latencies of answered operations, in nanoseconds; do not modify it
 */
public record LoadResult(long nanos, long failures, String lastFailure, Histogram latencies) {

    private static final double NANOS_PER_SECOND = 1e9;
    private static final double NANOS_PER_MICRO = 1e3;

    public long operations() {
        return latencies.getTotalCount();
    }

    public double operationsPerSecond() {
        return operations() * NANOS_PER_SECOND / nanos;
    }

    /** Returns NaN if no operation was answered. */
    public double percentileMicros(double percentile) {
        return operations() == 0 ? Double.NaN : latencies.getValueAtPercentile(percentile) / NANOS_PER_MICRO;
    }

    public double maxMicros() {
        return operations() == 0 ? Double.NaN : latencies.getMaxValue() / NANOS_PER_MICRO;
    }

    /** Encodes the result as one line, which a {@code BenchNode} prints for its parent process. */
    public String encode() {
        ByteBuffer bytes = ByteBuffer.allocate(latencies.getNeededByteBufferCapacity());
        int length = latencies.encodeIntoCompressedByteBuffer(bytes);
        String histogram = Base64.getEncoder().encodeToString(Arrays.copyOf(bytes.array(), length));
        return nanos + " " + failures + " " + histogram + " " + lastFailure.replaceAll("\\s+", " ");
    }

    /**
     * Decodes a result.
     *
     * @throws IllegalArgumentException if the text does not come from {@link #encode}
     */
    public static LoadResult parse(String text) {
        String[] words = text.split(" ", 4);
        checkArgument(words.length == 4, "load result: '" + text + "' does not have four fields");
        try {
            ByteBuffer bytes = ByteBuffer.wrap(Base64.getDecoder().decode(words[2]));
            Histogram latencies = Histogram.decodeFromCompressedByteBuffer(bytes, 1);
            return new LoadResult(Long.parseLong(words[0]), Long.parseLong(words[1]), words[3], latencies);
        } catch (DataFormatException | BufferUnderflowException e) {
            throw new IllegalArgumentException("load result: the histogram cannot be read: " + e, e);
        }
    }
}
