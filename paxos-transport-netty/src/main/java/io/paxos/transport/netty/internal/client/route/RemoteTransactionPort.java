// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.client.route;

import io.paxos.NoLeaderException;
import io.paxos.ReadResult;
import io.paxos.internal.group.exchange.TransactionReply;
import io.paxos.internal.group.sender.TransactionPort;
import io.paxos.internal.node.client.ClientRefusals;
import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.internal.node.client.OutcomeQuery;
import io.paxos.internal.node.client.PendingCommand;
import io.paxos.model.FoundingId;
import io.paxos.model.Position;
import io.paxos.transport.netty.internal.client.Call;
import io.paxos.transport.netty.internal.client.ClientSettings;
import io.paxos.transport.netty.internal.client.InFlightLimiter;
import io.paxos.transport.netty.internal.client.PendingRead;
import io.paxos.transport.netty.internal.client.RouteQuery;
import io.paxos.transport.netty.internal.client.RoutedCall;
import io.paxos.transport.netty.internal.wire.GroupRoute;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Gives one transaction the routes, sessions and reads of its client. {@link ClientTransactions} runs its calls. */
record RemoteTransactionPort(ClientSettings settings, CallRouter calls, ClientTransactions steps)
        implements TransactionPort {
    private record KnownRoutes(RouteTable table) implements Routes {
        @Override
        public int ownerOf(int hashSlot) {
            return table.ownerOf(hashSlot);
        }

        @Override
        public boolean hasGroup(int group) {
            return table.group(group) != null;
        }
    }

    @Override
    public long nowMillis() {
        return settings.nowMillis();
    }

    @Override
    public void schedule(long delayMillis, Runnable action) {
        steps.schedule(delayMillis, action);
    }

    @Override
    public long random(long bound) {
        return ClientSettings.randomBelow(bound + 1);
    }

    @Override
    public void loadRoutes(
            boolean mustBeCurrent,
            long deadlineMillis,
            Consumer<Routes> onLoaded,
            Consumer<CommandOutcome.Refused> onFailed) {
        RouteTable known = calls.table();
        if (steps.hasEnded()) {
            onFailed.accept(ClientRefusals.CLOSED);
        } else if (known != null && !mustBeCurrent) {
            onLoaded.accept(new KnownRoutes(known));
        } else {
            CompletableFuture<RouteTable> loaded = new CompletableFuture<>();
            var unused = loaded.whenComplete((table, failure) -> steps.execute(() -> {
                if (failure == null) {
                    loadRoutes(false, deadlineMillis, onLoaded, onFailed);
                } else {
                    onFailed.accept(refusalOf(failure));
                }
            }));
            offerRead(CallTarget.ONLY_LOG, new RouteQuery<>(mustBeCurrent, table -> table, deadlineMillis, loaded));
        }
    }

    private CommandOutcome.Refused refusalOf(Throwable failure) {
        if (steps.hasEnded()) {
            return ClientRefusals.CLOSED;
        }
        return new CommandOutcome.Refused(
                failure instanceof NoLeaderException ? CommandOutcome.Reason.NO_LEADER : CommandOutcome.Reason.INVALID,
                "a transaction needs the groups, but " + failure.getMessage());
    }

    /** The limit of transactions bounds these reads, and a refusal would make an outcome unknown. */
    private void offerRead(CallTarget target, Call read) {
        InFlightLimiter limiter = calls.limiter(target);
        limiter.forceRead();
        calls.offer(target instanceof CallTarget.OnlyLog ? read : new RoutedCall(target, limiter, read));
    }

    @Override
    public void submit(int group, PendingCommand command) {
        calls.submitToGroup(group, command);
    }

    @Override
    public FoundingId logOf(int group) {
        RouteTable table = calls.table();
        GroupRoute route = table == null ? null : table.group(group);
        return route == null ? FoundingId.NONE : route.founding();
    }

    @Override
    public void query(int group, OutcomeQuery query) {
        if (steps.hasEnded()) {
            query.completeAsUnknown();
        } else {
            CallTarget target = new CallTarget.NumberedGroup(group);
            calls.offer(new RoutedCall(target, calls.limiter(target), new Call.Lookup(query)));
        }
    }

    @Override
    public void await(
            int coordinator, Position id, long deadlineMillis, Consumer<@Nullable TransactionReply> completion) {
        if (steps.hasEnded()) {
            completion.accept(null);
            return;
        }
        CompletableFuture<ReadResult<byte[]>> answer = new CompletableFuture<>();
        var unused = answer.whenComplete((result, failure) -> steps.execute(
                () -> completion.accept(failure == null ? TransactionReply.decode(result.value()) : null)));
        offerRead(new CallTarget.NumberedGroup(coordinator), PendingRead.ofOutcome(id, deadlineMillis, answer));
    }
}
