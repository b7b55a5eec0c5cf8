// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host;

import io.paxos.internal.base.admission.ReleaseMemory;
import io.paxos.internal.base.jvm.Pass;
import io.paxos.internal.host.agent.AgentSettings;
import io.paxos.internal.host.agent.DormantReplicas;
import io.paxos.internal.host.agent.DormantReplicas.DormancySettings;
import io.paxos.internal.host.agent.HostAgent;
import io.paxos.internal.host.agent.HostIdentity;
import io.paxos.internal.host.agent.HostPorts;
import io.paxos.internal.host.agent.HostStorage;
import io.paxos.internal.host.agent.ReplicaDirectories;
import io.paxos.internal.host.link.BackgroundBudget;
import io.paxos.internal.host.link.HostBeats;
import io.paxos.internal.host.link.HostLinks;
import io.paxos.internal.host.link.HostTicks;
import io.paxos.internal.host.link.TickGate;
import io.paxos.internal.journal.JournalOptions;
import io.paxos.internal.node.time.NodeTime;
import io.paxos.internal.node.work.CommandGate;
import io.paxos.internal.node.work.NodeEnvironment;
import io.paxos.internal.node.work.NodeLoad;
import io.paxos.internal.node.work.NodeTicks;
import io.paxos.internal.node.work.SharedLimits;
import io.paxos.internal.node.work.VolumeShare;
import io.paxos.internal.protocol.Timing;
import io.paxos.internal.storage.Storage;
import io.paxos.model.NodeId;
import io.paxos.transport.InProcessNetwork;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.helpers.NOPLogger;

/** The parts of a {@link HostCore}, for tests of the threads and queues around them. */
public final class HostParts {
    private static final Timing TIMING = new Timing(10, 60, 90, 20);

    public final HostLinks links =
            new HostLinks(new InProcessNetwork().transport(new NodeId(1)), Pass::ofCurrentThread, System::nanoTime);
    final HostLimits limits = new HostLimits(300, new WritePermits(1, () -> 0));
    public final HostTicks ticks = new HostTicks(
            TIMING, HostSettings.Crowding.DEFAULT, links, limits, new HostBeats(TIMING, links.placementTransport(), 1));

    /** A load that a test sets. */
    public static final class Load implements NodeLoad {
        public long valueBytes;
        public long commandBytes;
        public long voteBytes;
        public long highestVote;
        public BooleanSupplier hasInputs = () -> false;

        @Override
        public long valueBytes() {
            return valueBytes;
        }

        @Override
        public long commandBytes() {
            return commandBytes;
        }

        @Override
        public long voteBytes() {
            return voteBytes;
        }

        @Override
        public long highestVote() {
            return highestVote;
        }

        @Override
        public boolean hasInputs() {
            return hasInputs.getAsBoolean();
        }
    }

    public NodeEnvironment newReplica(Load load) {
        TickGate gate = new TickGate(ticks, ticks.newPresence(1, List::of), CommandGate.OPEN);
        SharedLimits share = limits.newShare(gate);
        share.join(load);
        return new NodeEnvironment("n1/g1", false, "", 1, gate, share, NodeTime.off(), new ReleaseMemory(), () -> true);
    }

    public static void sleepFor(NodeTicks ofReplica, long millis, Load load) {
        ((TickGate) ofReplica).close(millis, true, load);
    }

    public static HostAgent newAgent(
            HostIdentity identity, Storage root, HostStorage storage, HostPorts ports, RandomGenerator random)
            throws IOException {
        var directories = new ReplicaDirectories(storage, newJournals(storage), identity.cluster(), identity.node());
        return new HostAgent(
                new AgentSettings(null, 100, 1, 100, true, false),
                identity,
                root,
                directories,
                new DormantReplicas(
                        DormancySettings.OFF, root, newBeats(), new VolumeShare.Usage(), new SilentPlatform()),
                newBudget(),
                ports,
                random);
    }

    public static BackgroundBudget newBudget() {
        return new BackgroundBudget(HostSettings.Crowding.DEFAULT, TIMING, () -> 0);
    }

    public static HostBeats newBeats() {
        return new HostBeats(TIMING, new InProcessNetwork().transport(new NodeId(1)), 1);
    }

    /** A platform whose clock a test sets. */
    public static final class SilentPlatform implements DormantReplicas.Platform {
        public long nowMillis;

        @Override
        public long nowNanos() {
            return TimeUnit.MILLISECONDS.toNanos(nowMillis);
        }

        @Override
        public Logger logger() {
            return NOPLogger.NOP_LOGGER;
        }

        @Override
        public void wakeAgent() {}
    }

    public static HostJournals newJournals(HostStorage storage) throws IOException {
        return new HostJournals(storage, JournalOptions.DEFAULT, HostLogSettlement.openWithoutWriter(storage));
    }
}
