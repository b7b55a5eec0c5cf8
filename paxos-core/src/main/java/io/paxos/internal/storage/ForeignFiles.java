// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.storage;

import java.nio.file.Path;
import java.util.Set;

/** Recognizes the entries that file systems, file servers and copy tools add to a directory. They hold no data. */
public final class ForeignFiles {
    private static final Set<String> NAMES = Set.of(
            "lost+found",
            "~snapshot",
            "#snapshot",
            "#recycle",
            "@eaDir",
            "$RECYCLE.BIN",
            "System Volume Information",
            "Thumbs.db",
            "desktop.ini");

    /** The library's own hidden files, which show that a host has used the directory. */
    private static final Set<String> OWN_NAMES = Set.of(".mounted", Subdirectories.LOCK);

    private ForeignFiles() {}

    /** All other hidden entries count, such as {@code .snapshot}, {@code .DS_Store} and {@code .rsync-partial}. */
    public static boolean isForeign(String name) {
        return (name.startsWith(".") && !OWN_NAMES.contains(name)) || NAMES.contains(name);
    }

    public static boolean isForeign(Path entry) {
        return isForeign(String.valueOf(entry.getFileName()));
    }
}
