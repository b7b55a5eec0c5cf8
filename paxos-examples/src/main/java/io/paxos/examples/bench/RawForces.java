// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.bench;

import io.paxos.examples.kv.ParallelTasks;
import io.paxos.internal.storage.DirectFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.HdrHistogram.Histogram;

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
    static Histogram measure(Path directory, int files, long durationNanos) throws IOException, InterruptedException {
        List<Histogram> results = new ArrayList<>();
        results.add(measureConcurrently(directory, files, durationNanos, WriteMode.APPEND_AND_FORCE));
        results.add(measureConcurrently(directory, files, durationNanos, WriteMode.WRITE_OVER_AND_FORCE));
        if (ModuleLayer.boot().findModule("jdk.unsupported").isPresent()) {
            try {
                results.add(measureConcurrently(directory, files, durationNanos, WriteMode.WRITE_OVER_DIRECTLY));
            } catch (IOException refused) {
                // Not every file system has direct I/O.
            }
        }
        return Collections.min(results, Comparator.comparingDouble(each -> RawLimits.percentileMicros(each, 50)));
    }

    private static Histogram measureConcurrently(Path directory, int files, long durationNanos, WriteMode mode)
            throws IOException, InterruptedException {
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
