// SPDX-License-Identifier: Apache-2.0
package io.paxos.driver;

import io.paxos.message.Frame;
import io.paxos.message.Message;
import io.paxos.model.Founding;
import io.paxos.model.MemberId;
import io.paxos.model.Membership;
import io.paxos.model.NodeId;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides which frames reach the core, and counts the dropped ones.
 * <ul>
 *   <li>The sender must belong to this node's founding. Messages that establish the founding are exempt.
 *   <li>A non-voter may only send requests for data, commands and state hashes. Its votes must never reach the core.
 *   <li>A learner may also report its progress and serve values and snapshots.
 *   <li>Frames from an earlier boot of a member are dropped, because they come from a previous process.
 * </ul>
 */
final class FrameFilter {

    /** Maximum number of tracked senders. Any unknown node can send founding messages, so the map needs a bound. */
    private static final int MEMBERS_MAX = 1_024;

    private final NodeId self;
    private final Map<DropReason, Long> dropped = new EnumMap<>(DropReason.class);
    private @Nullable Map<DropReason, Long> droppedCopy;
    private final TreeMap<MemberId, Long> boots = new TreeMap<>();

    FrameFilter(NodeId self) {
        this.self = self;
        for (DropReason reason : DropReason.values()) {
            dropped.put(reason, 0L);
        }
    }

    /**
     * Returns whether the frame may reach the core. Otherwise counts it as dropped.
     *
     * @param founding this node's durable founding, or null
     * @param journalBehind whether the write backlog is too large for more values
     * @param journalFull whether the journal lacks space for promises, votes and values
     */
    boolean admits(Frame frame, @Nullable Founding founding, boolean journalBehind, boolean journalFull) {
        DropReason reason = reasonToDrop(frame, founding, journalBehind, journalFull);
        if (reason == null) {
            return true;
        }
        count(reason, 1);
        return false;
    }

    /** Returns the member's highest boot number (count of starts) that {@link #admits} has seen, or 0. */
    long bootOf(MemberId member) {
        return boots.getOrDefault(member, 0L);
    }

    /** Returns the voters whose node has sent frames from another data directory (incarnation). */
    List<NodeId> replacedVoters(Membership membership) {
        return membership.voters().stream()
                .filter(voter -> boots.keySet().stream()
                        .anyMatch(sender -> sender.node().equals(voter.node()) && !sender.equals(voter)))
                .map(MemberId::node)
                .toList();
    }

    private @Nullable DropReason reasonToDrop(
            Frame frame, @Nullable Founding founding, boolean journalBehind, boolean journalFull) {
        if (frame.group() != 0) {
            return DropReason.OTHER_GROUP;
        }
        if (frame.sender().node().equals(self)) {
            return DropReason.OWN_NAME;
        }
        if (!isAboutFounding(frame.message())) {
            if (founding == null || !frame.founding().equals(founding.id())) {
                return DropReason.OTHER_FOUNDING;
            }
            if (!maySend(frame.sender(), frame.message(), founding.membership())) {
                return DropReason.NO_VOTE;
            }
        }
        Long known = boots.get(frame.sender());
        if (known != null && frame.boot() < known) {
            return DropReason.OLDER_BOOT;
        }
        if ((known == null && boots.size() < MEMBERS_MAX) || (known != null && frame.boot() > known)) {
            boots.put(frame.sender(), frame.boot());
        }
        boolean writes = bringsValues(frame.message()) || frame.message() instanceof Message.Prepare;
        if (journalFull && writes) {
            return DropReason.JOURNAL_FULL;
        }
        return journalBehind && bringsValues(frame.message()) ? DropReason.JOURNAL_BEHIND : null;
    }

    private static boolean isAboutFounding(Message message) {
        return message instanceof Message.FoundingGreeting
                || message instanceof Message.FoundingOffer
                || message instanceof Message.FoundingAdopted
                || message instanceof Message.FoundingActivation
                || message instanceof Message.FoundingRefusal
                || message instanceof Message.FollowRequest
                || message instanceof Message.FollowAnswer;
    }

    private static boolean maySend(MemberId sender, Message message, Membership membership) {
        return membership.isVoter(sender)
                || isNonVoterMessage(message)
                || (membership.isLearner(sender.node()) && isLearnerMessage(message));
    }

    /** Whether a learner may send the message, in addition to those of every non-voter. */
    private static boolean isLearnerMessage(Message message) {
        return message instanceof Message.Learned
                || message instanceof Message.CatchUpPage
                || message instanceof Message.SnapshotPiece;
    }

    /** Whether a non-voter may send the message. A non-voter's hashes get a reply, but never count for a majority. */
    private static boolean isNonVoterMessage(Message message) {
        return message instanceof Message.StateHashes
                || message instanceof Message.AppliedDigest
                || message instanceof Message.CatchUpRequest
                || message instanceof Message.SnapshotRequest
                || message instanceof Message.Forward
                || message instanceof Message.ReadPointRequest;
    }

    /** Whether processing the message would add values to the write backlog. */
    private static boolean bringsValues(Message message) {
        return message instanceof Message.Accept
                || message instanceof Message.CatchUpPage
                || message instanceof Message.ChosenValues;
    }

    void count(DropReason reason, long frames) {
        dropped.merge(reason, frames, Long::sum);
        droppedCopy = null;
    }

    /** Returns an immutable copy of the drop counts. */
    Map<DropReason, Long> dropped() {
        Map<DropReason, Long> copy = droppedCopy;
        if (copy == null) {
            copy = Collections.unmodifiableMap(new EnumMap<>(dropped));
            droppedCopy = copy;
        }
        return copy;
    }
}
