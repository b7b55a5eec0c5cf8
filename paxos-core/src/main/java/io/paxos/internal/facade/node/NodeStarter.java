// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.node;

import static io.paxos.internal.protocol.PlanMismatch.JOIN_ADVICE;

import io.paxos.DiskStateMachine;
import io.paxos.NodeStartException;
import io.paxos.StateMachine;
import io.paxos.internal.base.InvalidSettingException;
import io.paxos.internal.base.admission.AgreedReleaseException;
import io.paxos.internal.base.jvm.UsedMachines;
import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.group.GroupRules;
import io.paxos.internal.group.exchange.ExchangeLimits;
import io.paxos.internal.host.HostPlatform;
import io.paxos.internal.host.runtime.RelayThread;
import io.paxos.internal.journal.Journal;
import io.paxos.internal.journal.JournalDamage;
import io.paxos.internal.journal.JournalException;
import io.paxos.internal.journal.JournalOptions;
import io.paxos.internal.journal.SegmentedJournal;
import io.paxos.internal.model.DurableState;
import io.paxos.internal.model.Founding;
import io.paxos.internal.node.apply.NodeAddress;
import io.paxos.internal.node.runtime.NodeComponents;
import io.paxos.internal.node.runtime.NodeRuntime;
import io.paxos.internal.node.runtime.ThreadSource;
import io.paxos.internal.node.runtime.report.FreeSpace;
import io.paxos.internal.node.runtime.report.FreeSpaceGauge;
import io.paxos.internal.node.time.NodeTime;
import io.paxos.internal.node.work.NodeEnvironment;
import io.paxos.internal.node.work.NodeStart;
import io.paxos.internal.protocol.StartMode;
import io.paxos.internal.snapshot.DivergenceMarker;
import io.paxos.internal.storage.FileStorage;
import io.paxos.internal.storage.Storage;
import io.paxos.internal.storage.StorageIo;
import io.paxos.internal.storage.UnusableStateException;
import io.paxos.model.ClusterId;
import io.paxos.model.Incarnation;
import io.paxos.model.NodeId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.function.Supplier;

/**
 * Starts a node: formats its directory if allowed, opens the journal and assembles the runtime. On failure, it closes
 * the opened resources and throws {@link NodeStartException}.
 */
public final class NodeStarter {
    private NodeStarter() {}

    /** Starts a lone node. */
    static StartedLog start(CheckedConfiguration configuration) {
        StartedLog started = start(
                configuration,
                NodeEnvironment.alone(configuration.node()).with(NodeTime.alone(configuration.newCommitClock())),
                JournalOptions.DEFAULT,
                configuration.directory());
        StateMachine machine = configuration.stateMachine();
        UsedMachines.reassign(machine, "the node in " + configuration.directory());
        if (machine instanceof DiskStateMachine) { // Its next open() replaces its state.
            started.runtime().runAtEnd(() -> UsedMachines.forget(machine));
        }
        return started;
    }

    /**
     * Refuses a state machine that a node has used. A failed start has applied nothing, so it may be repeated.
     */
    private static void claimMachine(CheckedConfiguration configuration) {
        StateMachine machine = configuration.stateMachine();
        String first = UsedMachines.tryClaim(machine, "a start in " + configuration.directory(), true);
        if (first != null) {
            throw new IllegalArgumentException("stateMachine: " + first + " has used this instance of "
                    + machine.getClass().getName() + ". Pass a new one, because each start applies the log again");
        }
    }

    /** Starts a node with its own threads, whose configuration decides about its directory and its vote. */
    public static StartedLog start(
            CheckedConfiguration configuration,
            NodeEnvironment environment,
            JournalOptions options,
            Path measuredDirectory) {
        FileStorage storage = new FileStorage(configuration.directory(), configuration.directWrites());
        Journal journal = openJournal(configuration, storage, (start, hasStore) -> {
            prepare(start, configuration);
            return start.open(options, hasStore);
        });
        return run(configuration, journal, () -> {
            checkRole(configuration, journal.recovered());
            checkMembers(configuration, journal.recovered());
            claimMachine(configuration);
            var freeSpace = new FreeSpaceGauge(DirectoryProbes.freeBytes(measuredDirectory));
            var files = new FileStorage(storage);
            InitialState initial = InitialState.of(configuration.stateMachine());
            StartedLog started =
                    assemble(configuration, files, journal, freeSpace, environment, ThreadSource.OWN, initial);
            recordStoreVolume(configuration);
            return started;
        });
    }

