// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.report;

import static io.paxos.internal.base.Markup.number;
import static io.paxos.internal.base.Markup.point;

import io.paxos.internal.base.Markup;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.simulation.property.Judges;
import io.paxos.internal.simulation.trace.TraceEvent;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Draws a run as an SVG diagram. Time runs downwards, each node has a lane (vertical line), and messages are arrows.
 */
final class SpaceTimeDiagram {

    private static final String[] BALLOT_COLOURS = {
        "#3d7edb", "#e8893c", "#3aa655", "#b05cc6", "#d9b310", "#2aa5a5", "#d85a7f", "#7a6ad8", "#8b6d4b", "#6f8a1e"
    };

    @SuppressWarnings("InlineFormatString") // The template is too long for its call.
    private static final String ARROW_HEAD = """
            <marker id="h-%s" viewBox="0 0 8 8" refX="7" refY="4" markerUnits="userSpaceOnUse" markerWidth="7" \
            markerHeight="7" orient="auto"><path d="M0 1 L8 4 L0 7 z" fill="%s"/></marker>""";

    private final EventTimeline timeline;
    private final Judges.@Nullable Violation violation;
    private final TimeScale scale;
    private final PageLayout page;
    private final ClientColumns clients;
    private final TreeMap<Ballot, String> colours = new TreeMap<>();
    private final Markup out = new Markup();
    private final LabelLayout labels = new LabelLayout();

    SpaceTimeDiagram(EventTimeline timeline, Judges.@Nullable Violation violation) {
        this.timeline = timeline;
        this.violation = violation;
        this.clients = new ClientColumns(timeline.requests, timeline.lastMicros);
        this.page = new PageLayout(timeline.nodes(), clients.count);
        TreeSet<Long> times = new TreeSet<>(timeline.times);
        if (violation != null && violation.atMicros() >= timeline.firstMicros) {
            times.add(violation.atMicros());
        }
        Set<Long> labeled = new TreeSet<>();
        timeline.points.stream().filter(EventMarks::needsLabel).forEach(event -> labeled.add(event.atMicros()));
        this.scale = new TimeScale(times, labeled, PageLayout.TOP);
        for (Ballot ballot : timeline.ballots) {
            colours.put(ballot, BALLOT_COLOURS[colours.size() % BALLOT_COLOURS.length]);
        }
    }

    /** Returns the column headings, which stay visible during scrolling. */
    String header() {
        Markup head = new Markup();
        head.openSvg("width", page.width(), "height", "26");
        head.label("virtual ms", "col", PageLayout.AXIS_X - 8, 17, "end");
        head.label("chosen", "col", PageLayout.CHOSEN_X, 17, "middle");
        for (NodeId node : timeline.nodes()) {
            head.label(node.toString(), "node", page.laneX(node), 18, "middle");
        }
        clients.drawHeader(page, head);
        return head.close().toString();
    }

    String svg() {
        // The foreground is laid out first and drawn last, so that its labels take precedence.
        Markup foreground = new Markup();
        EventMarks marks = new EventMarks(page, scale, labels, foreground);
        timeline.points.stream().filter(EventMarks::needsLabel).forEach(marks::draw);
        timeline.leaderships.forEach(leadership -> leaderLabel(leadership, foreground));
        violation(foreground);
        double height = Math.max(scale.bottom, labels.lowestBaseline()) + 40;
        String box = "0 0 " + point(page.width(), height);
        out.openSvg("id", "diagram", "width", page.width(), "height", height, "viewBox", box);
        arrowHeads();
        axis();
        timeline.partitions.forEach(this::partition);
        dottedLanes();
        timeline.processes.forEach(this::solidLane);
        timeline.leaderships.forEach(this::leadership);
        MessageArrows arrows = new MessageArrows(page, scale, labels, out);
        List<EventTimeline.Flight> flights = new ArrayList<>(timeline.flights);
        flights.sort(Comparator.comparingInt(SpaceTimeDiagram::layer));
        for (EventTimeline.Flight flight : flights) {
            arrows.draw(flight);
            out.newLine();
        }
        EventMarks unlabeledMarks = new EventMarks(page, scale, labels, out);
        timeline.points.stream().filter(event -> !EventMarks.needsLabel(event)).forEach(unlabeledMarks::draw);
        clients.draw(page, scale, out);
        out.raw(foreground.toString());
        return out.close().toString();
    }

    /** Puts heartbeats at the back and lost messages at the front. */
    private static int layer(EventTimeline.Flight flight) {
        TraceEvent.MessageSent sent = flight.sent();
        if (flight.end() instanceof TraceEvent.MessageDropped) {
            return 2;
        }
        return sent != null && MessageStyle.of(sent.message()).family.equals("leading") ? 0 : 1;
    }

    private void arrowHeads() {
        out.open("defs");
        for (MessageStyle style : MessageStyle.values()) {
            out.raw(ARROW_HEAD.formatted(style.title(), style.colour));
        }
        out.raw("<pattern id=\"hatch\" width=\"6\" height=\"6\" patternUnits=\"userSpaceOnUse\">"
                + "<path d=\"M0 6 L6 0\" stroke=\"#888\" stroke-width=\"1\"/></pattern>");
        out.close().newLine();
    }

