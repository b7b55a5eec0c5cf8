// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.bench;

import io.paxos.internal.storage.PathCheck;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Creates a directory with its parents, and remembers which of them were missing. */
public final class CreatedDirectories {

    /** The deepest directory comes first. */
    private final List<Path> created = new ArrayList<>();

    /** Creates the missing directories. If this fails halfway, {@link #deleteEmpty} still removes those created. */
    public void create(Path directory) throws IOException {
        Path absolute = PathCheck.resolve(directory);
        for (Path each = absolute; each != null; each = each.getParent()) {
            if (Files.notExists(each, LinkOption.NOFOLLOW_LINKS)) {
                created.add(each);
            }
        }
        if (!Files.isDirectory(absolute)) {
            Files.createDirectories(absolute);
        }
    }

    public void deleteEmpty() {
        for (Path directory : created) {
            try {
                Files.deleteIfExists(directory);
            } catch (IOException inUse) {
                // Keep the directory: it holds results or the files of another program.
            }
        }
    }

    /** Creates a directory in the temporary directory, and returns its absolute path. */
    public Path createTemporary(String prefix) throws IOException {
        Path directory = Files.createTempDirectory(prefix).toAbsolutePath();
        created.add(directory);
        return directory;
    }
}
