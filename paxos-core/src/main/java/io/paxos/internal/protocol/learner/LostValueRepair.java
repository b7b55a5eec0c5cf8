// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol.learner;

import io.paxos.internal.message.Message.CatchUpPage;
import io.paxos.internal.message.Message.CatchUpRequest;
import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.SlotRange;
import io.paxos.internal.protocol.EffectsBuilder;
import io.paxos.internal.protocol.Notice;
import io.paxos.internal.protocol.SharedState;
import io.paxos.internal.protocol.Timing;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Repairs values in the known-chosen prefix (the committed log) that the journal can no longer read. Requests them from
 * other members, as {@link CatchUp} does, and writes them again.
 * <pre>
 *   intact ── the journal finds lost values, at startup or in a read ──▶ requesting the lowest lost range
 *      ▲                                                                   │ page with the nonce of the request
 *      ├── all values are repaired, or readable again ─────────────────────┤
 *      │        some are repaired: ask the same member for more ───────────┤
 *      │        empty page or no answer: wait, then ask another member ────┘
 * </pre>
 *
 * <p>The prefix does not shrink, because the slots stay chosen. If A has lost slot 5 and B slot 9, they repair each
 * other. If all members have lost a slot, those that have not applied it stall there. No substitute value is ever used.
 *
 * <p><b>The others may not know that the slot is chosen.</b> Leader A knew that 5 was chosen, and lost the value. B and
 * C voted for it but never learned that it was chosen. While A leads, B and C request slot 5 indefinitely, and A has no
 * source. But phase 1 at B or C would recover the value from their votes.
 *
 * <p>So a member transfers leadership when a lagging member requests one of its lost values. It starts no election
 * until the requests stop. In phase 1, it reports a prefix that ends before the lost value ({@link LostValues}).
 */
public final class LostValueRepair {

    private final SharedState shared;
    private final Timing timing;
    private final PageRequests requests;
    private final LostValues lostValues;
    private NodeId source = NodeId.NONE;
    private long nextRequestMillis;
    private long blocksOthersUntilMillis;

    public LostValueRepair(SharedState shared) {
        this.shared = shared;
        this.timing = shared.timing;
        this.lostValues = shared.lostValues;
        this.requests = new PageRequests(timing.electionTimeoutMinMillis(), shared.random.split());
    }

    /** Marks this member as unable to lead if the requester is stalled on a value that is lost here. */
    public void onRequest(CatchUpRequest request, EffectsBuilder out) {
        if (request.knownChosen() < request.slots().first()
                && lostValues.contains(request.slots().first())) {
            blocksOthersUntilMillis = out.nowMillis() + 2 * timing.electionTimeoutMaxMillis();
            shared.health.setBlocksOthers(true);
        }
    }

    public void onBacklog(NodeId peer, long nowMillis) {
        if (peer.equals(source)) {
            requests.onBacklog(nowMillis);
        }
    }

    /** Returns the lowest slot with a lost value, or 0. */
    public long lowestLostSlot() {
        return lostValues.lowestFrom(1);
    }

    public void onTime(EffectsBuilder out) {
        if (lostValues.isEmpty() || out.nowMillis() >= blocksOthersUntilMillis) {
            shared.health.setBlocksOthers(false);
        }
    }

    /** Sends a request if one is due. Called at the end of each step. */
    public void requestIfNeeded(EffectsBuilder out) {
        long now = out.nowMillis();
        boolean due = requests.isInFlight() ? requests.isOverdue(now) : now >= nextRequestMillis;
        if (!lostValues.isEmpty() && due) {
            SlotRange lost = lostValues.lowest();
            requestPage(lost == null ? null : shared.catchUp.sourceFor(lost.first(), source), out);
        }
    }

    private void requestPage(@Nullable NodeId from, EffectsBuilder out) {
        SlotRange lost = lostValues.lowest();
        if (from == null || lost == null) {
            requests.end();
            nextRequestMillis = out.nowMillis() + timing.heartbeatMillis();
            return;
        }
        if (!from.equals(source)) {
            requests.forgetBacklog();
        }
        source = from;
        long nonce = requests.begin(out.nowMillis());
        long last = Math.min(lost.last(), lost.first() + shared.limits.pageSlotsMax() - 1);
        out.sendNow(from, new CatchUpRequest(nonce, new SlotRange(lost.first(), last), shared.learner.knownChosen()));
    }

    public void onPage(MemberId from, CatchUpPage page, EffectsBuilder out) {
        PageRequests.Answer answer = requests.onAnswer(page.nonce(), out.nowMillis());
        if (answer == PageRequests.Answer.UNKNOWN) {
            return;
        }
        List<Proposal> values = page.chosen();
        for (Proposal value : values) {
            if (lostValues.remove(value.slot())) {
                out.write(new DurableRecord.Chosen(value));
                out.notice(new Notice.ValueRepaired(value.slot(), from));
            }
        }
        if (page.floor() >= page.from()) {
            out.notice(new Notice.SnapshotNeeded(from.node(), page.floor()));
        }
        if (answer == PageRequests.Answer.LATE) {
            return; // a newer request is in flight
        }
        if (values.isEmpty()) {
            nextRequestMillis = out.nowMillis() + timing.heartbeatMillis();
        } else if (!lostValues.isEmpty()) {
            requestPage(from.node(), out);
        }
    }
}
