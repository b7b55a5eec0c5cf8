// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.bench;

import io.paxos.examples.bench.load.LoadPlace;
import io.paxos.examples.bench.load.LoadResult;
import io.paxos.examples.bench.load.LoadSpec;
import io.paxos.examples.bench.load.Operation;

/**
 * One load with its results.
 *
 * @param round the repetition of the benchmark, from 1
 * @param loadIndex identifies the load across rounds, from 0
 * @param spec the load
 * @param place the process that generated the load
 * @param memberTls whether the members used TLS
 * @param tuning the settings of the nodes
 * @param prefill the number of commands that the log had to contain before the load; 0 for no minimum
 * @param appliedBefore the number of commands applied before the load
 * @param result throughput and latencies
 * @param costs the resource usage; the node that led at the end counts as the leader
 * @param leaderChanged whether the leader at the end differed from the leader at the start
 * @param limitMicros the lowest latency that disk and network allow ({@link PathLimit}); NaN if there is no bound
 * @param rawForcesPerSecond the disk's fsync rate per file, measured with one file per node
 */
public record Measurement(
        int round,
        int loadIndex,
        LoadSpec spec,
        LoadPlace place,
        boolean memberTls,
        Tuning tuning,
        long prefill,
        long appliedBefore,
        LoadResult result,
        Costs costs,
        boolean leaderChanged,
        double limitMicros,
        double rawForcesPerSecond) {

    /**
     * Returns the median latency as a multiple of {@code limitMicros}. Returns NaN unless the load keeps exactly one
     * operation in flight.
     */
    public double latencyToLimitRatio() {
        return spec.outstanding() == 1 ? result.percentileMicros(50) / limitMicros : Double.NaN;
    }

    /** Returns how many commands were answered in the time that the disk needs for one fsync; NaN for reads. */
    public double commandsPerRawForce() {
        return spec.operation() == Operation.WRITE ? result.operationsPerSecond() / rawForcesPerSecond : Double.NaN;
    }

    /** Returns "write" or "read", followed by "+tls" and "+defaults" if they apply. */
    public String operationLabel() {
        return spec.operation().label() + variant();
    }

    public String title() {
        return variant().isEmpty() ? spec.title() : spec.title() + " " + variant();
    }

    private String variant() {
        return (memberTls ? "+tls" : "") + (tuning == Tuning.DEFAULTS ? "+defaults" : "");
    }
}
