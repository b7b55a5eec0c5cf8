// SPDX-License-Identifier: Apache-2.0
package io.paxos.tables;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import java.util.stream.IntStream;

/**
 * Executes the runs of consecutive seeds on all processors.
 *
 * @param replayProperty the property that replays one seed, for the message of a failure
 */
record TableSeeds(String replayProperty, LongFunction<TableRun> runs) {
    /** Returns the sums of {@link TableRun#ends}, or throws the violation of the lowest seed that has one. */
    Map<String, Integer> search(long first, int count) {
        Map<String, Integer> ends = new TreeMap<>();
        var violations = new ConcurrentSkipListMap<Long, Throwable>();
        var next = new AtomicLong(first);
        IntStream.range(0, Runtime.getRuntime().availableProcessors())
                .parallel()
                .forEach(_ -> {
                    for (long seed; violations.isEmpty() && (seed = next.getAndIncrement()) < first + count; ) {
                        try {
                            execute(runs.apply(seed), ends);
                        } catch (AssertionError | RuntimeException violation) {
                            violations.put(seed, violation);
                        }
                    }
                });
        Map.Entry<Long, Throwable> lowest = violations.firstEntry();
        if (lowest != null) {
            Throwable violation = lowest.getValue();
            throw new AssertionError(
                    "-D" + replayProperty + "=" + lowest.getKey() + ": " + violation.getMessage(), violation);
        }
        return ends;
    }

    /** Like {@link #search}, but begins no other run while the first seed may still show a violation. */
    void searchForPlantedBug(long first, int count) {
        search(first, 1);
        search(first + 1, count - 1);
    }

    private static void execute(TableRun run, Map<String, Integer> ends) {
        run.execute();
        synchronized (ends) {
            run.ends.forEach((end, count) -> ends.merge(end, count, Integer::sum));
        }
    }
}
