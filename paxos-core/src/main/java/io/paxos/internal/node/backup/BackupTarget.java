// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.backup;

import static io.paxos.internal.base.Checks.checkIo;

import io.paxos.internal.model.GroupName;
import io.paxos.internal.snapshot.SnapshotException;
import io.paxos.internal.snapshot.SnapshotMeta;
import io.paxos.internal.snapshot.SnapshotSource;
import io.paxos.internal.storage.FileStorage;
import io.paxos.internal.storage.PathCheck;
import io.paxos.internal.storage.PortableFiles;
import io.paxos.model.ClusterId;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The file that a backup creates or replaces. Only an intact, older backup of the cluster is replaced. */
public final class BackupTarget {
    /** Distinguishes the temporary files of this process from those of other hosts in a shared directory. */
    private static final UUID PROCESS = UUID.randomUUID();

    /** The new name of a file that a backup does not replace, and the warning that precedes that name. */
    record Kept(Path file, String warning) {}

    private final Path name;

    /** The directory of the file, with symbolic links resolved. */
    final Path directory;

    private final Path file;

    /** Refuses a target that is no regular file, or is in the node's directory. */
    BackupTarget(Path target, Path nodeDirectory) throws IOException {
        Path located = PathCheck.resolve(target);
        Path parent = located.getParent();
        if (parent == null
                || Files.isSymbolicLink(located)
                || (Files.exists(located) && !Files.isRegularFile(located))) {
            throw new IOException(target + " is not a regular file");
        }
        checkIo(Files.isDirectory(parent), parent + " is not a directory");
        checkIo(
                !Files.isSameFile(parent, nodeDirectory),
                target + " is in the node's directory; choose a place on another disk");
        this.name = target;
        this.directory = parent.toRealPath();
        this.file = directory.resolve(Objects.requireNonNull(located.getFileName()));
    }

    /**
     * Creates an empty file that only its owner can read, and that is deleted if a signal ends the process. The JVM
     * keeps each such name until its exit. So a thread reuses its name, or a server's backups would fill the heap.
     */
    Path createTemporary() throws IOException {
        Path temporary = directory.resolve(
                "backup-" + PROCESS + "-" + Thread.currentThread().threadId() + ".new");
        PortableFiles.deleteIfExists(temporary);
        if (directory.getFileSystem().equals(FileSystems.getDefault())) {
            temporary.toFile().deleteOnExit();
        }
        return createPrivate(temporary);
    }

    /** Creates an empty file that only its owner can read. */
    public static Path createPrivate(Path file) throws IOException {
        return file.getFileSystem().supportedFileAttributeViews().contains("posix")
                ? Files.createFile(
                        file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")))
                : Files.createFile(file);
    }

    /**
     * Throws if the present file is no backup, belongs to another cluster, is newer, or is unreadable.
     *
     * @return where the present file must be kept, or null if the replacement covers it
     */
    @Nullable
    Kept requireReplaceable(SnapshotMeta replacement) throws IOException {
        if (Files.notExists(file)) {
            return null;
        }
        try (SnapshotSource present = BackupFile.openUnchecked(file)) {
            SnapshotMeta old = present.meta();
            if (isOfRestoredGroup(replacement, old)) {
                // It may hold commands that the restore has discarded.
                return new Kept(
                        sibling(Long.toString(old.slot())),
                        "the group was restored since the last backup, which is now ");
            }
            if (!old.founding().equals(replacement.founding()) && !isOfRestoredGroup(old, replacement)) {
                present.verify(bytes -> {});
                throw new IOException(name + " holds a backup of " + describeOtherCluster(old, replacement)
                        + "; choose another file, or delete this one");
            }
            if (old.slot() > replacement.slot()) {
                present.verify(bytes -> {});
                throw new IOException(name + " holds a newer backup, of slot " + old.slot() + ", but this node is at"
                        + " slot " + replacement.slot() + "; back up another node, or choose another file");
            }
        } catch (SnapshotException unusable) {
            if (unusable.kind() != SnapshotException.Kind.DAMAGED) {
                throw new IOException(
                        name + " may hold a newer backup; delete it, or choose another file: " + unusable.getMessage(),
                        unusable);
            }
            if (Files.size(file) > 0) {
                checkIo(
                        BackupFile.otherKindOf(file) == null,
                        name + " exists, and is no backup; choose another file, or delete this one");
                return new Kept(freeSibling("damaged"), "the last backup is damaged, and is now ");
            }
        }
        return null;
    }

    private Path freeSibling(String label) {
        Path free = sibling(label);
        for (int number = 2; Files.exists(free); number++) {
            free = sibling(label + "-" + number);
        }
        return free;
    }

    private Path sibling(String label) {
        return file.resolveSibling(file.getFileName() + "." + label + ".kept");
    }

    /** A restored group keeps its name, and continues at a slot that no log reaches without a restore. */
    private static boolean isOfRestoredGroup(SnapshotMeta later, SnapshotMeta earlier) {
        ClusterId cluster = later.cluster();
        return cluster != null
                && cluster.equals(earlier.cluster())
                && GroupName.parse(cluster).isPresent()
                && !later.founding().equals(earlier.founding())
                && later.slot() > Math.max(earlier.slot(), RestoreWriter.FALLBACK_GAP_SLOTS - 1);
    }

    private static String describeOtherCluster(SnapshotMeta old, SnapshotMeta replacement) {
        if (old.cluster() == null) {
            return "another cluster";
        }
        return Objects.equals(old.cluster(), replacement.cluster())
                ? "another cluster that is also named " + old.cluster()
                        + ": this node's cluster was founded or restored separately"
                : "another cluster, named " + old.cluster();
    }

    /** Checks again, because another job may have written the file meanwhile. Then replaces it atomically. */
    void replaceWith(Path temporary, SnapshotMeta replacement, BackupObserver observer) throws IOException {
        Kept kept = requireReplaceable(replacement);
        if (kept != null) {
            PortableFiles.renameOutput(file, kept.file());
            observer.warning(kept.warning() + kept.file());
        }
        PortableFiles.renameOutput(temporary, file);
        new FileStorage(directory).force();
    }
}
