// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.storage;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The many subdirectories of one directory. They share a lock, and the facts about their file system. A subdirectory on
 * another file system, or on one without hard links, shares nothing. Internal: applications must not depend on this
 * class. Thread-safe.
 */
public final class Subdirectories {
    /** The name of the shared lock file. */
    public static final String LOCK = ".lock";

    private final Path parent;
    private final FileStorage volume;
    private final SharedLock sharedLock;
    private volatile boolean acceptsDirectWrites;

    /** @param parent an absolute path, which need not exist yet */
    public Subdirectories(Path parent) {
        this.parent = parent;
        this.volume = new FileStorage(parent);
        this.sharedLock = new SharedLock(parent);
    }

    /** Returns a subdirectory. Its lock creates it. If the name ends with {@code .new}, that is not forced. */
    public FileStorage get(String name, boolean directWrites) {
        return new Subdirectory(parent.resolve(name), directWrites);
    }

    /** Takes the shared lock again, in case other code of this process has opened and closed a lock file. */
    public void renewLock() throws IOException {
        sharedLock.renew();
    }

    /** Deletes the lock file of an unlocked subdirectory. Earlier releases cannot lock two links to one file. */
    public void deleteUnusedLock(String name, String lockName) throws IOException {
        Path directory = parent.resolve(name);
        if (Files.isRegularFile(directory.resolve(lockName)) && !DirectoryLock.isHeld(directory, lockName)) {
            try {
                Files.delete(directory.resolve(lockName));
            } catch (IOException refused) {
                if (!BusyFileWait.mayBeBusy(directory, refused)) { // On Windows, it is no link, and may stay.
                    throw refused;
                }
            }
        }
    }

    private final class Subdirectory extends FileStorage {
        private final Path path;
        private final boolean writesDirectly;

        /** Also proves that the subdirectory is on the file system of its parent. */
        private volatile SharedLock.@Nullable LockLink link;

        private volatile boolean hasWrittenDirectly;

        Subdirectory(Path path, boolean directWrites) {
            super(path, directWrites);
            this.path = path;
            this.writesDirectly = directWrites;
        }

        @Override
        public Closeable lock(String name) throws IOException {
            if (path.toString().endsWith(".new")) {
                makeDirectories(parent);
                Files.createDirectories(path, FileModes.ofNewDirectory(path));
            }
            SharedLock.LockLink acquired = sharedLock.tryAcquire(path, name);
            Closeable held = acquired != null ? acquired : super.lock(name);
            link = acquired;
            return held;
        }

        @Override
        public void renewLock() throws IOException {
            SharedLock.LockLink held = link;
            if (held != null) {
                held.renew();
            } else {
                super.renewLock();
            }
        }

        @Override
        @Nullable
        FileStore fileStore() {
            return link != null ? volume.fileStore() : super.fileStore();
        }

        /** With an id, each replica would keep one more file open, and write to it after each slot. */
        @Override
        public long cacheId(String name) {
            return 0;
        }

        @Override
        public StorageFile openInBlocks(String name) throws IOException {
            boolean sharesVolume = link != null;
            if (writesDirectly && (hasWrittenDirectly || (sharesVolume && acceptsDirectWrites))) {
                return DirectFile.open(path.resolve(name), false);
            }
            StorageFile file = super.openInBlocks(name);
            hasWrittenDirectly = file instanceof DirectFile;
            if (sharesVolume && hasWrittenDirectly) {
                acceptsDirectWrites = true;
            }
            return file;
        }
    }
}
