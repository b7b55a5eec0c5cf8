// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.report;

import static io.paxos.internal.base.Markup.number;
import static io.paxos.internal.base.Markup.point;

import io.paxos.internal.base.Markup;
import io.paxos.internal.simulation.trace.TraceEvent;
import io.paxos.model.NodeId;
import java.util.Locale;

/**
 * Draws the symbols for single events in the {@link SpaceTimeDiagram}. They appear on a node's lane (its vertical
 * line), next to the lane, or across the page.
 */
record EventMarks(PageLayout page, TimeScale scale, LabelLayout labels, Markup out) {

    private static final double FONT_SIZE = 10;

    /** Returns whether the symbol of this event always has a label. */
    static boolean needsLabel(TraceEvent event) {
        return !(event instanceof TraceEvent.Chosen
                || event instanceof TraceEvent.Applied
                || event instanceof TraceEvent.Forced);
    }

    void draw(TraceEvent event) {
        switch (event) {
            case TraceEvent.Chosen chosen -> drawChosen(chosen);
            case TraceEvent.Applied applied -> drawTick(event, applied.node(), "applied", 1);
            case TraceEvent.Forced forced -> drawTick(event, forced.member().node(), "forced", -1);
            case TraceEvent.Paused paused -> drawPause(paused);
            case TraceEvent.RunBegan _ -> drawHorizontalLine(event, "run began");
            case TraceEvent.FaultsEnded _ -> drawHorizontalLine(event, "faults ended");
            case TraceEvent.RunEnded _ -> drawHorizontalLine(event, "run ended");
            case TraceEvent.MembershipChanged changed ->
                drawHorizontalLine(
                        event,
                        "membership " + changed.history().current().version()
                                + (changed.history().isComplete() ? " in effect" : " chosen"));
            case TraceEvent.ChangeRequested requested ->
                drawSymbol(event, requested.node(), "±", "change " + requested.change() + " requested", "well");
            case TraceEvent.ChangeAnswered answered -> {
                String outcome = answered.answer().name().toLowerCase(Locale.ROOT);
                drawSymbol(event, answered.node(), "±", "change " + answered.change() + " " + outcome, "well");
            }
            default -> drawProcessEvent(event);
        }
        out.newLine();
    }

    private void drawProcessEvent(TraceEvent event) {
        if (event instanceof TraceEvent.Started started) {
            String text = "boot " + started.remembered().boot();
            drawSymbol(event, started.member().node(), "●", text, "well");
        } else if (event instanceof TraceEvent.StartRefused refused) {
            drawSymbol(event, refused.node(), "⊘", "does not start", "ill");
        } else if (event instanceof TraceEvent.Stopped stopped) {
            drawSymbol(event, stopped.node(), "■", stopped.hasCause() ? "stops itself" : "unexpected stop", "ill");
        } else if (event instanceof TraceEvent.Crashed crashed) {
            drawSymbol(event, crashed.node(), "✖", crashed.powerLost() ? "power lost" : "killed", "ill");
        } else if (event instanceof TraceEvent.LostForGood lost) {
            drawSymbol(event, lost.node(), "†", "lost permanently", "ill");
        } else if (event instanceof TraceEvent.Restored restored) {
            drawSymbol(event, restored.node(), "◆", "snapshot of " + restored.slot(), "well");
        } else if (event instanceof TraceEvent.ClockJumped jumped) {
            drawSymbol(event, jumped.node(), "↷", "+" + jumped.byMillis() + " ms", "odd");
        } else if (event instanceof TraceEvent.DiskFault fault) {
            String harm = fault.harm().name().toLowerCase(Locale.ROOT).replace('_', ' ');
            drawSymbol(event, fault.node(), "▲", "disk " + harm, "odd");
        }
    }

    private void drawChosen(TraceEvent.Chosen chosen) {
        double y = scale.y(chosen.atMicros());
        String tooltip = Tooltips.timeOf(chosen) + "\nslot " + chosen.proposal().slot()
                + " is chosen: durable votes of a quorum at ballot "
                + chosen.proposal().ballot() + "\n  " + chosen.proposal().value();
        openGroup(chosen, "chosen", "slots chosen", tooltip);
        out.leaf("path", "d", "M" + point(PageLayout.CHOSEN_X - 10, y) + " h20");
        double width = LabelLayout.widthOf(Long.toString(chosen.proposal().slot()), FONT_SIZE);
        if (labels.tryPlace(PageLayout.CHOSEN_X - 13 - width, width, y + 3)) {
            out.label(Long.toString(chosen.proposal().slot()), PageLayout.CHOSEN_X - 13, y + 3, "end");
        }
        out.close();
    }

    /** Draws a short line next to the lane: on the right for an applied slot, on the left for a force (fsync). */
    private void drawTick(TraceEvent event, NodeId node, String cssClass, int side) {
        String y = number(scale.y(event.atMicros()));
        String filterKey = cssClass.equals("applied") ? "slots applied" : "forced to disk";
        openGroup(event, cssClass, filterKey, Tooltips.of(event));
        out.leaf("path", "d", "M" + number(page.laneX(node) + side * 6) + " " + y + " h" + side * 7);
        out.close();
    }

    private void drawPause(TraceEvent.Paused paused) {
        double top = scale.y(paused.atMicros());
        double bottom = scale.y(paused.untilMicros());
        openGroup(paused, "paused", "processes", Tooltips.of(paused));
        out.rect(page.laneX(paused.node()) - 8, top, 16, Math.max(3, bottom - top));
        double right = page.laneX(paused.node()) - 11;
        double width = LabelLayout.widthOf("paused", FONT_SIZE);
        double baseline = labels.place(right - width, width, top + 8);
        out.label("paused", right, baseline, "end");
        out.close();
    }

    /** Draws a symbol on the lane, with its label to the right. */
    private void drawSymbol(TraceEvent event, NodeId node, String symbol, String text, String severity) {
        double x = page.laneX(node);
        double y = labels.place(x - 7, 16 + LabelLayout.widthOf(text, FONT_SIZE), scale.y(event.atMicros()) + 4);
        openGroup(event, "sign " + severity, "processes", Tooltips.of(event));
        out.label(symbol, "glyph", x, y, "middle");
        out.element("text", text, "x", x + 9, "y", y);
        out.close();
    }

    private void drawHorizontalLine(TraceEvent event, String text) {
        double y = scale.y(event.atMicros());
        openGroup(event, "across", "the run", Tooltips.of(event));
        out.leaf("path", "d", "M" + point(PageLayout.AXIS_X, y) + " H" + number(page.width()));
        double baseline = labels.place(PageLayout.AXIS_X + 4, LabelLayout.widthOf(text, FONT_SIZE), y - 3);
        out.element("text", text, "x", PageLayout.AXIS_X + 4, "y", baseline);
        out.close();
    }

    private void openGroup(TraceEvent event, String cssClass, String filterKey, String tooltip) {
        out.openGroup(cssClass + " e-" + event.kind(), filterKey, tooltip);
    }
}
