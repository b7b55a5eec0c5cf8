// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.demo;

import io.paxos.examples.bench.CreatedDirectories;
import io.paxos.examples.kv.DataDirectory;
import io.paxos.examples.kv.Main.OperatorException;
import io.paxos.internal.model.Membership;
import io.paxos.internal.storage.PathCheck;
import io.paxos.model.NodeId;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The directory of a demo. It holds a data directory and a log file for each node, and the secret.
 *
 * @param created the directories that this demo created
 */
record DemoDirectory(Path path, CreatedDirectories created) {

    /** Opens or creates the given directory. Null selects a new temporary one. */
    static DemoDirectory open(@Nullable Path requestedPath) throws OperatorException {
        CreatedDirectories created = new CreatedDirectories();
        try {
            if (requestedPath == null) {
                return new DemoDirectory(created.createTemporary("paxos-kv-demo-"), created);
            }
            Path path = PathCheck.resolve(requestedPath);
            PathCheck.resolve(requestedPath.resolve("n1")); // an earlier demo keeps its data one level down
            created.create(path);
            return new DemoDirectory(path, created);
        } catch (IOException failure) {
            created.deleteEmpty();
            // The message of a FileSystemException may contain only the path. Its class name then explains the failure.
            String reason = failure instanceof FileSystemException ? failure.toString() : failure.getMessage();
            throw new OperatorException("--dir: cannot create the directory for the data: " + reason);
        }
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
}
