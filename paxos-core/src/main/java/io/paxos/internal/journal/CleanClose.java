// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.journal;

import io.paxos.internal.storage.SmallFiles;
import io.paxos.internal.storage.Storage;
import io.paxos.internal.storage.StorageFile;
import io.paxos.internal.storage.StorageIo;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Lets the start after a clean close continue the last segment, with one force. The close leaves the identity of the
 * next boot in the file {@code identity.next}. That identity proves that all records are forced.
 * <pre>
 *   close:  force the log ──▶ write and force identity.next.new ──▶ rename it to identity.next
 *   start:  read the log ──▶ rename identity.next to identity ──▶ force the directory ──▶ use the boot
 * </pre>
 *
 * <p>No boot repeats, because the identity holds it durably before its first use. A crash at any earlier point leaves
 * either the file, and a log that no process has written since, or no file. Without it, the start is an ordinary one.
 *
 * <p>The file counts only if it equals what the start would write itself. Any other start raises the boot, also in a
 * release that ignores the file. So an outdated file never counts.
 */
final class CleanClose {
    static final String FILE = "identity.next";

    private static final String TEMPORARY = JournalDirectory.temporaryName(FILE);

    private CleanClose() {}

    /** Prepares the next start. All records up to the watermark must be forced, and no other may follow. */
    static void record(JournalDirectory directory, DurableWatermark end) throws IOException {
        Storage storage = directory.storage();
        directory.checkOwnership();
        try (StorageFile file = storage.create(TEMPORARY)) {
            StorageIo.writeFully(file, nextOf(directory, end).encode(), 0);
            file.force(); // The start renames the file without a force of its content.
        }
        storage.rename(TEMPORARY, FILE);
    }

    /** Begins the next boot if the log is as the last close has left it. Otherwise deletes what that has prepared. */
    static boolean tryBeginBoot(JournalDirectory directory, Recovery.Result found) throws IOException {
        Storage storage = directory.storage();
        RecoveredLog log = found.log();
        Identity next = nextOf(directory, log.stateBuilder().summary().watermarkAt(log.lastRecord()));
        boolean isWhole = found.damage().isEmpty() && log.endOffset() > 0 && found.lastSegment() == next.lastSegment();
        if (isWhole && next.encode().equals(read(storage))) {
            directory.adoptIdentity(FILE, next);
            storage.force(); // Otherwise a power loss could repeat the boot.
            return true;
        }
        for (String name : new String[] {FILE, TEMPORARY}) {
            if (storage.status(name) != null) {
                storage.delete(name);
            }
        }
        return false;
    }

    private static Identity nextOf(JournalDirectory directory, DurableWatermark end) {
        return directory.identity().withBoot(directory.identity().boot() + 1, end);
    }

    private static ByteBuffer read(Storage storage) throws IOException {
        if (storage.status(FILE) == null) {
            return ByteBuffer.allocate(0);
        }
        try {
            return SmallFiles.read(storage, FILE, Identity.BYTES_MAX);
        } catch (IOException unreadable) {
            return ByteBuffer.allocate(0); // The ordinary start needs no such file.
        }
    }
}
