// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.apply.NodeAddress;
import io.paxos.journal.Journal;
import io.paxos.journal.JournalDamage;
import io.paxos.journal.JournalException;
import io.paxos.journal.SegmentedJournal;
import io.paxos.model.ClusterId;
import io.paxos.model.DurableState;
import io.paxos.model.Founding;
import io.paxos.model.Incarnation;
import io.paxos.model.NodeId;
import io.paxos.node.NodeWorkers;
import io.paxos.runtime.NodeComponents;
import io.paxos.runtime.NodeRuntime;
import io.paxos.snapshot.DivergenceMarker;
import io.paxos.storage.FileStorage;
import io.paxos.storage.UnusableStateException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import org.slf4j.LoggerFactory;

/**
 * Starts a node: formats its directory if allowed, opens the journal and assembles the runtime. On failure, it closes
 * the opened resources and throws {@link NodeStartException}.
 */
final class NodeStarter {

    private NodeStarter() {}

    /** Creates and starts the runtime. */
    static NodeRuntime start(NodeConfiguration configuration) {
        Journal journal = openJournal(configuration);
        NodeRuntime runtime = null;
        try {
            if (!Hosting.isReplica(configuration.hosting())) {
                checkMembers(configuration, journal.recovered());
            }
            runtime = assembleOrFail(configuration, journal);
            recordStoreVolume(configuration);
            DirectoryProbes.newestSnapshotMillis(configuration.directory())
                    .ifPresent(runtime.instruments()::onSnapshotFound);
            runtime.clients().advertise(new NodeAddress("", configuration.clientAddress()));
            runtime.start();
            return runtime;
        } catch (IOException failed) {
            throw new NodeStartException("the transport cannot be opened: " + messageOf(failed), failed);
        } catch (UncheckedIOException failed) {
            throw new NodeStartException("the node cannot start: " + failed.getMessage(), failed);
        } finally {
            if (runtime == null) {
                closeQuietly(journal);
            }
        }
    }

    /** A replica has no volume of its own. A failure must not stop a node whose disk is full. */
    private static void recordStoreVolume(NodeConfiguration configuration) {
        if (configuration.stateMachine() instanceof DiskStateMachine && !Hosting.isReplica(configuration.hosting())) {
            try {
                StoreVolume.record(configuration.directory());
            } catch (IOException failed) {
                LoggerFactory.getLogger(PaxosNode.class)
                        .warn("{}: cannot record the store's volume: {}", configuration.node(), messageOf(failed));
            }
        }
    }

    private static void checkMembers(NodeConfiguration configuration, DurableState recovered) {
        MemberChecks checks = MemberChecks.of(configuration);
        Founding founding = recovered.founding();
        String obstacle = checks.firstStartObstacle(configuration.settings().joining(), configuration.rejoin());
        boolean rejoinsAsFoundingVoter = founding != null
                && configuration.rejoin()
                && founding.membership().isVoter(recovered.self());
        if (obstacle != null && (founding == null || rejoinsAsFoundingVoter)) {
            throw new IllegalArgumentException(obstacle);
        }
        if (recovered.history() != null
                || (founding != null && configuration.settings().joining())) {
            return;
        }
        for (String mistake : checks.mistakes(founding == null ? null : founding.membership())) {
            LoggerFactory.getLogger(PaxosNode.class).warn("{}: {}", configuration.node(), mistake);
        }
    }

    private static NodeRuntime assembleOrFail(NodeConfiguration configuration, Journal journal) {
        try {
            return newRuntime(configuration, journal);
        } catch (DivergenceMarker.MarkedStoreException refused) {
            throw new NodeStartException("directory " + refused.getMessage());
        } catch (IOException failed) {
            throw new NodeStartException(
                    "the state cannot be restored from directory " + configuration.directory() + ": "
                            + messageOf(failed),
                    new UnusableStateException(failed));
        }
    }

    private static NodeRuntime newRuntime(NodeConfiguration configuration, Journal journal) throws IOException {
        Hosting hosting = configuration.hosting();
        return new NodeRuntime(new NodeComponents(
                configuration.settings(),
                journal,
                new FileStorage(configuration.directory()),
                configuration.transport(),
                StateMachineAdapter.of(configuration.stateMachine(), configuration.directory()),
                configuration.completionExecutor(),
                new ListenerAdapter(configuration.listener(), configuration.transport()),
                hosting != null && hosting.resources() != null
                        ? hosting.resources()::diskFreeBytes
                        : DirectoryProbes.freeBytes(Hosting.measuredDirectoryOf(hosting, configuration.directory())),
                configuration.node() + (hosting == null ? "" : "/g" + hosting.group()),
                hosting == null ? null : hosting.resources()));
    }

    /** Only logs a failure to close, so that it does not hide why the start failed. */
    private static void closeQuietly(Journal journal) {
        try {
            journal.close();
        } catch (IOException closeFailure) {
            LoggerFactory.getLogger(PaxosNode.class).warn("the journal cannot be closed", closeFailure);
        }
    }

