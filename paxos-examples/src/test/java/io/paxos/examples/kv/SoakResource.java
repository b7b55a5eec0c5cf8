// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import java.util.List;

/** A resource of a server that must level off during a {@link Soak}. */
enum SoakResource {
    HEAP("heap MiB", 2),
    NATIVE("native MiB", 16),
    THREADS("threads", 3),
    FILES("open files", 8),
    DISK("disk MiB", 64);

    static final int SAMPLES_MIN = 40;

    final String label;

    /** The rise that counts as noise, in the unit of the label. */
    final int riseMax;

    SoakResource(String label, int riseMax) {
        this.label = label;
        this.riseMax = riseMax;
    }

    enum Verdict {
        LEVEL,
        GROWS,
        TOO_SHORT,
        NOT_MEASURED
    }

    /** Compares the last quarter with the two before it. The first is the warm-up. NaN marks a missing sample. */
    Verdict judge(List<Double> samples, boolean isLongEnough) {
        if (samples.stream().filter(sample -> sample.isNaN()).count() > samples.size() / 10) {
            return Verdict.NOT_MEASURED;
        }
        if (!isLongEnough || samples.size() < SAMPLES_MIN) {
            return Verdict.TOO_SHORT;
        }
        double rise = baseline(samples, 4) - Math.min(baseline(samples, 2), baseline(samples, 3));
        return rise > riseMax ? Verdict.GROWS : Verdict.LEVEL;
    }

    /** Returns the 10th percentile of quarter 1 to 4. A leak raises it, but peaks and a saw-tooth do not. */
    static double baseline(List<Double> samples, int quarter) {
        List<Double> sorted = samples.subList(samples.size() * (quarter - 1) / 4, samples.size() * quarter / 4).stream()
                .sorted()
                .toList();
        return sorted.isEmpty() ? Double.NaN : sorted.get(sorted.size() / 10);
    }
}
