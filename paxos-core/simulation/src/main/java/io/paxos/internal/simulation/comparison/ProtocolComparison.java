// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.comparison;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.internal.base.AllowedRange;
import io.paxos.internal.node.figures.FigureWindows;
import io.paxos.internal.simulation.FaultClass;
import io.paxos.internal.simulation.FaultPlan;
import io.paxos.internal.simulation.Regions;
import io.paxos.internal.simulation.SimulationOptions;
import io.paxos.internal.simulation.epaxos.Quorums;
import io.paxos.internal.simulation.property.Property;
import io.paxos.internal.simulation.synod.FastVotes;
import io.paxos.model.QuorumSystem;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Measures variants of Paxos with the same clients, network, disks and faults, and checks their safety. With one seed,
 * every variant meets the same link failures, crashes and pauses at the same times. Delay and loss are random for each
 * message.
 *
 * <p>Clients increment a counter through their local node. Measurement begins after a warm-up, which makes node n1 the
 * leader. Invalid arguments cause an {@link IllegalArgumentException}. Immutable; a run uses the caller's thread.
 *
 * <p>The model:
 * <ul>
 *   <li>{@code MULTI} and {@code FLEXIBLE} run the production log.
 *   <li>{@code BASIC} and {@code FAST} run one instance per slot, pipelined. Every node proposes, and losers retry in a
 *       later slot. Distant nodes can starve. Without a fast quorum, each {@code FAST} slot waits for a timeout.
 *   <li>{@code EPAXOS} runs one instance per command. It forces its state before each message, and before an answer.
 *   <li>Each message and each force takes up to 1 ms. A message also takes half of its regions' round trip. Processors
 *       never saturate.
 *   <li>The possible faults are those of messages and links, kills, power losses, pauses and slow disks.
 *   <li>Each run checks agreement, durable quorums, linearizability, and progress after the faults.
 *   <li>The windows that measure availability last at least three of the longest round trips.
 * </ul>
 *
 * @param regions the nodes and their distances
 * @param quorums the phase-1 and phase-2 quorums of {@link PaxosVariant#FLEXIBLE} and {@link PaxosVariant#FAST}. If
 *     null, {@code FAST} uses majorities, and {@code FLEXIBLE} chooses values with one voter less than a majority
 * @param clients 1 to 1,000 clients, placed at n1, n2 and so on in rotation
 * @param ratePerSecond commands per second of all clients, at random times. With 0, each client submits a command as
 *     soon as its previous one ends
 * @param options supplies only the timings, the faults, and the duration of the measurement ({@code safetyMillis})
 */
public record ProtocolComparison(
        Regions regions, @Nullable QuorumSystem quorums, int clients, double ratePerSecond, SimulationOptions options) {

    private static final int CLIENTS_MAX = 1_000;
    private static final long COMMANDS_MAX = 1_000_000;
    private static final long DURATION_HEARTBEATS = 60;
    private static final long DEFAULT_DURATION_MILLIS_MAX = 60_000;
    private static final int WINDOW_ROUND_TRIPS = 3;

    public ProtocolComparison {
        if (quorums != null) {
            quorums.requireFits(regions.nodes());
        }
        AllowedRange.require("clients", clients, 1, CLIENTS_MAX);
        checkArgument(ratePerSecond >= 0, "rate: " + ratePerSecond + " must be at least 0");
        checkArgument(options.safetyMillis() != 0, "duration: a comparison needs at least 1ms");
        // A client that never pauses completes about one command per millisecond at best.
        double commandsPerMilli = ratePerSecond > 0 ? ratePerSecond / 1_000 : clients;
        if (Math.round(commandsPerMilli * options.safetyMillis()) > COMMANDS_MAX) {
            throw new IllegalArgumentException("duration: the clients could submit more than " + COMMANDS_MAX
                    + " commands in " + options.safetyMillis() + "ms; shorten it, or limit the rate");
        }
        for (FaultClass fault : options.faults().possible()) {
            if (!faultClasses().contains(fault)) {
                throw new IllegalArgumentException("faults: a comparison cannot inject " + fault
                        + " into every protocol; choose from " + faultClasses());
            }
        }
    }

    /** Returns the classes of faults that apply to every variant. */
    public static Set<FaultClass> faultClasses() {
        Set<FaultClass> classes = EnumSet.range(FaultClass.LOSS, FaultClass.PAUSES);
        classes.add(FaultClass.SLOW_DISK);
        return classes;
    }

    /**
     * Returns options without faults. The heartbeat interval is at least the longest round trip, and the other timings
     * keep their default ratio to it. A run lasts 60 heartbeats, or at most a minute.
     */
    public static SimulationOptions optionsFor(Regions regions) {
        SimulationOptions base = SimulationOptions.DEFAULT;
        long heartbeat = Math.max(base.heartbeatMillis(), regions.roundTripMillisMax());
        return base.withNodes(regions.nodes(), regions.nodes())
                .withFaults(FaultPlan.none())
                .withLoad(base.operations(), Math.min(DEFAULT_DURATION_MILLIS_MAX, DURATION_HEARTBEATS * heartbeat))
                .withTiming(heartbeat, 6 * heartbeat, 9 * heartbeat, 2 * heartbeat);
    }

    /**
     * Returns the length of the time windows over which availability is measured. The length grows with the longest
     * round trip, so that network latency alone does not count as an outage.
     */
    public long windowMillis() {
        return Math.max(FigureWindows.WINDOW_MILLIS, WINDOW_ROUND_TRIPS * regions.roundTripMillisMax());
    }

    /**
     * Runs one variant to its end, or to its first violation.
     *
     * @throws IllegalArgumentException as {@link #validate} does
     */
    public ComparisonResult run(PaxosVariant variant, long seed) {
        return run(variant, seed, Conflicts.ALL);
    }

    /** Like {@link #run(PaxosVariant, long)}, with other commands for {@link PaxosVariant#EPAXOS}. */
    public ComparisonResult run(PaxosVariant variant, long seed, Conflicts conflicts) {
        validate(variant);
        return newRun(variant, conflicts, seed, List.of()).execute();
    }

    public ComparisonRun newRun(PaxosVariant variant, Conflicts conflicts, long seed, List<Property> observers) {
        return new ComparisonRun(this, regions.toMap(), variant, quorumsOf(variant), conflicts, seed, observers);
    }

    /**
     * Checks that the timings let the variant elect and keep a leader.
     *
     * @throws IllegalArgumentException if the election timeout is too short for the round trips
     */
    public void validate(PaxosVariant variant) {
        QuorumSystem.FlexibleSizes sizes = sizesOf(variant);
        long roundTrip = regions.toMap().quorumRoundTripMillis(Math.max(sizes.phase1(), sizes.phase2()));
        if (variant.hasLeader() && options.electionTimeoutMaxMillis() <= roundTrip + options.heartbeatMillis()) {
            throw new IllegalArgumentException("election-timeout: the maximum of " + options.electionTimeoutMaxMillis()
                    + "ms must exceed the round trip to a quorum of " + roundTrip + "ms plus one heartbeat of "
                    + options.heartbeatMillis() + "ms");
        }
    }

    /** Returns the sizes of the variant's quorums: phase 1, phase 2, and the fast quorum if it has one. */
    public String describeQuorums(PaxosVariant variant) {
        QuorumSystem.FlexibleSizes sizes = sizesOf(variant);
        return sizes.phase1() + "," + sizes.phase2()
                + switch (variant) {
                    case BASIC, MULTI, FLEXIBLE -> "";
                    case FAST -> "," + FastVotes.quorumSize(sizes, regions.nodes());
                    case EPAXOS -> "," + new Quorums(regions.nodes()).fast();
                };
    }

    private QuorumSystem quorumsOf(PaxosVariant variant) {
        int phase2 = Math.max(1, regions.nodes() / 2);
        return switch (variant) {
            case BASIC, MULTI, EPAXOS -> new QuorumSystem.Majority();
            case FLEXIBLE ->
                quorums != null ? quorums : new QuorumSystem.FlexibleSizes(regions.nodes() + 1 - phase2, phase2);
            case FAST -> quorums != null ? quorums : new QuorumSystem.Majority();
        };
    }

    private QuorumSystem.FlexibleSizes sizesOf(PaxosVariant variant) {
        int majority = regions.nodes() / 2 + 1;
        return quorumsOf(variant) instanceof QuorumSystem.FlexibleSizes sizes
                ? sizes
                : new QuorumSystem.FlexibleSizes(majority, majority);
    }
}
