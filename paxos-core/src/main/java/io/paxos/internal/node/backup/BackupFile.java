// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.backup;

import static io.paxos.internal.base.Checks.checkIo;

import io.paxos.internal.model.GroupName;
import io.paxos.internal.snapshot.SnapshotException;
import io.paxos.internal.snapshot.SnapshotMeta;
import io.paxos.internal.snapshot.SnapshotSource;
import io.paxos.internal.storage.FileStorage;
import io.paxos.internal.storage.PathCheck;
import io.paxos.model.ClusterId;
import io.paxos.model.HashSlotRange;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Opens a backup that a user has named. It distinguishes a damaged backup from a file of another kind. */
public final class BackupFile {
    private static final String MAGIC = "PAXOSSNP";

    /** Number of bytes that are inspected to recognize a file's kind. */
    private static final int START_BYTES = 4096;

    private record Signature(int offset, String hex, String description) {
        boolean matches(byte[] start) {
            return HexFormat.of().formatHex(start).startsWith(hex, 2 * offset);
        }
    }

    private static final List<Signature> OTHER_KINDS = List.of(
            new Signature(0, "1f8b", "it is compressed with gzip; decompress it first"),
            new Signature(0, "28b52ffd", "it is compressed with zstd; decompress it first"),
            new Signature(0, "fd377a585a00", "it is compressed with xz; decompress it first"),
            new Signature(0, "425a68", "it is compressed with bzip2; decompress it first"),
            new Signature(0, "04224d18", "it is compressed with lz4; decompress it first"),
            new Signature(0, "504b0304", "it is a zip archive; extract it first"),
            new Signature(257, "7573746172", "it is a tar archive; extract it first"),
            new Signature(0, "53616c7465645f5f", "it is encrypted with openssl; decrypt it first"),
            new Signature(0, "5545465954314e54", "it is encoded in Base64; decode it first"),
            new Signature(0, "5245444953", "it is a dump of Redis, which has another format"));

    /** The header and the length of a backup whose checksums are right. */
    public record Intact(
            SnapshotMeta header, long bytes, @Nullable HashSlotRange afterSplits, boolean usesExchange) {}

    private BackupFile() {}

    /** Verifies every checksum. The message of a failure is meant for an operator. */
    public static Intact verify(Path backup, BackupObserver observer) throws IOException {
        try (SnapshotSource source = open(backup)) {
            LongConsumer progress = bytes -> observer.progress(bytes, source.bytes());
            ClusterId cluster = source.meta().cluster();
            var failure = new FailureScan();
            var intact = new Intact(source.meta(), source.bytes(), null, false);
            if (cluster != null && GroupName.parse(cluster).isPresent()) {
                BackupScan found = BackupScan.verify(source, progress, failure::onEntry);
                intact = new Intact(source.meta(), source.bytes(), found.hashSlots(), found.usesExchange());
            } else {
                source.verify(progress);
                source.readLog(failure::onEntry);
            }
            failure.endAt(source.meta().slot());
            failure.reportTo(observer);
            return intact;
        } catch (SnapshotException unusable) {
            throw explain(backup, unusable);
        }
    }

    /**
     * Completes the check of an intact backup. A restore does not call it, because a state of zero bytes can be valid.
     *
     * @throws IOException if it looks like the backup that an earlier release took of a plain log
     */
    public static void requireContent(Path backup) throws IOException {
        try (SnapshotSource source = open(backup)) {
            checkIo(
                    !PlainLog.mayLackEntries(source),
                    backup + " holds no state, and would restore no entries. Version 0.6 and earlier wrote such backups"
                            + " of a log without a state machine. Upgrade all members, and take a new backup");
        } catch (SnapshotException unusable) {
            throw explain(backup, unusable);
        }
    }

    /**
     * Opens a backup or a snapshot file, and verifies its header.
     *
     * @throws SnapshotException if the header is damaged; see {@link #explain}
     * @throws IOException if the file is unreadable, or is no backup
     */
    public static SnapshotSource open(Path backup) throws IOException {
        Path file = PathCheck.resolve(backup);
        if (Files.notExists(file)) {
            throw new IOException(
                    backup.toString().equals("-")
                            ? "a backup cannot be read from standard input or a pipe; save it to a file first"
                            : backup + " does not exist");
        }
        if (Files.exists(file) && !Files.isRegularFile(file)) {
            throw new IOException(backup + " is not a regular file"
                    + (Files.isDirectory(file) ? "" : "; a pipe cannot be read, so save the backup to a file first"));
        }
        String kind = otherKindOf(file);
        checkIo(kind == null, backup + " is not a backup: " + kind);
        SnapshotSource source = openUnchecked(file.toRealPath());
        if (source.meta().chain() == SnapshotMeta.WITNESS_CHAIN) {
            source.close();
            throw new IOException(backup + " is the snapshot of a witness, which has no state; use a full member");
        }
        return source;
    }

    static SnapshotSource openUnchecked(Path absolute) throws SnapshotException {
        return SnapshotSource.open(
                new FileStorage(Objects.requireNonNull(absolute.getParent())), String.valueOf(absolute.getFileName()));
    }

    /** Like {@link #otherKindOf(byte[])}, for the start of this file. */
    static @Nullable String otherKindOf(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return otherKindOf(in.readNBytes(START_BYTES));
        }
    }

    /** Describes a file that begins with these bytes. Returns null for a backup, even a damaged or truncated one. */
    static @Nullable String otherKindOf(byte[] start) {
        if (start.length == 0) {
            return "it is empty";
        }
        String text = new String(start, StandardCharsets.ISO_8859_1);
        long equalBytes = IntStream.range(0, Math.min(text.length(), MAGIC.length()))
                .filter(i -> text.charAt(i) == MAGIC.charAt(i))
                .count();
        if (equalBytes >= Math.min(text.length(), MAGIC.length() - 1)) {
            return null;
        }
        for (Signature signature : OTHER_KINDS) {
            if (signature.matches(start)) {
                return signature.description();
            }
        }
        int offset = text.indexOf(MAGIC);
        return offset > 0
                ? "a backup seems to begin at offset " + offset + ", after other output; remove these bytes first"
                : "it does not begin with " + MAGIC + "; if it is compressed or encrypted, undo that first";
    }

    /** Returns the failure as an operator should see it. */
    public static IOException explain(Path backup, SnapshotException unusable) {
        if (unusable.kind() != SnapshotException.Kind.DAMAGED) {
            return unusable;
        }
        String damage = backup + " is damaged at offset " + unusable.offset();
        return new IOException(damage + "; use another backup (" + unusable.reason() + ")", unusable);
    }
}
