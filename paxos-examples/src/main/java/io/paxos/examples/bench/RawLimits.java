// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.bench;

import static io.paxos.internal.base.Checks.checkIo;

import io.paxos.examples.cli.DaemonThread;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32C;
import org.HdrHistogram.Histogram;

/**
 * The speed of the machine without the library, which bounds any durable replicated log. Histograms are in nanoseconds.
 *
 * @param roundTrips TCP round trips of 256 bytes between two threads, over loopback
 * @param forces sequential forces (fsync) of 256 bytes in one file; see {@link RawForces}
 * @param concurrentForces the same in several files concurrently
 * @param files the number of those files, one per node
 * @param spanMillis the duration of each measurement
 * @param crcBytesPerSecond the throughput of CRC32C over 4 KiB on one processor
 */
public record RawLimits(
        Histogram roundTrips,
        Histogram forces,
        Histogram concurrentForces,
        int files,
        long spanMillis,
        double crcBytesPerSecond) {

    static final int MESSAGE_BYTES = 256;
    private static final int THREAD_PAIRS = 4;
    private static final int CRC_BYTES = 4_096;
    private static final int CRC_REPEATS = 16;
    static final long LATENCY_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);
    private static final int SIGNIFICANT_DIGITS = 3;
    private static final double NANOS_PER_MICRO = 1e3;
    private static final double NANOS_PER_SECOND = 1e9;

    /**
     * Measures all limits one after another. This takes about 8.5 times {@code spanMillis}.
     *
     * @param directory receives temporary files
     */
    static RawLimits measure(Path directory, int files, long spanMillis) throws IOException, InterruptedException {
        long spanNanos = TimeUnit.MILLISECONDS.toNanos(spanMillis);
        return new RawLimits(
                measureRoundTrips(spanNanos),
                RawForces.measure(directory, 1, spanNanos),
                RawForces.measure(directory, files, spanNanos),
                files,
                spanMillis,
                measureCrcThroughput(spanNanos));
    }

    public double roundTripMicros() {
        return percentileMicros(roundTrips, 50);
    }

    public double concurrentForceMicros() {
        return percentileMicros(concurrentForces, 50);
    }

    /** Returns the rate of sequential forces in one file. */
    public double forcesPerSecond() {
        return forces.getTotalCount() * 1e3 / spanMillis;
    }

    /** Returns the rate of forces per file, with all files active. */
    public double concurrentForcesPerSecond() {
        return concurrentForces.getTotalCount() * 1e3 / spanMillis / files;
    }

    public static double percentileMicros(Histogram histogram, double percentile) {
        return histogram.getValueAtPercentile(percentile) / NANOS_PER_MICRO;
    }

    static Histogram newHistogram() {
        return new Histogram(LATENCY_NANOS_MAX, SIGNIFICANT_DIGITS);
    }

    // ---- network -------------------------------------------------------------------------------------------------

    /**
     * Measures round trips with several pairs of threads, and returns the fastest result. A single pair can be three
     * times slower, depending on its processors and their sleep states.
     */
    private static Histogram measureRoundTrips(long spanNanos) throws IOException {
        Histogram best = measureThreadPair(spanNanos / THREAD_PAIRS);
        for (int i = 1; i < THREAD_PAIRS; i++) {
            Histogram next = measureThreadPair(spanNanos / THREAD_PAIRS);
            best = percentileMicros(next, 50) < percentileMicros(best, 50) ? next : best;
        }
        return best;
    }

    private static Histogram measureThreadPair(long spanNanos) throws IOException {
        try (ServerSocketChannel server = ServerSocketChannel.open()) {
            server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            new DaemonThread(() -> echo(server), "bench-echo").start();
            try (SocketChannel channel = SocketChannel.open(server.getLocalAddress())) {
                channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
                measureRoundTrips(channel, spanNanos / 2); // warm-up
                return measureRoundTrips(channel, spanNanos);
            }
        }
    }

    private static Histogram measureRoundTrips(SocketChannel channel, long spanNanos) throws IOException {
        Histogram histogram = newHistogram();
        ByteBuffer buffer = ByteBuffer.allocateDirect(MESSAGE_BYTES);
        long begin = System.nanoTime();
        for (long before = begin; before - begin < spanNanos; ) {
            buffer.clear();
            channel.write(buffer); // A blocking socket takes all bytes.
            buffer.clear();
            while (buffer.hasRemaining()) {
                checkIo(channel.read(buffer) >= 0, "the loopback connection that measures round trips was closed");
            }
            long now = System.nanoTime();
            histogram.recordValue(Math.min(LATENCY_NANOS_MAX, now - before));
            before = now;
        }
        return histogram;
    }

    private static void echo(ServerSocketChannel server) {
        try (SocketChannel channel = server.accept()) {
            channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
            ByteBuffer buffer = ByteBuffer.allocateDirect(MESSAGE_BYTES);
            while (channel.read(buffer) >= 0) {
                buffer.flip();
                channel.write(buffer); // A blocking socket takes all bytes.
                buffer.clear();
            }
        } catch (IOException e) {
            // The measuring thread reports the closed connection.
            return;
        }
    }

    // ---- checksum ------------------------------------------------------------------------------------------------

    private static double measureCrcThroughput(long spanNanos) {
        byte[] bytes = new byte[CRC_BYTES];
        CRC32C crc = new CRC32C();
        double best = 0;
        int windows = 4;
        for (int window = 0; window < windows; window++) {
            long totalBytes = 0;
            long begin = System.nanoTime();
            long now = begin;
            while (now - begin < spanNanos / windows) {
                for (int i = 0; i < CRC_REPEATS; i++) {
                    crc.update(bytes, 0, CRC_BYTES);
                    totalBytes += CRC_BYTES;
                }
                now = System.nanoTime();
            }
            best = Math.max(best, totalBytes * NANOS_PER_SECOND / (now - begin));
        }
        // Never true. Using the result keeps the JIT compiler from removing the computation.
        if (crc.getValue() < 0) {
            throw new UncheckedIOException(new IOException("a checksum below 0"));
        }
        return best;
    }
}
