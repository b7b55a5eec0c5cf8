// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static org.junit.jupiter.api.Assumptions.abort;

import io.paxos.build.Prerequisites;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** A small ext4 file system in a loop-mounted image file. Requires root and a kernel that allows loop mounts. */
final class LoopDisk implements AutoCloseable {

    private static final int PIECE_BYTES = 1 << 20;

    private final Path mounted;
    private final Path image;

    /** The file system that holds the image, if it loses power too. */
    private @Nullable LoopDisk backing;

    private boolean isMounted;

    private LoopDisk(Path mounted, Path image) {
        this.mounted = mounted;
        this.image = image;
    }

    /**
     * Like {@link #mountOrSkip}, for a disk with a volatile write cache. A power loss then also drops unforced direct
     * writes. The image lies on a second file system, whose page cache acts as the disk's cache.
     */
    static LoopDisk mountWithCacheOrSkip(Path mounted, long bytes) {
        LoopDisk backing = mountOrSkip(mounted.resolveSibling(mounted.getFileName() + "-backing"), 2 * bytes);
        try {
            LoopDisk disk = create(mounted, backing.mounted.resolve("image"), bytes);
            disk.backing = backing;
            return disk;
        } catch (RuntimeException | Error failed) {
            backing.close();
            throw failed;
        }
    }

    /**
     * Creates and mounts a file system, or skips the test if that is not possible.
     *
     * @param mounted the mount point, which must not exist yet
     * @param bytes the size of the file system; its image file is sparse
     */
    static LoopDisk mountOrSkip(Path mounted, long bytes) {
        return create(mounted, mounted.resolveSibling(mounted.getFileName() + ".img"), bytes);
    }

    private static LoopDisk create(Path mounted, Path image, long bytes) {
        Tools.skipUnlessOnLinux();
        if (!Tools.run("mkfs.ext4", "-V").isFine()) {
            Prerequisites.missing("mkfs.ext4 is not installed; run .ci/install");
        }
        Tools.Run user = Tools.run("id", "-u");
        if (!user.output().equals("0")) {
            abort("mounting takes root, and this is user " + user.output());
        }
        LoopDisk disk = new LoopDisk(mounted, image);
        try {
            Files.createDirectory(mounted);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Tools.must("truncate", "-s", "" + bytes, image.toString());
        Tools.must("mkfs.ext4", "-q", "-F", "-m", "0", image.toString());
        Tools.Run mount = Tools.run("mount", "-o", "loop", image.toString(), mounted.toString());
        if (!mount.isFine()) {
            abort("loop mounts do not work here: " + mount.output());
        }
        disk.isMounted = true;
        return disk;
    }

    /** Drops the writes that are only cached, and mounts the file system again. No process may have a file open. */
    void losePower() {
        shutDown();
        close();
        mount();
    }

    private void shutDown() {
        if (backing != null) {
            backing.shutDown(); // This comes first, because the shutdown of ext4 flushes its disk's cache.
        }
        String shutDownWithoutLogFlush =
                "open(D, '<', $ARGV[0]); $flags = pack('L', 2); ioctl(D, 0x8004587D, $flags) or die $!";
        Tools.must("perl", "-e", shutDownWithoutLogFlush, mounted.toString());
    }

    private void mount() {
        if (backing != null) {
            backing.mount();
        }
        Tools.must("mount", "-o", "loop", image.toString(), mounted.toString());
        isMounted = true;
    }

    private Path filler() {
        return mounted.resolve("filler");
    }

    /** Writes a filler file that leaves about {@code bytesLeft} bytes free. */
    void fillButFor(long bytesLeft) {
        long before = usable();
        try (OutputStream out = Files.newOutputStream(filler())) {
            byte[] piece = new byte[PIECE_BYTES];
            for (long written = 0; written < before - bytesLeft; written += PIECE_BYTES) {
                out.write(piece);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Deletes the filler file. */
    void free() {
        try {
            Files.delete(filler());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private long usable() {
        return mounted.toFile().getUsableSpace();
    }

    @Override
    public void close() {
        if (isMounted) {
            Tools.must("umount", mounted.toString());
            isMounted = false;
            // Another test's mount namespace may have a copy of the mount. Deleting the mount point removes it too.
            Tools.must("rmdir", mounted.toString());
            Tools.must("mkdir", mounted.toString());
        }
        if (backing != null) {
            KvCluster.await(
                    "release of " + image,
                    () -> Tools.run("losetup", "-j", image.toString()).output().isEmpty());
            backing.close();
        }
    }
}
