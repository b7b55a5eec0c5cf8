// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.routed;

import io.paxos.CommandToken;
import io.paxos.LogReader;
import io.paxos.NoLeaderException;
import io.paxos.Outcome;
import io.paxos.OverloadedException;
import io.paxos.ReadLevel;
import io.paxos.ReadResult;
import io.paxos.ReadTimedOutException;
import io.paxos.Watch;
import io.paxos.internal.base.GroupRange;
import io.paxos.internal.facade.SeenSlot;
import io.paxos.internal.facade.Timeouts;
import io.paxos.internal.facade.node.RunningNode;
import io.paxos.internal.host.placement.GroupRecord;
import io.paxos.internal.host.relay.QueryRun;
import io.paxos.internal.host.relay.RelaySettings;
import io.paxos.internal.host.relay.ReplicaCall;
import io.paxos.internal.host.relay.ReplicaCall.QueryAnswer;
import io.paxos.internal.host.runtime.RelayThread;
import io.paxos.internal.model.Command;
import io.paxos.internal.node.callback.CallbackDispatcher;
import io.paxos.internal.node.client.ClientRefusals;
import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.internal.node.driver.command.SubmissionLimiter;
import io.paxos.internal.node.runtime.request.CapacityQueue;
import io.paxos.model.FoundingId;
import io.paxos.model.NodeId;
import io.paxos.model.Position;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One group as this host's application sees it, wherever its replicas run. See {@code PaxosHost.log}. */
public final class RelayedLog extends RoutedLog {

    /** Maximum number of open reads per group, so that a stalled group leaves space for the others. */
    private static final int CALLS_MAX = 4_096;

    private static final int NO_HASH_SLOT = -1;

    final int group;

    private final SubmissionLimiter commands;
    final SubmissionLimiter calls;
    private final int bytesMax;
    private final CapacityQueue capacity;

    /** What this host's callers have seen of the group. */
    final SeenSlot seen = new SeenSlot();

    /** Null until the first use. Guarded by this object. */
    private @Nullable RelayedReader reader;

    RelayedLog(HostRelay relay, int group) {
        super(relay);
        RelaySettings settings = relay.host.configuration.relaySettings();
        this.group = group;
        this.capacity = new CapacityQueue(relay::refusesWaiting);
        this.bytesMax = settings.bytesMax();
        this.commands = new SubmissionLimiter(settings.commandsMax(), bytesMax);
        this.calls = new SubmissionLimiter(CALLS_MAX, relay.host.configuration.backlogBytesMax() / 4 * 3);
    }

    /** Returns the group's record in this host's placement, or null. */
    @Nullable
    GroupRecord record() {
        return relay.host.placement().groups().get(group);
    }

    @Override
    int currentGroup() {
        return group;
    }

    // ---- commands ----

    @Override
    void send(byte[] command, Duration timeout, boolean waits, Consumer<CommandOutcome> completion) {
        send(null, command, timeout, waits, completion);
    }

    /** @param keys the command follows this hash slot through splits; null if it must stay in the group */
    void send(
            @Nullable HashSlotLog keys,
            byte[] command,
            Duration timeout,
            boolean waits,
            Consumer<CommandOutcome> completion) {
        long timeoutMillis = Timeouts.millisOf(timeout);
        if (command.length > bytesMax - Command.OVERHEAD_BYTES) {
            completion.accept(ClientRefusals.tooLarge(command.length, bytesMax - Command.OVERHEAD_BYTES));
            return;
        }
        GroupRange excluding = keys == null ? rangeThatExcludes(command) : null;
        if (excluding != null) {
            completion.accept(new CommandOutcome.Move(excluding, true).toRefusal());
            return;
        }
        byte[] copy = command.clone();
        long deadlineMillis = RelayThread.nowMillis() + timeoutMillis;
        BooleanSupplier reserve = () -> relay.reserveCommand(commands, copy.length);
        if (waits ? capacity.await(reserve, 3 * timeoutMillis / 4) : reserve.getAsBoolean()) {
            relay.submit(
                    group, keys == null ? NO_HASH_SLOT : keys.hashSlot, commands, copy, deadlineMillis, outcome -> {
                        (keys == null ? this : keys.owner()).recordSlotOf(outcome);
                        completion.accept(outcome);
                    });
        } else {
            completion.accept(relay.refusalOfCommand(group));
        }
    }

    private void recordSlotOf(CommandOutcome outcome) {
        Position position = outcome instanceof CommandOutcome.Applied applied
                ? applied.position()
                : outcome instanceof CommandOutcome.ResultGone gone ? gone.position() : null;
        if (position != null) {
            seen.observe(position.slot());
        } else if (outcome instanceof CommandOutcome.ResultGone) {
            seen.onUnplacedWrite();
        }
    }

