// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver;

import io.paxos.internal.message.Message;
import io.paxos.internal.message.MessageFrame;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.model.MemberId;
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
 *   <li>The sender must belong to this node's cluster, which a {@link Founding} identifies. Messages for bootstrapping
 *       (founding) or joining a cluster are exempt.
 *   <li>The sender need not be a known member, because this node may have missed a membership change. The core decides
 *       whose votes count.
 *   <li>Once a member has restarted, frames from its previous process are dropped.
 *   <li>While the write backlog is too large, frames with values are dropped. Only the newest catch-up page is
 *       deferred instead, because its loss would stall the catch-up for an election timeout.
 * </ul>
 */
public final class FrameFilter {

    /** Maximum number of tracked senders. Any unknown node can send founding messages, so the map needs a bound. */
    private static final int MEMBERS_MAX = 1_024;

    private final NodeId self;
    private final Map<DropReason, Long> dropped = new EnumMap<>(DropReason.class);
    private @Nullable Map<DropReason, Long> droppedCopy;
    private final TreeMap<MemberId, Long> highestBoots = new TreeMap<>();

    private boolean changesEnabled;
    private @Nullable MessageFrame deferredPage;

    FrameFilter(NodeId self) {
        this.self = self;
        for (DropReason reason : DropReason.values()) {
            dropped.put(reason, 0L);
        }
    }

    /**
     * Returns whether the frame may reach the core. Otherwise defers it, or counts it as dropped.
     *
     * @param founding this node's durable founding, or null
     * @param journalBehind whether the write backlog is too large for more values
     * @param journalFull whether the journal lacks space for promises, votes and values
     */
    boolean admits(MessageFrame frame, @Nullable Founding founding, boolean journalBehind, boolean journalFull) {
        DropReason reason = reasonToDrop(frame, founding, journalBehind, journalFull);
        if (reason == null) {
            return true;
        }
        boolean defers = reason == DropReason.JOURNAL_BEHIND && frame.message() instanceof Message.CatchUpPage;
        if (!defers || deferredPage != null) {
            countDropped(reason, 1); // this frame, or the page that it replaces
        }
        if (defers) {
            deferredPage = frame;
        }
        return false;
    }

    /** Removes and returns the deferred catch-up page, or null. The page must pass {@link #admits} again. */
    @Nullable
    MessageFrame takeDeferredPage() {
        MessageFrame page = deferredPage;
        deferredPage = null;
        return page;
    }

    /**
     * Returns whether the frame shows that this node has founded a second cluster by mistake. In that case, this node
     * is its cluster's only voter, but the sender treats it as a member of another cluster.
     *
     * <p>Suppose A founds a cluster alone, adds B and C, and then loses its directory. A restarts with its original
     * configuration, which lists only A. It founds a second cluster, and would serve clients from an empty state.
     */
    boolean revealsSecondFounding(MessageFrame frame, @Nullable Founding founding) {
        return founding != null
                && !changesEnabled
                && frame.group() == 0
                && isAttemptToLead(frame.message())
                && !frame.founding().isNone()
                && !frame.founding().equals(founding.id())
                && founding.membership().voters().stream()
                        .allMatch(voter -> voter.node().equals(self));
    }

    static String secondFoundingReason(NodeId sender) {
        return "this node has founded a second cluster: " + sender + " counts it as a member of another one with the"
                + " same name, which lacks the commands applied here. If this node lost its directory, move the new"
                + " one away, configure the current members, start with join(true) or --join, and run"
                + " member replace. If it was restored separately, start it empty with join(true) or --join, and run"
                + " member add, or member replace if the other cluster already lists it as a voter."
                + " With automatic joins, an empty directory and the current members suffice in both cases."
                + " Otherwise give the two clusters different names";
    }

    /** Records whether membership changes are enabled, and stops tracking removed members. */
    public void onHistory(MembershipHistory history) {
        changesEnabled = history.allowsChanges();
        if (changesEnabled && history.isComplete()) {
            highestBoots.keySet().removeIf(sender -> !history.current().contains(sender));
        }
    }

    /** Returns the member's highest boot number (count of starts) that {@link #admits} has seen, or 0. */
    public long bootOf(MemberId member) {
        return highestBoots.getOrDefault(member, 0L);
    }

    /** Returns the voters whose node has sent frames from another data directory (incarnation). */
    public List<NodeId> replacedVoters(Membership membership) {
        return membership.voters().stream()
                .filter(voter -> highestBoots.keySet().stream()
                        .anyMatch(sender -> sender.node().equals(voter.node()) && !sender.equals(voter)))
                .map(MemberId::node)
                .toList();
    }

    private @Nullable DropReason reasonToDrop(
            MessageFrame frame, @Nullable Founding founding, boolean journalBehind, boolean journalFull) {
        if (frame.group() != 0) {
            return DropReason.OTHER_GROUP;
        }
        if (frame.sender().node().equals(self)) {
            return DropReason.OWN_NAME;
        }
        if (!isAboutFounding(frame.message()) && !isDeclarationOfNewNode(frame, founding)) {
            if (founding == null || !frame.founding().equals(founding.id())) {
                return DropReason.OTHER_FOUNDING;
            }
        }
        Long known = highestBoots.get(frame.sender());
        if (known != null && frame.boot() < known) {
            return DropReason.OLDER_BOOT;
        }
        if ((known == null && highestBoots.size() < MEMBERS_MAX) || (known != null && frame.boot() > known)) {
            highestBoots.put(frame.sender(), frame.boot());
        }
        boolean needsWrite = carriesValues(frame.message()) || frame.message() instanceof Message.Prepare;
        if (journalFull && needsWrite) {
            return DropReason.JOURNAL_FULL;
        }
        return journalBehind && carriesValues(frame.message()) ? DropReason.JOURNAL_BEHIND : null;
    }

    private static boolean isAboutFounding(Message message) {
        return message instanceof Message.FoundingGreeting
                || message instanceof Message.FoundingOffer
                || message instanceof Message.FoundingAdopted
                || message instanceof Message.FoundingActivation
                || message instanceof Message.FoundingRefusal
                || message instanceof Message.FollowRequest
                || message instanceof Message.FollowAnswer
                || message instanceof Message.Admission;
    }

    /** A node that belongs to another cluster must never be admitted, so one side must lack a founding. */
    private static boolean isDeclarationOfNewNode(MessageFrame frame, @Nullable Founding founding) {
        return frame.message() instanceof Message.Declaration
                && (founding == null || frame.founding().isNone());
    }

    private static boolean isAttemptToLead(Message message) {
        return message instanceof Message.Accept
                || message instanceof Message.Heartbeat
                || message instanceof Message.Prepare
                || message instanceof Message.Canvass;
    }

    /** Whether processing the message would add values to the write backlog. */
    private static boolean carriesValues(Message message) {
        return message instanceof Message.Accept
                || message instanceof Message.CatchUpPage
                || message instanceof Message.ChosenValues;
    }

    void countDropped(DropReason reason, long frames) {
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
