// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.report;

import io.paxos.internal.base.Markup;
import io.paxos.simulation.trace.TraceEvent;

/** Writes the legend of the diagram, with checkboxes that hide each kind of symbol. */
final class Legend {

    private Legend() {}

    static MessageStyle styleOf(EventTimeline.Flight flight) {
        if (flight.end() instanceof TraceEvent.MessageDelivered arrival) {
            return MessageStyle.of(arrival.message());
        } else if (flight.end() instanceof TraceEvent.MessageDropped loss) {
            return MessageStyle.of(loss.message());
        } else if (flight.sent() != null) {
            return MessageStyle.of(flight.sent().message());
        }
        throw new IllegalArgumentException("a message has neither a send nor an end event");
    }

    /** Returns the CSS rules for all message types. */
    static String colourRules() {
        StringBuilder style = new StringBuilder();
        for (MessageStyle kind : MessageStyle.values()) {
            style.append("""
                    .k-%1$s path { stroke: %2$s; fill: none; }
                    .k-%1$s text { fill: %2$s; }
                    .k-%1$s .head { marker-end: url(#h-%1$s); }
                    .k-%1$s .cross { stroke: #e00020; }
                    """.formatted(kind.title(), kind.colour()));
        }
        return style.toString();
    }

    /** Draws a checkbox that shows or hides one kind of symbol. */
    static void drawCheckbox(Markup out, String kind, String text, String colour) {
        out.open("label").leaf("input", "type", "checkbox", "checked", "checked", "data-f", kind);
        out.open("i", "style", "background:" + colour).close().text(text).close();
    }

    static void drawFixedEntries(Markup out) {
        out.raw("<span class=\"family\"><b>nodes</b>");
        drawCheckbox(out, "leadership", "leads (wide) or follows (narrow), one colour per ballot", "#3d7edb");
        drawCheckbox(out, "processes", "start, stop, crash (gap), pause, clock, disk", "#c01818");
        drawCheckbox(out, "cut links", "cut links", "#f6c6c6");
        drawCheckbox(out, "slots chosen", "slot chosen", "#0a7d32");
        drawCheckbox(out, "slots applied", "applied (right of the lane)", "#39c06a");
        drawCheckbox(out, "forced to disk", "forced to disk (left)", "#777777");
        out.raw("</span><span class=\"family\"><b>clients</b>");
        drawCheckbox(out, "operations done", "done", "#6db6ff");
        drawCheckbox(out, "operations failed", "refused: no effect", "#ff8fb0");
        drawCheckbox(out, "operations unknown", "unknown", "#ffb347");
        drawCheckbox(out, "operations open", "open at the end", "#d8d8d8");
        out.raw("<span class=\"key\">● took effect</span>");
        out.raw("</span>");
        drawSymbolMeanings(
                out,
                "arrows",
                "slope: delay",
                "dashed, × halfway: lost in the network",
                "dashed, × at the lane: receiver down or full",
                "thin: duplicate",
                "short: sent much earlier",
                "dotted: in flight at the end");
        drawSymbolMeanings(
                out,
                "lanes",
                "solid: running",
                "dotted: down",
                "hatched: paused",
                "● start",
                "◆ snapshot restored",
                "✖ crash",
                "■ stop",
                "⊘ start refused",
                "† lost permanently",
                "↷ clock jump",
                "▲ disk fault",
                "± membership change");
        drawSymbolMeanings(
                out, "horizontal lines", "red: the violation", "dashed: a new phase of the run, or a new membership");
    }

    private static void drawSymbolMeanings(Markup out, String family, String... meanings) {
        out.open("span", "class", "family").element("b", family);
        out.element("span", String.join(" · ", meanings), "class", "key").close();
    }
}
