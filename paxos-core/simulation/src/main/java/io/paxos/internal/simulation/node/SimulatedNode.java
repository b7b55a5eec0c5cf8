// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.node;

import io.paxos.internal.base.admission.AgreedReleaseException;
import io.paxos.internal.base.admission.ReleaseMemory;
import io.paxos.internal.journal.Journal;
import io.paxos.internal.journal.SegmentedJournal;
import io.paxos.internal.message.MessageFrame;
import io.paxos.internal.model.FoundingPlan;
import io.paxos.internal.model.Membership;
import io.paxos.internal.node.driver.command.NodeOutcomes;
import io.paxos.internal.node.driver.command.SubmittedCommand;
import io.paxos.internal.node.time.NodeTime;
import io.paxos.internal.node.work.NodeEnvironment;
import io.paxos.internal.node.work.NodeStart;
import io.paxos.internal.node.work.NodeTicks;
import io.paxos.internal.protocol.StartMode;
import io.paxos.internal.simulation.FaultClass;
import io.paxos.internal.simulation.fault.LossBudget;
import io.paxos.internal.simulation.host.SimulatedHost;
import io.paxos.internal.simulation.trace.TraceEvent;
import io.paxos.internal.simulation.trace.TraceEvent.Loss;
import io.paxos.internal.simulation.world.SharedHardware;
import io.paxos.internal.simulation.world.SimulatedClock;
import io.paxos.internal.simulation.world.SimulatedCluster;
import io.paxos.internal.simulation.world.SimulatedDisk;
import io.paxos.internal.simulation.world.WallClocks;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.transport.Introduction;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One machine. Its directory and clock outlive its processes, which run one at a time.
 * <pre>
 *   down ── start, recovery succeeds ──▶ up ── kill, power loss, close or failure ──▶ down
 *     └──── recovery fails: stays down    └── pause: stays up, but does no work
 * </pre>
 */
public final class SimulatedNode {

    /** The highest slot that any process of this node has applied. */
    long highestApplied;

    private static final long START_MICROS_MIN = 500;
    private static final long START_MICROS_MAX = 10_000;

    /** About the number of disk calls in which a start installs a snapshot into a store. */
    private static final int STORE_START_CALLS_MAX = 24;

    private final NodeId id;
    private Incarnation incarnation;
    private SimulatedDisk disk;
    private SimulatedClock clock;
    private final SimulatedCluster cluster;
    private final SplittableRandom random;

    /** The random generator that decides how much of a snapshot task completes before a crash. */
    final SplittableRandom crashRandom;

    private @Nullable SimulatedProcess process;
    private long pausedUntilMicros;
    private long starts;
    private boolean lostPermanently;
    private boolean damaged;
    private @Nullable IOException refusal;
    private @Nullable CrashPoint crashPoint;
    private boolean voted;
    private long knownChosenDurably;
    private long knownChosenAtStart;
    private boolean joining;
    private boolean joined;
    private List<NodeId> configuredVoters = List.of();
    private boolean formattedByMistake;

    /** Stands for the file in which a node without a host stores the releases of the members. */
    private List<ReleaseMemory.Seen> storedReleases = List.of();

    private boolean wantsStore;
    private boolean hasStore;

    /** The nodes that a replica of a host asks. Null for any other node. */
    private @Nullable FoundingPlan contacts;

    private @Nullable SimulatedHost host;
    private @Nullable SharedHardware hardware;
    private Consumer<Boolean> endListener = powerLost -> {};
    private @Nullable Introduction lastIntroduction;

    public SimulatedNode(NodeId id, SimulatedCluster cluster, SimulatedClock clock, SplittableRandom random) {
        this.id = id;
        this.cluster = cluster;
        this.clock = clock;
        this.random = random;
        this.crashRandom = cluster.scheduler().independentRandom("crashes of " + id);
        this.incarnation = drawIncarnation();
        this.disk = new SimulatedDisk("disk of " + id, random.split());
    }

    private Incarnation drawIncarnation() {
        long bits = random.nextLong(1, Long.MAX_VALUE);
        return isWitness() ? Incarnation.ofWitness((int) bits) : new Incarnation(bits);
    }

    public boolean isWitness() {
        return isReplica() ? host != null && host.isWitness() : cluster.config().isWitness(id);
    }

    public NodeId id() {
        return id;
    }

    public int index() {
        return id.number() - 1;
    }

    public MemberId member() {
        return new MemberId(id, incarnation);
    }

