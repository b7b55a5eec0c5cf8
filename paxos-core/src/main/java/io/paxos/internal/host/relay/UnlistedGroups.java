// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.relay;

import io.paxos.internal.host.placement.GroupRecord;
import io.paxos.internal.host.placement.Placement;
import io.paxos.internal.node.client.CommandOutcome;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Holds the requests for groups that this host's placement lacks. Another host may have just created such a group. So a
 * request is refused only after a linearizable read of the placement, which began after that request.
 */
final class UnlistedGroups {

    /** A command or a call. */
    interface Request {

        /** Continues, because the placement now lists the group. */
        void proceed(GroupRecord listed, long nowMillis);

        /** Ends the request, which has had no effect. */
        void refuse(CommandOutcome.Refused refusal);
    }

    private record Waiting(int group, long deadlineMillis, Request request, long lastConfirmation) {}

    private final RelayPorts ports;
    private final List<Waiting> waiting = new ArrayList<>();
    private long lastBegunConfirmation;
    private long lastSuccessfulConfirmation;
    private boolean isConfirming;

    UnlistedGroups(RelayPorts ports) {
        this.ports = ports;
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    void add(int group, long deadlineMillis, Request request) {
        waiting.add(new Waiting(group, deadlineMillis, request, lastBegunConfirmation));
    }

    /** Passes on the requests whose groups are listed by now, in their order. */
    void release(Placement placement, long nowMillis) {
        sweep(each -> {
            GroupRecord listed = placement.groups().get(each.group);
            if (listed != null) {
                each.request.proceed(listed, nowMillis);
            }
            return listed != null;
        });
    }

    /** Refuses the requests that are overdue or impossible, and asks group 0 about the others. */
    void tick(long nowMillis) {
        Placement placement = ports.placement();
        release(placement, nowMillis);
        sweep(each -> refuseIfDecided(each, placement.settings() != null, nowMillis));
        if (!waiting.isEmpty() && !isConfirming) {
            isConfirming = true;
            long confirmation = ++lastBegunConfirmation;
            ports.confirmPlacement(isConfirmed -> ports.execute(() -> {
                isConfirming = false;
                lastSuccessfulConfirmation = isConfirmed ? confirmation : lastSuccessfulConfirmation;
            }));
        }
    }

    private boolean refuseIfDecided(Waiting each, boolean hasPlan, long nowMillis) {
        String group = "group " + each.group;
        if (hasPlan && each.lastConfirmation < lastSuccessfulConfirmation) {
            each.request.refuse(new CommandOutcome.Refused(
                    CommandOutcome.Reason.INVALID, group + " does not exist; it was deleted, or never created"));
        } else if (nowMillis >= each.deadlineMillis) {
            each.request.refuse(new CommandOutcome.Refused(
                    CommandOutcome.Reason.NO_LEADER,
                    group + " is unknown to this host, and the placement did not answer in time"));
        } else {
            return false;
        }
        return true;
    }

    void close(CommandOutcome.Refused refusal) {
        waiting.forEach(each -> each.request.refuse(refusal));
        waiting.clear();
    }

    /** Removes the requests that the action has ended or passed on. */
    private void sweep(Predicate<Waiting> action) {
        List<Waiting> all = List.copyOf(waiting);
        waiting.clear();
        all.stream().filter(action.negate()).forEachOrdered(waiting::add);
    }
}
