// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.report;

import io.paxos.internal.base.Markup;
import io.paxos.model.DurableRecord;
import io.paxos.model.DurableState;
import io.paxos.simulation.trace.TraceEvent;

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
        forced.records().stream().limit(RECORDS_SHOWN_MAX).forEach(record -> text.append("\n  ")
                .append(describeRecord(record)));
        if (forced.records().size() > RECORDS_SHOWN_MAX) {
            text.append("\n  and ")
                    .append(forced.records().size() - RECORDS_SHOWN_MAX)
                    .append(" more");
        }
        return text.toString();
    }

    private static String describeRecord(DurableRecord record) {
        if (record instanceof DurableRecord.Promised promised) {
            return "promised " + promised.ballot();
        } else if (record instanceof DurableRecord.Accepted accepted) {
            return "accepted slot " + accepted.proposal().slot() + " at "
                    + accepted.proposal().ballot() + ", " + accepted.proposal().value();
        } else if (record instanceof DurableRecord.Chosen chosen) {
            return "chosen slot " + chosen.proposal().slot() + " at "
                    + chosen.proposal().ballot() + ", " + chosen.proposal().value();
        } else if (record instanceof DurableRecord.KnownChosen known) {
            return "known chosen up to " + known.slot();
        }
        return MessageStyle.truncate(record.toString());
    }

    static String of(EventTimeline.Flight flight) {
        StringBuilder text = new StringBuilder();
        TraceEvent.MessageSent sent = flight.sent();
        TraceEvent end = flight.end();
        if (end instanceof TraceEvent.MessageDelivered arrival) {
            text.append(arrival.from())
                    .append(" → ")
                    .append(arrival.to())
                    .append("  #")
                    .append(arrival.id());
            text.append(flight.isCopy() ? "  (another copy)" : "").append('\n');
            text.append(describeDeparture(sent)).append("arrived ").append(timeOf(arrival));
            text.append('\n').append(MessageStyle.fields(arrival.message()));
        } else if (end instanceof TraceEvent.MessageDropped loss) {
            text.append(loss.from())
                    .append(" → ")
                    .append(loss.to())
                    .append("  #")
                    .append(loss.id());
            text.append("  LOST: ").append(reason(loss.loss())).append('\n');
            text.append(describeDeparture(sent)).append("lost ").append(timeOf(loss));
            text.append('\n').append(MessageStyle.fields(loss.message()));
        } else if (sent != null) {
            text.append(sent.from())
                    .append(" → ")
                    .append(sent.to())
                    .append("  #")
                    .append(sent.id());
            text.append("  still in flight at the end\n")
                    .append(describeDeparture(sent))
                    .append('\n');
            text.append(MessageStyle.fields(sent.message()));
        }
        return text.toString();
    }

    private static String describeDeparture(TraceEvent.@org.jspecify.annotations.Nullable MessageSent sent) {
        return sent == null ? "" : "left " + timeOf(sent) + ", " + sent.bytes() + " bytes, ";
    }

    private static String reason(TraceEvent.Loss loss) {
        if (loss == TraceEvent.Loss.LOST) {
            return "by chance";
        }
        return loss.name().toLowerCase(java.util.Locale.ROOT).replace('_', ' ');
    }

    static String of(EventTimeline.Request request) {
        TraceEvent.ClientInvoked invoked = request.invoked();
        TraceEvent.ClientAnswered answered = request.answered();
        StringBuilder text = new StringBuilder("operation ").append(invoked.operation());
        text.append(" of client ").append(invoked.client()).append(" at ").append(invoked.node());
        text.append('\n').append(MessageStyle.truncate(String.valueOf(invoked.input())));
        text.append("\nasked ").append(timeOf(invoked));
        if (request.execution() != null) {
            text.append("\ntook effect ")
                    .append(timeOf(request.execution()))
                    .append(" at ")
                    .append(request.execution().node());
            text.append(" in slot ").append(request.execution().position().slot());
        }
        if (answered == null) {
            text.append("\nstill open at the end");
        } else {
            text.append("\n")
                    .append(answered.answer())
                    .append(' ')
                    .append(timeOf(answered))
                    .append(": ");
            text.append(MessageStyle.truncate(String.valueOf(answered.output())));
        }
        return text.toString();
    }
}
