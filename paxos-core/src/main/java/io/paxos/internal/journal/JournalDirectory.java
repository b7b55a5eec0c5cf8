// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.journal;

import static io.paxos.internal.base.Checks.checkIo;

import io.paxos.internal.storage.DirectoryLockedException;
import io.paxos.internal.storage.FileStatus;
import io.paxos.internal.storage.IoFailures;
import io.paxos.internal.storage.ReadOnlyStorage;
import io.paxos.internal.storage.Storage;
import io.paxos.internal.storage.StorageFile;
import io.paxos.internal.storage.StorageIo;
import io.paxos.model.ClusterId;
import io.paxos.model.NodeId;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The locked directory of one journal. It publishes files atomically: write under a temporary name, force (fsync),
 * rename, force the directory. A crash leaves the old file or the new one.
 * <pre>
 * lock                          empty; locked while the journal is open
 * identity                      the owner of the journal
 * identity.next                 see CleanClose
 * segment-0000000000000001.log  records
 * ….new                         temporary or reserved; deleted at startup
 * spare-…, snapshot-…           managed by other classes
 * </pre>
 */
final class JournalDirectory implements Closeable {

    static final String LOCK = "lock";
    private static final String IDENTITY = "identity";
    private static final String TEMPORARY_SUFFIX = ".new";
    private static final String SNAPSHOT_PREFIX = "snapshot-";
    private static final String SKIP_PERMIT_PREFIX = "skip-";

    /** The prefix of the files in which a node keeps the commands that its cluster has skipped. */
    private static final String FAILED_COMMANDS = "failed-commands";

    private final Storage storage;
    private final Closeable lock;
    private Identity identity;

    /** The identity file as this process last read or wrote it; null before formatting. */
    private @Nullable FileStatus identityStatus;

    /** The open temporary file for the next identity. */
    private @Nullable StorageFile nextIdentityFile;

    private int nextIdentityBytes;

    JournalDirectory(Storage storage, Closeable lock, Identity identity) throws IOException {
        this.identityStatus = storage.status(IDENTITY);
        this.storage = storage;
        this.lock = lock;
        this.identity = identity;
    }

    static Closeable lock(Storage storage) throws IOException {
        try {
            return storage.lock(LOCK);
        } catch (DirectoryLockedException held) {
            throw new JournalException(
                    JournalException.Kind.LOCKED, "journal directory " + storage + ": " + held.getMessage());
        }
    }

    static boolean isFormatted(Storage storage) throws IOException {
        List<String> files = storage.list();
        RestoreDirectory.requireNoMarker(storage, files);
        return files.contains(IDENTITY);
    }

    /** Returns whether this is the name of an identity, a segment or a snapshot, complete or not. */
    static boolean isDataFile(String file) {
        String name =
                file.endsWith(TEMPORARY_SUFFIX) ? file.substring(0, file.length() - TEMPORARY_SUFFIX.length()) : file;
        return name.equals(IDENTITY)
                || SegmentHeader.sequenceOf(name) > 0
                || name.startsWith(SNAPSHOT_PREFIX)
                || name.startsWith(SKIP_PERMIT_PREFIX);
    }

    /** Creates an empty journal. Refuses a directory that holds a journal or its remains. */
    static void format(Storage storage, Identity fresh) throws IOException {
        Closeable lock = lock(storage);
        try (lock) {
            List<String> files = storage.list();
            RestoreDirectory.requireNoMarker(storage, files);
            for (String file : files) {
                if (file.equals(IDENTITY) || SegmentHeader.sequenceOf(file) > 0 || file.startsWith(SNAPSHOT_PREFIX)) {
                    throw new JournalException(
                            JournalException.Kind.ALREADY_FORMATTED,
                            "journal directory " + storage + ": cannot be formatted, it already holds " + file);
                }
            }
            for (String file : files) {
                if (file.startsWith(FAILED_COMMANDS)) { // Its skips would remove commands of the new log.
                    storage.delete(file);
                }
            }
            JournalDirectory directory = new JournalDirectory(storage, lock, fresh);
            directory.removeLeftovers(files);
            directory.writeIdentity(directory.identity);
        }
    }

