// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.world;

import io.paxos.internal.group.exchange.ExchangeLimits;
import io.paxos.internal.model.VoterSet;
import io.paxos.internal.node.driver.DriverOptions;
import io.paxos.internal.node.driver.member.PreferredLeaders;
import io.paxos.internal.node.driver.read.LogRetention;
import io.paxos.internal.node.driver.state.SnapshotOptions;
import io.paxos.internal.protocol.LeaseTerms;
import io.paxos.internal.protocol.ProtocolLimits;
import io.paxos.internal.protocol.Timing;
import io.paxos.internal.simulation.FaultClass;
import io.paxos.internal.simulation.FaultPlan;
import io.paxos.internal.simulation.SimulationOptions;
import io.paxos.internal.simulation.fault.FaultDraws;
import io.paxos.internal.simulation.host.HostCluster;
import io.paxos.internal.simulation.trace.TraceEvent;
import io.paxos.model.NodeId;
import io.paxos.model.QuorumSystem;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * The configuration of one run, picked at random from its seed. Every such configuration is valid for a real
 * application too.
 */
public final class RunConfig {
    /** Short enough for copies of stores to expire during a run. */
    private static final long COPY_KEPT_MILLIS = 2_000;

    private static final long DRIFT_PARTS_PER_MILLION_MAX = 50_000;
    private static final long OUT_OF_BOUND_PARTS_PER_MILLION = 700_000;
    /** Only some runs end with a restart of all nodes, because it takes a third of the run's time. */
    private static final int FULL_RESTART_ONE_IN = 4;

    private static final long STALL_MILLIS = 5_000;
    private static final long TINY_WITNESS_BYTES = 1_000;

    /**
     * Exceeds what the cluster itself writes between two polls of a witness. Otherwise the retries of transactions, or
     * the slots that a slow leader fills for a membership change, would keep the witness full.
     */
    private static final long TINY_WITNESS_BUSY_BYTES = 48_000;

    private static final int LEARNERS_MAX = 2;
    private static final int SPARE_NODES_MAX = 3;
    private static final int FRAME_OVERHEAD_BYTES = 64 << 10;

    private final SimulationOptions options;
    private final Set<FaultClass> faults;

    /** The number of voters. They have the lowest node ids. */
    public final int voterCount;

    /** The number of learners. Their ids follow those of the voters. */
    public final int learners;

    /** The number of nodes that wait to be added. Their ids follow those of the learners. */
    public final int spareNodes;

    public final QuorumSystem quorums;
    private final int alpha;
    private final DriverOptions driverOptions;
    public final int segmentBytesMax;
    final boolean encodesFrames;
    private final long[] drifts;
    private final long[] clockOrigins;
    public final int submittedCommandsMax;
    public final long submittedBytesMax;
    public final long inboxBytesMax;
    private final long iterationMicros;
    public final int clients;

    /** Whether clients submit operations without waiting for earlier outcomes. */
    public final boolean openLoop;

    private final boolean restartsAllNodes;

    /** Whether every second client is remote and has its own session. */
    public final boolean hasRemoteClients;

    /** The number of clients that only query. */
    public final int readers;

    private final LeaseTerms leases;
    private final NodeId witness;

    /** The limit of a tiny witness, or 0. */
    private final long tinyWitnessBytes;

    private final PreferredLeaders preferredLeaders;
    final Function<SimulatedCluster, Upgrades> upgrades;

    /** See {@link RunOverrides#isRecorded}. */
    public final boolean isRecorded;

    private LogRetention retention;
    public final ExchangeLimits exchangeLimits;

