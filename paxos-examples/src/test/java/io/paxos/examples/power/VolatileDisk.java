// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.power;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/**
 * A disk with a volatile cache, from power-on to the next cut. It serves a file to one QEMU over the Network Block
 * Device protocol. A write stays in the cache until the next flush.
 */
final class VolatileDisk {
    static final long BYTES = 2L << 30;

    private static final int SECTOR_BYTES = 512;
    private static final long OLD_STYLE_GREETING = 0x420281861253L;
    private static final int SUPPORTS_FLUSH = 5;
    private static final int GREETING_PADDING_BYTES = 124;
    private static final int REPLY_MAGIC = 0x67446698;
    private static final int READ = 0;
    private static final int WRITE = 1;
    private static final int DISCONNECT = 2;
    private static final int FLUSH = 3;

    private final RandomAccessFile file;
    private final ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    private final Thread server = new Thread(this::serve, "disk");

    /** The unflushed sectors by their offset. Only the server thread uses them until it ends. */
    private final Map<Long, byte[]> cache = new TreeMap<>();

    private volatile long flushes;
    private volatile long flushesMax = Long.MAX_VALUE;
    private volatile boolean isStalled;

    VolatileDisk(Path image) throws IOException {
        file = new RandomAccessFile(image.toFile(), "rw");
        server.setDaemon(true);
        server.start();
    }

    String url() {
        return "nbd://127.0.0.1:" + listener.getLocalPort();
    }

    /** Completes this number of further flushes, and then stops answering in the middle of the next one. */
    void stallAfter(int furtherFlushes) {
        flushesMax = flushes + furtherFlushes;
    }

    boolean isStalled() {
        return isStalled;
    }

    /**
     * Keeps each unflushed sector with the given probability. QEMU must have exited.
     *
     * @return the number of lost sectors
     */
    int losePower(double survivingShare, Random random) throws IOException, InterruptedException {
        listener.close();
        server.join();
        int unflushed = cache.size();
        cache.keySet().removeIf(offset -> random.nextDouble() >= survivingShare);
        int lost = unflushed - cache.size();
        flush();
        file.close();
        return lost;
    }

    private void serve() {
        try (Socket socket = listener.accept()) {
            socket.setTcpNoDelay(true);
            var in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
            var out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
            out.write("NBDMAGIC".getBytes(StandardCharsets.US_ASCII));
            out.writeLong(OLD_STYLE_GREETING);
            out.writeLong(BYTES);
            out.writeInt(SUPPORTS_FLUSH);
            out.write(new byte[GREETING_PADDING_BYTES]);
            while (!isStalled) {
                out.flush();
                answer(in, out);
            }
            // The connection stays open, because a machine without power sees no disk error.
            in.skipNBytes(Long.MAX_VALUE);
        } catch (IOException closed) {
            // QEMU has exited. Errors of the file are unchecked, and so do not end here.
        }
    }

    private void answer(DataInputStream in, DataOutputStream out) throws IOException {
        in.skipNBytes(Integer.BYTES + Short.BYTES); // magic number and flags
        int type = in.readUnsignedShort();
        long handle = in.readLong();
        long offset = in.readLong();
        int length = in.readInt();
        if (offset % SECTOR_BYTES != 0 || length % SECTOR_BYTES != 0) {
            throw new IllegalStateException(length + " bytes at offset " + offset + " are not whole sectors");
        }
        byte[] body = new byte[0];
        switch (type) {
            case READ -> body = read(offset, length);
            case WRITE -> {
                for (int at = 0; at < length; at += SECTOR_BYTES) {
                    byte[] sector = new byte[SECTOR_BYTES];
                    in.readFully(sector);
                    cache.put(offset + at, sector);
                }
            }
            case FLUSH -> {
                long completed = flushes;
                if (completed >= flushesMax) {
                    isStalled = true;
                    return;
                }
                flush();
                flushes = completed + 1;
            }
            case DISCONNECT -> throw new EOFException("the machine has ended");
            default -> throw new IllegalStateException("the disk does not support requests of type " + type);
        }
        out.writeInt(REPLY_MAGIC);
        out.writeInt(0); // no error
        out.writeLong(handle);
        out.write(body);
    }

    private byte[] read(long offset, int length) {
        byte[] bytes = new byte[length];
        try {
            file.seek(offset);
            file.readFully(bytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        for (int at = 0; at < length; at += SECTOR_BYTES) {
            byte[] sector = cache.get(offset + at);
            if (sector != null) {
                System.arraycopy(sector, 0, bytes, at, SECTOR_BYTES);
            }
        }
        return bytes;
    }

    private void flush() {
        try {
            for (Map.Entry<Long, byte[]> sector : cache.entrySet()) {
                file.seek(sector.getKey());
                file.write(sector.getValue());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        cache.clear();
    }
}
