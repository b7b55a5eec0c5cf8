// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.report;

import io.paxos.internal.base.Markup;
import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.model.DurableState;
import io.paxos.internal.simulation.trace.TraceEvent;
import io.paxos.model.NodeId;
import java.util.Locale;

/** Writes the tooltips for the symbols and arrows of the {@link SpaceTimeDiagram}. */
final class Tooltips {

    private static final int RECORDS_SHOWN_MAX = 12;

    private Tooltips() {}

    static String of(TraceEvent event) {
        if (event instanceof TraceEvent.Started started) {
            return timeOf(event) + "\n" + describeStart(started.remembered());
        } else if (event instanceof TraceEvent.Forced forced) {
            return timeOf(event) + "\n" + describeForce(forced);
        }
        return timeOf(event) + "\n" + MessageStyle.truncate(MessageStyle.splitFields(withoutTime(event.toString())));
    }

    static String timeOf(TraceEvent event) {
        return Markup.millis(event.atMicros()) + " ms";
    }

    private static String withoutTime(String text) {
        return text.replaceFirst("atMicros=\\d+(, )?", "");
    }

    private static String describeStart(DurableState state) {
        return state.self() + " started, boot " + state.boot() + "\n  remembers: promised " + state.promised()
                + "\n  known chosen up to " + state.knownChosen() + ", floor " + state.floor() + "\n  votes above it: "
                + MessageStyle.truncate(MessageStyle.summarize(state.votes()).toString()) + "\n  founding "
                + (state.activated() ? "activated" : state.founding() == null ? "not adopted" : "adopted");
    }

    private static String describeForce(TraceEvent.Forced forced) {
        StringBuilder text = new StringBuilder(forced.member().node().toString()).append(" forced to disk:");
        forced.records().stream()
                .limit(RECORDS_SHOWN_MAX)
                .forEach(record -> text.append("\n  ").append(describeRecord(record)));
        if (forced.records().size() > RECORDS_SHOWN_MAX) {
            text.append("\n  and " + (forced.records().size() - RECORDS_SHOWN_MAX) + " more");
        }
        return text.toString();
    }

    private static String describeRecord(DurableRecord record) {
        return switch (record) {
            case DurableRecord.Promised promised -> "promised " + promised.ballot();
            case DurableRecord.Accepted accepted ->
                "accepted slot " + accepted.proposal().slot() + " at "
                        + accepted.proposal().ballot() + ", "
                        + accepted.proposal().value();
            case DurableRecord.Chosen chosen ->
                "chosen slot " + chosen.proposal().slot() + " at "
                        + chosen.proposal().ballot() + ", " + chosen.proposal().value();
            case DurableRecord.KnownChosen known -> "known chosen up to " + known.slot();
            default -> MessageStyle.truncate(record.toString());
        };
    }

    static String of(EventTimeline.Flight flight) {
        TraceEvent.MessageSent sent = flight.sent();
        String departure = sent == null ? "" : "left " + timeOf(sent) + ", " + sent.bytes() + " bytes, ";
        if (flight.end() instanceof TraceEvent.MessageDelivered arrival) {
            return route(arrival.from(), arrival.to(), arrival.id()) + (flight.isCopy() ? "  (another copy)\n" : "\n")
                    + departure + "arrived " + timeOf(arrival) + "\n" + MessageStyle.fields(arrival.message());
        } else if (flight.end() instanceof TraceEvent.MessageDropped loss) {
            return route(loss.from(), loss.to(), loss.id()) + "  LOST: " + reason(loss.loss()) + "\n" + departure
                    + "lost " + timeOf(loss) + "\n" + MessageStyle.fields(loss.message());
        } else if (sent != null) {
            return route(sent.from(), sent.to(), sent.id()) + "  still in flight at the end\n" + departure + "\n"
                    + MessageStyle.fields(sent.message());
        }
        return "";
    }

    private static String route(NodeId from, NodeId to, long id) {
        return from + " → " + to + "  #" + id;
    }

    private static String reason(TraceEvent.Loss loss) {
        if (loss == TraceEvent.Loss.LOST) {
            return "by chance";
        }
        return loss.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    static String of(EventTimeline.Request request) {
        TraceEvent.ClientInvoked invoked = request.invoked();
        TraceEvent.ClientAnswered answered = request.answered();
        TraceEvent.Executed execution = request.execution();
        String text = "operation " + invoked.operation() + " of client " + invoked.client() + " at " + invoked.node()
                + "\n" + MessageStyle.truncate(String.valueOf(invoked.input())) + "\nasked " + timeOf(invoked);
        if (execution != null) {
            long slot = execution.position().slot();
            text += "\ntook effect " + timeOf(execution) + " at " + execution.node() + " in slot " + slot;
        }
        if (answered == null) {
            return text + "\nstill open at the end";
        }
        String output = MessageStyle.truncate(String.valueOf(answered.output()));
        return text + "\n" + answered.answer() + " " + timeOf(answered) + ": " + output;
    }
}
