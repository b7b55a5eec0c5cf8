// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.storage;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The attributes that show whether a file was replaced or changed. Internal: applications must not depend on this
 * class.
 *
 * @param key identifies the file independently of its name, like an inode number; null if unknown
 * @param modified time of the last write; null if unknown
 * @param bytes length of the file
 */
public record FileStatus(@Nullable Object key, @Nullable FileTime modified, long bytes) {

    /** Reads the attributes without a file descriptor. Returns null if the file does not exist. */
    static @Nullable FileStatus of(Path path) throws IOException {
        try {
            BasicFileAttributes attributes = Files.readAttributes(path, BasicFileAttributes.class);
            return new FileStatus(attributes.fileKey(), attributes.lastModifiedTime(), attributes.size());
        } catch (NoSuchFileException missing) {
            return null;
        } catch (AccessDeniedException denied) {
            // Windows denies access to a deleted file that is still open. It shows the attributes of all other files to
            // a user who may list the directory.
            if (WindowsFiles.isWindows(path)) {
                return null;
            }
            throw denied;
        }
    }

    /** Returns whether both files exist and have the same key. Two unknown keys, as on Windows, count as equal. */
    public static boolean isSameFile(@Nullable FileStatus first, @Nullable FileStatus second) {
        return first != null && second != null && Objects.equals(first.key, second.key);
    }
}
