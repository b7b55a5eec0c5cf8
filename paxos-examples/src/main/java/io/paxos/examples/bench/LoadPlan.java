// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.bench;

import io.paxos.examples.bench.load.LoadSpec;
import io.paxos.examples.bench.load.Operation;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The loads of a benchmark. There is one write load for each combination of command size and concurrency (or rate). Any
 * read loads come last.
 *
 * @param loads the loads of one round, in order
 * @param rounds the number of repetitions
 * @param warmUpMillis the maximum warm-up time per cluster
 * @param prefills ascending log lengths, in commands; may be empty. The benchmark fills the log to each length and then
 *     runs all loads
 */
public record LoadPlan(List<LoadSpec> loads, int rounds, long warmUpMillis, List<Long> prefills) {

    /** The maximum total size of a load's commands in flight. */
    public static final int IN_FLIGHT_BYTES_MAX = 64 << 20;

    static final int COMMAND_BYTES_MAX = 512 << 10;
    static final int OUTSTANDING_MAX = 65_536;

    /** The size of the answer to a query. */
    static final int READ_BYTES = 8;

    private static final long SETTLE_MILLIS_MAX = 2_000;
    private static final long COMMAND_OVERHEAD_BYTES = 128;
    private static final int WARM_UP_OUTSTANDING = 64;
    private static final int WARM_UP_COMMAND_BYTES = 256;

    public LoadPlan {
        loads = List.copyOf(loads);
        prefills = List.copyOf(prefills);
    }

    static LoadPlan of(BenchOptions options) {
        long span = TimeUnit.SECONDS.toMillis(options.seconds());
        long settle = Math.min(SETTLE_MILLIS_MAX, span / 2);
        List<LoadSpec> loads = new ArrayList<>();
        for (int size : options.sizes()) {
            addLoads(loads, Operation.WRITE, size, options, settle, span);
        }
        if (options.reads()) {
            addLoads(loads, Operation.READ, READ_BYTES, options, settle, span);
        }
        return new LoadPlan(
                loads, options.rounds(), TimeUnit.SECONDS.toMillis(options.warmUpSeconds()), options.prefills());
    }

    private static void addLoads(
            List<LoadSpec> loads, Operation operation, int size, BenchOptions options, long settle, long span) {
        for (long rate : options.rates()) {
            loads.add(LoadSpec.openLoop(operation, size, rate, settle, span));
        }
        for (int outstanding : options.rates().isEmpty() ? options.outstanding() : List.<Integer>of()) {
            loads.add(LoadSpec.closedLoop(operation, size, outstanding, settle, span));
        }
    }

    /** Returns a warm-up load that keeps 64 operations in flight for the given time. */
    static LoadSpec warmUp(Operation operation, long millis) {
        int size = operation == Operation.READ ? READ_BYTES : WARM_UP_COMMAND_BYTES;
        return LoadSpec.closedLoop(operation, size, WARM_UP_OUTSTANDING, 0, millis);
    }

    /** Returns a warm-up load with the lowest concurrency of this plan. A fixed-rate load counts as concurrency 1. */
    LoadSpec lowConcurrencyWarmUp(Operation operation, long millis) {
        LoadSpec regularWarmUp = warmUp(operation, millis);
        int outstandingMin = WARM_UP_OUTSTANDING;
        for (LoadSpec load : loads) {
            outstandingMin = Math.min(outstandingMin, load.isOpenLoop() ? 1 : load.outstanding());
        }
        return LoadSpec.closedLoop(operation, regularWarmUp.sizeBytes(), outstandingMin, 0, millis);
    }

    boolean hasReads() {
        return loads.stream().anyMatch(load -> load.operation() == Operation.READ);
    }

    /** Returns the most operations that any load keeps in flight. */
    int inFlightMax() {
        return loads.stream().mapToInt(LoadSpec::inFlightMax).reduce(WARM_UP_OUTSTANDING, Math::max);
    }

    /** Returns the most bytes that any load keeps in flight, including the library's overhead. */
    int inFlightBytesMax() {
        return Math.toIntExact(loads.stream()
                .mapToLong(load -> load.inFlightMax() * (load.sizeBytes() + COMMAND_OVERHEAD_BYTES))
                .reduce(0, Math::max));
    }

    /** Returns the maximum duration, without the time for prefills. */
    long millisMax() {
        // The warm-up of reads takes at most half as long as that of writes.
        long roundMillis = warmUpMillis * (hasReads() ? 3 : 2) / 2;
        for (LoadSpec load : loads) {
            roundMillis += (load.settleMillis() + load.spanMillis()) * Math.max(1, prefills.size());
        }
        return roundMillis * rounds;
    }

    /** Returns the largest prefill, or 0 without one. */
    long prefillMax() {
        return prefills.isEmpty() ? 0 : Collections.max(prefills);
    }
}
