// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.comparison;

import io.paxos.internal.simulation.Regions;
import io.paxos.internal.simulation.property.Judges;
import io.paxos.internal.simulation.report.Figures;
import io.paxos.model.NodeId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of one variant in a {@link ProtocolComparison}. The <em>measured time</em> is the period after the
 * warm-up in which clients submit their load. Latency includes commands that ended after that period. The other figures
 * cover only the period itself.
 *
 * @param variant the protocol
 * @param overall the figures of all clients
 * @param regions the figures of each region's clients and proposers, in the order of {@link Regions#names}
 * @param submitted the commands that clients began in the measured time
 * @param failed the submitted commands that were refused, or whose outcome is unknown
 * @param firstLeader the leader at the start of the measured time, or null
 * @param elections the elections that nodes won in the measured time
 * @param violation the first violation of a safety or progress check, or null
 */
public record ComparisonResult(
        PaxosVariant variant,
        Figures overall,
        List<Figures> regions,
        long submitted,
        long failed,
        @Nullable NodeId firstLeader,
        long elections,
        Judges.@Nullable Violation violation) {

    public ComparisonResult {
        regions = List.copyOf(regions);
    }
}
