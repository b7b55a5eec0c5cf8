// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.report;

import io.paxos.internal.base.Markup;
import io.paxos.internal.simulation.RunResult;
import io.paxos.internal.simulation.SimulationOptions;
import io.paxos.internal.simulation.property.Judges;
import io.paxos.internal.storage.WorkingDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Renders a run as a self-contained HTML file with its own legend. Only tooltips and filters need JavaScript.
 * <pre>{@code
 * Recording recording = new Recording(Recording.EVENTS_MAX_DEFAULT);
 * RunResult result = simulation.alsoJudging(() -> List.of(recording)).run(seed);
 * RunReport.of(result, recording, options).withReplay("java -jar …").writeTo(Path.of("run.html"));
 * }</pre>
 *
 * <p>Immutable. The same run always gives the same bytes.
 */
public final class RunReport {

    /** Selects the events to draw if the recording cannot keep all. */
    public enum Part {
        /** The first events. */
        BEGINNING,
        /** The last events, which lead up to a failure. */
        END
    }

    /** The run that failed first. The reported run is a smaller one with the same violation. */
    private record OriginalFailure(long seed, String replay) {}

    private static final double VIOLATION_MARGIN_PIXELS = 400;

    private final RunResult result;
    private final Recording recording;
    private final SimulationOptions options;
    private final String replay;
    private final Part part;
    private final @Nullable OriginalFailure original;

    private RunReport(
            RunResult result,
            Recording recording,
            SimulationOptions options,
            String replay,
            Part part,
            @Nullable OriginalFailure original) {
        this.result = Objects.requireNonNull(result, "result");
        this.recording = Objects.requireNonNull(recording, "recording");
        this.options = Objects.requireNonNull(options, "options");
        this.replay = Objects.requireNonNull(replay, "replay");
        this.part = Objects.requireNonNull(part, "part");
        this.original = original;
    }

    /**
     * Creates a report that shows the end of a failed run, or the beginning of a good one.
     *
     * @param recording must have observed only this run
     * @param options the options of the run
     */
    public static RunReport of(RunResult result, Recording recording, SimulationOptions options) {
        String replay = "Simulator.of(workload).with(" + options.toJava() + ").run(" + result.seed() + "L)";
        return new RunReport(result, recording, options, replay, result.isGood() ? Part.BEGINNING : Part.END, null);
    }

    /** Returns a copy that displays another replay command, or none for an empty line. */
    public RunReport withReplay(String line) {
        return new RunReport(result, recording, options, line, part, original);
    }

    /** Returns a copy that draws the given part. */
    public RunReport showing(Part other) {
        return new RunReport(result, recording, options, replay, other, original);
    }

    /**
     * Returns a copy that presents this run as a smaller reproduction of another failed run.
     *
     * @param seed the seed of the run that failed first
     * @param line the command that replays that first run
     */
    public RunReport reducedFrom(long seed, String line) {
        return new RunReport(result, recording, options, replay, part, new OriginalFailure(seed, line));
    }

    /**
     * Writes the page. It creates missing directories and replaces an existing file.
     *
     * @throws UncheckedIOException if the file cannot be written, or is relative to a working directory that Java
     *     cannot find
     */
    public void writeTo(Path file) {
        write(html(), file);
    }

