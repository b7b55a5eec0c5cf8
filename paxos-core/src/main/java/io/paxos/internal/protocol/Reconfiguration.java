// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol;

import io.paxos.internal.message.ChangeObstacle;
import io.paxos.internal.message.Message.ChangeAnswer;
import io.paxos.internal.message.Message.ChangeRequest;
import io.paxos.internal.message.Message.DurableProgress;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.MembershipCommands;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.model.VoterSet;
import io.paxos.internal.protocol.learner.Learner;
import io.paxos.internal.protocol.proposer.Proposer;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Routes requests for membership changes to the leader, and runs the leader's part of a change. A cluster starts at
 * <em>feature level</em> 0, at which changes are disabled. The first request raises the level.
 *
 * <pre>
 *   level 0 ── a request passes the checks: propose FEATURE_LEVEL ──▶ complete
 *   complete ── a request passes the checks: propose MEMBERSHIP ────▶ in progress, unless only learners change
 *   in progress ── a phase-2 quorum of the new voters stores all slots of the previous voters:
 *                  propose MEMBERSHIP_COMPLETE ─────────────────────▶ complete
 * </pre>
 *
 * <p>Both quorums of the resulting voters must have caught up. Otherwise A and B could remove B while C fetches a
 * snapshot. C's promise would be late, and C would soon cast no more votes.
 *
 * <p>A removed node may miss the change. When it canvasses, it receives a longer prefix, which contains its removal.
 *
 * <p>The {@link MembershipHistory} holds this state, so any leader can finish a change. Requests are not stored. The
 * requesting node repeats its request, and the leader checks it each time.
 */
final class Reconfiguration {
    private final Memberships memberships;
    private final Learner learner;
    private final FollowedLeader followed;
    private final Proposer proposer;
    private final ProgressPolls polls;

    Reconfiguration(SharedState shared, Proposer proposer) {
        this.memberships = shared.memberships;
        this.learner = shared.learner;
        this.followed = shared.followed;
        this.proposer = proposer;
        this.polls = new ProgressPolls(shared.timing, memberships);
    }

    /** Handles a request of this node or of another one. */
    void onRequest(NodeId from, ChangeRequest request, EffectsBuilder out) {
        boolean knowsLeader = proposer.isIdle() && !followed.ballot().isNone();
        if (proposer.isRecovered() && proposer.takesCommands()) {
            decide(from, request, out);
        } else if (knowsLeader && from.equals(memberships.self().node())) {
            out.sendNow(followed.nextHop(), request);
        } else if (knowsLeader && request.relays() > 0 && followed.hasDirectContact()) {
            out.sendNow(
                    followed.nextHop(),
                    new ChangeRequest(0, request.origin(), request.nonce(), request.force(), request.next()));
        } else {
            send(from, answerTo(request, ChangeObstacle.NO_LEADER, MemberId.NONE), out);
        }
    }

    /** Delivers the leader's answer to the driver, or relays it to the requesting node. */
    void onAnswer(ChangeAnswer answer, EffectsBuilder out) {
        send(answer.origin(), answer, out);
    }

    void onProgress(MemberId from, DurableProgress progress, EffectsBuilder out) {
        if (proposer.isElected()) {
            polls.onReport(from, progress, out.nowMillis());
        }
    }

    private void decide(NodeId from, ChangeRequest request, EffectsBuilder out) {
        polls.poll(learner.knownChosen(), out);
        if (request.force()) {
            completeWithoutLostVoters(request.next());
        }
        ChangeAnswer obstacle = obstacleTo(request);
        if (obstacle != null) {
            if (polls.hasTimeoutElapsed(out.nowMillis())) { // until then, a missing report proves nothing
                send(from, obstacle, out);
            }
        } else if (!memberships.allowsChanges()) {
            proposer.proposeMembershipCommand(MembershipCommands.featureLevel(MembershipHistory.FEATURE_LEVEL));
        } else if (excludesOldReleases()) {
            proposer.proposeMembershipCommand(MembershipCommands.change(request.next()));
        }
    }

    private @Nullable ChangeAnswer obstacleTo(ChangeRequest request) {
        Membership current = memberships.history().current();
        Membership next = request.next();
        if (!memberships.history().isComplete()) {
            return answerTo(request, ChangeObstacle.CHANGE_IN_PROGRESS, polls.slowest(current.voters()));
        }
        if (!next.succeeds(current)) {
            return answerTo(request, ChangeObstacle.OTHER_VERSION, MemberId.NONE);
        }
        if (request.force() || next.votesLike(current)) {
            return null;
        }
        long newVoterPrefixMin =
                Math.max(polls.recentPrefix(), memberships.history().lastChangeSlot());
        for (MemberId voter : next.voters()) {
            if (!current.isVoter(voter) && polls.prefixOf(voter) < newVoterPrefixMin) {
                boolean isReachable = polls.prefixOf(voter) >= 0;
                return answerTo(
                        request, isReachable ? ChangeObstacle.NOT_CAUGHT_UP : ChangeObstacle.UNREACHABLE, voter);
            }
        }
        return obstacleToQuorums(request);
    }

