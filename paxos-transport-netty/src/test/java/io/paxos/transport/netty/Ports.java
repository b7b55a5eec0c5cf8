// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty;

import io.paxos.build.Prerequisites;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Reserves free ports for tests, across all test JVMs of this user.
 *
 * <p>A port stays reserved for hundreds of further calls, so a killed server finds it free when it restarts. The range
 * lies below the ports of the benchmark and of outgoing connections.
 */
public final class Ports {
    private static final int FIRST = 10_000;
    private static final int COUNT = 1_400;

    /**
     * The demo also binds the next two ports, and those 100 or 200 higher. None of these offsets is a multiple of 7.
     */
    private static final int STEP = 7;

    /** At this number, a JVM releases its oldest port, so that a long run does not use up the range. */
    private static final int RESERVED_MAX = COUNT / 4;

    /** A lock on byte n of this empty file reserves port n. */
    private static final FileChannel LOCK_FILE = openLockFile();

    private static final Map<Integer, FileLock> RESERVED = new LinkedHashMap<>();

    private Ports() {}

    public static synchronized int free() {
        releaseOldest();
        int start = ThreadLocalRandom.current().nextInt(COUNT);
        for (int i = 0; i < COUNT; i++) {
            int port = FIRST + STEP * ((start + i) % COUNT);
            if (!RESERVED.containsKey(port) && tryLock(port) && isFree(port)) {
                return port;
            }
        }
        throw new IllegalStateException("no free port between " + FIRST + " and " + (FIRST + STEP * COUNT));
    }

    private static void releaseOldest() {
        Iterator<FileLock> oldest = RESERVED.values().iterator();
        while (RESERVED.size() >= RESERVED_MAX) {
            try {
                oldest.next().release();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            oldest.remove();
        }
    }

    /** Fixed ports that one test uses, until it closes them. */
    public record Range(int first, int count, FileLock lock) implements AutoCloseable {
        @Override
        public void close() throws IOException {
            lock.release();
        }
    }

    /**
     * Reserves fixed ports below those of {@link #free}, for sample data that names them. Waits for other test JVMs.
     * Skips the calling test if another program uses one of the ports.
     */
    public static Range reserve(int first, int count) throws IOException {
        Range range = new Range(first, count, LOCK_FILE.lock(first, count, false));
        for (int port = first; port < first + count; port++) {
            if (!isFree(port)) {
                range.close();
                Prerequisites.missing("another program uses port " + port);
            }
        }
        return range;
    }

    private static FileChannel openLockFile() {
        Path file =
                Path.of(System.getProperty("java.io.tmpdir"), "paxos-test-ports-" + System.getProperty("user.name"));
        try {
            return FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean tryLock(int port) {
        try {
            FileLock lock = LOCK_FILE.tryLock(port, 1, false);
            if (lock != null) {
                RESERVED.put(port, lock);
            }
            return lock != null;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket()) {
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return true;
        } catch (IOException taken) {
            return false;
        }
    }
}
