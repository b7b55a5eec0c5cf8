// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host;

import io.paxos.internal.host.agent.CapacitySource;
import io.paxos.internal.host.agent.DormantReplicas;
import io.paxos.internal.host.agent.HostAgent;
import io.paxos.internal.host.agent.HostPorts;
import io.paxos.internal.host.agent.HostedNode;
import io.paxos.internal.host.link.HostLinks;
import io.paxos.internal.host.link.SlotWaves;
import io.paxos.internal.host.placement.Placement;
import io.paxos.internal.host.placement.PlacementCommand;
import io.paxos.internal.host.relay.RelayMachine;
import io.paxos.internal.host.relay.RelayPorts;
import io.paxos.internal.host.relay.RelayTarget;
import io.paxos.internal.hostlog.HostLog;
import io.paxos.internal.journal.Journal;
import io.paxos.internal.node.time.CommitClock;
import io.paxos.internal.node.work.NodeEnvironment;
import io.paxos.internal.node.work.NodeStart;
import io.paxos.transport.Transport;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;

/**
 * What a {@link HostCore} gets from a real or a simulated process. Only {@link #start} may block.
 *
 * @param <N> the platform's form of a started replica
 */
public interface HostPlatform<N extends HostedNode>
        extends HostLinks.Senders, HostLog.Platform, SlotWaves.Alarms, DormantReplicas.Platform {

    /** Opens the log of one replica. */
    interface JournalOpener {
        Journal open(NodeStart replica, boolean hasStore) throws IOException;
    }

    /** What the host gives to one start of a replica. */
    record ReplicaParts(NodeEnvironment environment, Transport link, JournalOpener journal) {}

    /** Reads the monotonic clock of the host's timer. */
    @Override
    long nowNanos();

    @Override
    Logger logger();

    /** See {@link HostPorts#placement}. */
    Placement placement();

    /** Returns the node of group 0. The platform starts it before the first step. */
    HostedNode placementNode();

    /** See {@link HostPorts#submit}. */
    CompletableFuture<?> submit(PlacementCommand command);

    CapacitySource capacity();

    /** See {@link HostPorts#runInBackground}. */
    <T> CompletableFuture<T> runInBackground(Supplier<T> work);

    /**
     * Starts a replica with a new state machine, in the background. Each new status goes to {@link HostAgent#onStatus},
     * and its end to {@link HostCore#onEnded}.
     */
    N start(HostPorts.ReplicaStart start, ReplicaParts parts) throws IOException;

    /** Reports that {@link HostCore#replica} now returns this replica. */
    default void onStarted(N replica) {}

    /** See {@link RelayPorts#execute}. The relay's clock is {@link #nowNanos}, in milliseconds. */
    void executeInRelay(Runnable input);

    /** See {@link RelayPorts#confirmPlacement}. */
    void confirmPlacement(Consumer<Boolean> result);

    RelayTarget relayTargetOf(N replica);

    RelayMachine relayMachineOf(int group);

    /** Returns the source of the relay's session ids. It must differ at each start. */
    RandomGenerator newRelayRandom();

    /** Returns the clock for the commit times of all groups. The core asks once. */
    CommitClock newCommitClock();

    /** Marks the directory of group 0 as a copy, and stops its node. */
    void stopAsCopy(String reason);

    /** Frees the memory that is reserved for the shutdown. */
    default void releaseReserve() {}

    /** Begins the shutdown after a {@linkplain HostCore#failure failure}. */
    void requestStop();

    /** Only a simulated host ever writes version 1 of the exchange. It thereby tests the rules of stored logs. */
    default boolean writesExchange2() {
        return true;
    }
}
