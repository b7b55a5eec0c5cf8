// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.node;

import io.paxos.internal.transport.TransportExtensions;
import io.paxos.model.NodeId;
import io.paxos.transport.Transport;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * What a node or a host may do with an empty directory, unless it joins a cluster.
 * <pre>
 * formatIfEmpty   on loopback                        on a network
 * true            creates a cluster                  creates a cluster
 * not set         refuses to start                   waits for the permit
 * false           refuses to start                   refuses to start
 * </pre>
 *
 * <p>With automatic joins, a node never refuses. It then creates a cluster on loopback, and waits on a network.
 *
 * @param mayFormat whether it starts on an empty directory, even without automatic joins
 * @param needsPermit whether a cluster is created only with a {@link io.paxos.internal.node.work.FoundingPermit}
 * @param permitDirectory where the operator puts the permit
 */
public record FirstStart(boolean mayFormat, boolean needsPermit, Path permitDirectory) {

    /** Applies the table above. {@code formatIfEmpty} is null if it is not set. */
    public static FirstStart of(@Nullable Boolean formatIfEmpty, Transport transport, NodeId self, Path directory) {
        boolean isOnNetwork = !TransportExtensions.of(transport).isOnLoopback(self);
        return formatIfEmpty == null
                ? new FirstStart(isOnNetwork, isOnNetwork, directory)
                : new FirstStart(formatIfEmpty, isOnNetwork && !formatIfEmpty, directory);
    }
}