    /** @param separateRandom decides snapshot faults and membership changes, without affecting the other choices */
    public RunConfig(
            SimulationOptions options,
            SplittableRandom random,
            SplittableRandom separateRandom,
            RunOverrides overrides) {
        this.upgrades = overrides.upgrades();
        this.isRecorded = overrides.isRecorded();
        boolean defaults = overrides.nodeDefaults();
        this.options = options;
        FaultPlan plan = options.faults();
        FaultDraws draws = new FaultDraws(plan.possible(), plan.certain());
        this.faults = draws.draw(random, separateRandom);
        this.voterCount = random.nextInt(options.nodesMin(), options.nodesMax() + 1);
        this.quorums =
                Objects.requireNonNullElse(overrides.quorums(), quorums(random, voterCount, options.flexibleQuorums()));
        boolean changesMembers = faults.contains(FaultClass.MEMBERSHIP);
        // A membership change takes effect only after alpha further slots, which take time to simulate. So runs with
        // such changes use the default alpha less often than other runs.
        boolean changesAtDefaultAlpha = changesMembers && separateRandom.nextInt(8) == 0;
        int drawnAlpha = defaults ? 1_024 : pick(random, 1, 2, 8, 64, changesMembers ? 4 : 1_024);
        this.alpha = changesAtDefaultAlpha ? 1_024 : drawnAlpha;
        Timing timing = scaledTiming(options, overrides.exactTiming() ? 2 : pick(random, 1, 2, 4));
        // With the largest alpha, each change adds 1,024 slots. The slowest ways to catch up would then exceed the time
        // limit of ProgressAfterFaults.
        boolean hasLongLog = changesMembers && alpha == 1_024;
        // A skip waits until those slots are chosen. With few slots in flight, that would exceed the limit too.
        int inFlightSlotsMin = hasLongLog && overrides.hasUpgrades() && !overrides.isRecorded() ? 16 : 1;
        DriverOptions baseOptions = defaults
                ? DriverOptions.of(timing, ProtocolLimits.DEFAULT, 16 << 20, 64 << 20, STALL_MILLIS)
                : drawDriverOptions(random, timing, alpha, hasLongLog, inFlightSlotsMin);
        // The clients of a run with splits never pause. A fetch then needs a source that retains its snapshot.
        this.driverOptions = faults.contains(FaultClass.SNAPSHOTS)
                ? baseOptions.with(drawSnapshots(random, hasLongLog, overrides.splits()))
                : baseOptions;
        this.segmentBytesMax = defaults ? 1 << 20 : pick(random, 8 << 10, 16 << 10, 64 << 20);
        this.encodesFrames = random.nextInt(100) < options.encodedFramesPercent();
        this.drifts = new long[voterCount + LEARNERS_MAX + SPARE_NODES_MAX];
        this.clockOrigins = new long[voterCount + LEARNERS_MAX + SPARE_NODES_MAX];
        for (int i = 0; i < voterCount; i++) {
            drawClock(i, random);
        }
        this.submittedCommandsMax = defaults ? 16_384 : pick(random, 4, 64, 16_384);
        ProtocolLimits limits = driverOptions.limits();
        this.submittedBytesMax = Math.max(limits.batchBytesMax(), pick(random, 1 << 10, 1 << 20));
        this.inboxBytesMax = Math.max(limits.pageBytesMax(), pick(random, 16 << 10, 64 << 20));
        this.iterationMicros = defaults ? 10 : pick(random, 10, 50, 500);
        this.clients = random.nextInt(1, 13);
        this.openLoop = random.nextInt(4) == 0;
        this.restartsAllNodes = random.nextInt(FULL_RESTART_ONE_IN) == 0;
        this.hasRemoteClients = random.nextBoolean();
        // Do not reorder the calls of the random generator. Tests rely on the runs that specific seeds produce.
        this.learners = !defaults && random.nextBoolean() ? random.nextInt(1, LEARNERS_MAX + 1) : 0;
        for (int i = voterCount; i < voterCount + learners; i++) {
            drawClock(i, random);
        }
        this.spareNodes = changesMembers && !defaults ? separateRandom.nextInt(1, SPARE_NODES_MAX + 1) : 0;
        for (int i = 0; i < spareNodes; i++) {
            drawClock(voterCount + learners + i, separateRandom);
        }
        boolean needsLeases = options.faults().certain().contains(FaultClass.LOCAL_READERS);
        this.readers = Math.max(needsLeases ? 1 : 0, defaults || random.nextInt(3) == 0 ? 0 : random.nextInt(1, 4));
        boolean wantsLeases = (random.nextBoolean() && readers > 0) || needsLeases;
        faults.removeIf(fault -> needsLeases && fault == FaultClass.CLOCK_JUMPS);
        boolean outOfBound = faults.contains(FaultClass.CLOCKS_OUT_OF_BOUND);
        // Leases are safe only if clock drift is bounded, so runs with clock jumps do not use them. CLOCKS_OUT_OF_BOUND
        // enables leases regardless, because its purpose is to break them.
        LeaseTerms terms = outOfBound || (wantsLeases && !faults.contains(FaultClass.CLOCK_JUMPS))
                ? LeaseTerms.of(driverOptions.timing().electionTimeoutMinMillis(), (int) DRIFT_PARTS_PER_MILLION_MAX)
                : LeaseTerms.OFF;
        if (outOfBound) {
            for (int i = 0; i < voterCount; i++) {
                drifts[i] = random.nextLong(-OUT_OF_BOUND_PARTS_PER_MILLION, OUT_OF_BOUND_PARTS_PER_MILLION + 1);
            }
        }
        faults.addAll(draws.drawRunKinds(separateRandom, changesMembers));
        this.preferredLeaders =
                has(FaultClass.PREFERRED_LEADERS) ? drawPreferredLeaders(separateRandom) : PreferredLeaders.NONE;
        this.retention = has(FaultClass.LOG_READERS) ? drawRetention(separateRandom) : LogRetention.DEFAULT;
        if (has(FaultClass.SNAPSHOTS)
                && !retention.isLogTheState()
                && draws.isOn(FaultClass.STORES_ON_DISK, separateRandom.nextInt(4) == 0)) {
            faults.add(FaultClass.STORES_ON_DISK);
        }
        this.leases = withLocalReaders(terms, draws, separateRandom);
        VoterSet alone = VoterSet.EMPTY.with(0);
        boolean allowsWitness = voterCount >= 3
                && !quorums.isPhase1Quorum(alone.size(), voterCount)
                && !quorums.isPhase2Quorum(alone.size(), voterCount);
        if (draws.isOn(FaultClass.WITNESS, separateRandom.nextInt(8) == 0) && (overrides.hosts() || allowsWitness)) {
            faults.add(FaultClass.WITNESS);
        }
        this.witness = has(FaultClass.WITNESS) && !overrides.hosts() ? new NodeId(voterCount) : NodeId.NONE;
        long tinyBytes = overrides.hosts() || hasLongLog ? TINY_WITNESS_BUSY_BYTES : TINY_WITNESS_BYTES;
        this.tinyWitnessBytes = has(FaultClass.WITNESS) && separateRandom.nextBoolean() ? tinyBytes : 0;
        this.exchangeLimits = overrides.exchange() ? DrawnLimits.draw(separateRandom) : ExchangeLimits.STANDARD;
        if (!overrides.hosts() && draws.isOn(FaultClass.LATE_TIMERS, separateRandom.nextBoolean())) {
            faults.add(FaultClass.LATE_TIMERS);
        }
        if (!overrides.hosts() && draws.isOn(FaultClass.LONG_CATCH_UP, separateRandom.nextInt(16) == 0)) {
            faults.add(FaultClass.LONG_CATCH_UP);
        }
        if (draws.isOn(FaultClass.END_REPORTS, separateRandom.nextInt(4) == 0)) {
            faults.add(FaultClass.END_REPORTS);
        }
        // A change with the largest alpha would need the limits of hasLongLog.
        boolean mayJoin = !overrides.hosts() && !changesMembers && !has(FaultClass.RESTORES) && alpha < 1_024;
        boolean drawsJoins = separateRandom.nextBoolean() && has(FaultClass.WIPED_DIRECTORY);
        if (mayJoin && draws.isOn(FaultClass.AUTO_JOIN, drawsJoins)) {
            faults.add(FaultClass.AUTO_JOIN);
        }
    }