    static void write(String html, Path file) {
        try {
            Path directory = WorkingDirectory.resolve(file).getParent();
            if (directory != null) {
                Files.createDirectories(directory);
            }
            Files.writeString(file, html, StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException("report " + file + " cannot be written: " + e, e);
        }
    }

    /** Returns the whole page. */
    public String html() {
        Recording.Window window = part == Part.END ? recording.ending() : recording.beginning();
        EventTimeline timeline = new EventTimeline(window);
        SpaceTimeDiagram diagram = new SpaceTimeDiagram(timeline, result.violation());
        Markup out = Markup.page();
        Judges.Violation violation = result.violation();
        String failure = violation != null ? violation.property() : result.isUndecided() ? "undecided" : "";
        out.element("title", "seed " + result.seed() + (failure.isEmpty() ? "" : ": " + failure));
        out.open("style").raw(resource("report.css")).raw(Legend.colourRules()).close();
        out.close().newLine();
        out.open("body");
        writeSummary(out, window);
        writeFigures(out);
        new MetricCharts(recording.counters(), timeline).draw(out);
        writeLegend(out, timeline);
        writeNotices(out, window, timeline);
        out.open("div", "id", "lanes").raw(diagram.header()).close().newLine();
        out.open("div", "id", "picture").raw(diagram.svg());
        // The link points above the violation, so that the events before it are visible.
        String anchorY = Markup.number(Math.max(0, diagram.violationY() - VIOLATION_MARGIN_PIXELS));
        out.element("div", "", "id", "violation", "style", "top:" + anchorY + "px")
                .close()
                .newLine();
        out.element("div", "", "id", "hover");
        out.open("script")
                .raw("//<![CDATA[\n" + resource("report.js") + "//]]>\n")
                .close();
        return out.close().close().newLine().toString();
    }

    private void writeSummary(Markup out, Recording.Window window) {
        out.open("h1").text("Seed " + result.seed() + " ");
        Judges.Violation violation = result.violation();
        String verdict = violation != null
                ? "violates " + violation.property()
                : result.isUndecided() ? "undecided" : "every property held";
        out.element("span", verdict, "class", result.isGood() ? "good" : "bad")
                .close()
                .newLine();
        if (result.undecided() != null) {
            out.element("pre", result.undecided(), "class", "explanation").newLine();
        }
        if (violation != null) {
            String when = "at " + Markup.millis(violation.atMicros()) + " ms of virtual time";
            out.open("p")
                    .text(when + ", ")
                    .element("a", "in the picture", "href", "#violation")
                    .text(":")
                    .close();
            out.element("pre", violation.explanation(), "class", "explanation").newLine();
        }
        if (original != null) {
            String note = "Seed " + original.seed + " failed first. The simulator then looked for the same violation"
                    + " with fewer nodes, operations and faults, and tried other seeds too. This page shows the"
                    + " smallest run that it found: seed " + result.seed() + ".";
            writeNote(out, "reduced", note);
        }
        out.open("dl");
        if (!replay.isEmpty()) {
            writeEntry(out, "replay", replay, true);
        }
        if (original != null) {
            writeEntry(out, "replay the first failure", original.replay, true);
        }
        writeEntry(out, "drawn by the seed", result.cluster(), false);
        writeEntry(out, "options", options.toString(), false);
        writeEntry(out, "run", result.metrics().toString(), false);
        writeEntry(
                out,
                "trace",
                window.events().size() + " events drawn, fingerprint of the whole trace "
                        + Long.toHexString(result.trace().fingerprint()),
                false);
        out.close().newLine();
    }

    private static void writeEntry(Markup out, String name, String value, boolean isCode) {
        out.element("dt", name).open("dd");
        if (isCode) {
            out.element("code", value);
        } else {
            out.text(value);
        }
        out.close().newLine();
    }

    private void writeFigures(Markup out) {
        out.open("table", "class", "figures").open("tbody");
        for (Figures.Row row : recording.figures().rows()) {
            out.open("tr").element("th", row.name()).element("td", row.value());
            out.element("td", row.meaning(), "class", "meaning").close();
        }
        out.close().close().newLine();
    }

    /** Writes the legend, with the number of messages of each type. */
    private static void writeLegend(Markup out, EventTimeline timeline) {
        Map<MessageStyle, Integer> counts = new TreeMap<>();
        for (EventTimeline.Flight flight : timeline.flights) {
            counts.merge(Legend.styleOf(flight), 1, Integer::sum);
        }
        out.open("div", "id", "legend");
        String family = "";
        List<MessageStyle> styles = new ArrayList<>(counts.keySet());
        List<String> families = styles.stream().map(style -> style.family).toList();
        styles.sort(Comparator.comparingInt(style -> families.indexOf(style.family)));
        for (MessageStyle style : styles) {
            if (!style.family.equals(family)) {
                out.raw(family.isEmpty() ? "" : "</span>").raw("<span class=\"family\">");
                family = style.family;
                out.element("b", family);
            }
            Legend.drawCheckbox(out, style.title(), style.title() + " " + counts.get(style), style.colour);
        }
        out.raw(family.isEmpty() ? "" : "</span>");
        Legend.drawFixedEntries(out);
        out.close().newLine();
    }

    private static void writeNotices(Markup out, Recording.Window window, EventTimeline timeline) {
        String period = Markup.millis(timeline.firstMicros) + " to " + Markup.millis(timeline.lastMicros) + " ms";
        long total = window.events().size() + window.leftOutBefore() + window.leftOutAfter();
        String drawn = window.events().size() + " of " + total + " events are drawn (" + period + "); ";
        if (window.leftOutBefore() > 0) {
            writeNote(out, "cap", "Only the last " + drawn + window.leftOutBefore() + " earlier ones are left out.");
        } else if (window.leftOutAfter() > 0) {
            writeNote(out, "cap", "Only the first " + drawn + window.leftOutAfter() + " later ones are left out.");
        }
        String hint = "Time runs downwards and is not to scale. Point at a mark for details. The diagram covers"
                + " the shaded part of the curves.";
        writeNote(out, "hint", hint).newLine();
    }

    private static Markup writeNote(Markup out, String cssClass, String text) {
        return out.element("p", text, "class", cssClass);
    }

    static String resource(String name) {
        return Markup.readResource(RunReport.class.getResourceAsStream(name), name);
    }
}
