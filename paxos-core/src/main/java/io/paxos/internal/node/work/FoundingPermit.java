// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.work;

import io.paxos.internal.storage.Storage;
import io.paxos.model.NodeId;
import java.io.IOException;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The file with which an operator lets the founder create a cluster, once.
 *
 * <p>Empty nodes cannot tell a first start from a start without their disks. A setting outlives the first start, but
 * this file lies on the disk, and each node deletes it as soon as it belongs to a cluster.
 *
 * @param directory the directory of the node or the host
 * @param path names that directory for the operator
 * @param isNeeded whether the founder waits for the file
 */
public record FoundingPermit(Storage directory, String path, boolean isNeeded) {
    private static final String FILE = "found";

    private static final Pattern PLAIN_PATH = Pattern.compile("[\\w/.:@+=,-]+");

    /** Returns null if the permit is granted or not needed, and otherwise the step that grants it. */
    @Nullable
    String missingStep(NodeId self, NodeId founder) throws IOException {
        boolean isFounder = self.equals(founder);
        if (!isNeeded) {
            return null;
        }
        if (directory.status(FILE) != null) {
            return isFounder
                    ? null
                    : "The file `found` has no effect here: create it in the data directory of " + founder;
        }
        return "If the cluster has run before, mount its disks. To create a new, empty cluster, run `touch "
                + (isFounder ? quoted(path + "/" + FILE) + "` on " : FILE + "` in the data directory of ")
                + founder + ", once";
    }

    private static String quoted(String file) {
        return PLAIN_PATH.matcher(file).matches() ? file : "'" + file.replace("'", "'\\''") + "'";
    }

    /** Deletes the file durably, if it exists. */
    void revoke() throws IOException {
        if (directory.status(FILE) != null) {
            directory.delete(FILE);
            directory.force();
        }
    }
}
