// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.store;

import io.paxos.internal.storage.FileStorage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** The file that keeps a restart from serving a store with wrong rows. It holds the reason. */
public final class UnusableMark {
    /** The reason if the rows do not match the stored digest. */
    public static final String WRONG_ROWS = "its rows were changed or are damaged";

    private static final String FILE = "unusable";

    private UnusableMark() {}

    public static void requireNone(Path directory) throws IOException {
        if (Files.exists(directory.resolve(FILE))) {
            throw verdict(directory, Files.readString(directory.resolve(FILE)));
        }
    }

    /** Writes the mark, and returns the exception to throw. */
    public static IOException write(Path directory, String reason) {
        IOException verdict = verdict(directory, reason);
        try {
            Files.writeString(directory.resolve(FILE), reason, StandardOpenOption.CREATE, StandardOpenOption.SYNC);
            new FileStorage(directory).force();
        } catch (IOException failed) {
            verdict.addSuppressed(failed);
        }
        return verdict;
    }

    private static IOException verdict(Path directory, String reason) {
        return new IOException("the database in " + directory + " is unusable, because " + reason
                + "; move the store away, and the node fetches the state from another member");
    }
}
