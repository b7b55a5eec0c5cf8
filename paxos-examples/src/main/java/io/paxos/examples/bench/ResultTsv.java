// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.bench;

import java.util.ArrayList;
import java.util.List;

/** Formats results for programs: one row per load and round. */
final class ResultTsv {

    private static final List<String> NAMES =
            List.of("round", "place", "op", "size", "outstanding", "rate", "log_commands");

    private ResultTsv() {}

    static List<String> header() {
        List<String> header = new ArrayList<>(NAMES);
        Figures.ALL.forEach(figure -> header.add(figure.key()));
        return header;
    }

    static List<String> row(Measurement measurement) {
        LoadSpec spec = measurement.spec();
        List<String> row = new ArrayList<>(List.of(
                "" + measurement.round(),
                measurement.place().label(),
                spec.operation().label(),
                "" + spec.sizeBytes(),
                spec.isOpen() ? Figure.NONE : "" + spec.outstanding(),
                spec.isOpen() ? "" + spec.ratePerSecond() : Figure.NONE,
                "" + measurement.inLog()));
        Figures.ALL.forEach(figure -> row.add(figure.formatForTsv(figure.of().applyAsDouble(measurement))));
        return row;
    }
}
