// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.relay;

import io.paxos.internal.base.FieldBuffer;
import io.paxos.internal.group.exchange.ExchangeCodec;
import io.paxos.internal.group.exchange.ExchangeCommand.Part;
import io.paxos.internal.group.exchange.ExchangeCommand.Submission;
import io.paxos.internal.group.exchange.QueuedRequest;
import io.paxos.internal.group.exchange.SlotLocks;
import io.paxos.internal.group.exchange.TransactionReply;
import io.paxos.internal.group.sender.TransactionPort;
import io.paxos.internal.host.courier.CourierPorts;
import io.paxos.internal.host.courier.CourierSource;
import io.paxos.internal.host.courier.Couriers;
import io.paxos.internal.host.placement.GroupRecord;
import io.paxos.internal.host.placement.Placement;
import io.paxos.internal.model.Command;
import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.internal.node.client.OutcomeQuery;
import io.paxos.internal.node.client.PendingCommand;
import io.paxos.model.FoundingId;
import io.paxos.model.NodeId;
import io.paxos.model.Position;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Runs the couriers and the transactions of a host in its {@link Relay}, and gives them its sessions and calls. */
public final class RelayedExchange {
    /** The first byte of a call that waits for the outcome of a transaction. The id follows. */
    private static final int AWAIT_OUTCOME = 0xFF;

    /** The same for the turn of a queued part. The {@link QueuedRequest} follows. */
    private static final int AWAIT_TURN = 0xFD;

    private record Timer(long dueMillis, long number, Runnable action) {}

    private final Relay relay;
    private final RelayParts parts;
    private final RelayPorts ports;
    private final Couriers couriers;
    private final PartReleases releases;
    private final GroupStarts starts;
    private final SubmissionMarks marks;
    private final TransactionPort transactions = new Transactions();
    private final ArrayDeque<Runnable> ready = new ArrayDeque<>();
    private final PriorityQueue<Timer> timers =
            new PriorityQueue<>(Comparator.comparingLong(Timer::dueMillis).thenComparingLong(Timer::number));

    /** Numbers the timers and the calls. The ids of these calls are negative, unlike all others. */
    private long lastNumber;

    private long nowMillis;
    private long nextEnablingMillis = Long.MIN_VALUE;
    private boolean isClosed;

    RelayedExchange(Relay relay, RelayParts parts) {
        this.relay = relay;
        this.parts = parts;
        this.ports = parts.ports();
        this.couriers = new Couriers(new OfCouriers(), parts.settings().timeoutMillis());
        this.releases = new PartReleases(parts, this);
        this.starts = new GroupStarts(this, parts);
        this.marks = new SubmissionMarks(parts.self(), ports);
    }

    /** Any thread may use the result. */
    public PartReleases releases() {
        return releases;
    }

    /** Starts the dormant groups of a client's transaction together. Any thread may call this method. */
    public void wakeGroupsOf(List<Part> all) {
        if (ports.hasDormancy()) {
            List<Integer> groups = all.stream().map(Part::group).toList();
            post(() -> starts.await(groups, nowMillis + SlotLocks.WAIT_MILLIS, () -> {}));
        }
    }

    public SubmissionMarks marks() {
        return marks;
    }

    /** Reports that this host's replica of the group has work for a courier. */
    public void wakeCourier(int group) {
        couriers.wake(group);
    }

    /** Any thread may get the port. Its users must begin with {@link #execute}. */
    public TransactionPort transactions() {
        return transactions;
    }

    /** Runs the action in the relay's next run, where it may use the {@link #transactions} and {@link #submit}. */
    public void execute(Runnable action) {
        ready.add(action);
        if (isClosed) {
            runReady();
        }
    }

    /** Like {@link #execute}, but any thread may call it. */
    void post(Runnable action) {
        ports.execute(() -> execute(action));
    }

