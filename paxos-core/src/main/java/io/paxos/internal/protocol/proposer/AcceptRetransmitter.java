// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol.proposer;

import io.paxos.internal.message.Message.Accept;
import io.paxos.internal.model.Membership;
import io.paxos.internal.protocol.Backlog;
import io.paxos.internal.protocol.EffectsBuilder;
import io.paxos.internal.protocol.HostView;
import io.paxos.internal.protocol.Timing;
import io.paxos.internal.protocol.acceptor.Acceptor;
import io.paxos.model.MemberId;
import java.util.Arrays;
import java.util.Collection;

/**
 * Resends the accepts of open slots to the voters that have not voted.
 *
 * <p>A copy of an accept that is still in flight only delays the others. So the timeout follows the time that the last
 * slot took. A voter whose link has a {@link Backlog} gets a copy only if it has voted for a later proposal, which
 * shows a loss. The lowest open slot is also resent if its value is small.
 */
final class AcceptRetransmitter {
    private static final int RESENDS_PER_ITERATION_MAX = 64;

    /** Upper bound of the retransmission timeout, as a multiple of {@code retransmitMillis}. */
    private static final int TIMEOUT_FACTOR_MAX = 8;

    private final Timing timing;
    private final BallotScope scope;
    private final Acceptor acceptor;

    /** For each voter, when the newest slot with its vote was opened. */
    private long[] votedOpeningMillis = new long[0];

    private long timeoutMillis;

    AcceptRetransmitter(Timing timing, BallotScope scope, Acceptor acceptor) {
        this.timing = timing;
        this.scope = scope;
        this.acceptor = acceptor;
    }

    /** Starts with the shortest timeout, for a new ballot. */
    void start() {
        timeoutMillis = timing.retransmitMillis();
        votedOpeningMillis = new long[scope.membership().voters().size()];
        Arrays.fill(votedOpeningMillis, Long.MIN_VALUE);
    }

    void onVote(int voter, OpenSlot slot) {
        votedOpeningMillis[voter] = Math.max(votedOpeningMillis[voter], slot.openedMillis);
    }

    /**
     * Derives the timeout from a chosen slot. A vote that promptly follows a retransmission suggests a lost accept, so
     * the timeout shrinks. Otherwise each loss would double it.
     */
    void onChosen(OpenSlot chosen, long nowMillis) {
        long minMillis = timing.retransmitMillis();
        boolean wasResent = chosen.timeoutStartMillis > chosen.openedMillis;
        if (wasResent && nowMillis - chosen.timeoutStartMillis < minMillis / 2) {
            // The lower bound varies by slot. Otherwise a steady round trip just above it would always look like a
            // loss.
            timeoutMillis = Math.max(timeoutMillis / 2, minMillis + chosen.proposal.slot() % minMillis);
        } else {
            long durationMillis = nowMillis - chosen.openedMillis;
            timeoutMillis = Math.min(TIMEOUT_FACTOR_MAX * minMillis, Math.max(minMillis, 2 * durationMillis));
        }
    }

    /** @param openSlots in ascending order */
    void resendOverdue(Collection<OpenSlot> openSlots, Backlogs backlogs, HostView.Load load, EffectsBuilder out) {
        // On crowded hosts, a late vote usually waits in a queue.
        long waitMillis = load.isCrowded()
                ? load.stretch(Math.max(timeoutMillis, timing.electionTimeoutMinMillis()))
                : timeoutMillis;
        int resends = 0;
        boolean isLowest = true;
        for (OpenSlot slot : openSlots) {
            boolean isCheap = isLowest && slot.proposal.value().length() <= Backlog.SMALL_BYTES_MAX;
            isLowest = false;
            if (out.nowMillis() - slot.timeoutStartMillis >= waitMillis && resend(slot, isCheap, backlogs, out)) {
                slot.timeoutStartMillis = out.nowMillis();
                if (++resends >= RESENDS_PER_ITERATION_MAX) {
                    return;
                }
            }
        }
    }

    /** Returns whether any voter was asked again. */
    private boolean resend(OpenSlot slot, boolean isCheap, Backlogs backlogs, EffectsBuilder out) {
        Membership membership = scope.membership();
        boolean resent = false;
        for (int index = 0; index < membership.voters().size(); index++) {
            MemberId voter = membership.voters().get(index);
            if (slot.votes.contains(index)) {
                continue;
            }
            if (voter.equals(acceptor.self())) {
                // The local acceptor may have skipped this vote, for example because it held too many votes.
                if (!acceptor.hasVoted(slot.proposal)) {
                    acceptor.onAccept(voter, new Accept(slot.proposal), out);
                    resent = true;
                }
            } else if (isCheap
                    || votedOpeningMillis[index] > slot.sentMillis(index)
                    || !backlogs.excuses(voter.node(), slot.sentMillis(index), out.nowMillis())) {
                out.sendNow(voter.node(), new Accept(slot.proposal));
                slot.onResent(index, membership.voters().size(), out.nowMillis());
                resent = true;
            }
        }
        return resent;
    }
}
