// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.bench;

import io.paxos.examples.bench.load.LoadPlace;
import io.paxos.examples.bench.load.LoadResult;
import io.paxos.examples.bench.load.LoadSpec;
import io.paxos.examples.bench.report.Figure;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/** Synthetic benchmark results with round figures. */
final class Samples {

    private Samples() {}

    /** A round trip takes 20 us. An fsync takes 100 us, or 150 us when three files are synced concurrently. */
    static RawLimits limits() {
        return new RawLimits(all(20_000, 50_000), all(100_000, 10_000), all(150_000, 18_000), 3, 1_000, 20e9);
    }

    private static Histogram all(long nanos, long count) {
        Histogram histogram = new Histogram(TimeUnit.MINUTES.toNanos(10), 3);
        histogram.recordValueWithCount(nanos, count);
        return histogram;
    }

    /**
     * Returns a one-second measurement from a remote client, in which every operation takes {@code micros}. The CPU
     * time per operation is 10 us on the leader, 5 us on each follower and 2 us on the client.
     */
    static Measurement measurement(int round, int number, LoadSpec spec, long perSecond, long micros) {
        return measurement(round, number, spec, perSecond, micros, false);
    }

    static Measurement measurement(int round, int number, LoadSpec spec, long perSecond, long micros, boolean tls) {
        Costs costs = new Costs(10, 5, 2, 22, 3, 1.25, 2.5, 100 * Figure.MIB);
        return new Measurement(
                round,
                number,
                spec,
                LoadPlace.CLIENT,
                tls,
                Tuning.TUNED,
                0,
                1_000,
                new LoadResult(
                        TimeUnit.SECONDS.toNanos(1), 0, "", all(TimeUnit.MICROSECONDS.toNanos(micros), perSecond)),
                costs,
                false,
                PathLimit.of(spec.operation(), LoadPlace.CLIENT, 3).micros(limits()),
                limits().concurrentForcesPerSecond());
    }
}
