// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.member;

import io.paxos.internal.base.admission.Objection;
import io.paxos.model.NodeId;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The releases of the members' state machines, as far as one node knows them.
 *
 * @param byNode the last reported releases, including this node's. The map is never modified
 * @param silent the members with a state machine that have not reported their release
 * @param common the highest release that every member is taken to have
 * @param awaitsReports whether the node has only just begun to ask the silent members
 * @param agreed the release in the log, which overrides the reports
 */
public record MemberReleases(
        Map<NodeId, Integer> byNode, List<NodeId> silent, int common, boolean awaitsReports, AgreedRelease agreed) {

    /** The view of a node that does not know its members yet. */
    public static final MemberReleases NONE = new MemberReleases(Map.of(), List.of(), 0, true, AgreedRelease.UNUSED);

    /** Returns whether a member has reported a higher release than this one. */
    public boolean hasLaterThan(int release) {
        return byNode.values().stream().anyMatch(reported -> reported > release);
    }

    /** Returns why a command that needs this release must not enter the log now, or null. */
    public @Nullable Objection objectionTo(int required) {
        if (admits(required)) {
            return null;
        }
        if (required > 1
                && !agreed.isCurrent()
                && byNode.values().stream().allMatch(reported -> reported >= required)) {
            return AgreedRelease.PENDING;
        }
        Objection reported = objectionOfReports(required);
        return reported != null ? reported : agreed.objectionTo(required);
    }

    /** Returns whether a command that needs this release may enter the log now. Allocates nothing. */
    public boolean admits(int required) {
        return agreed.covers(required) || required <= Math.min(1, common);
    }

    /** Returns whether a command that needs this release makes the agreed release rise. */
    public boolean risesFor(int required) {
        return required <= Math.min(common, agreed.onDemandMax()) && agreed.isCurrent() && !admits(required);
    }

    /** Returns the release that all members run, if only a confirmation or a new command raises it. Otherwise 0. */
    public int unconfirmed() {
        boolean isKnown = agreed.isCurrent() && silent.isEmpty();
        return isKnown && common > Math.max(agreed.number(), agreed.automaticMax()) ? common : 0;
    }

    @Nullable
    Objection objectionOfReports(int required) {
        if (required <= common) {
            return null;
        }
        List<NodeId> older = byNode.entrySet().stream()
                .filter(member -> member.getValue() < required)
                .map(Map.Entry::getKey)
                .toList();
        if (!older.isEmpty()) {
            return Objection.needsRelease(required, older.toString());
        }
        return awaitsReports
                ? new Objection(Objection.Cause.UNDECIDED, "the members have not reported their releases yet")
                : Objection.needsRelease(required, "or start " + silent + ", whose release is unknown");
    }
}
