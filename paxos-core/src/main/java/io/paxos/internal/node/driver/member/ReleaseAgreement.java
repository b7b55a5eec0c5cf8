// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.member;

import io.paxos.internal.base.admission.Objection;
import io.paxos.internal.base.admission.ReleaseMemory;
import io.paxos.internal.message.Message;
import io.paxos.internal.node.apply.UsedRelease;
import io.paxos.internal.node.driver.DriverPorts;
import io.paxos.internal.node.driver.command.NodeSession;
import io.paxos.model.NodeId;
import java.util.List;
import java.util.function.IntSupplier;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Raises the agreed release. Used only by the driver's thread.
 *
 * <pre>
 *   a command needs it, and no member sets a maximum ─▶ the last report of each member must have the release
 *   a maximum covers it, or the operator confirms ────▶ all members must also run
 * </pre>
 *
 * <p>Three rules keep a command from a replica that does not know it:
 *
 * <ol>
 *   <li>The agreed release never falls.
 *   <li>A node admits a command only after it has applied a rise to the command's release. So that rise precedes the
 *       command in the log, and in every snapshot.
 *   <li>A replica with an older release stops at the rise.
 * </ol>
 *
 * <p>The reports of the members only protect the availability. Suppose C reports release 2, and is rolled back while A
 * submits the rise. C then stops, and no state differs. A crash loses at most a rise that was not chosen, and no
 * command depends on such a rise. Any member may submit it, because a second one has no effect.
 *
 * <p>A node withdraws its pending rise once the condition above ends, or a member has restarted. Otherwise a cut-off
 * node could deliver it long after the others were rolled back. A copy that has reached a log can still be chosen.
 */
public final class ReleaseAgreement {
    private final NodeSession session;
    private final DriverPorts ports;
    private final KnownMembers members;
    private final MemberStates states;
    private final int own;
    private final int automaticMax;

    private IntSupplier applied = () -> 1;
    private IntUnaryOperator ofHost = IntUnaryOperator.identity();

    /** Null unless the node searches the log from before its start. */
    private @Nullable UsedRelease search;

    /** The highest release that this node has submitted and not withdrawn, or 0. */
    private int submitted;

    /** The highest release that a command has made this node submit, or 0. */
    private int submittedOnDemand;

    /** The release for which the command of a client or another host waits, or 0. Its sender repeats the command. */
    private int demanded;

    /** The release for which the messages of a lone log wait, or 0. */
    private int awaitedByMessages;

    ReleaseAgreement(
            NodeSession session,
            DriverPorts ports,
            KnownMembers members,
            MemberStates states,
            int own,
            int automaticMax) {
        this.session = session;
        this.ports = ports;
        this.members = members;
        this.states = states;
        this.own = own;
        this.automaticMax = automaticMax;
        if (own > 1) {
            states.setAgreed(AgreedRelease.STARTING);
        }
    }

    /**
     * Call this before the first iteration.
     *
     * @param ofLog returns the agreed release of the applied log
     * @param highestOfHost takes that release, and returns the highest one among the replicas of this process
     */
    public void connect(IntSupplier ofLog, IntUnaryOperator highestOfHost, ReleaseMemory memory) {
        states.use(memory);
        applied = ofLog;
        ofHost = highestOfHost;
    }

    /** Lets the replay show the release of members that have never reported one. Follows {@link #connect}. */
    public void searchIfNeeded(UsedRelease ofLog) {
        if (own > 0 && !states.neverSeen().isEmpty()) {
            search = ofLog;
            ofLog.beginSearch();
        }
    }

    /** Adds this node's setting, or 0, to its report. */
    Message withLimit(Message.MemberState state) {
        return own > 1 ? new Message.LimitedState(automaticMax, state) : state;
    }