    /** Returns whether the latest membership contains this node's id, even if the node's disk was replaced since. */
    public boolean isMember() {
        Membership current = cluster.history().current();
        return current.isLearner(id) || LossBudget.listsAsVoter(current, id);
    }

    public boolean isLiveMember() {
        return !lostPermanently && isMember();
    }

    /**
     * Returns whether clients can expect answers from this node. Once the members can change, the node must also have
     * joined. A node that is removed before it joins never learns of its removal.
     */
    public boolean mustServeClients() {
        return isLiveMember() && !isWitness() && (joined || !cluster.history().allowsChanges());
    }

    StartMode startMode() {
        return StartMode.of(joining, joinsAutomatically());
    }

    private boolean joinsAutomatically() {
        return cluster.config().has(FaultClass.AUTO_JOIN);
    }

    /** Returns whether the directory was formatted to join a running cluster. */
    public boolean isJoining() {
        return joining;
    }

    /**
     * Returns the members that the node is configured with at its next start. A node that joins a running cluster gets
     * the latest members, and any other node the initial ones.
     */
    public FoundingPlan plan() {
        if (contacts != null) {
            return contacts;
        }
        return joining ? FoundingPlan.of(cluster.history().current()) : cluster.plan();
    }

    /**
     * Restarts a node that has not joined yet, if its configured voters are outdated. Otherwise the node might send its
     * requests to join only to former voters.
     */
    public void restartIfPlanOutdated() {
        List<NodeId> voters = FoundingPlan.of(cluster.history().current()).voters();
        if (joined || voters.equals(configuredVoters)) {
            return;
        }
        if (joining) {
            crash(false);
            start();
        } else if (isFoundingLearner()) {
            reinstall();
        }
    }

    /** Records that the node has joined the cluster, and has stored that fact durably. */
    void recordJoin() {
        joined = true;
    }

    /** Returns whether the node's current or last process keeps its state in a store. */
    public boolean hasStore() {
        return hasStore;
    }

    /** Restarts the node with a store. */
    public void migrateToStore() {
        wantsStore = true;
        if (!isWitness() && !hasStore && process != null) {
            close();
            start();
        }
    }

    /** Returns whether the node is a learner in the cluster's initial membership. */
    boolean isFoundingLearner() {
        return cluster.plan().isLearner(id);
    }

    public SimulatedDisk disk() {
        return disk;
    }

    public SimulatedClock clock() {
        return clock;
    }

    public SplittableRandom random() {
        return random;
    }

    /** Schedules one power loss at the given point, followed by a restart. */
    void crashAt(CrashPoint point) {
        crashPoint = point;
    }

    Optional<CrashPoint> crashPoint() {
        return Optional.ofNullable(crashPoint);
    }

    /**
     * Ends a step of snapshot work. If the {@link CrashPoint} selects that step, crashes and restarts the node and
     * returns true.
     */
    boolean endStepAndMaybeCrash() {
        boolean mustCrash = crashPoint != null && crashPoint.endStep(disk);
        if (mustCrash) {
            crash(true);
            start();
        }
        return mustCrash;
    }

    public boolean isUp() {
        return process != null;
    }

    public boolean isLeading() {
        return process != null && process.isLeading();
    }

    /** Returns the last applied slot, or 0 if the node is down. */
    public long appliedSlot() {
        return process == null ? 0 : process.appliedSlot();
    }

    public boolean isLostPermanently() {
        return lostPermanently;
    }

    public @Nullable SimulatedProcess process() {
        return process;
    }

    public long pausedUntilMicros() {
        return (host == null ? this : host.placementNode()).pausedUntilMicros;
    }

    public void setDiskSlow(boolean slow) {
        disk.volume().setSlow(slow);
    }

    /** Marks the node's directory as corrupted. */
    public void markDamaged() {
        damaged = true;
    }

    public void recordDiskFault(TraceEvent.Harm harm, String detail) {
        cluster.record(new TraceEvent.DiskFault(cluster.nowMicros(), id, harm, detail));
    }

    public boolean isDamaged() {
        return damaged;
    }

    /** Returns whether an injected fault would explain a stop of this node. */
    boolean hasCauseToStop() {
        boolean awaitsSlowForce = disk.volume().awaitsSlowForce(cluster.nowMicros());
        return disk.hasFailed() || disk.volume().isSlow() || awaitsSlowForce || damaged || formattedByMistake;
    }

    /** Draws the duration of the next force (fsync). */
    public long forceMicros() {
        if (hardware != null) {
            return hardware.forceMicros();
        }
        long micros = cluster.conditions().forceMicros(random);
        micros += disk.volume().isSlow() ? random.nextLong(cluster.config().slowForceMicrosMax()) : 0;
        return host == null ? micros : disk.volume().queueForce(cluster.nowMicros(), micros);
    }

