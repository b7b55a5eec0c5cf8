// SPDX-License-Identifier: Apache-2.0
package io.paxos.host;

import io.paxos.hostlog.HostLogOptions;
import io.paxos.journal.JournalOptions;

/**
 * The settings of a {@link HostCore}.
 *
 * @param backlogBytesMax the limit for the queued bytes of all replicas together
 * @param stateWritersMax the most replicas that write their state at once
 * @param journal the options of each replica's log
 */
public record HostSettings(
        AgentSettings agent,
        long heartbeatMillis,
        long backlogBytesMax,
        int stateWritersMax,
        JournalOptions journal,
        HostLogOptions hostLog) {}
