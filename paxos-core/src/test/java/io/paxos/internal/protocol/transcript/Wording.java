// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol.transcript;

import io.paxos.internal.message.Message;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.SlotRange;
import io.paxos.internal.model.Value;
import io.paxos.internal.protocol.Effects.Envelope;
import io.paxos.internal.protocol.Notice;
import io.paxos.model.FoundingId;
import io.paxos.model.MemberId;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Formats messages, records and notices as short lines. Nonces appear as {@code #1}, {@code #2}, … in order of first
 * use. A proposal appears as {@code slot@ballot value}.
 */
final class Wording {

    private final TreeMap<Long, Integer> nonces = new TreeMap<>();

    String of(Message message) {
        String kind = message.getClass().getSimpleName();
        return switch (message) {
            case Message.FoundingGreeting greeting -> kind + " adopted " + of(greeting.adopted());
            case Message.FoundingOffer offer ->
                kind + " " + of(offer.founding().id()) + " "
                        + offer.founding().membership().voters();
            case Message.FoundingAdopted adopted -> kind + " " + of(adopted.id());
            case Message.FoundingActivation activation -> kind + " " + of(activation.id());
            case Message.FoundingRefusal refusal -> kind + " " + of(refusal.id());
            case Message.FollowRequest request -> kind + " " + of(request.adopted());
            case Message.FollowAnswer answer ->
                kind + " " + of(answer.founding().id()) + leader(answer.leader()) + known(answer.knownChosen());
            case Message.Canvass canvass -> kind + " " + nonce(canvass.nonce()) + known(canvass.knownChosen());
            case Message.CanvassReply reply ->
                kind + " " + nonce(reply.nonce()) + (reply.granted() ? " yes" : " no") + promised(reply.promised())
                        + leader(reply.leader()) + known(reply.knownChosen());
            case Message.Prepare prepare ->
                kind + " " + prepare.ballot() + " " + nonce(prepare.attempt()) + " from " + prepare.from();
            case Message.Promise promise ->
                kind + " " + promise.ballot() + " " + nonce(promise.attempt()) + " covers " + promise.covered()
                        + known(promise.knownChosen()) + list("votes", promise.votes())
                        + list("chosen", promise.chosen());
            case Message.Accept accept -> kind + " " + of(accept.proposal());
            case Message.Accepted accepted ->
                kind + " " + accepted.slots() + "@" + accepted.ballot() + promised(accepted.promised())
                        + known(accepted.knownChosen());
            case Message.Rejected rejected -> {
                String attempt = rejected.attempt() == 0 ? "" : " " + nonce(rejected.attempt());
                yield kind + " " + rejected.ballot() + attempt + " slot " + rejected.slot()
                        + promised(rejected.promised()) + leader(rejected.leader()) + known(rejected.knownChosen());
            }
            default -> ofLeading(kind, message);
        };
    }

    private String ofLeading(String kind, Message message) {
        if (message instanceof Message.Heartbeat heartbeat) {
            return kind + " " + heartbeat.ballot() + " number " + heartbeat.sequence()
                    + (heartbeat.hasQuorum() ? " quorum" : " no quorum") + known(heartbeat.knownChosen());
        } else if (message instanceof Message.HeartbeatAck ack) {
            return kind + " " + ack.ballot() + " number " + ack.sequence() + promised(ack.promised())
                    + leader(ack.leader()) + known(ack.knownChosen()) + (ack.fit() ? "" : ", unfit");
        } else if (message instanceof Message.LeadershipOffer offer) {
            return kind + " " + offer.ballot() + " " + nonce(offer.nonce()) + known(offer.knownChosen());
        } else if (message instanceof Message.ChosenNotice notice) {
            return kind + " " + notice.slots() + "@" + notice.ballot() + known(notice.knownChosen());
        } else if (message instanceof Message.CatchUpRequest request) {
            return kind + " " + nonce(request.nonce()) + " slots " + request.slots();
        } else if (message instanceof Message.CatchUpPage page) {
            return kind + " " + nonce(page.nonce()) + " from " + page.from() + list("chosen", page.chosen())
                    + known(page.knownChosen());
        } else if (message instanceof Message.ChosenValues values) {
            return kind + list("chosen", values.chosen()) + known(values.knownChosen());
        } else if (message instanceof Message.Learned learned) {
            return kind + known(learned.knownChosen());
        } else if (message instanceof Message.Forward forward) {
            return kind + " relays " + forward.relays() + ": " + ofCommands(forward.commands());
        } else if (message instanceof Message.ForwardRefused refused) {
            return kind + " " + refused.reason() + " from sequence " + refused.firstSequence() + " of "
                    + refused.origin() + leader(refused.leader()) + known(refused.knownChosen());
        }
        if (message instanceof Message.ReadRound round) {
            return kind + " " + round.ballot() + " number " + round.round()
                    + (round.leaseMillis() == 0 ? "" : ", lease of " + round.leaseMillis() + " ms");
        } else if (message instanceof Message.ReadRoundAnswer answer) {
            return kind + " " + answer.ballot() + " number " + answer.round() + (answer.granted() ? ", granted" : "");
        } else if (message instanceof Message.ReadPointRequest request) {
            return kind + " relays " + request.relays() + " for " + request.origin() + " " + nonce(request.nonce());
        } else if (message instanceof Message.ReadPointAnswer answer) {
            return kind + " for " + answer.origin() + " " + nonce(answer.nonce()) + " slot " + answer.point();
        } else if (message instanceof Message.LeaseSurrender surrender) {
            return kind + " " + surrender.ballot();
        }
        if (message instanceof Message.Remembered seen) {
            return kind + promised(seen.promised()) + ", voted in slot " + seen.slot() + "@" + seen.voted();
        }
        throw new Violation("no wording for " + message);
    }

    String of(DurableRecord each) {
        return switch (each) {
            case DurableRecord.Promised promise -> "promised " + promise.ballot() + " " + nonce(promise.attempt());
            case DurableRecord.Accepted accepted -> "accepted " + of(accepted.proposal());
            case DurableRecord.Chosen chosen -> "chosen " + of(chosen.proposal());
            case DurableRecord.KnownChosen mark -> "known chosen up to " + mark.slot();
            case DurableRecord.FoundingAdopted adopted ->
                "adopted founding " + of(adopted.founding().id());
            case DurableRecord.FoundingActivated activated -> "activated founding " + of(activated.id());
            default -> throw new Violation("no wording for " + each);
        };
    }

    String of(MemberId self, Notice notice) {
        return switch (notice) {
            case Notice.LeaderChanged changed -> {
                if (changed.leadsHere()) {
                    yield "leads at " + changed.leader();
                }
                if (changed.leader().owner().equals(self)) {
                    yield "leads on at " + changed.leader() + ", but takes no commands";
                }
                yield changed.leader().isNone() ? "knows no leader" : "follows " + changed.leader();
            }
            case Notice.TransferStarted began -> "hands over what it leads at " + began.ballot();
            case Notice.TransferFinished ended ->
                "hand-over to " + (ended.target().isNone() ? "nobody" : ended.target()) + " ends: " + ended.result();
            case Notice.CommandsRefused refused ->
                "refused its session from sequence " + refused.firstSequence() + " on: " + refused.reason();
            case Notice.CatchUpRead read -> "reads slots " + read.slots() + " for " + read.to();
            case Notice.FoundingActivated activated -> "is active in founding " + of(activated.id());
            case Notice.FollowsWithoutVote follows -> "follows founding " + of(follows.id()) + " without a vote";
            case Notice.MustStop stop -> "must stop: " + stop.reason();
            case Notice.Refused refused -> "is refused by " + refused.by() + " of founding " + of(refused.founding());
            default -> throw new Violation("no wording for " + notice);
        };
    }

    /** Formats the envelopes. Consecutive envelopes with the same message share one line. */
    List<String> ofEnvelopes(List<Envelope> envelopes) {
        List<String> lines = new ArrayList<>();
        int start = 0;
        for (int i = 1; i <= envelopes.size(); i++) {
            Message message = envelopes.get(start).message();
            if (i == envelopes.size() || !envelopes.get(i).message().equals(message)) {
                String receivers = envelopes.subList(start, i).stream()
                        .map(each -> each.to().toString())
                        .collect(Collectors.joining(","));
                lines.add("to " + receivers + ": " + of(message));
                start = i;
            }
        }
        return lines;
    }

    String of(Proposal proposal) {
        return proposal.slot() + "@" + proposal.ballot() + " " + of(proposal.value());
    }

    String of(Value value) {
        return ofCommands(Batch.decode(value).commands());
    }

    private static String ofCommands(List<Command> commands) {
        return commands.stream()
                .map(each -> switch (each.kind()) {
                    case NO_OP -> "no-op";
                    case TICK -> "tick";
                    default -> new String(each.payload(), StandardCharsets.UTF_8);
                })
                .collect(Collectors.joining("+"));
    }

    /** Names a founding after the node number and incarnation of its founder. */
    static String of(FoundingId id) {
        return id.isNone() ? "none" : "F" + id.high() + "." + id.low();
    }

    private String nonce(long nonce) {
        return nonce == 0 ? "#0" : "#" + nonces.computeIfAbsent(nonce, _ -> nonces.size() + 1);
    }

    private static String known(long knownChosen) {
        return ", known " + knownChosen;
    }

    private static String promised(Ballot promised) {
        return ", promised " + promised;
    }

    private static String leader(Ballot leader) {
        return ", leader " + leader;
    }

    private String list(String name, List<Proposal> proposals) {
        if (proposals.isEmpty()) {
            return "";
        }
        return ", " + name + proposals.stream().map(this::of).collect(Collectors.joining("] [", " [", "]"));
    }

    static String of(SlotRange range) {
        return range.toString();
    }
}
