// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.bench;

import io.paxos.examples.kv.ParallelTasks;
import io.paxos.storage.DirectFile;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * Measures the time to make 256 bytes durable. The fastest method depends on file system and device, so it tries each
 * and keeps the lowest median.
 */
final class RawForces {

    private static final int BLOCK_BYTES = 4_096;
    private static final int FILE_BYTES = 1 << 20;

    private enum WriteMode {
        /** Each write extends the file. */
        APPEND_AND_FORCE,
        /** Each write overwrites preallocated space. */
        WRITE_OVER_AND_FORCE,
        /** Each write overwrites a whole block with synchronous direct I/O. */
        WRITE_OVER_DIRECTLY;

        OpenOption[] options() {
            return this == WRITE_OVER_DIRECTLY
                    ? new OpenOption[] {StandardOpenOption.WRITE, StandardOpenOption.DSYNC, DirectFile.directOption()}
                    : new OpenOption[] {StandardOpenOption.WRITE};
        }

        int bytes() {
            return this == WRITE_OVER_DIRECTLY ? BLOCK_BYTES : RawLimits.MESSAGE_BYTES;
        }
    }

    private RawForces() {}

    /**
     * Measures each method in sequence.
     *
     * @param directory receives temporary files
     * @param files the number of files to force concurrently, with one thread each
     * @param durationNanos the time per method, in nanoseconds
     * @return the latencies of the fastest method over all files, in nanoseconds
     */
    static Histogram measure(Path directory, int files, long durationNanos) throws IOException {
        Histogram best = measureConcurrently(directory, files, durationNanos, WriteMode.APPEND_AND_FORCE);
        for (WriteMode mode : List.of(WriteMode.WRITE_OVER_AND_FORCE, WriteMode.WRITE_OVER_DIRECTLY)) {
            Histogram next = measureIfSupported(directory, files, durationNanos, mode);
            if (next != null && RawLimits.percentileMicros(next, 50) < RawLimits.percentileMicros(best, 50)) {
                best = next;
            }
        }
        return best;
    }

    private static @Nullable Histogram measureIfSupported(Path directory, int files, long durationNanos, WriteMode mode)
            throws IOException {
        if (mode == WriteMode.WRITE_OVER_DIRECTLY
                && ModuleLayer.boot().findModule("jdk.unsupported").isEmpty()) {
            return null;
        }
        try {
            return measureConcurrently(directory, files, durationNanos, mode);
        } catch (InterruptedIOException interrupted) {
            throw interrupted;
        } catch (IOException refused) {
            if (mode == WriteMode.WRITE_OVER_DIRECTLY) {
                return null;
            }
            throw refused;
        }
    }

    private static Histogram measureConcurrently(Path directory, int files, long durationNanos, WriteMode mode)
            throws IOException {
        List<Histogram> parts = new ArrayList<>();
        try (ParallelTasks tasks = new ParallelTasks("bench-force")) {
            for (int i = 0; i < files; i++) {
                Path file = directory.resolve("force-" + i);
                Histogram part = RawLimits.newHistogram();
                parts.add(part);
                tasks.start(() -> force(file, durationNanos, mode, part));
            }
            tasks.awaitAll();
        } catch (IOException | UnsupportedOperationException e) {
            throw new IOException("forces cannot be measured in " + directory + ": " + e, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while forces were measured");
        }
        Histogram all = RawLimits.newHistogram();
        parts.forEach(all::add);
        return all;
    }

    private static void force(Path file, long durationNanos, WriteMode mode, Histogram histogram) throws IOException {
        try {
            Files.write(
                    file, new byte[mode == WriteMode.APPEND_AND_FORCE ? 0 : FILE_BYTES], StandardOpenOption.CREATE_NEW);
            try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
                channel.force(true);
            }
            try (FileChannel channel = FileChannel.open(file, mode.options())) {
                force(channel, durationNanos, mode, histogram);
            }
        } finally {
            Files.deleteIfExists(file);
        }
    }

    private static void force(FileChannel channel, long durationNanos, WriteMode mode, Histogram histogram)
            throws IOException {
        ByteBuffer buffer = ByteBuffer.allocateDirect(2 * BLOCK_BYTES)
                .alignedSlice(BLOCK_BYTES)
                .limit(mode.bytes())
                .slice();
        long position = 0;
        long begin = System.nanoTime();
        for (long before = begin; before - begin < durationNanos; ) {
            buffer.clear();
            while (buffer.hasRemaining()) {
                channel.write(buffer, position + buffer.position());
            }
            if (mode != WriteMode.WRITE_OVER_DIRECTLY) {
                channel.force(false);
            }
            position += mode.bytes();
            if (mode != WriteMode.APPEND_AND_FORCE && position + mode.bytes() > FILE_BYTES) {
                position = 0;
            }
            long now = System.nanoTime();
            histogram.recordValue(Math.min(RawLimits.LATENCY_NANOS_MAX, now - before));
            before = now;
        }
    }
}
