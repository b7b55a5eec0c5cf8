// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.client.route;

import io.paxos.NoLeaderException;
import io.paxos.ReadResult;
import io.paxos.internal.group.exchange.ExchangeCommand.Part;
import io.paxos.internal.group.exchange.TransactionReply;
import io.paxos.internal.group.sender.TransactionPort;
import io.paxos.internal.node.client.ClientRefusals;
import io.paxos.internal.node.client.CommandOutcome.Reason;
import io.paxos.internal.node.client.CommandOutcome.Refused;
import io.paxos.internal.node.client.OutcomeQuery;
import io.paxos.internal.node.client.PendingCommand;
import io.paxos.model.FoundingId;
import io.paxos.model.Position;
import io.paxos.transport.netty.internal.client.Call;
import io.paxos.transport.netty.internal.client.ClientSettings;
import io.paxos.transport.netty.internal.client.InFlightLimiter;
import io.paxos.transport.netty.internal.client.PendingRead;
import io.paxos.transport.netty.internal.client.ReleaseGate.Requirement;
import io.paxos.transport.netty.internal.client.RouteQuery;
import io.paxos.transport.netty.internal.client.RoutedCall;
import io.paxos.transport.netty.internal.wire.GroupRoute;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Gives one transaction the routes, sessions and reads of its client. {@link ClientTransactions} runs its calls.
 *
 * @param declared returns the release that a typed view has declared for a command, or 0
 * @param requirements the releases above 1 that the parts of the latest attempt need
 */
record RemoteTransactionPort(
        ClientSettings settings,
        CallRouter calls,
        ClientTransactions steps,
        ToIntFunction<byte[]> declared,
        List<Requirement> requirements)
        implements TransactionPort {
    private static final int RELEASE_POLL_MILLIS = 5;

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
            boolean mustBeCurrent, long deadlineMillis, Consumer<Routes> onLoaded, Consumer<Refused> onFailed) {
        RouteTable known = calls.table();
        if (steps.hasEnded()) {
            onFailed.accept(ClientRefusals.CLOSED);
        } else if (known != null && !mustBeCurrent) {
            onLoaded.accept(new KnownRoutes(known));
        } else {
            CompletableFuture<RouteTable> loaded = new CompletableFuture<>();
            var _ = loaded.whenComplete((table, failure) -> steps.execute(() -> {
                if (failure == null) {
                    loadRoutes(false, deadlineMillis, onLoaded, onFailed);
                } else {
                    onFailed.accept(refusalOf(failure));
                }
            }));
            offerRead(CallTarget.ONLY_LOG, new RouteQuery<>(mustBeCurrent, table -> table, deadlineMillis, loaded));
        }
    }

    private Refused refusalOf(Throwable failure) {
        if (steps.hasEnded()) {
            return ClientRefusals.CLOSED;
        }
        return new Refused(
                failure instanceof NoLeaderException ? Reason.NO_LEADER : Reason.INVALID,
                "a transaction needs the groups, but " + failure.getMessage());
    }

    /** The limit of transactions bounds these reads, and a refusal would make an outcome unknown. */
    private void offerRead(CallTarget target, Call read) {
        InFlightLimiter limiter = calls.limiter(target);
        limiter.forceRead();
        calls.offer(target instanceof CallTarget.OnlyLog ? read : new RoutedCall(target, limiter, read));
    }

    /** Only collects the requirements, because they must still hold when the session sends the transaction. */
    @Override
    public void checkReleases(List<Part> parts, long deadlineMillis, Runnable onPassed, Consumer<Refused> onFailed) {
        requirements.clear();
        try {
            parts.forEach(this::addRequirementsOf);
        } catch (RuntimeException | AssertionError thrown) {
            onFailed.accept(new Refused(Reason.INVALID, "the client's requiredRelease threw " + thrown));
            return;
        }
        onPassed.run();
    }

    private void addRequirementsOf(Part part) {
        for (byte[] command : part.commands()) {
            int release = Math.max(
                    declared.applyAsInt(command), settings.requiredRelease().applyAsInt(command));
            if (release > 1) {
                requirements.add(new Requirement(release).bindTo(Objects.requireNonNull(calls.use(part.group()))));
            }
        }
    }

    /** Waits for the releases outside the session, so that a stalled group delays no command of the coordinator. */
    @Override
    public void submit(int group, PendingCommand command) {
        if (!requirements.isEmpty()) {
            command.setCondition(queued -> requirements.stream().allMatch(required -> required.tryPass(queued)));
        }
        if (steps.hasEnded() || command.tryPass()) {
            calls.submitToGroup(group, command);
        } else if (nowMillis() >= command.deadlineMillis()) {
            command.complete(ClientRefusals.RELEASE_UNCONFIRMED);
        } else if (!command.isCompleted()) {
            schedule(RELEASE_POLL_MILLIS, () -> submit(group, command));
        }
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
        var _ = answer.whenComplete((result, failure) -> steps.execute(
                () -> completion.accept(failure == null ? TransactionReply.decode(result.value()) : null)));
        offerRead(new CallTarget.NumberedGroup(coordinator), PendingRead.ofOutcome(id, deadlineMillis, answer));
    }
}