    // ---- lifecycle -----------------------------------------------------------------------------------------

    /** Formats the directory, as an operator does once. */
    public void format() {
        joining = isSpare();
        format(joining);
    }

    private boolean isSpare() {
        return !isFoundingLearner() && !cluster.plan().voters().contains(id);
    }

    private void format(boolean voteless) {
        try {
            nodeStart().prepare(voteless ? NodeStart.Intent.JOIN : NodeStart.Intent.FOUND, incarnation);
        } catch (IOException failed) {
            throw new IllegalStateException("a new disk cannot be formatted: " + failed, failed);
        }
    }

    /** Starts the process after a short delay, unless it is running or the node is lost. */
    public void start() {
        if (isReplica()) {
            return;
        }
        starts++;
        long thisStart = starts;
        cluster.scheduler().after(random.nextLong(START_MICROS_MIN, START_MICROS_MAX), () -> {
            if (process == null && !lostPermanently && starts == thisStart) {
                startNow();
            }
        });
    }

    /** Attempts a start at once, even for a lost node. */
    public void tryToStart() {
        if (process == null && !isReplica()) {
            startNow();
        }
    }

    /** Makes this node a replica without a directory. Only its host formats and starts it. */
    public void becomeReplica() {
        contacts = cluster.plan();
        joining = true;
    }

    /** Gives the node the clock and the disk of a host. */
    public void runOn(SimulatedHost machine) {
        host = machine;
        clock = machine.placementNode().clock;
    }

    public void runOn(SharedHardware machine) {
        hardware = machine;
    }

    /** Returns the machine whose queues delay this node, or null if its delays are random. */
    @Nullable
    SharedHardware hardware() {
        return hardware;
    }

    public boolean isReplica() {
        return contacts != null;
    }

    /** Starts a replica on a directory of its host. Returns the process, or null if the start was refused. */
    public @Nullable SimulatedProcess startReplica(
            SimulatedDisk directory, Incarnation identity, FoundingPlan nodesToAsk, ProcessParts parts) {
        if (!identity.equals(incarnation)) {
            forgetDirectory();
        }
        disk = directory;
        incarnation = identity;
        contacts = nodesToAsk;
        return startNow(parts);
    }

    /** The host has deleted or lost the replica's directory. */
    public void forgetDirectory() {
        disk = new SimulatedDisk("no disk of " + id, random.split());
        incarnation = drawIncarnation();
        refusal = null;
        damaged = false;
        joined = false;
        lostPermanently = false;
        knownChosenDurably = 0;
    }

    /** Sets what runs after each end of a process. It receives whether the power failed. */
    public void setEndListener(Consumer<Boolean> listener) {
        endListener = listener;
    }

    /** Like {@link #setEndListener}, but keeps the present listener. */
    public void addEndListener(Consumer<Boolean> listener) {
        endListener = endListener.andThen(listener);
    }

    /** Returns the identity of the running or the last process, or null before the first start. */
    public @Nullable Introduction lastIntroduction() {
        return lastIntroduction;
    }

    void onIntroduced(Introduction self) {
        lastIntroduction = self;
    }

    /** Passes a report of this node's transport to its process, if one runs. */
    public void onPeerEnded(Introduction peer) {
        if (host != null) {
            host.onPeerEnded(peer);
        } else if (process != null) {
            process.enqueue(driver -> driver.onPeerEnded(peer));
        }
    }

    /**
     * Replaces the disk with an empty one, which gets a new {@link Incarnation} (directory identity). The node must not
     * vote afterwards, because it has forgotten its promises.
     *
     * @param byMistake whether a voter is formatted like a new node; its peers then refuse it until {@link #rejoin} is
     *     called
     */
    public void wipe(boolean byMistake) {
        if (isReplica()) {
            disk.wipe();
            storedReleases = List.of();
            forgetDirectory();
            return;
        }
        joining = isSpare() || (cluster.history().allowsChanges() && !joinsAutomatically());
        formattedByMistake = byMistake && !isFoundingLearner() && !joining && !joinsAutomatically();
        damaged = false;
        joined = false;
        knownChosenDurably = 0;
        disk.forgetFailures();
        disk.limitCapacity(Long.MAX_VALUE);
        disk.wipe();
        incarnation = drawIncarnation();
        format(joining || !(byMistake || isFoundingLearner() || joinsAutomatically()));
    }

