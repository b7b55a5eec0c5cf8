// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.bench.report;

import io.paxos.examples.bench.Measurement;
import io.paxos.examples.bench.load.LoadSpec;
import java.util.ArrayList;
import java.util.List;

/** Formats results for programs: one row per load and round. */
public final class ResultTsv {

    private static final List<String> LEADING_COLUMNS =
            List.of("round", "place", "op", "size", "outstanding", "rate", "log_commands");

    private ResultTsv() {}

    public static List<String> header() {
        List<String> header = new ArrayList<>(LEADING_COLUMNS);
        Figures.ALL.forEach(figure -> header.add(figure.key()));
        return header;
    }

    public static List<String> row(Measurement measurement) {
        LoadSpec spec = measurement.spec();
        List<String> row = new ArrayList<>(List.of(
                "" + measurement.round(),
                measurement.place().label(),
                spec.operation().label(),
                "" + spec.sizeBytes(),
                spec.isOpenLoop() ? Figure.NONE : "" + spec.outstanding(),
                spec.isOpenLoop() ? "" + spec.ratePerSecond() : Figure.NONE,
                "" + measurement.appliedBefore()));
        Figures.ALL.forEach(
                figure -> row.add(figure.formatForTsv(figure.extractor().applyAsDouble(measurement))));
        return row;
    }
}
