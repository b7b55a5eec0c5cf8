// SPDX-License-Identifier: Apache-2.0
package io.paxos.runtime;

import io.paxos.host.HostStorage;
import io.paxos.hostlog.HostLog;
import io.paxos.storage.DirectoryTree;
import io.paxos.storage.FileStorage;
import io.paxos.storage.FileTree;
import io.paxos.storage.PathCheck;
import io.paxos.storage.Storage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The subdirectory {@code groups} of a host's directory. */
public final class FileHostStorage implements HostStorage {
    /** The name of the subdirectory. */
    public static final String NAME = "groups";

    private static final String MARK = ".mounted";

    private final FileTree tree;

    public FileHostStorage(Path hostDirectory) {
        this.tree = new FileTree(PathCheck.locate(hostDirectory).resolve(NAME));
    }

    public Path pathOf(String name) {
        return tree.resolve(name);
    }

    @Override
    public List<String> list() throws IOException {
        if (!tree.exists(DirectoryTree.ROOT)) {
            return List.of();
        }
        try (Stream<Path> entries = Files.list(pathOf(DirectoryTree.ROOT))) {
            return entries.map(entry -> entry.getFileName().toString())
                    .filter(name -> !name.equals(MARK) && !name.equals(HostLog.DIRECTORY))
                    .sorted()
                    .toList();
        }
    }

    @Override
    public Storage directory(String name) {
        return new FileStorage(pathOf(name));
    }

    @Override
    public void rename(String from, String to) throws IOException {
        tree.rename(from, to);
    }

    @Override
    public void delete(String name) throws IOException {
        tree.delete(name);
    }

    @Override
    public boolean isMarked() {
        return Files.exists(pathOf(MARK));
    }

    @Override
    public void mark() throws IOException {
        if (!isMarked()) {
            Files.write(pathOf(MARK), new byte[0]);
        }
    }

    @Override
    public void force() throws IOException {
        if (tree.exists(DirectoryTree.ROOT)) {
            tree.force(DirectoryTree.ROOT);
        }
    }

    @Override
    public Storage logDirectory() {
        return new FileStorage(pathOf(HostLog.DIRECTORY));
    }
}
