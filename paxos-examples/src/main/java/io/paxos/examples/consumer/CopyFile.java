// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.consumer;

import static io.paxos.internal.base.Checks.checkIo;
import static io.paxos.internal.base.Checks.checkState;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.paxos.examples.login.SecretText;
import io.paxos.internal.storage.FileStorage;
import io.paxos.internal.storage.PortableFiles;
import io.paxos.model.Entry;
import io.paxos.model.FoundingId;
import io.paxos.model.Position;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A text file that stores entries atomically with the id of the log and the next position. Not thread-safe.
 * <pre>
 *   # paxos log copy 2
 *   7:0 SET "tea" "green"
 *   # next 8:0 log 6f1c0d52a9e84b7793d0c1e5b2a47f08 crc32c 5d1c09aa
 * </pre>
 *
 * <p>A <em>block</em> is the lines of one page, and a last line with the position and the block's checksum. Each block
 * is forced before the next one begins. A crash can therefore tear only the last block, and {@link #open} cuts it.
 */
public final class CopyFile implements Closeable {

    private static final String HEADER = "# paxos log copy 2\n";
    private static final Pattern LAST_LINE =
            Pattern.compile("(# next (\\d+:\\d+) log (\\p{XDigit}{32}) crc32c )(\\p{XDigit}{8})\n");

    /** Windows keeps all readers from locked bytes, so the lock lies beyond the content. */
    private static final long WINDOWS_LOCK_POSITION = Long.MAX_VALUE - 1;

    private final Path path;
    private final FileChannel channel;
    private final Function<Entry, String> format;
    private @Nullable Position next;
    private @Nullable FoundingId logId;

    /** Identifies the opened file, so that a replacement at its path is noticed. Some file systems have no keys. */
    private @Nullable Object fileKey;

    private CopyFile(Path path, FileChannel channel, Function<Entry, String> format) {
        this.path = path;
        this.channel = channel;
        this.format = format;
    }

    /**
     * Opens or creates a copy, checks all blocks, and cuts a torn last block. Only its owner can read a new copy.
     *
     * @param format returns the line of an entry. It must not begin with {@code #} or contain a line break
     * @throws IOException if the file is no copy, is damaged, or is open in another process. It then stays unchanged
     */
    public static CopyFile open(Path path, Function<Entry, String> format) throws IOException {
        if (Files.exists(path) && !Files.isRegularFile(path)) {
            throw new IOException(path + " is not a regular file, so it cannot store the position of a copy");
        }
        CopyFile file;
        try {
            file = new CopyFile(
                    path, PortableFiles.open(path, Set.of(CREATE, READ, WRITE), SecretText.ownerOnly(path)), format);
        } catch (FileSystemException failure) { // Its message can be only the path.
            throw new IOException("cannot open " + path + ": " + failure, failure);
        }
        try {
            file.recover();
            return file;
        } catch (IOException | RuntimeException failure) {
            file.close();
            throw failure;
        }
    }

    /** Returns the position of the next read. It is empty until {@link #begin}. */
    public Optional<Position> next() {
        return Optional.ofNullable(next);
    }

    /** Returns the log that the positions belong to. It is empty until {@link #begin}. */
    public Optional<FoundingId> logId() {
        return Optional.ofNullable(logId);
    }

    /** Stores the log and the position at which a new copy begins. */
    public void begin(FoundingId log, Position start) throws IOException {
        checkState(next == null, path + " has already begun");
        logId = log;
        append(List.of(), start);
    }

    /**
     * Stores the entries and the position, and forces them. After an exception, close the file and open it again.
     *
     * @throws IOException also if another process has truncated, extended, renamed or removed the file
     */
    public void append(List<Entry> entries, Position newNext) throws IOException {
        checkState(logId != null, path + " has not begun");
        requireUnchanged();
        if (entries.isEmpty() && newNext.equals(next)) {
            return;
        }
        StringBuilder block = new StringBuilder();
        entries.forEach(entry -> block.append(format.apply(entry)).append('\n'));
        byte[] checked = block.append("# next " + newNext + " log " + logId + " crc32c ")
                .toString()
                .getBytes(UTF_8);
        CRC32C checksum = new CRC32C();
        checksum.update(checked);
        writeDurably(false, checked, (hexOf(checksum) + "\n").getBytes(UTF_8));
        requireUnchanged();
        next = newNext;
    }

    /** A truncation just before a write leaves the expected size, but zeros in place of the header. */
    private void requireUnchanged() throws IOException {
        if (!Files.exists(path) || !isOpenFileAtPath()) {
            throw new IOException(path + " was renamed or removed during the copy; stop the copy before you move it");
        }
        ByteBuffer start = ByteBuffer.allocate(1);
        channel.read(start, 0);
        if (channel.size() != channel.position() || start.get(0) != HEADER.charAt(0)) {
            throw new IOException(path + " was truncated or changed by another process; a copy cannot be rotated");
        }
    }

    private boolean isOpenFileAtPath() throws IOException {
        if (!PortableFiles.isWindows(path)) {
            return Objects.equals(fileKey, readFileKey());
        }
        // Windows has no file keys, but the JVM recognizes the file that it has locked.
        try (FileChannel other = PortableFiles.open(path, Set.of(READ))) {
            other.tryLock(WINDOWS_LOCK_POSITION, 1, true);
            return false;
        } catch (OverlappingFileLockException locked) {
            return true;
        }
    }

    private @Nullable Object readFileKey() throws IOException {
        return Files.readAttributes(path, BasicFileAttributes.class).fileKey();
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }

    private void recover() throws IOException {
        fileKey = readFileKey();
        FileLock lock =
                PortableFiles.isWindows(path) ? channel.tryLock(WINDOWS_LOCK_POSITION, 1, false) : channel.tryLock();
        if (lock == null) {
            throw new IOException(path + " is open in another process; stop that process, or choose another file");
        }
        InputStream in = new BufferedInputStream(Channels.newInputStream(channel));
        String header = new String(in.readNBytes(HEADER.length()), ISO_8859_1);
        checkIo(HEADER.startsWith(header), path + " is not a copy of a log; choose a new file");
        if (header.equals(HEADER)) {
            long intactBytes = readBlocks(in);
            channel.truncate(intactBytes).position(intactBytes);
            writeDurably(true); // A killed process may have left a complete block only in the page cache.
        } else {
            channel.position(0);
            writeDurably(true, HEADER.getBytes(UTF_8));
        }
        new FileStorage(Objects.requireNonNull(path.toRealPath().getParent())).force();
    }

    /** Sets {@link #next} and {@link #logId}, and returns the offset after the last intact block. */
    private long readBlocks(InputStream in) throws IOException {
        long intactBytes = HEADER.length();
        long offset = intactBytes;
        CRC32C checksum = new CRC32C();
        for (String line = readLine(in); !line.isEmpty(); line = readLine(in)) {
            offset += line.length();
            Matcher last = LAST_LINE.matcher(line);
            boolean endsBlock = last.matches();
            checksum.update((endsBlock ? last.group(1) : line).getBytes(ISO_8859_1));
            if (endsBlock && last.group(4).equals(hexOf(checksum))) {
                next = Position.parse(last.group(2));
                logId = FoundingId.parse(last.group(3));
                intactBytes = offset;
                checksum.reset();
            } else if (endsBlock && offset < channel.size()) {
                throw new IOException(path + " is damaged between bytes " + intactBytes + " and " + offset
                        + "; restore it, or choose a new file");
            }
        }
        return intactBytes;
    }

    /** Returns a line with its line break, and one character for each byte. It is empty at the end of the file. */
    private static String readLine(InputStream in) throws IOException {
        StringBuilder line = new StringBuilder();
        for (int value = in.read(); value >= 0; value = in.read()) {
            line.append((char) value);
            if (value == '\n') {
                break;
            }
        }
        return line.toString();
    }

    private void writeDurably(boolean withMetadata, byte[]... parts) throws IOException {
        try {
            for (byte[] part : parts) {
                Channels.newOutputStream(channel).write(part);
            }
            channel.force(withMetadata);
        } catch (IOException failure) {
            throw new IOException(
                    "cannot write " + path + ": " + Objects.requireNonNullElse(failure.getMessage(), failure), failure);
        }
    }

    private static String hexOf(CRC32C checksum) {
        return HexFormat.of().toHexDigits((int) checksum.getValue());
    }
}
