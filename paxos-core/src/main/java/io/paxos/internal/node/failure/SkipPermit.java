// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.failure;

import io.paxos.internal.storage.Storage;
import java.io.IOException;

/**
 * The empty files that let the first start of a restored node skip commands of the old log. That start deletes them
 * when it has applied the old log.
 */
public final class SkipPermit {
    /** Permits each skip, although the old cluster may have acknowledged the command. The operator asks for it. */
    public static final String FORCE_FILE = "skip-failed-commands";

    /** The name ends with the first slot that no old member has applied. It permits automatic skips. */
    private static final String UNAPPLIED_PREFIX = "skip-from-slot-";

    private SkipPermit() {}

    /** The file is durable once the caller has forced the directory. */
    public static void force(Storage directory) throws IOException {
        directory.create(FORCE_FILE).close();
    }

    /** The file is durable once the caller has forced the directory. */
    public static void markUnappliedFrom(long slot, Storage directory) throws IOException {
        directory.create(UNAPPLIED_PREFIX + slot).close();
    }

    /** Returns whether the directory permits any skip. */
    public static boolean existsIn(Storage directory) throws IOException {
        return covers(Long.MAX_VALUE, true, directory);
    }

    /**
     * Returns whether a call of this slot may be skipped.
     *
     * @param isAutomatic see {@link FailurePolicy#isAutomatic}
     */
    public static boolean covers(long slot, boolean isAutomatic, Storage directory) throws IOException {
        if (directory.status(FORCE_FILE) != null) {
            return true;
        }
        return isAutomatic
                && directory.list().stream()
                        .filter(name -> name.matches(UNAPPLIED_PREFIX + "[0-9]{1,18}"))
                        .anyMatch(name -> Long.parseLong(name.substring(UNAPPLIED_PREFIX.length())) <= slot);
    }

    public static void delete(Storage directory) throws IOException {
        for (String name : directory.list()) {
            if (name.equals(FORCE_FILE) || name.startsWith(UNAPPLIED_PREFIX)) {
                directory.delete(name);
                directory.force();
            }
        }
    }
}
