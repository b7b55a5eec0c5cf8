// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation;

import io.paxos.internal.base.AllowedRange;

/**
 * The ranges for a run's random settings. The run's seed decides the cluster size, quorums, limits and faults. A value
 * outside its range causes an {@link IllegalArgumentException}.
 *
 * @param nodesMin the minimum number of voters, 1 to 7; half of the runs add one or two learners
 * @param nodesMax the maximum number of voters, {@code nodesMin} to 7
 * @param flexibleQuorums whether runs may use quorums other than majorities
 * @param operations the total number of operations, 1 to 1,000,000
 * @param safetyMillis the virtual duration of the phase with faults, 0 to one day
 * @param heartbeatMillis the leader's heartbeat interval; a seed may halve or double all timings together
 * @param electionTimeoutMinMillis at least three heartbeats
 * @param electionTimeoutMaxMillis above the minimum
 * @param retransmitMillis the delay before an unanswered message is sent again
 * @param faults the permitted faults
 * @param encodedFramesPercent the share of runs that serialize their messages, 0 to 100; the others are faster
 * @param checkStepsMax the limit on steps of the linearizability check per key, 1 to 10^12; a run that needs more is
 *     {@linkplain RunResult#isUndecided undecided}
 * @param traceEventsMax the number of events that the trace keeps, from 0; the checks always see all events
 */
public record SimulationOptions(
        int nodesMin,
        int nodesMax,
        boolean flexibleQuorums,
        int operations,
        long safetyMillis,
        long heartbeatMillis,
        long electionTimeoutMinMillis,
        long electionTimeoutMaxMillis,
        long retransmitMillis,
        FaultPlan faults,
        int encodedFramesPercent,
        long checkStepsMax,
        int traceEventsMax) {

    /** The maximum number of voters in a simulated cluster. */
    public static final int NODES_MOST = 7;

    private static final int OPERATIONS_MAX = 1_000_000;
    private static final long CHECK_STEPS_DEFAULT = 20_000_000;
    private static final long CHECK_STEPS_MAX = 1_000_000_000_000L;
    private static final long DAY_MILLIS = 86_400_000;

    /** 1 to 7 voters, 200 operations, three seconds of random survivable faults, and no kept events. */
    public static final SimulationOptions DEFAULT = new SimulationOptions(
            1, NODES_MOST, true, 200, 3_000, 50, 300, 450, 100, FaultPlan.drawn(), 10, CHECK_STEPS_DEFAULT, 0);

    public SimulationOptions {
        AllowedRange.require("nodesMin", nodesMin, 1, NODES_MOST);
        AllowedRange.require("nodesMax", nodesMax, nodesMin, NODES_MOST);
        AllowedRange.require("operations", operations, 1, OPERATIONS_MAX);
        AllowedRange.require("safetyMillis", safetyMillis, 0, DAY_MILLIS);
        AllowedRange.require("heartbeatMillis", heartbeatMillis, 1, DAY_MILLIS);
        AllowedRange.require("electionTimeoutMinMillis", electionTimeoutMinMillis, 3 * heartbeatMillis, DAY_MILLIS);
        AllowedRange.require(
                "electionTimeoutMaxMillis", electionTimeoutMaxMillis, electionTimeoutMinMillis + 1, DAY_MILLIS);
        AllowedRange.require("retransmitMillis", retransmitMillis, 1, DAY_MILLIS);
        AllowedRange.require("encodedFramesPercent", encodedFramesPercent, 0, 100);
        AllowedRange.require("checkStepsMax", checkStepsMax, 1, CHECK_STEPS_MAX);
        AllowedRange.require("traceEventsMax", traceEventsMax, 0, Integer.MAX_VALUE);
    }

    /** Returns a copy with another range for the number of voters. */
    public SimulationOptions withNodes(int min, int max) {
        Draft draft = new Draft();
        draft.nodesMin = min;
        draft.nodesMax = max;
        return draft.toOptions();
    }

    /** Returns a copy with {@code count} operations and {@code millis} of virtual time with faults. */
    public SimulationOptions withLoad(int count, long millis) {
        Draft draft = new Draft();
        draft.operations = count;
        draft.safetyMillis = millis;
        return draft.toOptions();
    }

    /** Returns a copy with another heartbeat interval, election timeout and retransmission delay, in milliseconds. */
    public SimulationOptions withTiming(long heartbeat, long electionMin, long electionMax, long retransmit) {
        Draft draft = new Draft();
        draft.heartbeatMillis = heartbeat;
        draft.electionTimeoutMinMillis = electionMin;
        draft.electionTimeoutMaxMillis = electionMax;
        draft.retransmitMillis = retransmit;
        return draft.toOptions();
    }

    /** Returns a copy with other faults. */
    public SimulationOptions withFaults(FaultPlan plan) {
        Draft draft = new Draft();
        draft.faults = plan;
        return draft.toOptions();
    }

    /** Returns a copy with other values for {@link #encodedFramesPercent()} and {@link #traceEventsMax()}. */
    public SimulationOptions withTrace(int encodedPercent, int eventsMax) {
        Draft draft = new Draft();
        draft.encodedFramesPercent = encodedPercent;
        draft.traceEventsMax = eventsMax;
        return draft.toOptions();
    }

    /** Returns a copy with another limit for the linearizability check. */
    public SimulationOptions withCheckStepsMax(long steps) {
        Draft draft = new Draft();
        draft.checkStepsMax = steps;
        return draft.toOptions();
    }

    /** Returns a Java expression that creates these options, for a line that replays a run. */
    public String toJava() {
        SimulationOptions derived = DEFAULT.withNodes(nodesMin, nodesMax)
                .withLoad(operations, safetyMillis)
                .withFaults(faults);
        if (equals(derived)) {
            return "SimulationOptions.DEFAULT.withNodes(" + nodesMin + ", " + nodesMax + ").withLoad(" + operations
                    + ", " + safetyMillis + ").withFaults(" + faults.toJava() + ")";
        }
        return "new SimulationOptions(" + nodesMin + ", " + nodesMax + ", " + flexibleQuorums + ", " + operations + ", "
                + safetyMillis + ", " + heartbeatMillis + ", " + electionTimeoutMinMillis + ", "
                + electionTimeoutMaxMillis
                + ", " + retransmitMillis + ", " + faults.toJava() + ", " + encodedFramesPercent + ", " + checkStepsMax
                + "L, " + traceEventsMax + ")";
    }

    /** A changeable copy of these options. */
    private final class Draft {
        int nodesMin = nodesMin();
        int nodesMax = nodesMax();
        boolean flexibleQuorums = flexibleQuorums();
        int operations = operations();
        long safetyMillis = safetyMillis();
        long heartbeatMillis = heartbeatMillis();
        long electionTimeoutMinMillis = electionTimeoutMinMillis();
        long electionTimeoutMaxMillis = electionTimeoutMaxMillis();
        long retransmitMillis = retransmitMillis();
        FaultPlan faults = faults();
        int encodedFramesPercent = encodedFramesPercent();
        long checkStepsMax = checkStepsMax();
        int traceEventsMax = traceEventsMax();

        SimulationOptions toOptions() {
            return new SimulationOptions(
                    nodesMin,
                    nodesMax,
                    flexibleQuorums,
                    operations,
                    safetyMillis,
                    heartbeatMillis,
                    electionTimeoutMinMillis,
                    electionTimeoutMaxMillis,
                    retransmitMillis,
                    faults,
                    encodedFramesPercent,
                    checkStepsMax,
                    traceEventsMax);
        }
    }
}