    /**
     * Locks a formatted directory and checks its owner.
     *
     * @throws JournalException if it is unformatted, locked, foreign or damaged
     */
    static JournalDirectory open(Storage storage, ClusterId cluster, NodeId node) throws IOException {
        requireFormatted(storage);
        Closeable lock = lock(storage);
        boolean opened = false;
        try {
            List<String> files = requireFormatted(storage);
            Identity identity = readIdentity(storage);
            if (!identity.cluster().equals(cluster) || !identity.self().node().equals(node)) {
                throw new JournalException(
                        JournalException.Kind.FOREIGN,
                        "journal directory " + storage + ": belongs to node "
                                + identity.self().node() + " of cluster " + identity.cluster() + ", not to node " + node
                                + " of cluster " + cluster
                                + "; correct the directory, the node id or the cluster name");
            }
            JournalDirectory directory = new JournalDirectory(storage, lock, identity);
            directory.removeLeftovers(files);
            opened = true;
            return directory;
        } finally {
            if (!opened) {
                lock.close();
            }
        }
    }

    /**
     * Records that this directory has no vote until a membership change grants one. Does nothing if that is already
     * recorded, or if a change has since granted the vote.
     *
     * @throws JournalException if {@link #open} fails, or the node is one of the cluster's initial voters
     */
    static void renounceVote(Storage storage, ClusterId cluster, NodeId node) throws IOException {
        try (JournalDirectory directory = open(storage, cluster, node)) {
            Identity identity = directory.identity();
            if (identity.voteless() || identity.hasJoinedLater()) {
                return;
            }
            if (identity.founding() != null) {
                throw new JournalException(
                        JournalException.Kind.ALREADY_FORMATTED,
                        "journal directory " + storage + ": holds the log of a voter of founding "
                                + identity.founding().id());
            }
            directory.writeIdentity(identity.withoutVote());
        }
    }

    /**
     * Opens a formatted directory for inspection, without locking or changing it.
     *
     * @throws JournalException if it is unformatted, or its identity is damaged or has a newer format
     */
    static JournalDirectory readIdentityOnly(ReadOnlyStorage storage) throws IOException {
        requireFormatted(storage);
        return new JournalDirectory(storage, () -> {}, readIdentity(storage));
    }

    /** Returns whether a node has the directory open. */
    static boolean isLocked(Storage storage) throws IOException {
        return storage.isLocked(LOCK);
    }

    /** Returns the names of the files. */
    private static List<String> requireFormatted(Storage storage) throws IOException {
        List<String> files = storage.list();
        RestoreDirectory.requireNoMarker(storage, files);
        if (!files.contains(IDENTITY)) {
            throw new JournalException(
                    JournalException.Kind.NOT_FORMATTED,
                    "journal directory " + storage + ": holds no " + IDENTITY + " file, so it is not formatted");
        }
        return files;
    }

    static Identity readIdentity(Storage storage) throws IOException {
        try (StorageFile file = storage.open(IDENTITY)) {
            ByteBuffer bytes = ByteBuffer.allocate(Identity.BYTES_MAX);
            StorageIo.readFully(file, IDENTITY, bytes, 0);
            return Identity.decode(bytes.flip(), IDENTITY);
        }
    }

    private void removeLeftovers(List<String> files) throws IOException {
        for (String file : files) {
            String name =
                    file.endsWith(TEMPORARY_SUFFIX) ? file.substring(0, file.length() - TEMPORARY_SUFFIX.length()) : "";
            if (name.equals(IDENTITY) || SegmentHeader.sequenceOf(name) > 0) {
                storage.delete(file);
            }
        }
    }

    Storage storage() {
        return storage;
    }

    Identity identity() {
        return identity;
    }

    /**
     * Renews the lock, and checks that no other process has used the directory. Every start replaces the identity file,
     * so an unchanged file shows that no other node has started here.
     *
     * @throws JournalException if this process may no longer write here
     */
    void checkOwnership() throws JournalException {
        try {
            storage.renewLock();
            requireOwnIdentity();
        } catch (IOException lost) {
            throw new JournalException(
                    JournalException.Kind.LOCKED,
                    "journal directory " + storage + " no longer belongs to this node: " + IoFailures.describe(lost)
                            + ". Make sure that no other process or tool uses it, then restart the node",
                    lost);
        }
    }

    private void requireOwnIdentity() throws IOException {
        FileStatus currentStatus = storage.status(IDENTITY);
        if (Objects.equals(currentStatus, identityStatus)) {
            return;
        }
        // The attributes have changed, but a tool may only have updated the timestamp. Compare the content as well as
        // the inode number, because a replacement file can reuse that number.
        checkIo(
                FileStatus.isSameFile(currentStatus, identityStatus)
                        && readIdentity(storage).equals(identity),
                "its identity file was deleted or replaced");
        identityStatus = currentStatus;
    }

