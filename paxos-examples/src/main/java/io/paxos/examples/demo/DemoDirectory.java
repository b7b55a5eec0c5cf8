// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.demo;

import io.paxos.examples.kv.DataDirectory;
import io.paxos.examples.kv.Main.OperatorException;
import io.paxos.model.Membership;
import io.paxos.model.NodeId;
import io.paxos.storage.PathCheck;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The directory of a demo. It holds a data directory and a log file for each node, and the certificates. */
final class DemoDirectory {
    private final Path path;

    /** The directories that this demo created, innermost first. */
    private final List<Path> createdDirectories = new ArrayList<>();

    private DemoDirectory(Path path) {
        this.path = path;
    }

    /** Opens or creates the given directory. Null selects a new temporary one. */
    static DemoDirectory open(@Nullable Path requestedPath) throws OperatorException {
        try {
            if (requestedPath == null) {
                DemoDirectory temporary = new DemoDirectory(
                        Files.createTempDirectory("paxos-kv-demo-").toAbsolutePath());
                temporary.createdDirectories.add(temporary.path);
                return temporary;
            }
            DemoDirectory directory = new DemoDirectory(PathCheck.resolve(requestedPath));
            PathCheck.resolve(requestedPath.resolve("n1")); // an earlier demo keeps its data one level down
            directory.create();
            return directory;
        } catch (IOException failure) {
            // The message of a FileSystemException may contain only the path. Its class name then explains the failure.
            String reason = failure instanceof FileSystemException ? failure.toString() : failure.getMessage();
            throw new OperatorException("--dir: cannot create the directory for the data: " + reason);
        }
    }

    private void create() throws IOException {
        for (Path missing = path;
                missing != null && Files.notExists(missing, LinkOption.NOFOLLOW_LINKS);
                missing = missing.getParent()) {
            createdDirectories.add(missing);
        }
        try {
            if (!Files.isDirectory(path)) {
                Files.createDirectories(path);
            }
        } catch (IOException failure) {
            deleteIfEmpty();
            throw failure;
        }
    }

    Path path() {
        return path;
    }

    /** Returns the nodes that an earlier demo or a membership change has left here with data. */
    List<NodeId> nodesWithData() throws OperatorException {
        List<NodeId> nodes = new ArrayList<>();
        for (NodeId node : presentNodes()) {
            if (!DataDirectory.isUnformatted(path.resolve(node.toString()))) {
                nodes.add(node);
            }
        }
        return nodes;
    }

    private List<NodeId> presentNodes() {
        return IntStream.rangeClosed(1, Membership.VOTERS_MAX)
                .mapToObj(NodeId::new)
                .filter(node -> Files.exists(path.resolve(node.toString())))
                .toList();
    }

    /** Checks that any existing data belongs to exactly the requested nodes. */
    void requireNodes(List<NodeId> expected) throws OperatorException {
        List<NodeId> present = presentNodes();
        if (!present.isEmpty() && !present.equals(expected)) {
            throw new OperatorException("--dir: " + path + " holds the data of " + present + ", not of " + expected
                    + "; use the original number of nodes, or choose another directory");
        }
    }

    /** Deletes the directories that this demo created, unless they contain anything. */
    void deleteIfEmpty() {
        for (Path directory : createdDirectories) {
            boolean unused = directory.toFile().delete();
        }
    }
}
