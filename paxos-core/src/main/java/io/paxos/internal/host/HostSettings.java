// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host;

import io.paxos.internal.host.agent.AgentSettings;
import io.paxos.internal.host.agent.DormantReplicas.DormancySettings;
import io.paxos.internal.host.link.BackgroundBudget;
import io.paxos.internal.host.link.SlotWaves;
import io.paxos.internal.host.relay.RelaySettings;
import io.paxos.internal.hostlog.HostLogOptions;
import io.paxos.internal.journal.JournalOptions;
import io.paxos.internal.protocol.Timing;

/**
 * The settings of a {@link HostCore}.
 *
 * @param backlogBytesMax the limit for the queued bytes of all replicas together
 * @param stateWritersMax the most replicas that write their state at once
 * @param journal the options of each replica's log
 */
public record HostSettings(
        AgentSettings agent,
        Timing timing,
        Crowding crowding,
        long backlogBytesMax,
        int stateWritersMax,
        JournalOptions journal,
        HostLogOptions hostLog,
        RelaySettings relay,
        DormancySettings dormancy) {
    /**
     * How a host saves work while many replicas are awake.
     *
     * @param uncrowdedReplicasMax the most awake replicas that get every tick and heartbeat. Twice as many elections
     *     may always run at once
     * @param pauseMillisPerReplica by how much each awake replica lengthens the time between the ticks of all
     * @param waves the load from which the host opens its slots in waves
     * @param places the size of the {@link BackgroundBudget}. It must keep the disk busy while starts wait for peers
     * @param wakesMax the most dormant replicas that start at once, unless a peer needs them
     */
    public record Crowding(
            int uncrowdedReplicasMax,
            long pauseMillisPerReplica,
            SlotWaves.WaveThresholds waves,
            int places,
            int wakesMax) {
        public static final Crowding DEFAULT = new Crowding(8, 1, new SlotWaves.WaveThresholds(3, 18, 1_000), 64, 4);

        /** Scales the wakes with the processors. A wake often waits for its disk or a peer, so four share one. */
        public Crowding forProcessors(int processors) {
            return new Crowding(
                    uncrowdedReplicasMax,
                    pauseMillisPerReplica,
                    waves,
                    places,
                    Math.min(32, Math.max(wakesMax, 4 * processors)));
        }
    }

    public long heartbeatMillis() {
        return timing.heartbeatMillis();
    }
}