    boolean isIdentityReserved() {
        return nextIdentityBytes > 0;
    }

    /**
     * Obtains the inode, descriptor and space for the next {@link #writeIdentity}. A failure is harmless, and the
     * caller may retry.
     */
    void reserveIdentity() throws IOException {
        if (nextIdentityFile != null && storage.status(temporaryName(IDENTITY)) == null) {
            takeNextIdentityFile().close(); // an operator has deleted it
        }
        if (nextIdentityFile == null) {
            nextIdentityFile = storage.create(temporaryName(IDENTITY));
        }
        if (!isIdentityReserved()) {
            int bytes = identity.encode().remaining();
            StorageIo.writeFully(nextIdentityFile, StorageIo.zeros(bytes), 0);
            nextIdentityBytes = bytes;
        }
    }

    /**
     * Like {@link #reserveIdentity}, for an identity of the maximum length. The next identity must have a membership
     * history, because only then is it padded to that length.
     */
    void reserveLongestIdentity() throws IOException {
        reserveIdentity();
        if (nextIdentityFile != null && nextIdentityBytes < Identity.BYTES_MAX) {
            try {
                StorageIo.writeFully(nextIdentityFile, StorageIo.zeros(Identity.BYTES_MAX), 0);
                nextIdentityBytes = Identity.BYTES_MAX;
            } catch (IOException failed) {
                // The file may have grown in part. An identity without a history would then be followed by stray zeros.
                takeNextIdentityFile().close();
                storage.delete(temporaryName(IDENTITY));
                throw failed;
            }
        }
    }

    private StorageFile takeNextIdentityFile() throws IOException {
        StorageFile reserved = nextIdentityFile;
        nextIdentityFile = null;
        nextIdentityBytes = 0;
        return reserved == null ? storage.create(temporaryName(IDENTITY)) : reserved;
    }

    /** Replaces the identity, and returns when the new one is durable. */
    void writeIdentity(Identity replacement) throws IOException {
        ByteBuffer encoded = replacement.encode();
        if (encoded.remaining() < nextIdentityBytes) {
            throw new IllegalStateException("the new identity is shorter than the file that was reserved for it");
        }
        checkOwnership();
        StorageFile identityFile = publish(IDENTITY, takeNextIdentityFile(), temporaryFile -> {
            StorageIo.writeFully(temporaryFile, encoded, 0);
            return temporaryFile;
        });
        identityFile.close();
        identity = replacement;
        identityStatus = storage.status(IDENTITY);
    }

    /** Like {@link #writeIdentity}, for a forced file that already holds the replacement. Forces nothing. */
    void adoptIdentity(String file, Identity replacement) throws IOException {
        checkOwnership();
        storage.rename(file, IDENTITY);
        identity = replacement;
        identityStatus = storage.status(IDENTITY);
    }

    static List<Long> segments(Storage storage) throws IOException {
        return storage.list().stream()
                .map(SegmentHeader::sequenceOf)
                .filter(sequence -> sequence > 0)
                .toList();
    }

    /**
     * Deletes log files that are no longer needed. No force is needed, because the next start would delete them again.
     */
    void deleteSegments(List<Long> sequences) throws IOException {
        for (long sequence : sequences) {
            storage.discard(SegmentHeader.fileName(sequence));
        }
    }

    /** Fills a file before it gets its final name. */
    interface Content<T> {
        T write(StorageFile temporaryFile) throws IOException;
    }

    /** Returns the temporary name that a file has until it is published. */
    static String temporaryName(String name) {
        return name + TEMPORARY_SUFFIX;
    }

    /**
     * Fills a file that was created under its {@link #temporaryName}, and durably renames it to {@code name}. The file
     * stays open on success.
     */
    <T> T publish(String name, StorageFile file, Content<T> content) throws IOException {
        try {
            T result = content.write(file);
            file.force();
            storage.rename(name + TEMPORARY_SUFFIX, name);
            storage.force();
            return result;
        } catch (Throwable failed) {
            file.close();
            throw failed;
        }
    }

    @Override
    public void close() throws IOException {
        try (lock) {
            if (nextIdentityFile != null) {
                takeNextIdentityFile().close();
            }
        }
    }
}