    /** See {@link CourierPorts#submit}. */
    public void submit(int group, byte[] payload, long timeoutMillis, Consumer<CommandOutcome> completion) {
        Consumer<CommandOutcome> deferred = outcome -> execute(() -> completion.accept(outcome));
        var command = new PendingCommand(Command.Kind.EXCHANGE, payload, nowMillis + timeoutMillis, deferred);
        relay.submitApart(group, command, nowMillis);
    }

    /** Returns when to run again without an input, or {@code Long.MAX_VALUE}. */
    long run(long atMillis) {
        nowMillis = atMillis;
        while (!timers.isEmpty() && timers.element().dueMillis <= atMillis) {
            ready.add(timers.remove().action);
        }
        runReady();
        long dueMillis = couriers.run(atMillis);
        return timers.isEmpty() ? dueMillis : Math.min(dueMillis, timers.element().dueMillis);
    }

    boolean isClosed() {
        return isClosed;
    }

    boolean hasReadyActions() {
        return !ready.isEmpty();
    }

    private void runReady() {
        for (Runnable action = ready.poll(); action != null; action = ready.poll()) {
            action.run();
        }
    }

    /** Ends the transactions that wait for a timer. Call it after the sessions and calls have ended. */
    void close() {
        isClosed = true;
        while (!timers.isEmpty()) {
            ready.add(timers.remove().action);
        }
        runReady();
    }

    /** Answers a call about a transaction, and returns the action that cancels it. Returns null for any other call. */
    static @Nullable Runnable serve(byte[] request, RelayTarget replica, RelayTarget.Reply reply) {
        if (PartReleases.serve(request, replica, reply)) {
            return () -> {};
        }
        int type = request.length == 0 ? 0 : Byte.toUnsignedInt(request[0]);
        if (type != AWAIT_OUTCOME && type != AWAIT_TURN) {
            return null;
        }
        byte[] fields = Arrays.copyOfRange(request, 1, request.length);
        if (type == AWAIT_OUTCOME) {
            return replica.exchange()
                    .await(ExchangeCodec.decodePosition(fields), outcome -> reply.answer(outcome.encode()));
        }
        return replica.exchange().awaitTurn(QueuedRequest.decode(fields), () -> reply.answer(new byte[0]));
    }

    /** Asks the placement to enable the exchange, unless it has. */
    public void enable() {
        Placement placement = ports.placement();
        if (!placement.hasExchange() && placement.settings() != null && nowMillis >= nextEnablingMillis) {
            nextEnablingMillis = nowMillis + parts.settings().timeoutMillis();
            ports.enableExchange();
        }
    }

    private void confirm(Consumer<Boolean> result) {
        ports.confirmPlacement(isConfirmed -> post(() -> result.accept(isConfirmed)));
    }

    private final class OfCouriers implements CourierPorts {
        @Override
        public Placement placement() {
            return ports.placement();
        }

        @Override
        public void confirmPlacement(Consumer<Boolean> result) {
            confirm(result);
        }

        @Override
        public int ownerOf(int hashSlot) {
            return relay.ownerOf(hashSlot);
        }

        @Override
        public boolean ensureEnabled() {
            enable();
            return ports.placement().hasExchange();
        }

        @Override
        public boolean allowsVersion2() {
            return marks.allowsVersion2();
        }

        @Override
        public void awaitTurn(int group, QueuedRequest queued, Runnable action) {
            byte[] request =
                    queued.writeTo(FieldBuffer.empty().putByte(AWAIT_TURN)).toArray();
            call(group, request, nowMillis + SlotLocks.WAIT_MILLIS, answer -> action.run());
        }

        @Override
        public @Nullable CourierSource source(int group) {
            return ports.replica(group);
        }

        @Override
        public void submit(int group, byte[] payload, long timeoutMillis, Consumer<CommandOutcome> completion) {
            RelayedExchange.this.submit(group, payload, timeoutMillis, completion);
        }
    }

