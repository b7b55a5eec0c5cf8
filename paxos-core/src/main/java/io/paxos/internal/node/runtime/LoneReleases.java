// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime;

import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.node.work.NodeEnvironment;
import io.paxos.internal.node.work.ReleaseFile;
import java.io.IOException;
import java.util.concurrent.Executor;
import org.slf4j.Logger;

/** Reads and writes the {@link ReleaseFile} of a node without a host. */
final class LoneReleases {
    private static final Logger LOG = Loggers.of(LoneReleases.class);

    private LoneReleases() {}

    /** @param fileThread runs the writes in order, and ends before the node gives up its directory */
    static void keep(NodeComponents node, Executor fileThread) {
        NodeEnvironment environment = node.environment();
        String cluster = node.settings().cluster().toString();
        var file = new ReleaseFile(node.directory(), cluster, environment.releases());
        file.load(
                () -> fileThread.execute(() -> store(file, environment.name())),
                warning -> LOG.warn("{}: {}", environment.name(), warning));
    }

    private static void store(ReleaseFile file, String node) {
        try {
            file.storeChanges();
        } catch (IOException failed) {
            LOG.warn("{}: cannot store the releases of the members: {}", node, failed.getMessage());
        }
    }
}
