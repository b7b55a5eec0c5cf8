// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.storage;

import io.paxos.internal.base.log.Loggers;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A file whose writes bypass the page cache and are durable on return ({@code O_DIRECT} and {@code O_DSYNC}). One
 * system call replaces a write and a force. If the disk supports Force Unit Access (FUA), it also need not flush its
 * whole cache. Reads use the page cache, which the file system keeps coherent.
 *
 * <p>This is safe on Linux only. Elsewhere a synchronous write may remain in the disk's cache.
 */
public final class DirectFile implements StorageFile {

    private static final Logger LOG = Loggers.of(DirectFile.class);

    private static final int BLOCK_BYTES = StorageIo.BLOCK_BYTES;

    /** File systems whose direct writes are known to be durable, and visible to cached reads. */
    private static final Set<String> FILE_SYSTEMS = Set.of("ext4", "xfs");

    private static volatile @Nullable OpenOption directOption;

    private final StorageFile reader;
    private final StorageFile writer;

    /** Length of the file. */
    private long bytes;

    /** Whether a write has extended the file since the last force. */
    private boolean isLonger;

    public DirectFile(StorageFile reader, StorageFile writer) throws IOException {
        this.reader = reader;
        this.writer = writer;
        this.bytes = reader.size();
    }

    /** Opens an existing file. Returns null if the file system, the device or the Java runtime lacks direct writes. */
    public static @Nullable DirectFile openIfPossible(Path path) {
        try {
            return FILE_SYSTEMS.contains(Files.getFileStore(path).type()) ? open(path, true) : null;
        } catch (IOException | UnsupportedOperationException refused) {
            LOG.warn(
                    "{} is written through the page cache, because direct writes are unavailable: {}",
                    path,
                    refused.toString());
            return null;
        }
    }

    /**
     * Returns the option for {@code O_DIRECT}.
     *
     * @throws UnsupportedOperationException if the Java runtime lacks the module {@code jdk.unsupported}
     */
    public static OpenOption directOption() {
        OpenOption known = directOption;
        if (known == null) {
            known = findDirectOption();
            directOption = known;
        }
        return known;
    }

    private static OpenOption findDirectOption() {
        try {
            // Newer compilers warn about any direct reference to this class, and no annotation suppresses that.
            Class<?> options = Class.forName("com.sun.nio.file.ExtendedOpenOption");
            return (OpenOption) options.getField("DIRECT").get(null);
        } catch (ReflectiveOperationException missing) {
            throw new UnsupportedOperationException("the Java runtime lacks the module jdk.unsupported", missing);
        }
    }

    /** @param needsTest false if the device is known to accept direct writes */
    static DirectFile open(Path path, boolean needsTest) throws IOException {
        OpenOption direct = directOption();
        FileChannel reader = FileChannel.open(path, StandardOpenOption.READ);
        try {
            FileChannel writer = FileChannel.open(path, StandardOpenOption.WRITE, StandardOpenOption.DSYNC, direct);
            try {
                DirectFile file = new DirectFile(new ChannelFile(reader), new ChannelFile(writer));
                if (needsTest) {
                    file.rewriteFirstBlock();
                }
                return file;
            } catch (IOException | RuntimeException refused) {
                writer.close();
                throw refused;
            }
        } catch (IOException | RuntimeException refused) {
            reader.close();
            throw refused;
        }
    }

    /** Rewrites the first block as a test, because some devices accept the open and refuse the write. */
    private void rewriteFirstBlock() throws IOException {
        ByteBuffer block = StorageIo.allocateAligned(BLOCK_BYTES);
        StorageIo.readFully(this, "", block, 0);
        StorageIo.writeFully(this, block.clear(), 0);
    }

    @Override
    public int blockBytes() {
        return BLOCK_BYTES;
    }

    @Override
    public int write(ByteBuffer source, long position) throws IOException {
        int written = writer.write(source, position);
        if (position + written > bytes) {
            bytes = position + written;
            isLonger = true;
        }
        int partialBytes = written & (BLOCK_BYTES - 1); // the next write must begin at a block boundary
        source.position(source.position() - partialBytes);
        return written - partialBytes;
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
        return reader.read(target, position);
    }

    @Override
    public long size() throws IOException {
        return reader.size();
    }

    /**
     * Forces only if the file has grown. On Linux 5.5 to 6.6, ext4 updates the length after the synchronous write. A
     * power loss could then cut off the new blocks. Linux commit 91562895f803 fixes this.
     */
    @Override
    public void force() throws IOException {
        if (isLonger) {
            writer.force();
            isLonger = false;
        }
    }

    @Override
    public void close() throws IOException {
        try (reader) {
            writer.close();
        }
    }
}
