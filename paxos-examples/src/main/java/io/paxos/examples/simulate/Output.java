// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.simulate;

import io.paxos.internal.simulation.RunResult;
import io.paxos.internal.simulation.SimulationOptions;
import io.paxos.internal.simulation.Simulator;
import io.paxos.internal.simulation.report.Recording;
import io.paxos.internal.simulation.report.RunReport;
import io.paxos.internal.storage.PathCheck;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The destinations of the {@code simulate} command's output.
 *
 * @param out receives results
 * @param err receives progress
 * @param file the path that the user gave for the HTML report, or null
 * @param eventsMax the maximum number of events in a report
 * @param part the part of the run that the report draws. If null, it draws the beginning of a run that passed, and the
 *     end of any other run
 */
record Output(PrintWriter out, PrintWriter err, @Nullable Path file, int eventsMax, RunReport.@Nullable Part part) {

    Recording newRecording() {
        return new Recording(eventsMax);
    }

    /** Runs a seed again and returns its report. */
    RunReport rerunForReport(Simulator<?, ?, ?> simulation, SimulationOptions options, long seed) {
        Recording recording = newRecording();
        RunResult result =
                simulation.with(options).alsoJudging(() -> List.of(recording)).run(seed);
        return RunReport.of(result, recording, options);
    }

    /** Writes a report and returns its absolute path. */
    Path write(RunReport page, long seed) {
        Path target = reportPath(seed);
        (part == null ? page : page.showing(part)).writeTo(target);
        return PathCheck.locate(target);
    }

    /** Returns the path of the report: the one that the user gave, or otherwise {@code simulation-SEED.html}. */
    Path reportPath(long seed) {
        return file == null ? Path.of("simulation-" + seed + ".html") : file;
    }
}
