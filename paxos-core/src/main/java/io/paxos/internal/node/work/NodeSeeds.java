// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.work;

import io.paxos.model.FoundingId;
import java.util.random.RandomGenerator;

/**
 * All randomness of one process. The values must differ between processes.
 *
 * @param foundingId the id that this node proposes if it founds the cluster
 * @param replica the seed of the election timeouts
 * @param driver the seed of the retry delays and of the process id
 */
public record NodeSeeds(FoundingId foundingId, long replica, long driver) {

    public static NodeSeeds draw(RandomGenerator random) {
        FoundingId foundingId = new FoundingId(random.nextLong(1, Long.MAX_VALUE), random.nextLong());
        return new NodeSeeds(foundingId, random.nextLong(), random.nextLong());
    }
}
