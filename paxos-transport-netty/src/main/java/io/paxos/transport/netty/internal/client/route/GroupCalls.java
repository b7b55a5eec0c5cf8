// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.client.route;

import io.paxos.internal.group.sender.KeyRouter;
import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.internal.node.client.PendingCommand;
import io.paxos.transport.netty.internal.client.Call;
import io.paxos.transport.netty.internal.client.ClientSettings;
import io.paxos.transport.netty.internal.client.LogCall;
import io.paxos.transport.netty.internal.client.LogClient;
import io.paxos.transport.netty.internal.client.RoutedCall;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Passes calls to the groups, so that they follow splits. Commands go through a {@link KeyRouter}. Reads and watches of
 * a hash slot get a {@link FollowedKey}. A log reader stays with its first group. Runs on the event loop.
 */
final class GroupCalls implements KeyRouter.Port {
    /** The pause before a refused command tries the same group again. Each attempt costs the group a session. */
    private static final int RETRY_MILLIS = 250;

    private final ClientSettings settings;
    private final RouteLoader routes;
    private final IntFunction<@Nullable LogClient> logs;

    /** The router of the commands. Run it before the groups are flushed. */
    final KeyRouter router = new KeyRouter(this, RETRY_MILLIS);

    /** @param logs returns a group's client for a call, or null if the routes lack the group */
    GroupCalls(ClientSettings settings, RouteLoader routes, IntFunction<@Nullable LogClient> logs) {
        this.settings = settings;
        this.routes = routes;
        this.logs = logs;
    }

    /**
     * Passes a call on. Returns false if the routes lack its group.
     *
     * @param owner the group of the call's target
     */
    boolean offer(RoutedCall call, int owner) {
        int group = groupOf(call.request(), owner);
        LogClient log = logs.apply(group);
        if (log == null) {
            return false;
        }
        if (call.target() instanceof CallTarget.HashSlot hashSlot) {
            offerToOwner(call, hashSlot.number(), log);
        } else if (call.request() instanceof Call.Submission command) {
            router.submitToGroup(group, command, settings.nowMillis());
        } else {
            log.offer(call);
        }
        return true;
    }

    private int groupOf(Call request, int owner) {
        if (request instanceof Call.Lookup lookup) {
            return router.groupOf(lookup.query().session(), owner);
        }
        if (request instanceof LogCall call) {
            return call.reader().bindTo(owner);
        }
        return owner;
    }

    private void offerToOwner(RoutedCall call, int hashSlot, LogClient log) {
        if (call.request() instanceof Call.Submission command) {
            router.submitToOwner(hashSlot, command, settings.nowMillis());
            return;
        }
        FollowedKey.follow(call.request(), hashSlot, routes);
        log.offer(call);
    }

    @Override
    public int ownerOf(int hashSlot) {
        RouteTable table = routes.table();
        int owner = table == null ? 0 : table.ownerOf(hashSlot);
        LogClient log = owner == 0 ? null : logs.apply(owner);
        return log == null || log.mayOwn(hashSlot) ? owner : 0; // a fence can be newer than the routes
    }

    @Override
    public void send(int group, PendingCommand command, long nowMillis) {
        LogClient log = logs.apply(group);
        if (log == null) {
            command.complete(
                    new CommandOutcome.Refused(CommandOutcome.Reason.INVALID, "group " + group + " was deleted"));
        } else {
            log.submit(command);
        }
    }

    @Override
    public void requestRoutes() {
        routes.reloadSoon();
    }
}