    /** Returns whether operators or automatic joins can change the members. */
    public boolean changesMembers() {
        return has(FaultClass.MEMBERSHIP) || has(FaultClass.AUTO_JOIN);
    }

    public boolean hasTinyLimits() {
        return !exchangeLimits.equals(ExchangeLimits.STANDARD);
    }

    /** Makes most nodes local readers, if the run has any. */
    private LeaseTerms withLocalReaders(LeaseTerms terms, FaultDraws draws, SplittableRandom random) {
        if (!draws.isOn(FaultClass.LOCAL_READERS, random.nextBoolean() && !terms.equals(LeaseTerms.OFF))) {
            return terms;
        }
        faults.add(FaultClass.LOCAL_READERS);
        return terms.withLocalReaders(IntStream.rangeClosed(1, drifts.length)
                .filter(number -> random.nextInt(4) > 0)
                .mapToObj(NodeId::new)
                .toList());
    }

    /** Returns whether the node is the witness of one log. See {@link HostCluster#isWitness} for hosts. */
    public boolean isWitness(NodeId node) {
        return node.equals(witness);
    }

    /** Returns whether a short absence of a full voter can fill a witness. */
    public boolean hasTinyWitness() {
        return tinyWitnessBytes > 0;
    }

    public LogRetention witnessRetention() {
        return LogRetention.ofWitness(hasTinyWitness() ? tinyWitnessBytes : 1L << 30, false);
    }

