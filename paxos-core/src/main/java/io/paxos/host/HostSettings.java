// SPDX-License-Identifier: Apache-2.0
package io.paxos.host;

import io.paxos.hostlog.HostLogOptions;
import io.paxos.journal.JournalOptions;
import io.paxos.protocol.Timing;
import io.paxos.relay.RelaySettings;

/**
 * The settings of a {@link HostCore}.
 *
 * @param uncrowdedReplicasMax the most awake replicas that get every tick and heartbeat. Twice as many elections may
 *     always run at once
 * @param backlogBytesMax the limit for the queued bytes of all replicas together
 * @param stateWritersMax the most replicas that write their state at once
 * @param journal the options of each replica's log
 */
public record HostSettings(
        AgentSettings agent,
        Timing timing,
        int uncrowdedReplicasMax,
        long backlogBytesMax,
        int stateWritersMax,
        JournalOptions journal,
        HostLogOptions hostLog,
        RelaySettings relay) {
    public static final int UNCROWDED_REPLICAS_MAX = 8;

    public long heartbeatMillis() {
        return timing.heartbeatMillis();
    }
}
