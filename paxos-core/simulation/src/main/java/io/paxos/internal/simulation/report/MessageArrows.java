// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.report;

import static io.paxos.internal.base.Markup.number;
import static io.paxos.internal.base.Markup.point;

import io.paxos.internal.base.Markup;
import io.paxos.internal.message.Message;
import io.paxos.internal.simulation.trace.TraceEvent;
import io.paxos.internal.simulation.trace.TraceEvent.Loss;
import io.paxos.model.NodeId;
import org.jspecify.annotations.Nullable;

/** Draws messages as arrows between lanes. A lane is the vertical line of one node in the {@link SpaceTimeDiagram}. */
record MessageArrows(PageLayout page, TimeScale scale, LabelLayout labels, Markup out) {

    /** Half the width of a lane, in pixels. */
    private static final double LANE_HALF_WIDTH = 6;

    private static final double FONT_SIZE = 8.5;
    private static final double CROSS_RADIUS = 3.5;
    /** The maximum height of an arrow, in pixels. Longer arrows show only their end, to keep the diagram readable. */
    private static final double ARROW_HEIGHT_MAX = 900;

    void draw(EventTimeline.Flight flight) {
        TraceEvent.MessageSent sent = flight.sent();
        TraceEvent end = flight.end();
        if (end instanceof TraceEvent.MessageDelivered arrival) {
            drawDelivered(flight, arrival);
        } else if (end instanceof TraceEvent.MessageDropped loss) {
            drawDropped(flight, loss);
        } else if (sent != null) {
            openGroup(flight, sent.message(), "in-flight", sent.from(), sent.to());
            double from = laneEdgeX(sent.from(), sent.to());
            double y = scale.y(sent.atMicros());
            drawLine(from, y, from + direction(sent.from(), sent.to()) * 40, y + 8, false);
            out.close();
        }
    }

    private void drawDelivered(EventTimeline.Flight flight, TraceEvent.MessageDelivered arrival) {
        String kind = flight.isCopy() ? "delivered copy" : "delivered";
        openGroup(flight, arrival.message(), kind, arrival.from(), arrival.to());
        double toX = laneEdgeX(arrival.to(), arrival.from());
        double toY = scale.y(arrival.atMicros());
        double sentY = sentY(flight.sent(), arrival.atMicros());
        if (arrival.from().equals(arrival.to())) {
            out.leaf(
                    "path",
                    "d",
                    "M" + point(toX, sentY) + " q 22 " + number((toY - sentY) / 2) + " 0 " + number(toY - sentY));
        } else if (flight.sent() == null || toY - sentY > ARROW_HEIGHT_MAX) {
            drawLine(toX - direction(arrival.from(), arrival.to()) * 40, toY - 8, toX, toY, true);
        } else {
            drawLine(laneEdgeX(arrival.from(), arrival.to()), sentY, toX, toY, true);
            if (!flight.isCopy()) {
                drawLabel(arrival.message(), arrival.from(), arrival.to(), sentY, toY);
            }
        }
        out.close();
    }

    /** Draws a dashed line with a cross: halfway for a loss in the network, or at the receiver that dropped it. */
    private void drawDropped(EventTimeline.Flight flight, TraceEvent.MessageDropped loss) {
        openGroup(flight, loss.message(), "dropped", loss.from(), loss.to());
        double y = scale.y(loss.atMicros());
        double sentY = sentY(flight.sent(), loss.atMicros());
        boolean reachedReceiver = loss.loss() == Loss.RECEIVER_DOWN || loss.loss() == Loss.INBOX_FULL;
        double fromX = laneEdgeX(loss.from(), loss.to());
        double toX = reachedReceiver
                ? laneEdgeX(loss.to(), loss.from())
                : fromX + direction(loss.from(), loss.to()) * 0.4 * page.laneDistance();
        double toY = reachedReceiver ? y : y + 5;
        if (flight.sent() == null || toY - sentY > ARROW_HEIGHT_MAX) {
            fromX = toX - direction(loss.from(), loss.to()) * 40;
            sentY = toY - 8;
        }
        drawLine(fromX, sentY, toX, toY, false);
        out.path(
                "cross",
                "M" + point(toX - CROSS_RADIUS, toY - CROSS_RADIUS) + " l 7 7 M"
                        + point(toX + CROSS_RADIUS, toY - CROSS_RADIUS) + " l -7 7");
        out.close();
    }

    private void openGroup(EventTimeline.Flight flight, Message message, String state, NodeId from, NodeId to) {
        String kind = MessageStyle.of(message).title();
        String cssClass = "m k-" + kind + " " + state;
        out.open("g", "class", cssClass, "data-k", kind, "data-n", from + " " + to, "data-h", Tooltips.of(flight));
    }

    private void drawLine(double x1, double y1, double x2, double y2, boolean hasHead) {
        out.path(hasHead ? "line head" : "line", "M" + point(x1, y1) + " L" + point(x2, y2));
    }

    private void drawLabel(Message message, NodeId from, NodeId to, double fromY, double toY) {
        String text = MessageStyle.label(message);
        if (text.isEmpty()) {
            return;
        }
        double direction = direction(from, to);
        double x = laneEdgeX(from, to) + direction * 5;
        double share = 5 / Math.max(1, Math.abs(page.laneX(to) - page.laneX(from)) - 2 * LANE_HALF_WIDTH);
        double y = fromY + share * (toY - fromY) - 1.5;
        double width = LabelLayout.widthOf(text, FONT_SIZE);
        if (!labels.tryPlace(direction > 0 ? x : x - width, width, y)) {
            return; // the tooltip has the same information
        }
        out.label(text, x, y, direction > 0 ? "start" : "end");
    }

    private double sentY(TraceEvent.@Nullable MessageSent sent, long fallbackMicros) {
        return scale.y(sent == null ? fallbackMicros : sent.atMicros());
    }

    private double laneEdgeX(NodeId at, NodeId towards) {
        return page.laneX(at) + direction(at, towards) * LANE_HALF_WIDTH;
    }

    private double direction(NodeId from, NodeId to) {
        return page.laneX(to) >= page.laneX(from) ? 1 : -1;
    }
}