    public boolean hasStores() {
        return has(FaultClass.STORES_ON_DISK);
    }

    /** Lets all logs that are created from now on retain their entries, unless the run has drawn a retention. */
    public void retainEntries() {
        if (!has(FaultClass.LOG_READERS)) {
            retention = new LogRetention(1L << 30, 0, 1L << 30, false);
        }
    }

    /** A third of the runs retain the log only for holds. The bound is often small enough to be reached. */
    private static LogRetention drawRetention(SplittableRandom random) {
        boolean isEnabled = random.nextInt(3) > 0;
        long bytes = isEnabled ? pick(random, 0, 500, 3_000, 1 << 30) : 0;
        long ageMillis = isEnabled && (bytes == 0 || random.nextInt(4) == 0) ? pick(random, 100, 1_000) : 0;
        long bytesMax = bytes + pick(random, 0, 2_000, 1 << 30, 1 << 30);
        var retention = new LogRetention(bytes, ageMillis, bytesMax, isEnabled && random.nextBoolean());
        return retention.with(LogRetention.WayBack.BY_SETTING);
    }

    /** Picks up to three of all nodes, including learners and spare nodes. */
    private PreferredLeaders drawPreferredLeaders(SplittableRandom random) {
        List<NodeId> order = random.ints(3, 1, voterCount + learners + spareNodes + 1)
                .distinct()
                .mapToObj(NodeId::new)
                .toList();
        return new PreferredLeaders(order, random.nextLong(1, electionTimeoutMaxMillis()));
    }

    private void drawClock(int index, SplittableRandom random) {
        drifts[index] = faults.contains(FaultClass.CLOCK_DRIFT)
                ? random.nextLong(-DRIFT_PARTS_PER_MILLION_MAX, DRIFT_PARTS_PER_MILLION_MAX + 1)
                : 0;
        clockOrigins[index] = random.nextLong(1L << 40);
    }

    private static int pick(SplittableRandom random, int... choices) {
        return choices[random.nextInt(choices.length)];
    }

    /** Draws quorums for this number of voters. */
    public static QuorumSystem quorums(SplittableRandom random, int voters, boolean flexible) {
        int phase2 = random.nextInt(1, voters + 1);
        int phase1 = random.nextInt(voters + 1 - phase2, voters + 1);
        boolean drawnFlexible = random.nextInt(4) == 0;
        return flexible && drawnFlexible
                ? new QuorumSystem.FlexibleSizes(Math.max(1, phase1), phase2)
                : new QuorumSystem.Majority();
    }

    private static DriverOptions drawDriverOptions(
            SplittableRandom random, Timing timing, int alpha, boolean hasLongLog, int inFlightSlotsMin) {
        int inFlightSlotsMax = Math.max(inFlightSlotsMin, pick(random, 1, 4, 16, 64));
        int openVotesMax = Math.max(inFlightSlotsMax, 2 * alpha) * pick(random, 1, 8);
        int batchBytesMax = pick(random, 1_024, 16 << 10);
        int pageBytesMax = batchBytesMax * pick(random, 1, 8);
        ProtocolLimits limits = new ProtocolLimits(
                inFlightSlotsMax,
                batchBytesMax,
                pick(random, 1, 4, 4_096),
                batchBytesMax * (long) pick(random, 1, 64),
                pageBytesMax,
                pick(random, hasLongLog ? 32 : 2, 32, 1_024),
                openVotesMax,
                Long.MAX_VALUE);
        long backlogBytesMax = pick(random, batchBytesMax, 1 << 20);
        return DriverOptions.of(timing, limits, backlogBytesMax, backlogBytesMax, STALL_MILLIS);
    }

    /** Picks random options with frequent snapshots, which are transferred in small pieces. */
    private static SnapshotOptions drawSnapshots(SplittableRandom random, boolean hasLongLog, boolean retainsAll) {
        long everySlots = random.nextLong(5, 61);
        long everyBytes = pick(random, 0, 0, 4 << 10);
        long retainedBytesMax = hasLongLog ? 1 << 30 : pick(random, 0, 4 << 10, 1 << 30);
        int pieceBytes = pick(random, 64, 100, 512);
        int piecesMax = random.nextInt(1, 9);
        long bytesPerSecond = pick(random, 0, 0, 20_000, 100_000);
        // The pieces grow in a quarter of the runs. A further draw would change the runs of all seeds.
        int pieceBytesMax = everySlots % 4 == 0 ? 3 * pieceBytes : pieceBytes;
        // Applying takes no virtual time. So in a fifth of the runs, a few slots count as a long replay.
        long replaySlotMicros = everySlots % 5 == 0 ? 100_000 : 0;
        return new SnapshotOptions(
                everyBytes,
                everySlots,
                retainsAll ? 1 << 30 : retainedBytesMax,
                pieceBytes,
                piecesMax,
                bytesPerSecond,
                COPY_KEPT_MILLIS,
                pieceBytesMax,
                replaySlotMicros);
    }