    /** Cuts the power, and sets the disk aside. The result cuts the power again, and mounts that disk. */
    public Runnable setDiskAside() {
        crash(true);
        disk.powerLoss();
        SortedMap<String, byte[]> files = disk.copy();
        Incarnation original = incarnation;
        long knownChosen = knownChosenDurably;
        return () -> {
            crash(true);
            recordDiskFault(TraceEvent.Harm.ROLLED_BACK, "the original disk returns");
            disk.rollBack(files);
            incarnation = original;
            knownChosenDurably = knownChosen;
            damaged = false;
            formattedByMistake = false;
        };
    }

    /** Replaces the machine by one with an empty directory, and starts it. */
    public void reinstall() {
        crash(true);
        recordDiskFault(TraceEvent.Harm.WIPED, "reinstalled");
        lostPermanently = false;
        wipe(false);
        tryToStart();
    }

    /** If {@link #wipe} formatted this voter like a new node by mistake, restarts it as a non-voter. */
    public void rejoin() {
        if (joinsAutomatically() && hasLostItsVote() && !joined && !lostPermanently) {
            reinstall(); // Replayed greetings of the first start may have made this node begin a second founding.
        }
        if (!formattedByMistake || lostPermanently) {
            return;
        }
        crash(false);
        formattedByMistake = false;
        try {
            NodeStart start = nodeStart();
            if (start.prepare(NodeStart.Intent.JOIN, incarnation) == NodeStart.Preparation.HAD_LOG) {
                // This fails for a founding voter, whose vote a join keeps.
                SegmentedJournal.renounceVote(start.directory(), start.cluster(), start.node());
            }
        } catch (IOException refused) {
            // Either the disk failed, or delayed bootstrap messages made this node create a second cluster.
            wipe(false);
        }
        tryToStart();
    }

    /** Returns whether this voter lost its directory. */
    public boolean hasLostItsVote() {
        Membership current = cluster.history().current();
        return LossBudget.listsAsVoter(current, id) && !current.isVoter(member());
    }

    /** Returns whether the node has ever written a vote durably. */
    public boolean hasVoted() {
        return voted;
    }

    void recordVote() {
        voted = true;
    }

    /** Returns the highest commit index that the node has written durably. */
    public long knownChosenDurably() {
        return knownChosenDurably;
    }

    /** Returns the commit index of the last recovery. That forces the records whose force had failed. */
    public long knownChosenAtStart() {
        return knownChosenAtStart;
    }

    void recordKnownChosen(long slot) {
        knownChosenDurably = Math.max(knownChosenDurably, slot);
    }

    /** Returns the parts of a process that shares nothing. */
    public ProcessParts ownParts() {
        WallClocks clocks = cluster.wallClocks();
        NodeTicks ticks =
                cluster.config().has(FaultClass.LATE_TIMERS) ? NodeTicks.ALL_WITH_BRIEF_ITERATIONS : NodeTicks.ALL;
        NodeEnvironment environment = NodeEnvironment.alone(id, ticks);
        ReleaseMemory releases = environment.releases();
        releases.restore(storedReleases, () -> storedReleases = releases.all());
        return new ProcessParts(
                environment.with(clocks == null ? NodeTime.off() : NodeTime.alone(clocks.newClock(this))),
                null,
                (start, withStore) -> start.open(cluster.journalOptions(), withStore),
                null);
    }

    private void startNow() {
        pausedUntilMicros = 0;
        if (host == null) {
            startNow(ownParts());
        } else {
            host.startProcess();
        }
    }

    /** Returns the process, or null if the start was refused. */
    public @Nullable SimulatedProcess startNow(ProcessParts parts) {
        refusal = null;
        try {
            Journal journal = openJournal(parts);
            cluster.record(new TraceEvent.Started(cluster.nowMicros(), journal.recovered()));
            joined = journal.recovered().activated();
            knownChosenAtStart = journal.recovered().knownChosen();
            configuredVoters = plan().voters();
            hasStore = wantsStore && !isWitness();
            SimulatedProcess started = new SimulatedProcess(this, cluster, journal, parts);
            process = started;
            started.begin();
        } catch (AgreedReleaseException old) {
            disk.kill();
            cluster.record(new TraceEvent.Stopped(cluster.nowMicros(), id, old.toString(), true));
            cluster.upgrades().onTooOld(this);
        } catch (IOException refused) {
            refusal = refused;
            disk.kill();
            if (isReplica() && disk.hasFailed()) { // The trace of group 0 has the faults of the whole disk.
                recordDiskFault(TraceEvent.Harm.WRITE_FAILS, "at a start");
            }
            cluster.record(new TraceEvent.StartRefused(cluster.nowMicros(), id, String.valueOf(refused.getMessage())));
        }
        return process;
    }

