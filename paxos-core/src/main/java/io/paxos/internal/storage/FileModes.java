// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.EnumSet;
import java.util.Set;

/**
 * Chooses the permissions of a node's files. Only the owner can read a new directory. Later files get the permissions
 * of the identity file, so access that an operator or an earlier release has granted continues.
 */
final class FileModes {
    private static final FileAttribute<?>[] NONE = {};

    private FileModes() {}

    static FileAttribute<?>[] ofNewDirectory(Path directory) {
        return isPosix(directory) ? attributesOf(PosixFilePermissions.fromString("rwx------")) : NONE;
    }

    static FileAttribute<?>[] ofNewFileIn(Path directory) throws IOException {
        if (!isPosix(directory)) {
            return NONE;
        }
        Set<PosixFilePermission> permissions =
                EnumSet.of(PosixFilePermission.OWNER_READ, PosixFilePermission.OWNER_WRITE);
        try {
            permissions.addAll(Files.getPosixFilePermissions(directory.resolve(PathCheck.IDENTITY_FILE)));
            return attributesOf(permissions);
        } catch (NoSuchFileException unformatted) {
            return attributesOf(permissions);
        }
    }

    private static boolean isPosix(Path path) {
        return path.getFileSystem().supportedFileAttributeViews().contains("posix");
    }

    private static FileAttribute<?>[] attributesOf(Set<PosixFilePermission> permissions) {
        return new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(permissions)};
    }
}