    /** Starts a node on a directory that its host has prepared. */
    public static StartedLog startReplica(
            CheckedConfiguration configuration,
            Storage storage,
            HostPlatform.ReplicaParts parts,
            FreeSpace freeSpace,
            ThreadSource threads,
            InitialState initial) {
        Journal journal = openJournal(configuration, storage, parts.journal());
        return run(
                configuration,
                journal,
                () -> assemble(configuration, storage, journal, freeSpace, parts.environment(), threads, initial));
    }

    private static StartedLog run(CheckedConfiguration configuration, Journal journal, Supplier<StartedLog> assembly) {
        NodeRuntime runtime = null;
        try {
            StartedLog started = assembly.get();
            runtime = started.runtime();
            DirectoryProbes.newestSnapshotMillis(configuration.directory())
                    .ifPresent(runtime.instruments()::onSnapshotFound);
            runtime.clients().advertise(new NodeAddress("", configuration.clientAddress()));
            runtime.declareSettings(configuration.comparedSettings());
            runtime.start();
            return started;
        } catch (IOException failed) {
            throw new NodeStartException("the transport cannot be opened: " + messageOf(failed), failed, "transport");
        } catch (UncheckedIOException failed) {
            throw new NodeStartException("the node cannot start: " + failed.getMessage(), failed);
        } finally {
            if (runtime == null) {
                closeQuietly(journal);
            }
        }
    }

    /** A failure must not stop a node whose disk is full. */
    private static void recordStoreVolume(CheckedConfiguration configuration) {
        if (configuration.stateMachine() instanceof DiskStateMachine) {
            try {
                StoreVolume.record(configuration.directory());
            } catch (IOException failed) {
                Loggers.of("io.paxos.PaxosNode")
                        .warn("{}: cannot record the store's volume: {}", configuration.node(), messageOf(failed));
            }
        }
    }

    private static void checkMembers(CheckedConfiguration configuration, DurableState recovered) {
        MemberChecks checks = MemberChecks.of(configuration);
        Founding founding = recovered.founding();
        String obstacle = checks.firstStartObstacle(configuration.settings().startMode());
        if (obstacle != null && founding == null) {
            throw firstStartFailure(obstacle, configuration.settings().joining());
        }
        if (recovered.history() != null
                || (founding != null && configuration.joinsAutomatically())
                || (founding != null && configuration.settings().joining())) {
            return;
        }
        for (String mistake : checks.mistakes(founding == null ? null : founding.membership())) {
            Loggers.of("io.paxos.PaxosNode").warn("{}: {}", configuration.node(), mistake);
        }
    }

    /** Returns the exception for an obstacle to a member's first start. */
    public static IllegalArgumentException firstStartFailure(String obstacle, boolean join) {
        return join
                ? new InvalidSettingException(obstacle, null, "join")
                : new InvalidSettingException(obstacle, null, "node", "join");
    }

    private static StartedLog assemble(
            CheckedConfiguration configuration,
            Storage storage,
            Journal journal,
            FreeSpace freeSpace,
            NodeEnvironment environment,
            ThreadSource threads,
            InitialState initial) {
        try {
            var machine = StateMachineAdapter.of(configuration.stateMachine(), configuration.directory());
            machine.use(initial);
            var rules = new GroupRules(machine, configuration.cluster(), ExchangeLimits.STANDARD);
            var runtime = new NodeRuntime(new NodeComponents(
                    configuration.settings(),
                    journal,
                    storage,
                    configuration.transport(),
                    machine,
                    rules,
                    configuration.completionExecutor(),
                    new ListenerAdapter(configuration.listener(), configuration.transport()),
                    freeSpace,
                    environment,
                    threads,
                    threads.equals(ThreadSource.OWN) ? configuration.upkeepFiles() : null));
            machine.reportTo(runtime.tasks());
            if (environment.isAlone()) {
                machine.watchHeap(Runtime.getRuntime().maxMemory());
            }
            rules.exchange().setClock(RelayThread::nowMillis);
            runtime.runAtEnd(rules.ranges()::releaseFork);
            return new StartedLog(runtime, rules);
        } catch (AgreedReleaseException unfit) {
            String reason = String.valueOf(unfit.getMessage());
            throw new NodeStartException(reason, new UnusableStateException(new IOException(reason, unfit)));
        } catch (DivergenceMarker.MarkedStoreException refused) {
            throw new NodeStartException("directory " + refused.getMessage(), null, "directory");
        } catch (IOException failed) {
            throw new NodeStartException(
                    "the state cannot be restored from directory " + configuration.directory() + ": "
                            + messageOf(failed),
                    new UnusableStateException(failed));
        }
    }

    /** Only logs a failure to close, so that it does not hide why the start failed. */
    private static void closeQuietly(Journal journal) {
        try {
            journal.close();
        } catch (IOException closeFailure) {
            Loggers.of("io.paxos.PaxosNode").warn("the journal cannot be closed", closeFailure);
        }
    }

