// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.message;

import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.MemberAddress;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.SlotRange;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.model.Value;
import io.paxos.model.FoundingId;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * Receives the fields of a message in order. {@link FieldMeter} measures them, and {@link FieldWriter} writes them.
 * Both use one definition of the layout, so the measured length always matches the output.
 */
interface FieldSink {

    FieldSink putByte(int value);

    FieldSink putInt(int value);

    FieldSink putLong(long value);

    FieldSink putFounding(Founding founding);

    FieldSink putMembership(Membership membership);

    FieldSink putCommand(Command command);

    /** Puts the value's length and checksum among the fields. Its bytes follow the last field. */
    FieldSink putValue(Value value);

    default FieldSink putBoolean(boolean value) {
        return putByte(value ? 1 : 0);
    }

    default FieldSink putHash(OptionalLong hash) {
        return putBoolean(hash.isPresent()).putLong(hash.orElse(0));
    }

    default FieldSink putFoundingId(FoundingId id) {
        return putLong(id.high()).putLong(id.low());
    }

    default FieldSink putSnapshotId(SnapshotId id) {
        return putLong(id.slot()).putLong(id.bytes()).putInt(id.checksum());
    }

    default FieldSink putNode(NodeId node) {
        return putInt(node.number());
    }

    default FieldSink putMember(MemberId member) {
        return putInt(member.node().number()).putLong(member.incarnation().bits());
    }

    default FieldSink putBallot(Ballot ballot) {
        return putLong(ballot.round()).putMember(ballot.owner());
    }

    default FieldSink putRange(SlotRange range) {
        return putLong(range.first()).putLong(range.last());
    }

    default FieldSink putProposal(Proposal proposal) {
        return putLong(proposal.slot()).putBallot(proposal.ballot()).putValue(proposal.value());
    }

    private <T> FieldSink putList(List<T> items, Consumer<T> putItem) {
        putInt(items.size());
        items.forEach(putItem);
        return this;
    }

    default FieldSink putProposals(List<Proposal> proposals) {
        return putList(proposals, this::putProposal);
    }

    default FieldSink putNodes(List<NodeId> nodes) {
        return putList(nodes, this::putNode);
    }

    default FieldSink putRanges(List<SlotRange> ranges) {
        return putList(ranges, this::putRange);
    }

    default FieldSink putAddresses(List<MemberAddress> addresses) {
        return putList(
                addresses, each -> putMember(each.member()).putLong(each.boot()).putText(each.address()));
    }

    default FieldSink putSettings(Map<String, String> values) {
        return putList(
                List.copyOf(values.entrySet()), each -> putText(each.getKey()).putText(each.getValue()));
    }

    private FieldSink putText(String ascii) {
        putByte(ascii.length());
        ascii.chars().forEach(this::putByte);
        return this;
    }

    default FieldSink putSkips(List<Skip> skips) {
        return putList(skips, skip -> {
            putLong(skip.position().slot()).putInt(skip.position().index()).putInt(skip.check());
            putValue(Value.of(skip.reason().getBytes(StandardCharsets.UTF_8)));
        });
    }

    default FieldSink putCommands(List<Command> commands) {
        return putList(commands, this::putCommand);
    }

    default FieldSink putCount(Message.Beat.Count count) {
        return putLong(count.process()).putLong(count.beat()).putLong(count.change());
    }

    default FieldSink putClaims(List<Claim.OfGroup> claims) {
        return putList(claims, each -> {
            Claim claim = each.claim();
            putInt(each.group())
                    .putByte(claim.state().code)
                    .putLong(claim.incarnation().bits());
            putBallot(claim.ballot()).putLong(claim.knownChosen());
        });
    }
}
