// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.bench.report;

import io.paxos.examples.bench.Measurement;
import io.paxos.examples.bench.Tuning;
import io.paxos.examples.bench.load.LoadSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The measurements of one load, with one for each round. Reports show their medians. */
public record Rounds(List<Measurement> measurements) {

    /** Groups the measurements by load. The variants of a load, with TLS or with the defaults, directly follow it. */
    public static List<Rounds> of(List<Measurement> all) {
        Map<Integer, List<Measurement>> byLoad =
                all.stream().collect(Collectors.groupingBy(Rounds::rank, TreeMap::new, Collectors.toList()));
        return byLoad.values().stream().map(Rounds::new).toList();
    }

    private static int rank(Measurement each) {
        return 4 * each.loadIndex() + (each.memberTls() ? 2 : 0) + (each.tuning() == Tuning.DEFAULTS ? 1 : 0);
    }

    Measurement first() {
        return measurements.get(0);
    }

    double median(Figure figure) {
        return Medians.of(measurements, figure.extractor());
    }

    /** Returns the row of the table: the operation, its size, the load, and each of {@link Figures#IN_TABLE}. */
    List<String> cells() {
        LoadSpec spec = first().spec();
        List<String> cells =
                new ArrayList<>(List.of(first().operationLabel(), "" + spec.sizeBytes(), spec.loadLabel()));
        Figures.IN_TABLE.forEach(figure -> cells.add(figure.formatForTable(median(figure))));
        return cells;
    }
}