    /**
     * Returns the group's range if it will never include the command's keys again, and otherwise null. A refusal by the
     * log costs a session, so a caller that keeps naming the parent would fill its session table.
     */
    private @Nullable GroupRange rangeThatExcludes(byte[] command) {
        GroupRecord known = record();
        GroupRange range = known == null || known.isUnborn() ? null : known.range();
        if (range == null || range.isChanging()) {
            return null;
        }
        return range.serves(relay.host.relayMachineOf(group).keysOf(command)) ? null : range;
    }

    @Override
    public CompletableFuture<Outcome> ask(CommandToken token, Duration timeout) {
        CompletableFuture<Outcome> result = new CompletableFuture<>();
        relay.ask(group, token, Timeouts.millisOf(timeout), outcome -> {
            recordSlotOf(outcome);
            result.complete(outcomeOf(outcome));
        });
        return result;
    }

    // ---- reads ----

    /** Calls a replica, and decodes its answer. Cancelling the future ends the call. */
    public <T> CompletableFuture<T> call(FoundingId founding, NodeId host, ReplicaCall<T> call, Duration timeout) {
        return relay.call(new HostRelay.Destination(group, founding, host, calls), call, Timeouts.millisOf(timeout));
    }

    @Override
    public CompletableFuture<ReadResult<byte[]>> query(ReadLevel level, byte[] query, Duration timeout) {
        long unplacedWrite = level.timeMicros() == 0 ? seen.unplacedWrite() : 0;
        Query caller = new Query(unplacedWrite);
        QueryRun.start(
                caller, CallValues.toCall(level), query, seen.slot(), unplacedWrite > 0, Timeouts.millisOf(timeout));
        return caller.result;
    }

    /** A failure of a call fails the caller's future, and the end of that future ends the call. */
    private final class Query implements QueryRun.Port {
        private final CompletableFuture<ReadResult<byte[]>> result = new CompletableFuture<>();
        private final long unplacedWrite;

        Query(long unplacedWrite) {
            this.unplacedWrite = unplacedWrite;
        }

        @Override
        public long nowMillis() {
            return RelayThread.nowMillis();
        }

        @Override
        public void call(ReplicaCall<QueryAnswer> call, long timeoutMillis, Consumer<QueryAnswer> onAnswer) {
            var anyReplica = new HostRelay.Destination(group, FoundingId.NONE, NodeId.NONE, calls);
            RelayedReader.then(relay.call(anyReplica, call, timeoutMillis), result, onAnswer);
        }

        @Override
        public void complete(QueryAnswer answer) {
            seen.observe(answer.slot());
            seen.onPlaced(unplacedWrite);
            result.complete(CallValues.resultOf(answer));
        }
    }

    @Override
    public Watch watch(byte[] query, Consumer<ReadResult<byte[]>> listener) {
        return new RelayedWatch(() -> this, thrown -> false, query.clone(), listener).start();
    }

    /** Returns a new reader after a restore, because the earlier one stays with its log. */
    @Override
    public synchronized LogReader reader() {
        if (reader == null || reader.isOfEarlierLog()) {
            if (reader != null) {
                reader.forgetHolds();
            }
            reader = new RelayedReader(this);
        }
        return reader;
    }

    synchronized void onHostEnded() {
        if (reader != null) {
            reader.forgetHolds();
        }
    }

    // ---- status ----

    @Override
    public void awaitReady(Duration timeout) {
        CallbackDispatcher.beforeBlocking();
        try {
            var _ = RunningNode.await(call(FoundingId.NONE, NodeId.NONE, ReplicaCall.end(), timeout));
        } catch (ReadTimedOutException | OverloadedException unanswered) {
            throw new NoLeaderException("not ready within " + timeout + ": " + unanswered.getMessage());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new NoLeaderException("interrupted before group " + group + " was ready");
        }
    }

    @Override
    public Optional<NodeId> leader() {
        GroupRecord known = record();
        GroupRecord.Log log = known == null ? null : known.log();
        if (known == null || log == null) {
            return Optional.empty();
        }
        return relay.host
                .group(group)
                .map(own -> own.node().leader())
                .orElseGet(() -> Optional.of(log.leader().owner().node()).filter(known.voters()::contains));
    }

    /** Returns whether this host's replica knows a leader. Without one, returns whether it reaches a voter. */
    boolean seemsConnected() {
        GroupRecord known = record();
        return relay.host
                .group(group)
                .map(own -> own.node().leader().isPresent())
                .orElseGet(() -> known != null && known.fullVoters().stream().anyMatch(relay.host::isReachable));
    }

    @Override
    public String toString() {
        return "group " + group + " through " + relay.host.configuration.node();
    }
}
