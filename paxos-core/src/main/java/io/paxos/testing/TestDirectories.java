// SPDX-License-Identifier: Apache-2.0
package io.paxos.testing;

import io.paxos.internal.storage.DirectoryTree;
import io.paxos.internal.storage.FileTree;
import io.paxos.model.NodeId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** The directories of the nodes of one test cluster. */
final class TestDirectories {

    private final Path parent;
    private final boolean isTemporary;

    /** @param parent null for a temporary directory */
    TestDirectories(@Nullable Path parent) {
        try {
            this.parent = parent == null ? Files.createTempDirectory("paxos-test-") : parent;
        } catch (IOException failed) {
            throw new UncheckedIOException("cannot create a temporary directory", failed);
        }
        this.isTemporary = parent == null;
    }

    Path of(NodeId node) {
        return parent.resolve(node.toString());
    }

    void delete(NodeId node) {
        deleteTree(of(node));
    }

    void deleteIfTemporary() {
        if (isTemporary) {
            deleteTree(parent);
        }
    }

    private static void deleteTree(Path root) {
        try {
            new FileTree(root).delete(DirectoryTree.ROOT);
        } catch (IOException failed) {
            throw new UncheckedIOException("cannot delete " + root, failed);
        }
    }
}
