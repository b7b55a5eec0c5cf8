// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.figures;

import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;

/**
 * The latencies of one time window. Above the size limit, this class keeps a uniform sample of them (reservoir
 * sampling).
 */
final class LatencySample {
    private final int sizeMax;
    private final SplittableRandom random;
    private long[] micros = {};
    private long count;

    LatencySample(int sizeMax, long seed) {
        this.sizeMax = sizeMax;
        this.random = new SplittableRandom(seed);
    }

    void add(long latencyMicros) {
        long index = count < sizeMax ? count : (long) (random.nextDouble() * (count + 1));
        count++;
        if (index < sizeMax) {
            if (index == micros.length) {
                micros = Arrays.copyOf(micros, (int) Math.min(sizeMax, 2 * index + 8));
            }
            micros[(int) index] = latencyMicros;
        }
    }

    /** Returns the number of added latencies, including those that were not kept. */
    long count() {
        return count;
    }

    void clear() {
        count = 0;
    }

    LatencySample copy() {
        LatencySample copy = new LatencySample(sizeMax, count);
        copy.micros = Arrays.copyOf(micros, size());
        copy.count = count;
        return copy;
    }

    /** Returns the lowest latency that more than {@code percent} percent of the operations did not exceed, or NaN. */
    static double percentileMillis(List<LatencySample> samples, int percent) {
        long total = 0;
        long high = 0;
        for (LatencySample sample : samples) {
            total += sample.count;
            for (int i = 0; i < sample.size(); i++) {
                high = Math.max(high, sample.micros[i]);
            }
        }
        // A kept latency represents more operations in a busy window than in a quiet one. A binary search over the
        // values needs no merging and no sorting.
        long low = 0;
        while (low < high) {
            long middle = (low + high) >>> 1;
            if (100
                            * samples.stream()
                                    .mapToDouble(sample -> sample.countUpTo(middle))
                                    .sum()
                    > total * percent) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return total == 0 ? Double.NaN : low / 1_000.0;
    }

    /** Estimates how many added latencies do not exceed the limit. The result is exact if all were kept. */
    private double countUpTo(long limitMicros) {
        int size = size();
        int keptUpToLimit = 0;
        for (int i = 0; i < size; i++) {
            keptUpToLimit += micros[i] <= limitMicros ? 1 : 0;
        }
        return size == 0 ? 0 : (double) keptUpToLimit * count / size;
    }

    private int size() {
        return (int) Math.min(count, sizeMax);
    }
}