    /** Publishes the agreed release, and raises it if that is allowed and every member is prepared. */
    void endIteration(boolean isReady) {
        if (search != null && session.isOpen()) {
            int used = search.endSearch();
            search = null;
            if (used > (own > 1 ? applied.getAsInt() : 0)) {
                states.onUsedWithoutRise(used);
            }
        }
        if (own <= 1) {
            return;
        }
        // A replica that rebuilds its state passes through its earlier releases.
        int agreed = Math.max(applied.getAsInt(), states.releases().agreed().number());
        // Once one group has risen, this host cannot be rolled back. So the others follow, and so does a new group.
        int highest = ofHost.applyAsInt(agreed);
        int followed = highest > 1 ? highest : 0;
        // The lowest setting counts, so that one member can keep a rollback possible.
        int setting = MemberStates.lowestAboveZero(automaticMax, states.lowestLimit());
        int limit = Math.max(setting, followed);
        int target = Math.min(limit, states.releases().common());
        boolean isDue = target > agreed;
        states.setAgreed(new AgreedRelease(
                agreed, limit, setting == 0 ? own : followed, session.isOpen(), isDue ? absent() : List.of()));
        if (submitted > agreed && !mayStaySubmitted(isReady)) {
            session.withdrawRises();
            submitted = 0;
            submittedOnDemand = 0;
        }
        if (isReady) {
            riseFor(demanded);
            riseFor(session.awaitedRelease());
            riseFor(awaitedByMessages);
        }
        demanded = 0;
        if (isDue && isReady && obstacleTo(target) == null) {
            submit(target);
        }
        if (awaitedByMessages > 0 && states.releases().admits(awaitedByMessages)) {
            awaitedByMessages = 0;
            session.submitTick(); // The applying thread offers the messages again after each slot.
        }
    }

    private boolean mayStaySubmitted(boolean isReady) {
        return submitted == submittedOnDemand ? isReady && mayRiseFor(submitted) : obstacleTo(submitted) == null;
    }

    /** Reports that a command from outside this node waits for the release. */
    public void demand(int required) {
        demanded = Math.max(demanded, required);
    }

    private void riseFor(int required) {
        if (required > submittedOnDemand && mayRiseFor(required)) {
            submittedOnDemand = required;
            submit(required);
        }
    }

    /** A member that runs may have been rolled back since its last report, so the rise waits briefly for a new one. */
    private boolean mayRiseFor(int required) {
        return states.releases().risesFor(required) && members.others().stream().noneMatch(states::isReportExpected);
    }

    /** Returns whether an automatic rise waits for a member. */
    boolean isRiseDue() {
        MemberReleases releases = states.releases();
        return Math.min(releases.agreed().automaticMax(), releases.common())
                > releases.agreed().number();
    }

    /**
     * Raises the agreed release for the operator. Returns null if the log has that release, or will get it.
     *
     * @param isTrial whether to return only the objection
     */
    public @Nullable Objection confirm(int release, boolean isTrial) {
        if (release <= Math.max(applied.getAsInt(), submitted)) {
            return null;
        }
        Objection obstacle = session.isOpen() ? obstacleTo(release) : AgreedRelease.PENDING;
        if (obstacle == null && !isTrial) {
            submit(release);
        }
        return obstacle;
    }

    private void submit(int release) {
        submitted = Math.max(submitted, release);
        session.submitRelease(release);
    }

    /** Returns whether a lone log may deliver messages of this release to itself. */
    public boolean admitsMessages(int required) {
        boolean admits = states.releases().admits(required);
        awaitedByMessages = admits ? 0 : required;
        return admits;
    }

    /** A witness has no release, but must run and report too, because it may set a maximum. */
    private @Nullable Objection obstacleTo(int release) {
        Objection obstacle = states.releases().objectionOfReports(release);
        if (obstacle == null) {
            obstacle = AgreedRelease.obstacleTo(release, absent());
        }
        return obstacle != null || members.others().stream().allMatch(states::hasCurrentReport)
                ? obstacle
                : AgreedRelease.PENDING;
    }

    private List<NodeId> absent() {
        return members.others().stream()
                .filter(node -> !ports.isReachable(node))
                .toList();
    }
}
