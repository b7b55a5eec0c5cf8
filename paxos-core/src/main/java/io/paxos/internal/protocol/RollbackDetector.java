// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol;

import io.paxos.internal.base.CopyAdvice;
import io.paxos.internal.message.Message;
import io.paxos.internal.message.Message.Accepted;
import io.paxos.internal.message.Message.CanvassReply;
import io.paxos.internal.message.Message.DurableProgress;
import io.paxos.internal.message.Message.HeartbeatAck;
import io.paxos.internal.message.Message.Promise;
import io.paxos.internal.message.Message.Rejected;
import io.paxos.internal.message.Message.Remembered;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Proposal;
import io.paxos.model.MemberId;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Detects members that have lost durable state, by remembering the promises and votes that they sent.
 *
 * <p>Suppose B and C choose a value in slot 7. Then C's directory is restored from last night's backup, so C still
 * counts as the same voter. A starts an election, C reports no vote in slot 7, and A proposes another value. C's disk
 * shows no sign of the rollback, but B remembers the vote.
 *
 * <p>So a restarted member receives what its peers have seen of it, and stops if its own state is older. A candidate
 * also ignores a promise that omits a vote which the candidate has seen.
 *
 * <p>This knowledge is not durable. A rollback stays undetected if all peers have restarted since their last contact
 * with the member.
 */
final class RollbackDetector {

    /** A peer's highest observed promise, and the slot and ballot of its highest observed vote. */
    private static final class Seen {
        private Ballot promised = Ballot.NONE;
        private long slot;
        private Ballot voted = Ballot.NONE;
        private long reportedMillis = -1;

        void promised(Ballot ballot) {
            promised = Ballot.max(promised, ballot);
        }

        void voted(long inSlot, Ballot ballot) {
            if (inSlot > slot || (inSlot == slot && ballot.isAbove(voted))) {
                slot = inSlot;
                voted = ballot;
            }
        }
    }

    private final SharedState shared;
    private final TreeMap<MemberId, Seen> peers = new TreeMap<>();

    RollbackDetector(SharedState shared) {
        this.shared = shared;
    }

    void forgetFormerVoters() {
        peers.keySet().removeIf(member -> !shared.memberships.isVoter(member));
    }

    /** Immediately sends a restarted member its last observed promise and vote. */
    void onPeerStarted(MemberId peer, EffectsBuilder out) {
        Seen seen = peers.get(peer);
        if (seen != null) {
            sendRemembered(peer, seen, out);
        }
    }

    /**
     * Records the promise and vote that the message reveals.
     *
     * @return whether the message may be counted; false for a promise that omits an observed vote
     */
    boolean admits(MemberId from, Message message, EffectsBuilder out) {
        Ballot promised = promiseIn(message);
        if (promised == null) {
            return true;
        }
        Seen seen = peers.computeIfAbsent(from, member -> new Seen());
        boolean forgot = message instanceof Promise page && omitsVote(page, seen);
        if (forgot || seen.promised.isAbove(promised)) {
            // The message shows less than the sender has promised or voted before. Either the message was delayed, or
            // the sender has lost state. Send it what was observed, so that it can check its current state.
            if (seen.reportedMillis < 0 || out.nowMillis() - seen.reportedMillis >= shared.timing.heartbeatMillis()) {
                sendRemembered(from, seen, out);
            }
            return !forgot;
        }
        seen.promised(promised);
        if (message instanceof Accepted accepted) {
            seen.voted(accepted.slots().last(), accepted.ballot());
        } else if (message instanceof Promise page && !page.votes().isEmpty()) {
            Proposal last = page.votes().get(page.votes().size() - 1);
            seen.voted(last.slot(), last.ballot());
        }
        return true;
    }

    private static @Nullable Ballot promiseIn(Message message) {
        return switch (message) {
            case Accepted accepted -> accepted.promised();
            case HeartbeatAck ack -> ack.promised();
            case Promise page -> page.ballot();
            case Rejected rejected -> rejected.promised();
            case DurableProgress progress -> progress.promised();
            default -> message instanceof CanvassReply reply ? reply.promised() : null;
        };
    }

    private static boolean omitsVote(Promise page, Seen seen) {
        long slot = seen.slot;
        if (!page.covered().contains(slot) || slot <= page.knownChosen() || slot <= page.floor()) {
            return false;
        }
        return page.votes().stream().noneMatch(vote -> vote.slot() == slot && !seen.voted.isAbove(vote.ballot()))
                && page.chosen().stream().noneMatch(chosen -> chosen.slot() == slot)
                && page.unknown().stream().noneMatch(range -> range.contains(slot));
    }

    private void sendRemembered(MemberId peer, Seen seen, EffectsBuilder out) {
        if (shared.memberships.isBeingReplaced(peer)) {
            return; // the message could reach the node's new directory, and stop it
        }
        seen.reportedMillis = out.nowMillis();
        out.sendNow(peer.node(), new Remembered(seen.promised, seen.slot, seen.voted));
    }

    /** Stops this node if a peer has seen a promise or vote that this directory lacks. */
    void onRemembered(MemberId from, Remembered seen, EffectsBuilder out) {
        if (shared.isNewDirectory) {
            return; // the message can only be about an earlier directory of this node
        }
        boolean promiseLost = seen.promised().isAbove(shared.acceptor.promised());
        boolean voteLost = seen.slot() > shared.learner.knownChosen()
                && !shared.learner.knows(seen.slot())
                && !shared.acceptor.accountsForVote(seen.slot(), seen.voted());
        if (promiseLost || voteLost) {
            String reason = "this directory was restored from an older copy: " + from
                    + " saw it promise " + seen.promised() + " and vote in slot " + seen.slot() + " at "
                    + seen.voted() + ", but here the promise is " + shared.acceptor.promised()
                    + (voteLost ? " and that vote is missing" : "")
                    + ". This node must not vote again. " + CopyAdvice.REPLACE_DIRECTORY;
            out.notice(new Notice.MustStop(reason, true));
        }
    }
}