    /** Scales all timings by {@code halves / 2}. The wait before a founding could outlast all faults, so it is 0. */
    private static Timing scaledTiming(SimulationOptions options, int halves) {
        long min = options.electionTimeoutMinMillis() * halves / 2;
        return new Timing(
                        Math.max(1, options.heartbeatMillis() * halves / 2),
                        Math.max(3, min),
                        Math.max(Math.max(3, min) + 1, options.electionTimeoutMaxMillis() * halves / 2),
                        Math.max(1, options.retransmitMillis() * halves / 2))
                .withoutFoundingWait();
    }

    public boolean has(FaultClass fault) {
        return faults.contains(fault);
    }

    /** Returns whether the fault plan allows the class, even if this run has not drawn it. */
    public boolean permits(FaultClass fault) {
        return options.faults().possible().contains(fault);
    }

    public boolean allowsFlexibleQuorums() {
        return options.flexibleQuorums();
    }

    /** Returns how many slots beyond the commit index a leader may propose. */
    public int alpha() {
        return alpha;
    }

    public DriverOptions driverOptions() {
        return driverOptions.with(leases, retention, preferredLeaders);
    }

    public long electionTimeoutMaxMillis() {
        return driverOptions.timing().electionTimeoutMaxMillis();
    }

    public long driftPartsPerMillion(int nodeNumber) {
        return drifts[(nodeNumber - 1) % drifts.length];
    }

    /** Returns by how much the fastest clock is too fast, or 0. */
    public long driftPartsPerMillionMax() {
        return Math.max(0, Arrays.stream(drifts).max().orElse(0));
    }

    long clockOriginMicros(int nodeNumber) {
        return clockOrigins[(nodeNumber - 1) % clockOrigins.length];
    }

    /**
     * Returns the delay between the arrival of an input and the iteration of the node's event loop that processes it.
     */
    public long iterationMicros() {
        return iterationMicros;
    }

    /** Returns the interval between the iterations of an idle node, as in the runtime. */
    public long tickMicros() {
        return driverOptions.timing().tickMillis() * 1_000;
    }

    public long slowForceMicrosMax() {
        return 2_000 * electionTimeoutMaxMillis();
    }

    /** Returns whether the run ends with a power loss and restart of all nodes. */
    public boolean restartsAllNodes() {
        return restartsAllNodes;
    }

    public int operations() {
        return options.operations();
    }

    public long faultPhaseMicros() {
        return 1_000 * options.safetyMillis();
    }

    public TraceEvent.Bounds bounds() {
        ProtocolLimits limits = driverOptions.limits();
        SnapshotOptions snapshots = driverOptions.snapshots();
        return new TraceEvent.Bounds(
                limits.inFlightSlotsMax(),
                limits.pendingBytesMax(),
                submittedCommandsMax,
                submittedBytesMax,
                inboxBytesMax,
                Math.max(limits.pageBytesMax(), snapshots.pieceBytesMax()) + FRAME_OVERHEAD_BYTES,
                snapshots.windowBytesMax());
    }

    @Override
    public String toString() {
        return voterCount + " nodes, " + (learners == 0 ? "" : learners + " learners, ") + quorums + ", alpha " + alpha
                + ", " + clients + " clients"
                + (openLoop ? " in an open loop" : "") + (hasRemoteClients ? ", half of them remote" : "")
                + (hasTinyWitness() ? ", a tiny witness" : "")
                + (readers > 0 ? ", " + readers + " readers" : "")
                + (has(FaultClass.LOG_READERS) ? ", " + retention : "")
                + (leases.equals(LeaseTerms.OFF) ? "" : ", " + leases)
                + (preferredLeaders.order().isEmpty() ? "" : ", " + preferredLeaders) + ", "
                + driverOptions.timing() + ", " + driverOptions.limits()
                + ", faults " + faults;
    }
}