    /** Returns why the last start on this directory was refused, or null. */
    public @Nullable IOException refusal() {
        return refusal;
    }

    private NodeStart nodeStart() {
        return new NodeStart(disk, cluster.name(), id);
    }

    private Journal openJournal(ProcessParts parts) throws IOException {
        return parts.journal().open(nodeStart(), disk.stores().hasStore());
    }

    /** Runs journal recovery, and cuts the power at its n-th call that changes the disk. */
    public void crashDuringStart(int callNumber) {
        disk.losePowerAtCall(callNumber);
        try (Journal journal = openJournal(ownParts())) {
            if (hasStore) {
                disk.losePowerAtCall(1 + crashRandom.nextInt(STORE_START_CALLS_MAX));
                SimulatedProcess.openStoreOnly(this, cluster, journal);
            }
        } catch (IOException | AgreedReleaseException interrupted) {
            // The power cut scheduled above interrupted the recovery, as intended, or a rollback did.
        }
        disk.powerLoss();
        cluster.record(new TraceEvent.Crashed(cluster.nowMicros(), id, true));
    }

    /** Kills the process, and interrupts an append in progress. */
    public void crash(boolean powerLost) {
        SimulatedProcess dying = process;
        if (dying == null) {
            return;
        }
        process = null;
        dying.die();
        if (powerLost) {
            disk.powerLoss();
        } else {
            disk.kill();
        }
        cluster.record(new TraceEvent.Crashed(cluster.nowMicros(), id, powerLost));
        endListener.accept(powerLost);
    }

    /** Shuts the process down gracefully. */
    public void close() {
        SimulatedProcess closing = process;
        if (closing != null) {
            process = null;
            closing.close();
            disk.kill();
            cluster.record(new TraceEvent.Stopped(cluster.nowMicros(), id, "closed", true));
            endListener.accept(false);
        }
    }

    /** Like {@link #close}, but first lets the process take itself out of the next skips, as a real one does. */
    public void leaveAndClose(Runnable listener) {
        SimulatedProcess leaving = process;
        Runnable close = () -> {
            if (process == leaving && leaving != null) {
                close();
                listener.run();
            }
        };
        if (leaving != null) {
            leaving.enqueue(driver ->
                    driver.attendance().leave(() -> cluster.scheduler().after(1, close)));
            cluster.scheduler().after(1_000 * cluster.config().electionTimeoutMaxMillis(), close);
        }
    }

    /** Records that the process stopped itself, and whether an injected fault explains the stop. */
    void onProcessStopped(SimulatedProcess stopping, String reason, boolean explainedByFault) {
        if (process == stopping) {
            process = null;
            disk.kill();
            cluster.record(new TraceEvent.Stopped(cluster.nowMicros(), id, reason, explainedByFault));
            endListener.accept(false);
        }
    }

    public void pause(long micros) {
        pausedUntilMicros = cluster.nowMicros() + micros;
        cluster.record(new TraceEvent.Paused(cluster.nowMicros(), id, pausedUntilMicros));
    }

    public void resume() {
        pausedUntilMicros = 0;
        SimulatedProcess paused = process;
        if (paused != null) {
            paused.resume();
        }
    }

    /** Removes the node from the run, until an operator {@linkplain #reinstall reinstalls} it. */
    public void losePermanently() {
        lostPermanently = true;
        cluster.record(new TraceEvent.LostForGood(cluster.nowMicros(), id));
    }

    // ---- input from peers and clients ----------------------------------------------------------------------

    /** Delivers a frame. Returns the reason if it is dropped, or null. */
    public @Nullable Loss receive(MessageFrame frame, int bytes) {
        SimulatedProcess running = process;
        if (host != null) {
            host.onArrival(frame);
            return running == null ? Loss.RECEIVER_DOWN : null;
        }
        return running == null ? Loss.RECEIVER_DOWN : running.receive(frame, bytes);
    }

    /** Submits a command. Returns false if the node is down. */
    public boolean submit(byte[] payload, long timeoutMillis, SubmittedCommand.Completion completion) {
        SimulatedProcess running = process;
        if (running == null) {
            return false;
        }
        if (!running.submit(payload, timeoutMillis, completion)) {
            completion.complete(NodeOutcomes.OVERLOADED);
        }
        return true;
    }
}