    private static Journal openJournal(NodeConfiguration configuration) {
        Path directory = configuration.directory();
        FileStorage storage = new FileStorage(directory, configuration.directWrites());
        try {
            boolean formatted = SegmentedJournal.isFormatted(storage);
            boolean hasStore = DirectoryProbes.hasStore(directory);
            if (hasStore && !(configuration.stateMachine() instanceof DiskStateMachine)) {
                throw new NodeStartException("directory " + directory + " holds a store, but the state machine is in"
                        + " memory; use a DiskStateMachine, or move the store away");
            }
            if (!formatted) {
                requireNoStore(directory);
            } else if (!hasStore) {
                StoreVolume.requireMounted(directory, configuration.formatIfEmpty());
            }
            boolean withoutVote = (configuration.settings().joining() || configuration.rejoin())
                    && !Hosting.isReplica(configuration.hosting());
            if (withoutVote && formatted) {
                renounceVote(storage, configuration);
            } else if (withoutVote) {
                SegmentedJournal.formatVoteless(
                        storage, configuration.cluster(), configuration.node(), freshIncarnation());
                logFormatted(storage, configuration.cluster(), configuration.node());
            } else if (!formatted) {
                if (!configuration.formatIfEmpty()) {
                    throw new NodeStartException("directory " + directory + " holds no log of a node. If this member is"
                            + " new, call formatIfEmpty(true) on the builder, or PaxosNode.format once; if it ran"
                            + " before, its disk is lost or not mounted, and must not be formatted: mount it, or call"
                            + " rejoin(true) to follow without a vote");
                }
                format(directory, configuration.cluster(), configuration.node());
            }
            Journal journal = SegmentedJournal.open(
                    storage,
                    configuration.cluster(),
                    configuration.node(),
                    Hosting.journalOptionsOf(configuration.hosting()),
                    NodeWorkers.coveredSlotOf(storage, hasStore));
            for (JournalDamage each : journal.damage()) {
                LoggerFactory.getLogger(PaxosNode.class).warn("damage in {}: {}", directory, each);
            }
            return journal;
        } catch (IOException failed) {
            throw new NodeStartException("directory " + directory + " cannot be opened: " + messageOf(failed), failed);
        }
    }

    /**
     * Records in the directory that this node must not vote. The journal refuses this if the directory holds the log of
     * one of the cluster's initial voters. With {@code rejoin}, the start then fails. With only {@code join}, the node
     * keeps its vote.
     */
    private static void renounceVote(FileStorage storage, NodeConfiguration configuration) throws IOException {
        if (MemberChecks.of(configuration)
                        .firstStartObstacle(configuration.settings().joining(), configuration.rejoin())
                != null) {
            return; // A start that checkMembers may refuse must leave the vote untouched.
        }
        try {
            SegmentedJournal.renounceVote(storage, configuration.cluster(), configuration.node());
        } catch (JournalException refused) {
            if (configuration.rejoin() || refused.kind() != JournalException.Kind.ALREADY_FORMATTED) {
                throw refused;
            }
        }
    }

    /** Implements {@link PaxosNode#format}. */
    static void format(Path directory, ClusterId cluster, NodeId node) {
        FileStorage storage = new FileStorage(directory);
        try {
            if (!SegmentedJournal.isFormatted(storage)) {
                requireNoStore(directory);
            }
            SegmentedJournal.format(storage, cluster, node, freshIncarnation());
        } catch (IOException failed) {
            throw new NodeStartException(
                    "directory " + directory + " cannot be formatted: " + messageOf(failed), failed);
        }
        logFormatted(storage, cluster, node);
    }

    /** The store may be on another disk than the log. Formatting would then hide that the log's disk is missing. */
    private static void requireNoStore(Path directory) throws IOException {
        if (DirectoryProbes.hasStore(directory)) {
            throw new NodeStartException("directory " + directory + " holds a store, but no log; mount the log's disk,"
                    + " or move the store away");
        }
    }

    private static void logFormatted(FileStorage storage, ClusterId cluster, NodeId node) {
        LoggerFactory.getLogger(PaxosNode.class).info("{}: formatted {} for cluster {}", node, storage, cluster);
    }

    private static Incarnation freshIncarnation() {
        SecureRandom random = new SecureRandom();
        long bits = random.nextLong();
        while (bits == 0) {
            bits = random.nextLong();
        }
        return new Incarnation(bits);
    }

    /** Adds the exception's type where needed, because a file system's message is often only a file name. */
    private static String messageOf(IOException failed) {
        if (failed.getMessage() == null) {
            return failed.getClass().getSimpleName();
        }
        return failed instanceof JournalException || failed.getClass() == IOException.class
                ? failed.getMessage()
                : failed.getClass().getSimpleName() + ": " + failed.getMessage();
    }
}
