// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade;

import io.paxos.internal.base.jvm.PrivilegedPortException;
import io.paxos.internal.journal.JournalException;
import io.paxos.internal.snapshot.SnapshotException;
import io.paxos.internal.storage.DirectoryLockedException;
import io.paxos.internal.storage.FileInUseException;
import io.paxos.internal.storage.ResourceShortageException;
import io.paxos.internal.storage.StorageFailureException;
import io.paxos.internal.storage.UnusableStateException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystemLoopException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Decides whether a restart can cure a failed start. It never reads a message, which the system may translate. */
public final class StartFailures {
    /** The exit code of a process that its supervisor should not restart. */
    public static final int EXIT_CODE = 4;

    private static final int CAUSES_MAX = 16;

    /** The limit of the common file systems. */
    private static final int NAME_LENGTH_MAX = 255;

    private StartFailures() {}

    /**
     * Classifies a failed start. Rights, the kind of a file and the directory's content last. Locks, used ports,
     * unknown host names, missing mounts, disk errors and shortages can pass.
     */
    public static boolean hasLastingCause(Exception failure) {
        return chainOf(failure).stream().anyMatch(StartFailures::isLastingCause);
    }

    private static List<Throwable> chainOf(Exception failure) {
        return Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(CAUSES_MAX)
                .toList();
    }

    /** Like {@link #hasLastingCause}, for the library's own exception. That can also be a refusal without a cause. */
    public static boolean isLasting(Exception failure) {
        if (hasLastingCause(failure)) {
            return true;
        }
        List<Throwable> chain = chainOf(failure);
        // Without a cause, no operation has failed that could succeed later.
        return chain.size() == 1
                || (chain.stream().anyMatch(UnusableStateException.class::isInstance) && !mayPass(chain));
    }

    private static boolean isLastingCause(Throwable cause) {
        if (cause instanceof JournalException refused) {
            return switch (refused.kind()) {
                case NOT_FORMATTED, ALREADY_FORMATTED, FOREIGN, DAMAGED, PROMISE_LOST, UNSUPPORTED -> true;
                case LOCKED, FAILED, CLOSED -> false;
            };
        }
        if (cause instanceof FileInUseException) {
            return false;
        }
        return cause instanceof AccessDeniedException
                || cause instanceof NotDirectoryException
                || cause instanceof FileAlreadyExistsException
                || cause instanceof FileSystemLoopException
                || cause instanceof PrivilegedPortException
                || (cause instanceof FileSystemException failed && hasLastingObstacle(failed));
    }

    /** The JDK reports most errors only as text in the system's language. So this asks the file system again. */
    private static boolean hasLastingObstacle(FileSystemException failed) {
        if (failed.getFile() == null || failed instanceof NoSuchFileException) {
            return false;
        }
        try {
            return hasLastingObstacle(Path.of(failed.getFile()).toAbsolutePath());
        } catch (InvalidPathException impossibleName) {
            return true;
        }
    }

    /** Returns whether a name is too long, an ancestor is no directory, or the place is read-only. */
    private static boolean hasLastingObstacle(Path file) {
        for (Path path = file; path != null; path = path.getParent()) {
            if (String.valueOf(path.getFileName()).length() > NAME_LENGTH_MAX) {
                return true;
            }
            if (Files.exists(path)) {
                return !Files.isWritable(path) || (!path.equals(file) && !Files.isDirectory(path));
            }
            if (!path.equals(file) && !Files.notExists(path) && !hasFileAsAncestor(path)) {
                return false; // The file system does not answer, for example after the loss of a mount.
            }
        }
        return false;
    }

    private static boolean hasFileAsAncestor(Path path) {
        return Stream.iterate(path, Objects::nonNull, Path::getParent).anyMatch(Files::isRegularFile);
    }

    /** A store's own verdict comes first, because its native code also reports damage. */
    private static boolean mayPass(List<Throwable> chain) {
        for (Throwable cause : chain) {
            if (cause instanceof StorageFailureException failed) {
                return failed.mayPass();
            }
        }
        return chain.stream().anyMatch(StartFailures::isPassingCause);
    }

    private static boolean isPassingCause(Throwable cause) {
        return cause instanceof ResourceShortageException
                || cause instanceof DirectoryLockedException
                || cause instanceof FileSystemException
                || cause instanceof JournalException
                || cause instanceof OutOfMemoryError
                || (cause instanceof SnapshotException snapshot && snapshot.kind() == SnapshotException.Kind.FAILED)
                || isOfOperatingSystem(cause);
    }

    /** An error of a disk is a plain {@link IOException}, like a wrong format. But native code has created it. */
    private static boolean isOfOperatingSystem(Throwable cause) {
        StackTraceElement[] frames = cause.getStackTrace();
        return frames.length > 0 && frames[0].isNativeMethod();
    }
}
