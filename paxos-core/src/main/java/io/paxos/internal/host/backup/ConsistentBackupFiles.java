// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.backup;

import static io.paxos.internal.base.Checks.checkIo;

import io.paxos.internal.node.backup.BackupFile;
import io.paxos.internal.node.backup.BackupTarget;
import io.paxos.internal.storage.FileStorage;
import io.paxos.internal.storage.PortableFiles;
import io.paxos.model.NodeId;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Writes the files of one consistent backup into an empty directory. Only their owner can read them.
 *
 * <p>The manifest's temporary file exists from the start. It keeps a second writer out, and marks the files that a
 * crash leaves.
 */
public final class ConsistentBackupFiles implements Closeable {

    /** Writes the bytes of one file. */
    public interface Content {
        void writeTo(OutputStream out) throws IOException, InterruptedException;
    }

    private final Path directory;
    private final Path unfinished;
    private final List<Path> written = new ArrayList<>();

    /** Throws if the directory holds files. A failure could otherwise destroy the last good backup. */
    public ConsistentBackupFiles(Path directory) throws IOException {
        this.directory = directory;
        if (!BackupCollection.entriesOf(directory).isEmpty()) {
            throw new IOException(directory + " is not empty; a consistent backup needs a directory of its own");
        }
        try {
            unfinished = BackupTarget.createPrivate(directory.resolve(BackupManifest.UNFINISHED_FILE_NAME));
        } catch (FileAlreadyExistsException taken) {
            throw new IOException("another backup has just begun in " + directory, taken);
        }
    }

    /** Writes and verifies the backup that a host has of a group. */
    public Path writeGroup(int group, NodeId host, long slot, Content content)
            throws IOException, InterruptedException {
        String name = BackupCollection.fileName(group, host);
        Path temporary = BackupTarget.createPrivate(directory.resolve(name + ".new"));
        written.add(temporary);
        Path file = write(temporary, name, content);
        long actual = BackupFile.verify(file, warning -> {}).header().slot();
        checkIo(actual == slot, host + " has sent group " + group + " up to slot " + actual + ", and not " + slot);
        return file;
    }

    /** Completes the backup. */
    public void writeManifest(BackupManifest manifest) throws IOException, InterruptedException {
        new FileStorage(directory, false).force();
        write(unfinished, BackupManifest.FILE_NAME, out -> out.write(manifest.encode()));
        new FileStorage(directory, false).force();
        written.clear();
    }

    private Path write(Path temporary, String name, Content content) throws IOException, InterruptedException {
        try (FileChannel channel =
                PortableFiles.open(temporary, Set.of(StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING))) {
            content.writeTo(Channels.newOutputStream(channel));
            channel.force(true);
        }
        Path file = directory.resolve(name);
        written.add(file);
        PortableFiles.renameOutput(temporary, file);
        return file;
    }

    /** Deletes the files of an attempt that has no manifest. */
    public void deleteIncomplete() throws IOException {
        for (Path file : written) {
            PortableFiles.deleteIfExists(file);
        }
        written.clear();
    }

    /** Leaves a complete backup, or an empty directory. */
    @Override
    public void close() throws IOException {
        deleteIncomplete();
        PortableFiles.deleteIfExists(unfinished);
    }
}
