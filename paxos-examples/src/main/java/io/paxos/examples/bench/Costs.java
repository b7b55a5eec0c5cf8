// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.bench;

import java.util.List;

/**
 * The resources that a load used. NaN marks a value that the system does not report.
 *
 * @param leaderMicros the leader's CPU time per operation
 * @param followerMicros the mean CPU time of a follower per operation; NaN without followers
 * @param clientMicros the client's CPU time per operation; NaN if a node generates the load
 * @param totalMicros the total CPU time of the nodes and the client per operation
 * @param otherCpuPercent the share of the machine's CPU that other processes used
 * @param deviceFactor the write amplification: bytes written to the block device, divided by the payload bytes of all
 *     replicas; NaN for reads
 * @param processFactor like {@code deviceFactor}, but only for the node processes' writes. The kernel counts those in
 *     whole pages
 * @param leaderResidentBytes the leader's resident memory at the end
 */
public record Costs(
        double leaderMicros,
        double followerMicros,
        double clientMicros,
        double totalMicros,
        double otherCpuPercent,
        double deviceFactor,
        double processFactor,
        double leaderResidentBytes) {

    private static final double PERCENT = 100;

    /**
     * The cumulative resource usage of all processes and of the machine at one moment.
     *
     * @param nanos a reading of {@link System#nanoTime}
     * @param nodes the usage of each node, ordered by node id
     * @param benchProcess the usage of this process
     */
    record Sample(long nanos, List<ProcessUsage> nodes, ProcessUsage benchProcess, MachineUsage machine) {}

    /**
     * Computes the costs between two samples.
     *
     * @param leader the leader's index among the nodes
     * @param hasRemoteClient whether this process generated the load
     * @param operations the number of answered operations
     * @param payloadBytes their total size; 0 for reads
     */
    static Costs between(
            Sample before, Sample after, int leader, boolean hasRemoteClient, long operations, long payloadBytes) {
        int nodes = before.nodes.size();
        double nodesCpu = 0;
        double writtenBytes = 0;
        for (int i = 0; i < nodes; i++) {
            nodesCpu += cpuMicrosBetween(before.nodes.get(i), after.nodes.get(i));
            writtenBytes +=
                    after.nodes.get(i).writtenBytes() - before.nodes.get(i).writtenBytes();
        }
        double leaderCpu = cpuMicrosBetween(before.nodes.get(leader), after.nodes.get(leader));
        double ownCpu = cpuMicrosBetween(before.benchProcess, after.benchProcess);
        double totalCpu = nodesCpu + (hasRemoteClient ? ownCpu : 0);
        double machineMicros =
                (after.nanos - before.nanos) / 1e3 * Runtime.getRuntime().availableProcessors();
        double busyMicros = after.machine.busyMicros() - before.machine.busyMicros();
        double replicatedBytes = payloadBytes == 0 ? Double.NaN : (double) payloadBytes * nodes;
        double operationCount = operations == 0 ? Double.NaN : operations;
        return new Costs(
                leaderCpu / operationCount,
                nodes == 1 ? Double.NaN : (nodesCpu - leaderCpu) / (nodes - 1) / operationCount,
                hasRemoteClient ? ownCpu / operationCount : Double.NaN,
                totalCpu / operationCount,
                Math.max(0, busyMicros - nodesCpu - ownCpu) / machineMicros * PERCENT,
                (after.machine.deviceBytes() - before.machine.deviceBytes()) / replicatedBytes,
                writtenBytes / replicatedBytes,
                after.nodes.get(leader).residentBytes());
    }

    private static double cpuMicrosBetween(ProcessUsage before, ProcessUsage after) {
        return after.cpuMicros() - before.cpuMicros();
    }
}
