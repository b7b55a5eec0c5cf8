// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.report;

import io.paxos.internal.message.Message;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.SlotRange;
import java.util.List;
import java.util.stream.Stream;

/** The appearance of each message type. Each protocol phase has a hue, and requests are darker than replies. */
enum MessageStyle {
    FOUNDING_GREETING(Message.FoundingGreeting.class, "founding", "#9aa5a5"),
    FOUNDING_OFFER(Message.FoundingOffer.class, "founding", "#5f7172"),
    FOUNDING_ADOPTED(Message.FoundingAdopted.class, "founding", "#9aa5a5"),
    FOUNDING_ACTIVATION(Message.FoundingActivation.class, "founding", "#5f7172"),
    FOUNDING_REFUSAL(Message.FoundingRefusal.class, "founding", "#a03020"),
    FOLLOW_REQUEST(Message.FollowRequest.class, "learning", "#8aa7a0"),
    FOLLOW_ANSWER(Message.FollowAnswer.class, "learning", "#4f7a70"),
    CANVASS(Message.Canvass.class, "election", "#8e24aa"),
    CANVASS_REPLY(Message.CanvassReply.class, "election", "#c77ddb"),
    PREFIX_AGE(Message.PrefixAge.class, "election", "#a85cc2"),
    PREPARE(Message.Prepare.class, "phase 1", "#d45f00"),
    PROMISE(Message.Promise.class, "phase 1", "#f0a04b"),
    ACCEPT(Message.Accept.class, "phase 2", "#1452c8"),
    ACCEPTED(Message.Accepted.class, "phase 2", "#5fa0f0"),
    REJECTED(Message.Rejected.class, "refusals", "#d01030"),
    HEARTBEAT(Message.Heartbeat.class, "leading", "#b5b5b5"),
    HEARTBEAT_ACK(Message.HeartbeatAck.class, "leading", "#d6d6d6"),
    LEADERSHIP_OFFER(Message.LeadershipOffer.class, "leading", "#9b5fc0"),
    CHOSEN_NOTICE(Message.ChosenNotice.class, "learning", "#1e8e3e"),
    CATCH_UP_REQUEST(Message.CatchUpRequest.class, "learning", "#6d8f00"),
    CATCH_UP_PAGE(Message.CatchUpPage.class, "learning", "#a4c639"),
    CHOSEN_VALUES(Message.ChosenValues.class, "learning", "#2fb86a"),
    LEARNED(Message.Learned.class, "learning", "#b7dcc0"),
    SNAPSHOT_REQUEST(Message.SnapshotRequest.class, "learning", "#00838f"),
    SNAPSHOT_PIECE(Message.SnapshotPiece.class, "learning", "#4fb3bf"),
    SNAPSHOT_ORDER(Message.SnapshotOrder.class, "learning", "#2f8f9d"),
    SNAPSHOT_PENDING(Message.SnapshotPending.class, "learning", "#7fcbd4"),
    BEAT(Message.Beat.class, "leading", "#b8b8c8"),
    RELAYED(Message.Relayed.class, "leading", "#c8b8b8"),
    READ_ROUND(Message.ReadRound.class, "reads", "#0d7a6f"),
    READ_ROUND_ANSWER(Message.ReadRoundAnswer.class, "reads", "#6fbfb6"),
    READ_POINT_REQUEST(Message.ReadPointRequest.class, "reads", "#8a6d00"),
    READ_POINT_ANSWER(Message.ReadPointAnswer.class, "reads", "#cbb14a"),
    LEASE_SURRENDER(Message.LeaseSurrender.class, "reads", "#a05a2c"),
    READER_REPORT(Message.ReaderReport.class, "reads", "#b8894a"),
    READER_GRANT(Message.ReaderGrant.class, "reads", "#7d5a14"),
    FORWARD(Message.Forward.class, "forwarding", "#7a5230"),
    FORWARD_REFUSED(Message.ForwardRefused.class, "forwarding", "#c04a5a"),
    CLIENT_REFUSED(Message.ClientRefused.class, "forwarding", "#d98a94"),
    STATE_HASHES(Message.StateHashes.class, "learning", "#8e9aaf"),
    FAILED_AT(Message.FailedAt.class, "learning", "#8c6f9c"),
    COMPARISON_ORDER(Message.ComparisonOrder.class, "learning", "#6f7f9c"),
    COMPARISON_ANSWER(Message.ComparisonAnswer.class, "learning", "#a9b4c7"),
    WITHHELD_ANSWER(Message.WithheldAnswer.class, "learning", "#8a96ad"),
    REMEMBERED(Message.Remembered.class, "founding", "#5f6368"),
    ADMISSION(Message.Admission.class, "membership", "#880e4f"),
    PROGRESS_REQUEST(Message.ProgressRequest.class, "membership", "#b58aa5"),
    DURABLE_PROGRESS(Message.DurableProgress.class, "membership", "#d9b8cc"),
    CHANGE_REQUEST(Message.ChangeRequest.class, "membership", "#c2187b"),
    CHANGE_ANSWER(Message.ChangeAnswer.class, "membership", "#f062b2"),
    RECEIVING(Message.Receiving.class, "slow links", "#a39b8b"),
    ADDRESSES(Message.Addresses.class, "membership", "#8c7b9e"),
    WITNESS_STATE(Message.WitnessState.class, "membership", "#75688a"),
    STORED_SKIPS(Message.StoredSkips.class, "membership", "#75688a"),
    SETTINGS(Message.Settings.class, "membership", "#9587a5"),
    DECLARATION(Message.Declaration.class, "membership", "#8f81a0"),
    LIMITED_STATE(Message.LimitedState.class, "membership", "#a597b5"),
    CLOCK_READING(Message.ClockReading.class, "membership", "#a597b5"),
    MEMBER_STATE(Message.MemberState.class, "membership", "#a597b5");

