// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A small ext4 file system in a loop-mounted image file. Requires root and a kernel that allows loop mounts. */
final class LoopDisk implements AutoCloseable {

    private static final int PIECE_BYTES = 1 << 20;

    private final Path mounted;
    private boolean isMounted;

    private LoopDisk(Path mounted) {
        this.mounted = mounted;
    }

    /**
     * Creates and mounts a file system, or skips the test if that is not possible.
     *
     * @param mounted the mount point, which must not exist yet
     * @param bytes the size of the file system; its image file is sparse
     */
    static LoopDisk mountOrSkip(String test, Path mounted, long bytes) {
        Tools.skipUnlessOnLinux(test);
        if (!Tools.run("mkfs.ext4", "-V").isFine()) {
            Tools.skip(test, "mkfs.ext4 is not installed (Debian: apt-get install e2fsprogs)");
        }
        Tools.Run user = Tools.run("id", "-u");
        if (!user.output().equals("0")) {
            Tools.skip(test, "mounting takes root, and this is user " + user.output());
        }
        LoopDisk disk = new LoopDisk(mounted);
        Path image = disk.image();
        try {
            Files.createDirectory(mounted);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Tools.must("truncate", "-s", "" + bytes, image.toString());
        Tools.must("mkfs.ext4", "-q", "-F", "-m", "0", image.toString());
        Tools.Run mount = Tools.run("mount", "-o", "loop", image.toString(), mounted.toString());
        if (!mount.isFine()) {
            Tools.skip(test, "loop mounts do not work here: " + mount.output());
        }
        disk.isMounted = true;
        return disk;
    }

    private Path image() {
        return mounted.resolveSibling(mounted.getFileName() + ".img");
    }

    /** Drops all writes that are not forced, and mounts the file system again. No process may have a file open. */
    void losePower() {
        String shutDownWithoutLogFlush =
                "open(D, '<', $ARGV[0]); $flags = pack('L', 2); ioctl(D, 0x8004587D, $flags) or die $!";
        Tools.must("perl", "-e", shutDownWithoutLogFlush, mounted.toString());
        Tools.must("umount", mounted.toString());
        Tools.must("mount", "-o", "loop", image().toString(), mounted.toString());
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
        }
    }
}
