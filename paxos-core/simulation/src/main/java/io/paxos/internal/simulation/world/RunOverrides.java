// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.world;

import io.paxos.internal.simulation.SimulationOptions;
import io.paxos.internal.simulation.fault.FaultScene;
import io.paxos.model.QuorumSystem;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Fixed values for settings that {@link RunConfig} otherwise picks at random.
 *
 * @param quorums the quorums of the first membership, or null for random ones
 * @param exactTiming whether the timings of the {@link SimulationOptions} apply as given, without a random factor
 * @param nodeDefaults if true, nodes use the production default limits, and the run has no learners and no leases
 * @param hosts whether the run has hosts with several groups, instead of one log
 * @param splits whether those groups split
 * @param exchange whether they also exchange messages and transactions
 * @param commitTime whether the nodes have a time of day, and give it to their entries
 * @param upgrades creates the upgrades of each log
 * @param scene follows the random faults in a run of one log, or is null
 * @param isRecorded whether the logs keep no epochs, and take a member out only in runs with faulty builds
 */
public record RunOverrides(
        @Nullable QuorumSystem quorums,
        boolean exactTiming,
        boolean nodeDefaults,
        boolean hosts,
        boolean splits,
        boolean exchange,
        boolean commitTime,
        Function<SimulatedCluster, Upgrades> upgrades,
        @Nullable FaultScene scene,
        boolean isRecorded) {

    public static final RunOverrides NONE = new RunOverrides(null, false, false, false);

    public RunOverrides(@Nullable QuorumSystem quorums, boolean exactTiming, boolean nodeDefaults, boolean hosts) {
        this(quorums, exactTiming, nodeDefaults, hosts, false, false, false, log -> Upgrades.NONE, null, false);
    }

    public RunOverrides with(Function<SimulatedCluster, Upgrades> ofLog) {
        return new RunOverrides(
                quorums, exactTiming, nodeDefaults, hosts, splits, exchange, commitTime, ofLog, scene, isRecorded);
    }

    boolean hasUpgrades() {
        return !upgrades.equals(NONE.upgrades);
    }

    public RunOverrides withScene(FaultScene other) {
        return new RunOverrides(
                quorums, exactTiming, nodeDefaults, hosts, splits, exchange, commitTime, upgrades, other, isRecorded);
    }

    public RunOverrides with(@Nullable QuorumSystem otherQuorums, boolean isExact) {
        return new RunOverrides(
                otherQuorums,
                isExact,
                nodeDefaults,
                hosts,
                splits,
                exchange,
                commitTime,
                NONE.upgrades,
                scene,
                isRecorded);
    }

    public RunOverrides withCommitTime() {
        return new RunOverrides(
                quorums, exactTiming, nodeDefaults, hosts, splits, exchange, true, NONE.upgrades, scene, isRecorded);
    }

    public RunOverrides asRecorded() {
        return new RunOverrides(
                quorums, exactTiming, nodeDefaults, hosts, splits, exchange, commitTime, upgrades, scene, true);
    }

    public RunOverrides onHosts(boolean withSplits, boolean withExchange) {
        return new RunOverrides(
                null, exactTiming, false, true, withSplits, withExchange, commitTime, NONE.upgrades, null, isRecorded);
    }
}