    private void axis() {
        for (long tick : scale.ticks(46)) {
            String y = number(scale.y(tick));
            out.path("grid", "M" + number(PageLayout.AXIS_X) + " " + y + " H" + number(page.width()));
            out.element(
                    "text", Markup.millis(tick), "class", "axis", "x", PageLayout.AXIS_X - 6, "y", scale.y(tick) + 3.5);
        }
        out.newLine();
    }

    /** Draws a partition as a band across the affected lanes. */
    private void partition(EventTimeline.PartitionSpan partition) {
        double left = Double.MAX_VALUE;
        double right = 0;
        for (TraceEvent.Link link : partition.began().cut()) {
            left = Math.min(left, Math.min(page.laneX(link.from()), page.laneX(link.to())));
            right = Math.max(right, Math.max(page.laneX(link.from()), page.laneX(link.to())));
        }
        if (left > right) {
            return;
        }
        double top = scale.y(partition.began().atMicros());
        double bottom = scale.y(partition.untilMicros());
        String hover = partition.began().shape() + ", links cut " + Tooltips.timeOf(partition.began()) + " to "
                + Markup.millis(partition.untilMicros()) + " ms\n"
                + MessageStyle.truncate(partition.began().cut().toString());
        out.openGroup("band e-PARTITION_BEGAN e-PARTITION_ENDED", "cut links", hover);
        out.rect(left + 8, top, Math.max(4, right - left - 16), Math.max(2, bottom - top));
        String text = "✂ " + partition.began().shape();
        double width = LabelLayout.widthOf(text, 9);
        if (bottom - top > 12 && labels.tryPlace((left + right - width) / 2, width, top + 9)) {
            out.label(text, (left + right) / 2, top + 9, "middle");
        }
        out.close().newLine();
    }

    /** Draws a node's lane as a solid line for the time that its process runs. */
    private void solidLane(EventTimeline.ProcessSpan process) {
        double x = page.laneX(process.node());
        double top = scale.y(process.fromMicros());
        double bottom = scale.y(process.untilMicros());
        out.path("lane", "M" + point(x, top) + " V" + number(bottom));
    }

    /** Draws dotted lanes, which remain visible while a node is down. */
    private void dottedLanes() {
        for (NodeId node : timeline.nodes()) {
            String x = number(page.laneX(node));
            out.path("gap", "M" + x + " " + number(PageLayout.TOP) + " V" + number(scale.bottom));
        }
        out.newLine();
    }

    private void leadership(EventTimeline.LeadershipSpan leadership) {
        double top = scale.y(leadership.fromMicros());
        double bottom = scale.y(leadership.untilMicros());
        double half = leadership.leadsHere() ? 6 : 2;
        double x = page.laneX(leadership.node());
        String colour = colours.getOrDefault(leadership.ballot(), "#999");
        String hover = leadership.node() + (leadership.leadsHere() ? " leads at ballot " : " follows ballot ")
                + leadership.ballot() + "\n" + Markup.millis(leadership.fromMicros()) + " to "
                + Markup.millis(leadership.untilMicros()) + " ms";
        String name = leadership.leadsHere() ? "reign leads" : "reign";
        out.openGroup(name + " e-LEADER_CHANGED", "leadership", hover);
        out.rect(x - half, top, 2 * half, Math.max(1.5, bottom - top), "fill", colour);
        out.close().newLine();
    }

    /** Labels the start of a leadership. */
    private void leaderLabel(EventTimeline.LeadershipSpan leadership, Markup foreground) {
        if (leadership.leadsHere()) {
            double x = page.laneX(leadership.node());
            String text = "leads " + leadership.ballot();
            String colour = colours.getOrDefault(leadership.ballot(), "#999");
            double width = LabelLayout.widthOf(text, 10);
            double baseline = labels.place(x - width / 2, width, scale.y(leadership.fromMicros()) - 3);
            foreground.open("g", "class", "leads", "data-k", "leadership", "fill", colour);
            foreground.label(text, x, baseline, "middle");
            foreground.close();
        }
    }

    /** Returns the vertical position of the violation, or 0 without one. */
    double violationY() {
        return violation == null ? 0 : scale.y(violation.atMicros());
    }

    private void violation(Markup foreground) {
        if (violation == null) {
            return;
        }
        double y = scale.y(violation.atMicros());
        String text = "✖ " + violation.property();
        double baseline =
                labels.place(PageLayout.AXIS_X + 4, LabelLayout.widthOf(text, 12), y + LabelLayout.LINE_HEIGHT);
        foreground.open("g", "class", "violation", "data-h", violation.toString());
        foreground.leaf("path", "d", "M" + point(PageLayout.AXIS_X, y) + " H" + number(page.width()));
        foreground.element("text", text, "x", PageLayout.AXIS_X + 4, "y", baseline);
        foreground.close();
    }
}
