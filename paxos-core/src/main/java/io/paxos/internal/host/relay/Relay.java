// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.relay;

import io.paxos.internal.group.sender.KeyRouter;
import io.paxos.internal.host.placement.GroupRecord;
import io.paxos.internal.host.placement.KeyRanges;
import io.paxos.internal.host.placement.Placement;
import io.paxos.internal.message.Message;
import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.internal.node.client.OutcomeQuery;
import io.paxos.internal.node.client.PendingCommand;
import io.paxos.model.NodeId;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Sends this host's commands and calls to a replica of their group, and serves those of all hosts. One thread at a time
 * may use it. Its caller passes inputs, and then calls {@link #run}. Without open requests, it needs no timer.
 *
 * <pre>
 *   KeyRouter ────▶ RelayedSession, OpenCalls ──▶ CalledHosts ══ stream ══▶ CallingHosts ──▶ RelayServer ──▶ replica
 *                                                      └───────── this host's own replica ───────▲
 * </pre>
 */
public final class Relay {

    static final CommandOutcome.Refused CLOSED =
            new CommandOutcome.Refused(CommandOutcome.Reason.CLOSED, "the host has stopped");

    /** A group that this host has used recently. */
    private final class UsedGroup {
        private final int key;
        private final int number;
        private final ReplicaChoice choice = new ReplicaChoice(parts);
        private @Nullable RelayedSession session;
        private long usedMillis;

        /** @param key the number, negated for the session of the couriers */
        UsedGroup(int key) {
            this.key = key;
            this.number = Math.abs(key);
        }
    }

    private final RelaySettings settings;
    private final RelayPorts ports;
    private final RelayParts parts;
    private final CallingHosts callers;
    private final RelayServer ownServer;
    private final OpenCalls calls;
    private final UnlistedGroups unlisted;
    private final KeyRouter router;
    private final Routes routes = new Routes();
    private final RelayedExchange exchange;
    private final ArrayDeque<RelayMessage> ownRequests = new ArrayDeque<>();
    private final ArrayDeque<RelayMessage> ownAnswers = new ArrayDeque<>();
    private final TreeMap<Integer, UsedGroup> groups = new TreeMap<>();
    private final Set<UsedGroup> changed = new LinkedHashSet<>();
    private final Set<UsedGroup> busy = new LinkedHashSet<>();
    private long tickDueMillis = Long.MIN_VALUE;
    private long sweepDueMillis = Long.MAX_VALUE;
    private boolean isClosed;

    /** @param random must differ at each start */
    public Relay(NodeId self, RelaySettings settings, RelayPorts ports, RandomGenerator random) {
        this.settings = settings;
        this.ports = ports;
        this.parts = new RelayParts(
                self, settings, ports, new CalledHosts(self, settings, ports, random, ownRequests::add), random);
        this.callers = new CallingHosts(parts);
        this.ownServer = new RelayServer(parts, ownAnswers::add);
        this.calls = new OpenCalls(parts);
        this.unlisted = new UnlistedGroups(ports);
        this.router = new KeyRouter(routes, settings.retransmitMillis());
        this.exchange = new RelayedExchange(this, parts);
    }

    // ---- inputs ----

    /** Submits a command. The commands for one group take effect at most once, in the order of these calls. */
    public void submit(int group, PendingCommand command, long nowMillis) {
        if (isClosed) {
            command.complete(CLOSED);
        } else {
            router.submitToGroup(group, command, nowMillis);
        }
    }

    /** Submits a command to the owner of a hash slot. Its commands keep their order, also during a split. */
    public void submitToOwner(int hashSlot, PendingCommand command, long nowMillis) {
        if (isClosed) {
            command.complete(CLOSED);
        } else {
            router.submitToOwner(hashSlot, command, nowMillis);
        }
    }

    /** Submits a command of a courier, in a session of its own. */
    void submitApart(int group, PendingCommand command, long nowMillis) {
        accept(group, command.deadlineMillis(), requestFor(group, true, command), nowMillis);
    }

    /** Returns the group that owns the hash slot, or 0 if that is unknown. */
    int ownerOf(int hashSlot) {
        return routes.ownerOf(hashSlot);
    }

    /** Any thread may call this method. */
    public RelayedExchange exchange() {
        return exchange;
    }

    /** Reports the outcome of a command that this relay has reported as unknown, if it learns that in time. */
    public void query(int group, OutcomeQuery query) {
        UsedGroup used = groups.get(router.groupOf(query.session(), group));
        if (used == null || used.session == null) {
            query.completeAsUnknown();
        } else {
            used.session.query(query);
        }
    }

    public void call(RelayCall call, long nowMillis) {
        accept(call.group(), call.deadlineMillis(), requestFor(call), nowMillis);
    }

    /** Ends a call early. It then needs no result. */
    public void cancel(RelayCall call) {
        calls.cancel(call);
    }

    public void receive(NodeId from, Message.Relayed frame, long nowMillis) {
        if (frame.isAnswer()) {
            parts.hosts().onFrame(from, frame, nowMillis);
        } else if (!isClosed) {
            callers.onFrame(from, frame, nowMillis);
        }
    }

    private void accept(int group, long deadlineMillis, UnlistedGroups.Request request, long nowMillis) {
        Placement placement = ports.placement();
        GroupRecord listed = placement.groups().get(group);
        if (isClosed) {
            request.refuse(CLOSED);
        } else if (listed == null) {
            unlisted.add(group, deadlineMillis, request);
        } else {
            if (!unlisted.isEmpty()) {
                unlisted.release(placement, nowMillis); // Earlier commands for this group may wait there.
            }
            request.proceed(listed, nowMillis);
        }
    }

    private UsedGroup use(int key, long nowMillis) {
        UsedGroup used = groups.computeIfAbsent(key, UsedGroup::new);
        used.usedMillis = nowMillis;
        sweepDueMillis = Math.min(sweepDueMillis, nowMillis + settings.idleMillis());
        return used;
    }

    private final class Routes implements KeyRouter.Port {
        private long revision = -1;
        private @Nullable KeyRanges<GroupRecord> ranges;

        @Override
        public int ownerOf(int hashSlot) {
            Placement placement = ports.placement();
            if (ranges == null || placement.revision() != revision) {
                revision = placement.revision();
                ranges = new KeyRanges<>(
                        placement.groups().values(),
                        group -> group.hashSlots().first(),
                        group -> group.hashSlots().count());
            }
            GroupRecord owner = ranges.ownerOf(hashSlot);
            return owner == null ? 0 : owner.number();
        }

        @Override
        public void send(int group, PendingCommand command, long nowMillis) {
            accept(group, command.deadlineMillis(), requestFor(group, false, command), nowMillis);
        }
    }

    private UnlistedGroups.Request requestFor(int group, boolean isApart, PendingCommand command) {
        return new UnlistedGroups.Request() {

            @Override
            public void proceed(GroupRecord listed, long nowMillis) {
                UsedGroup used = use(isApart ? -group : group, nowMillis);
                if (used.session == null) {
                    used.session = new RelayedSession(parts, listed, used.choice, () -> changed.add(used), nowMillis);
                }
                used.session.preferOwnReplica(nowMillis);
                used.session.submit(command);
                changed.add(used);
            }

            @Override
            public void refuse(CommandOutcome.Refused refusal) {
                command.complete(refusal);
            }
        };
    }

    private UnlistedGroups.Request requestFor(RelayCall call) {
        return new UnlistedGroups.Request() {

            @Override
            public void proceed(GroupRecord listed, long nowMillis) {
                calls.add(call, use(call.group(), nowMillis).choice, nowMillis);
            }

            @Override
            public void refuse(CommandOutcome.Refused refusal) {
                call.completion()
                        .accept(
                                switch (refusal.reason()) {
                                    case CLOSED -> new RelayCall.Closed();
                                    case INVALID -> new RelayCall.NoGroup(refusal.detail());
                                    default -> new RelayCall.Unanswered(refusal.detail());
                                });
            }
        };
    }

    // ---- running ----

    /** Does all work that is due. Returns when to run again without an input, or {@code Long.MAX_VALUE}. */
    public long run(long nowMillis) {
        if (isClosed) {
            return Long.MAX_VALUE;
        }
        if (nowMillis >= tickDueMillis) {
            tickDueMillis = nowMillis + settings.tickMillis(busy.size());
            tick(nowMillis);
        }
        long routerDueMillis;
        long exchangeDueMillis;
        do {
            for (RelayMessage answer = ownAnswers.poll(); answer != null; answer = ownAnswers.poll()) {
                parts.hosts().onAnswer(parts.self(), answer, nowMillis);
            }
            exchangeDueMillis = exchange.run(nowMillis);
            routerDueMillis = router.run(nowMillis);
            flushSessions(nowMillis);
            calls.run(nowMillis);
            for (RelayMessage request = ownRequests.poll(); request != null; request = ownRequests.poll()) {
                ownServer.receive(request);
            }
        } while (!ownAnswers.isEmpty() || exchange.hasReadyActions());
        long streamsDueMillis = Math.min(parts.hosts().flush(nowMillis), callers.flush(nowMillis));
        ports.flush();
        long dueMillis = Math.min(Math.min(streamsDueMillis, calls.dueMillis()), routerDueMillis);
        return Math.min(Math.min(dueMillis, exchangeDueMillis), nextTickMillis(nowMillis));
    }

    /** A call that waits needs only a check that its host is still reachable. */
    private long nextTickMillis(long nowMillis) {
        if (!busy.isEmpty() || !unlisted.isEmpty()) {
            return tickDueMillis;
        }
        long checkMillis =
                calls.dueMillis() == Long.MAX_VALUE ? Long.MAX_VALUE : nowMillis + settings.retransmitMillis();
        return Math.max(tickDueMillis, Math.min(checkMillis, sweepDueMillis));
    }

    private void tick(long nowMillis) {
        parts.hosts().check(nowMillis);
        callers.check(nowMillis);
        if (!unlisted.isEmpty()) {
            unlisted.tick(nowMillis);
        }
        for (UsedGroup used : busy) {
            used.usedMillis = nowMillis;
            RelayedSession session = Objects.requireNonNull(used.session);
            session.tick(nowMillis);
            if (!session.isJoining()) { // Thousands may wait for dormant replicas, and have nothing to send.
                changed.add(used);
            }
        }
        if (nowMillis >= sweepDueMillis) {
            List.copyOf(groups.values()).stream()
                    .filter(used -> nowMillis - used.usedMillis >= settings.idleMillis() && !changed.contains(used))
                    .forEach(used -> drop(used, CLOSED));
            sweepDueMillis = groups.isEmpty() ? Long.MAX_VALUE : nowMillis + settings.idleMillis() / 4;
        }
    }

    private void flushSessions(long nowMillis) {
        if (changed.isEmpty()) {
            return;
        }
        Placement placement = ports.placement();
        List<UsedGroup> due = List.copyOf(changed);
        changed.clear();
        for (UsedGroup used : due) {
            RelayedSession session = Objects.requireNonNull(used.session);
            GroupRecord listed = placement.groups().get(used.number);
            if (listed == null) {
                drop(
                        used,
                        new CommandOutcome.Refused(
                                CommandOutcome.Reason.INVALID, "group " + used.number + " was deleted"));
                continue;
            }
            session.follow(listed);
            session.flush(nowMillis);
            if (session.isBusy()) {
                busy.add(used);
            } else {
                busy.remove(used);
            }
        }
    }

    private void drop(UsedGroup used, CommandOutcome.Refused refusal) {
        groups.remove(used.key);
        busy.remove(used);
        if (used.session != null) {
            used.session.end(refusal);
        }
    }

    /** Returns the size of the answers that wait for other hosts. */
    public long answerBacklogBytes() {
        return callers.backlogBytes();
    }

    /** Frees memory, by ending the stream of the host for which most answers wait. */
    public void endSlowestCaller() {
        callers.endSlowest();
    }

    /** Ends all requests, and refuses later ones. Commands in flight end as unknown. */
    public void close() {
        isClosed = true;
        router.refuseHeld(CLOSED);
        unlisted.close(CLOSED);
        List.copyOf(groups.values()).forEach(used -> drop(used, CLOSED));
        calls.close();
        exchange.close();
        ownServer.close();
        callers.close();
        ports.flush();
    }
}
