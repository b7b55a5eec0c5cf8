// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.storage;

import io.paxos.internal.base.log.Loggers;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;

/**
 * The obsolete files of one directory that Windows has refused to delete. Thread-safe.
 *
 * <p>A deletion goes by name, so it must never reach a later file of that name. The owner therefore calls
 * {@link #complete} before it uses a name again, and {@link #retry} only while it has held the directory's lock without
 * a break.
 */
final class DeferredDeletions {
    private static final Logger LOG = Loggers.of(DeferredDeletions.class);

    private final Path directory;
    private final Set<String> names = ConcurrentHashMap.newKeySet();

    DeferredDeletions(Path directory) {
        this.directory = directory;
    }

    /** Deletes the file now, or remembers it. */
    synchronized void deleteOrDefer(String name) throws IOException {
        try {
            WindowsFiles.delete(directory.resolve(name));
            names.remove(name);
        } catch (IOException refused) {
            if (!BusyFileWait.mayBeBusy(directory, refused)) {
                throw refused;
            }
            if (names.add(name)) {
                LOG.info("{} is in use, and is deleted later", directory.resolve(name));
            }
        }
    }

    boolean contains(String name) {
        return names.contains(name);
    }

    /** Tries each deletion once. */
    void retry() {
        for (String name : List.copyOf(names)) {
            try {
                deleteIfDeferred(name);
            } catch (IOException refused) {
                LOG.debug("{} is still in use", directory.resolve(name), refused);
            }
        }
    }

    /** Waits until a file of this name is deleted, if its deletion was deferred. */
    void complete(String name) throws IOException {
        if (names.contains(name)) {
            BusyFileWait.LONG.change(directory, () -> deleteIfDeferred(name));
        }
    }

    private synchronized void deleteIfDeferred(String name) throws IOException {
        if (names.contains(name)) {
            try {
                WindowsFiles.delete(directory.resolve(name));
            } catch (NoSuchFileException missing) {
                // An operator has deleted it.
            }
            names.remove(name);
        }
    }

    /** Keeps the files. A start finds them again, as after a crash. */
    synchronized void forget() {
        names.clear();
    }
}
