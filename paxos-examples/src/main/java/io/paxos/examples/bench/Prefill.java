// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.bench;

import io.paxos.examples.bench.load.LoadResult;
import io.paxos.examples.bench.load.LoadSpec;
import io.paxos.examples.bench.load.Operation;
import java.io.IOException;

/** Writes commands until the log has the requested length. */
record Prefill(Cluster cluster, LoadSource source, Progress progress) {

    private static final int IN_FLIGHT_COMMANDS = 1_024;

    /** Maximum total size of the commands in flight. It fits within a node's default limits. */
    private static final int IN_FLIGHT_BYTES = 8 << 20;

    private static final long FIRST_SPAN_MILLIS = 200;
    private static final long SPAN_MILLIS_MAX = 5_000;
    private static final double MILLIS_PER_SECOND = 1e3;

    void run(long commands, int sizeBytes) throws IOException, InterruptedException {
        int outstanding = Math.min(IN_FLIGHT_COMMANDS, IN_FLIGHT_BYTES / sizeBytes);
        progress.begin("prefill: " + commands + " commands of " + sizeBytes + " B");
        long spanMillis = FIRST_SPAN_MILLIS;
        for (long left = commands - cluster.appliedCommands(); left > 0; left = commands - cluster.appliedCommands()) {
            LoadSpec spec = LoadSpec.closedLoop(Operation.WRITE, sizeBytes, outstanding, 0, spanMillis);
            long appliedBefore = commands - left;
            LoadResult result = source.run(
                    spec,
                    (operations, nanos) -> progress.update(
                            "prefill: " + (appliedBefore + operations) + " of " + commands, operations, nanos));
            double remainingMillis =
                    (left - result.operations()) / Math.max(1, result.operationsPerSecond()) * MILLIS_PER_SECOND;
            spanMillis = Math.round(Math.max(1, Math.min(SPAN_MILLIS_MAX, remainingMillis)));
        }
    }
}