    private static Journal openJournal(
            CheckedConfiguration configuration, Storage storage, HostPlatform.JournalOpener opener) {
        Path directory = configuration.directory();

        try {
            StorageIo.zeros(0); // If direct memory is short, the start fails, and not the first write.
            boolean formatted = SegmentedJournal.isFormatted(storage);
            boolean hasStore = DirectoryProbes.hasStore(directory);
            if (hasStore && !(configuration.stateMachine() instanceof DiskStateMachine)) {
                throw new NodeStartException(
                        "directory " + directory + " holds a store, but the state machine is in"
                                + " memory; use a DiskStateMachine, or move the store away",
                        null,
                        "directory");
            }
            if (!formatted) {
                requireNoStore(directory);
            } else if (!hasStore) {
                StoreVolume.requireMounted(directory, configuration.mayFormat());
            }
            Journal journal =
                    opener.open(new NodeStart(storage, configuration.cluster(), configuration.node()), hasStore);
            for (JournalDamage each : journal.damage()) {
                Loggers.of("io.paxos.PaxosNode").warn("damage in {}: {}", directory, each);
            }
            return journal;
        } catch (IOException failed) {
            throw new NodeStartException(
                    "directory " + directory + " cannot be opened: " + messageOf(failed), failed, "directory");
        } catch (OutOfMemoryError shortage) {
            throw new NodeStartException("the JVM lacks memory for the log: " + shortage.getMessage(), shortage);
        }
    }

    private static void checkRole(CheckedConfiguration configuration, DurableState recovered) {
        if (recovered.self().isWitness() != configuration.isWitness()) {
            throw new NodeStartException(
                    "directory " + configuration.directory() + " belongs to a "
                            + (configuration.isWitness() ? "full member" : "witness")
                            + "; a change of role needs a new directory, and member replace",
                    null,
                    "directory");
        }
    }

    private static void prepare(NodeStart start, CheckedConfiguration configuration) throws IOException {
        NodeStart.Intent intent = intentOf(configuration, SegmentedJournal.isFormatted(start.directory()));
        NodeStart.Preparation result;
        try {
            result = start.prepare(
                    intent,
                    configuration.isWitness()
                            ? Incarnation.ofWitness(new SecureRandom().nextInt())
                            : freshIncarnation());
        } catch (IOException failed) {
            if (intent == NodeStart.Intent.FOUND) {
                throw formatFailure(configuration.directory(), failed);
            }
            throw failed;
        }
        if (result == NodeStart.Preparation.FORMATTED) {
            logFormatted(start.directory(), start.cluster(), start.node());
        } else if (result == NodeStart.Preparation.LACKS_LOG) {
            throw new NodeStartException(
                    "directory " + configuration.directory() + " holds no log of a node. If it"
                            + " ran before, mount its disk. With autoJoin(true) on all members, an empty node founds a"
                            + " cluster or joins one by itself. Otherwise, only if the cluster is new,"
                            + " call formatIfEmpty(true) on the builder. "
                            + JOIN_ADVICE
                            + ". Do the same if its disk is lost",
                    null,
                    "autoJoin",
                    "directory",
                    "formatIfEmpty",
                    "join");
        }
    }

    private static NodeStart.Intent intentOf(CheckedConfiguration configuration, boolean isFormatted) {
        if (!configuration.settings().joining()) {
            return configuration.mayFormat() ? NodeStart.Intent.FOUND : NodeStart.Intent.RESTART;
        }
        StartMode mode = configuration.settings().startMode();
        if (isFormatted && MemberChecks.of(configuration).firstStartObstacle(mode) != null) {
            return NodeStart.Intent.RESTART; // A start that checkMembers may refuse must leave the vote untouched.
        }
        return NodeStart.Intent.JOIN;
    }

    private static NodeStartException formatFailure(Path directory, IOException failed) {
        return new NodeStartException(
                "directory " + directory + " cannot be formatted: " + messageOf(failed), failed, "directory");
    }

    /** The store may be on another disk than the log. Formatting would then hide that the log's disk is missing. */
    private static void requireNoStore(Path directory) throws IOException {
        if (DirectoryProbes.hasStore(directory)) {
            throw new NodeStartException(
                    "directory " + directory + " holds a store, but no log; mount the log's disk,"
                            + " or move the store away",
                    null,
                    "directory");
        }
    }

    private static void logFormatted(Storage storage, ClusterId cluster, NodeId node) {
        Loggers.of("io.paxos.PaxosNode").info("{}: formatted {} for cluster {}", node, storage, cluster);
    }

    private static Incarnation freshIncarnation() {
        SecureRandom random = new SecureRandom();
        long bits = random.nextLong();
        while (bits == 0 || new Incarnation(bits).isWitness()) {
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
