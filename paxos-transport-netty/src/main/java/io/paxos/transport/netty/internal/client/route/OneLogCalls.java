// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.client.route;

import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.model.HashSlotRange;
import io.paxos.transport.netty.internal.client.Call;
import io.paxos.transport.netty.internal.client.LogClient;
import io.paxos.transport.netty.internal.client.RoutedCall;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Passes calls to the only log. If hosts with groups replace that log, it takes back the waiting calls that have a
 * hash slot. Runs on the event loop.
 */
final class OneLogCalls {

    private final LogClient log;
    private final RouteLoader routes;

    /** Null except during {@link #takeKeyed}. */
    private @Nullable List<RoutedCall> taken;

    OneLogCalls(LogClient log, RouteLoader routes) {
        this.log = log;
        this.routes = routes;
    }

    void offer(RoutedCall call) {
        if (!(call.target() instanceof CallTarget.HashSlot hashSlot)) {
            log.offer(call);
        } else if (call.request() instanceof Call.Submission command) {
            log.submit(command.copyFor(outcome -> {
                if (taken == null) {
                    command.complete(outcome);
                } else {
                    taken.add(call);
                }
            }));
        } else {
            FollowedKey.follow(call.request(), hashSlot.number(), routes);
            log.offer(call);
        }
    }

    /**
     * Removes and returns the reads, watches and unsent commands that have a hash slot. The commands keep their order.
     *
     * @param denial refuses the other unsent commands
     */
    List<RoutedCall> takeKeyed(String denial) {
        List<RoutedCall> calls = new ArrayList<>();
        taken = calls;
        log.refuseQueued(new CommandOutcome.Refused(CommandOutcome.Reason.INVALID, denial));
        taken = null;
        calls.addAll(log.takeOutside(HashSlotRange.EMPTY));
        return calls;
    }
}
