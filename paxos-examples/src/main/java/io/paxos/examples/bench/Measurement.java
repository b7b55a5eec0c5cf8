// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.bench;

/**
 * One load with its results.
 *
 * @param round counts from 1
 * @param number identifies the load across rounds, from 0
 * @param spec the load
 * @param place the process that generated it
 * @param memberTls whether the members used TLS
 * @param prefill the requested log length, in commands; 0 without a prefill
 * @param inLog the number of commands applied before the load
 * @param result throughput and latencies
 * @param costs the resource usage; the leader's share is that of the node that led at the end
 * @param leaderChanged whether another node led at the end
 * @param limitMicros the lower bound of the latency; NaN if there is none
 * @param rawForcesPerSecond the disk's fsync rate per file, measured with one file per node
 */
record Measurement(
        int round,
        int number,
        LoadSpec spec,
        LoadPlace place,
        boolean memberTls,
        long prefill,
        long inLog,
        LoadResult result,
        Costs costs,
        boolean leaderChanged,
        double limitMicros,
        double rawForcesPerSecond) {

    /** Returns the median latency as a multiple of its lower bound. NaN unless one operation is in flight. */
    double latencyToLimitRatio() {
        return spec.outstanding() == 1 ? result.percentileMicros(50) / limitMicros : Double.NaN;
    }

    /** Returns how many commands were answered in the time that the disk needs for one fsync; NaN for reads. */
    double perRawForce() {
        return spec.operation() == Operation.WRITE ? result.perSecond() / rawForcesPerSecond : Double.NaN;
    }

    /** Returns "write" or "read", followed by "+tls" if the members used TLS. */
    String operationLabel() {
        return spec.operation().label() + (memberTls ? "+tls" : "");
    }

    String title() {
        return spec.title() + (memberTls ? " +tls" : "");
    }
}
