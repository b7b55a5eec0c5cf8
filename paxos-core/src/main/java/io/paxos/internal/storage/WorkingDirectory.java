// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Resolves relative paths safely. Internal: applications must not depend on this class.
 *
 * <p>The JVM decodes the name of its working directory with the locale's character set. If that fails, it resolves
 * relative paths against a garbled name. Code that creates missing parents would then create a second directory tree.
 */
public final class WorkingDirectory {

    /** The JVM substitutes this character for bytes that it cannot decode. */
    private static final int REPLACEMENT_CHARACTER = 0xfffd;

    private WorkingDirectory() {}

    /**
     * Returns the absolute form of a path.
     *
     * @throws IOException if the path is relative and the JVM cannot find its working directory
     */
    public static Path resolve(Path path) throws IOException {
        return resolve(path, path.getFileSystem().getPath("").toAbsolutePath(), System.getProperty("user.dir", ""));
    }

    static Path resolve(Path path, Path workingDirectory, String decodedName) throws IOException {
        if (path.isAbsolute()) {
            return path;
        }
        Path absolute = workingDirectory.resolve(path);
        // An earlier run may have created a directory with the garbled name. Accept a path that already exists there,
        // so that its data stays usable, but refuse a new one.
        boolean isGarbled = decodedName.indexOf(REPLACEMENT_CHARACTER) >= 0;
        if (!Files.isDirectory(workingDirectory) || (isGarbled && !Files.exists(absolute))) {
            throw new IOException("the relative path " + path + " cannot be resolved: the working directory "
                    + workingDirectory + " was deleted, or the locale cannot represent its name. Use an absolute path,"
                    + " or a UTF-8 locale such as LC_ALL=C.UTF-8");
        }
        return absolute;
    }
}