    /** Checks that the requested voters can elect a leader and choose values. */
    private @Nullable ChangeAnswer obstacleToQuorums(ChangeRequest request) {
        Membership next = request.next();
        VoterSet reachable = next.votersAmong(votersStoring(next, 0));
        if (!next.isPhase1Quorum(reachable) || !next.isPhase2Quorum(reachable)) {
            return answerTo(request, ChangeObstacle.NO_QUORUM, polls.slowest(next.voters()));
        }
        // A lagging voter answers polls and promises, but casts no votes once it holds openVotesMax open ones.
        // Its promise may also wait behind the data that it fetches, and the change needs a new phase 1.
        // The leader never lags, although it reports a short prefix while it repairs a lost value.
        VoterSet caughtUp = next.add(next.votersAmong(votersStoring(next, polls.recentPrefix())), memberships.self());
        if (next.isPhase1Quorum(caughtUp) && next.isPhase2Quorum(caughtUp)) {
            return hasMostFullVoters(next, caughtUp)
                    ? null
                    : answerTo(request, ChangeObstacle.NOT_CAUGHT_UP, polls.slowest(next.fullVoters()));
        }
        List<MemberId> others = votersStoring(next, 0).stream()
                .filter(voter -> !voter.equals(memberships.self()))
                .toList();
        return answerTo(request, ChangeObstacle.NOT_CAUGHT_UP, polls.slowest(others));
    }

    /** Returns the reachable voters that store all slots up to {@code prefixMin}. */
    private List<MemberId> votersStoring(Membership membership, long prefixMin) {
        return membership.voters().stream()
                .filter(voter -> polls.prefixOf(voter) >= prefixMin)
                .toList();
    }

    /**
     * Whether no node with an old release can be elected above this ballot. A release that does not support membership
     * changes would count the initial voters in all slots. A voter that has stored the raised feature level ignores
     * such a node's prepares. A phase-2 quorum of these voters suffices, because it intersects every phase-1 quorum.
     */
    private boolean excludesOldReleases() {
        Membership current = memberships.history().current();
        return current.isPhase2Quorum(polls.votersWith(
                current,
                progress -> progress.featureLevel() >= MembershipHistory.FEATURE_LEVEL
                        && !progress.promised().isAbove(proposer.ballot())));
    }

    /**
     * Proposes the completion of a change once the previous voters are not needed. Every later candidate then receives
     * a promise from a new voter that stores all slots of the previous voters. The candidate can fetch the slots from
     * there.
     */
    void completeIfStored(EffectsBuilder out) {
        MembershipHistory history = memberships.history();
        long lastOldSlot = history.effectiveFrom() - 1;
        if (history.isComplete() || !proposer.isRecovered() || learner.knownChosen() < lastOldSlot) {
            return;
        }
        polls.poll(learner.knownChosen(), out);
        Membership current = history.current();
        VoterSet stored = polls.votersWith(current, progress -> progress.knownChosen() >= lastOldSlot);
        // A sole voter that stays has no source for a lost value, and the completion releases no other node.
        if ((current.isPhase2Quorum(stored) && hasMostFullVoters(current, stored)) || keepsSoleVoter(history)) {
            proposer.proposeMembershipCommand(MembershipCommands.complete(current.version()));
        }
    }

    /**
     * Completes the change in progress for a forced successor that removes or replaces the missing full voters. Suppose
     * B is lost just after the change to A, B and the witness W. That change would block all others permanently.
     */
    private void completeWithoutLostVoters(Membership next) {
        MembershipHistory history = memberships.history();
        Membership current = history.current();
        long lastOldSlot = history.effectiveFrom() - 1;
        if (history.isComplete() || !next.succeeds(current) || learner.knownChosen() < lastOldSlot) {
            return;
        }
        VoterSet storing = polls.votersWith(current, report -> report.knownChosen() >= lastOldSlot);
        List<MemberId> kept =
                current.fullVoters().stream().filter(next::isVoter).toList();
        if (current.isPhase2Quorum(storing) && containsMost(storing, kept, current)) {
            proposer.proposeMembershipCommand(MembershipCommands.complete(current.version()));
        }
    }

    /** A witness must not stand in for the second copy of the state. Without witnesses, a quorum is enough. */
    private static boolean hasMostFullVoters(Membership membership, VoterSet set) {
        List<MemberId> full = membership.fullVoters();
        return full.size() == membership.voters().size() || containsMost(set, full, membership);
    }

    private static boolean containsMost(VoterSet set, List<MemberId> voters, Membership membership) {
        long included = voters.stream()
                .filter(voter -> set.contains(membership.indexOf(voter)))
                .count();
        return 2 * included > voters.size();
    }

    private static boolean keepsSoleVoter(MembershipHistory history) {
        List<MemberId> voters = history.current().voters();
        return voters.size() == 1
                && voters.equals(history.forSlot(history.effectiveFrom() - 1).voters());
    }

    private ChangeAnswer answerTo(ChangeRequest request, ChangeObstacle reason, MemberId cause) {
        long prefix = polls.prefixOf(cause);
        long lag = prefix < 0 ? 0 : Math.max(0, learner.knownChosen() - prefix);
        long version = memberships.history().current().version();
        return new ChangeAnswer(request.origin(), request.nonce(), reason, version, cause.node(), lag);
    }

    private void send(NodeId to, ChangeAnswer answer, EffectsBuilder out) {
        if (to.equals(memberships.self().node())) {
            out.notice(new Notice.ChangeDeferred(answer));
        } else {
            out.sendNow(to, answer);
        }
    }
}