    private static final int TEXT_LENGTH_MAX = 600;

    final Class<? extends Message> type;
    final String family;
    final String colour;

    MessageStyle(Class<? extends Message> type, String family, String colour) {
        this.type = type;
        this.family = family;
        this.colour = colour;
    }

    static MessageStyle of(Message message) {
        return Stream.of(values())
                .filter(style -> style.type == message.getClass())
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no style for a message of " + message.getClass()));
    }

    /** Returns the name of the type, such as {@code Prepare}. */
    String title() {
        return type.getSimpleName();
    }

    /** Returns the label of an arrow; empty for frequent or minor messages. */
    static String label(Message message) {
        return switch (message) {
            case Message.Prepare prepare -> "prepare " + prepare.ballot() + " from " + prepare.from();
            case Message.Promise promise -> {
                int proposalCount = promise.votes().size() + promise.chosen().size();
                yield "promise " + promise.ballot() + (proposalCount == 0 ? "" : " +" + proposalCount);
            }
            case Message.Accept accept -> "accept " + accept.proposal().slot();
            case Message.Accepted accepted -> "accepted " + range(accepted.slots());
            case Message.Rejected rejected -> "rejected, promised " + rejected.promised();
            case Message.Canvass _ -> "canvass";
            case Message.CanvassReply reply -> reply.granted() ? "yes" : "no";
            case Message.LeadershipOffer _ -> "offer leadership";
            case Message.ReadPointRequest _ -> "read point?";
            case Message.ReadPointAnswer answer -> "read from " + answer.point();
            case Message.ChosenNotice notice -> "chosen " + range(notice.slots());
            case Message.CatchUpRequest request -> "catch up " + range(request.slots());
            case Message.CatchUpPage page -> "page +" + page.chosen().size();
            case Message.Forward forward -> "forward " + forward.commands().size();
            default -> "";
        };
    }

    private static String range(SlotRange slots) {
        return slots.first() == slots.last() ? Long.toString(slots.first()) : slots.first() + "–" + slots.last();
    }

    /** Returns the fields of a message, one per line, shortened if necessary. */
    static String fields(Message message) {
        return truncate(splitFields(message.toString()));
    }

    /** Splits a text such as {@code Name[a=1, b=x[c=2]]} into one line per outer field. */
    static String splitFields(String record) {
        StringBuilder lines = new StringBuilder();
        int depth = 0;
        for (int i = 0; i < record.length(); i++) {
            char c = record.charAt(i);
            depth += c == '[' ? 1 : c == ']' ? -1 : 0;
            if (c == '[' && depth == 1) {
                lines.append("\n  ");
            } else if (c == ',' && depth == 1 && i + 1 < record.length()) {
                lines.append("\n  ");
                i++;
            } else if (c != ']' || depth > 0) {
                lines.append(c);
            }
        }
        return lines.toString();
    }

    static String truncate(String text) {
        return text.length() <= TEXT_LENGTH_MAX ? text : text.substring(0, TEXT_LENGTH_MAX) + " …";
    }

    /** Returns the slot and ballot of each proposal. */
    static List<String> summarize(List<Proposal> proposals) {
        return proposals.stream().map(each -> each.slot() + "@" + each.ballot()).toList();
    }
}
