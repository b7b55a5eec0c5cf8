// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.storage;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;

/** Forces a directory, and explains a failure. The system's own text names neither the operation nor the directory. */
final class DirectoryForce {

    private DirectoryForce() {}

    /** Makes the entries of the directory durable, through a channel that is open on it. */
    static void force(Path directory, FileChannel channel) throws IOException {
        try {
            new ChannelFile(channel).force(true);
        } catch (IOException failed) {
            if (failed.getClass() != IOException.class) {
                throw failed; // Callers recognize a closed channel by its type.
            }
            throw new IOException(
                    "cannot force (fsync) the directory " + directory + " on " + fileSystemOf(directory) + ": "
                            + failed.getMessage() + ". Some shared folders and network shares never can. Use a local"
                            + " disk or a block volume then; otherwise check the disk",
                    failed);
        }
    }

    private static String fileSystemOf(Path directory) {
        try {
            return "a file system of the type " + Files.getFileStore(directory).type();
        } catch (IOException unknown) {
            return "a file system of an unknown type";
        }
    }
}