    /** Passes on a replica's answer, or null if none comes by the deadline. */
    void call(int group, byte[] request, long deadlineMillis, Consumer<byte @Nullable []> completion) {
        Consumer<RelayCall.Result> decoder = result -> execute(
                () -> completion.accept(result instanceof RelayCall.Answered answered ? answered.answer() : null));
        relay.call(
                new RelayCall(- ++lastNumber, group, FoundingId.NONE, NodeId.NONE, request, 0, deadlineMillis, decoder),
                nowMillis);
    }

    private final class Transactions implements TransactionPort, TransactionPort.Routes {
        @Override
        public long nowMillis() {
            return nowMillis;
        }

        @Override
        public void schedule(long delayMillis, Runnable action) {
            if (delayMillis == 0 || isClosed) {
                execute(action);
            } else {
                timers.add(new Timer(nowMillis + delayMillis, ++lastNumber, action));
            }
        }

        @Override
        public long random(long bound) {
            return parts.random().nextLong(bound + 1);
        }

        @Override
        public void loadRoutes(
                boolean mustBeCurrent,
                long deadlineMillis,
                Consumer<Routes> onLoaded,
                Consumer<CommandOutcome.Refused> onFailed) {
            if (isClosed) {
                onFailed.accept(Relay.CLOSED);
                return;
            }
            enable();
            if (!mustBeCurrent && ports.placement().hasExchange()) {
                onLoaded.accept(this);
            } else if (nowMillis >= deadlineMillis) {
                String detail = "the placement did not answer in time";
                onFailed.accept(new CommandOutcome.Refused(CommandOutcome.Reason.NO_LEADER, detail));
            } else if (ports.placement().hasExchange()) {
                confirm(isConfirmed -> schedule(
                        isConfirmed ? 0 : parts.settings().retryMillis(),
                        () -> loadRoutes(!isConfirmed, deadlineMillis, onLoaded, onFailed)));
            } else {
                schedule(
                        parts.settings().tickMillis(),
                        () -> loadRoutes(mustBeCurrent, deadlineMillis, onLoaded, onFailed));
            }
        }

        @Override
        public int ownerOf(int hashSlot) {
            return relay.ownerOf(hashSlot);
        }

        @Override
        public boolean hasGroup(int group) {
            GroupRecord listed = ports.placement().groups().get(group);
            return listed != null && !listed.isUnborn();
        }

        @Override
        public void awaitRunning(Set<Integer> groups, long deadlineMillis, Runnable action) {
            starts.await(groups, deadlineMillis, action);
        }

        @Override
        public void checkReleases(
                List<Part> all, long deadlineMillis, Runnable onPassed, Consumer<CommandOutcome.Refused> onFailed) {
            if (releases.needNoCheck(all)) {
                onPassed.run();
            } else {
                new ReleaseCheck(RelayedExchange.this, parts, all, deadlineMillis, onPassed, onFailed).run();
            }
        }

        @Override
        public byte[] encode(Submission submission) {
            return marks.encode(submission);
        }

        @Override
        public void submit(int group, PendingCommand command) {
            relay.submit(group, command, nowMillis);
        }

        @Override
        public void query(int group, OutcomeQuery query) {
            relay.query(group, query);
        }

        @Override
        public FoundingId logOf(int group) {
            GroupRecord listed = ports.placement().groups().get(group);
            GroupRecord.Log log = listed == null ? null : listed.log();
            return log == null ? FoundingId.NONE : log.founding().id();
        }

        @Override
        public void await(
                int group, Position id, long deadlineMillis, Consumer<@Nullable TransactionReply> completion) {
            byte[] request =
                    FieldBuffer.empty().putByte(AWAIT_OUTCOME).putPosition(id).toArray();
            call(
                    group,
                    request,
                    deadlineMillis,
                    answer -> completion.accept(answer == null ? null : TransactionReply.decode(answer)));
        }
    }
}
