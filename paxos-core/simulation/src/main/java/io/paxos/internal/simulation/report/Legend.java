// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.report;

import io.paxos.internal.base.Markup;
import io.paxos.internal.simulation.trace.TraceEvent;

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
                    """.formatted(kind.title(), kind.colour));
        }
        return style.toString();
    }

    /** Draws a checkbox that shows or hides one kind of symbol. */
    static void drawCheckbox(Markup out, String kind, String text, String colour) {
        out.open("label").leaf("input", "type", "checkbox", "checked", "checked", "data-f", kind);
        out.open("i", "style", "background:" + colour).close().text(text).close();
    }

    static void drawFixedEntries(Markup out) {
        // White space between the elements would widen the gaps.
        RunReport.resource("legend.html").lines().map(String::strip).forEach(out::raw);
    }
}
