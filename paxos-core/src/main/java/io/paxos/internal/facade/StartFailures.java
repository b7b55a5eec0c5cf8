// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade;

import io.paxos.internal.journal.JournalException;
import io.paxos.internal.snapshot.SnapshotException;
import io.paxos.internal.storage.DirectoryLockedException;
import io.paxos.internal.storage.FileInUseException;
import io.paxos.internal.storage.ResourceShortageException;
import io.paxos.internal.storage.UnusableStateException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NotDirectoryException;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Tells a failed start that a restart can cure from one that needs an operator. */
public final class StartFailures {
    /** The exit code of a process that its supervisor should not restart. */
    public static final int EXIT_CODE = 4;

    private static final int CAUSES_MAX = 16;

    /** The JDK and RocksDB report most errors of the operating system only as text. */
    private static final Pattern LASTING_ERROR = Pattern.compile("Permission denied|Operation not permitted"
            + "|Read-only file system|Not a directory|Is a directory|File name too long|levels of symbolic links"
            // Windows, in English
            + "|Access (is )?denied|[Ww]rite protected|privilege is not held|directory name is invalid"
            + "|filename or extension is too long|volume label syntax is incorrect|cannot be resolved by the system");

    private static final Pattern PASSING_ERROR = Pattern.compile("Input/output error|No space left|quota exceeded"
            + "|free bytes|Too many open files|Cannot allocate memory|temporarily unavailable|Stale (NFS )?file handle"
            // Windows, in English
            + "|used by another process|locked a portion of the file|(Sharing|Lock) violation|user-mapped section"
            + "|not enough space on the disk|[Dd]isk (is )?full|I/O device error|cyclic redundancy check"
            + "|device is not ready|Insufficient system resources|Not enough (memory|storage|quota)"
            + "|paging file is too small|network name is no longer available");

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
                || (chain.stream().anyMatch(UnusableStateException.class::isInstance)
                        && chain.stream().noneMatch(StartFailures::mayPass));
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
                || (cause.getCause() == null
                        && LASTING_ERROR.matcher(cause.toString()).find());
    }

    private static boolean mayPass(Throwable cause) {
        return cause instanceof ResourceShortageException
                || cause instanceof DirectoryLockedException
                || cause instanceof FileSystemException
                || cause instanceof JournalException
                || cause instanceof OutOfMemoryError
                || (cause instanceof SnapshotException snapshot && snapshot.kind() == SnapshotException.Kind.FAILED)
                || PASSING_ERROR.matcher(cause.toString()).find();
    }
}
