// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.relay;

import io.paxos.internal.base.admission.RefusalCause;
import io.paxos.internal.base.admission.RefusalTexts;
import io.paxos.internal.group.exchange.ExchangeCodec;
import io.paxos.internal.group.exchange.ExchangeCommand.Advance;
import io.paxos.internal.host.placement.GroupRecord;
import io.paxos.internal.host.relay.RelayMessage.Ended;
import io.paxos.internal.host.relay.RelayMessage.Join;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Starts the dormant groups of a transaction together, before it takes its first lock. A start under that lock would
 * delay every other transaction on the key. Used only by the relay's thread.
 *
 * <p>This host knows whether its own replica is dormant. Without one, it asks another host from time to time. The
 * question is the opening of a link, which every release answers.
 *
 * <p>Groups that wake together and apply nothing close again at once. But a transaction may wait long for a lock
 * before its other groups get their parts. So each group that has woken gets an {@link Advance}.
 */
final class GroupStarts {
    /** A caller that waits for some groups. */
    private static final class Waiter {
        final long deadlineMillis;
        final Runnable completion;
        int missingGroups;

        Waiter(long deadlineMillis, Runnable completion) {
            this.deadlineMillis = deadlineMillis;
            this.completion = completion;
        }
    }

    private final RelayedExchange exchange;
    private final RelayParts parts;

    /** The groups for which a question is in flight. */
    private final Map<Integer, List<Waiter>> asked = new TreeMap<>();

    /** When each group without a replica on this host was last seen running. */
    private final Map<Integer, Long> seenMillis = new TreeMap<>();

    GroupStarts(RelayedExchange exchange, RelayParts parts) {
        this.exchange = exchange;
        this.parts = parts;
    }

    /** Runs the completion when no group is known to be dormant any more, or soon after the deadline. */
    void await(Collection<Integer> groups, long deadlineMillis, Runnable completion) {
        List<Integer> missing = groups.stream().filter(this::mayBeDormant).toList();
        if (missing.isEmpty() || exchange.isClosed()) {
            completion.run();
            return;
        }
        var waiter = new Waiter(deadlineMillis, completion);
        waiter.missingGroups = missing.size();
        for (int group : missing) {
            List<Waiter> waiters = asked.computeIfAbsent(group, absent -> new ArrayList<>());
            waiters.add(waiter);
            if (waiters.size() == 1) {
                ask(group, parts.ports().isDormant(group));
            }
        }
    }

    private boolean mayBeDormant(int group) {
        GroupRecord listed = parts.ports().placement().groups().get(group);
        if (listed == null || !parts.ports().hasDormancy()) {
            return false;
        }
        if (listed.fullVoters().contains(parts.self())) {
            return parts.ports().isDormant(group);
        }
        Long millis = seenMillis.get(group);
        return millis == null || nowMillis() - millis > parts.settings().penaltyMillis();
    }

    private void ask(int group, boolean wasDormant) {
        GroupRecord listed = parts.ports().placement().groups().get(group);
        GroupRecord.Log log = listed == null ? null : listed.log();
        NodeId host = listed == null ? NodeId.NONE : new ReplicaChoice(parts).choose(listed, nowMillis());
        if (log == null || host.isNone() || exchange.isClosed()) {
            exchange.execute(() -> onAnswer(group, false));
            return;
        }
        var question = new Question(group, host, wasDormant);
        parts.hosts().send(host, new Join(question.id, group, log.founding().id()));
        // A busy host answers late, and its own replica may still be starting.
        exchange.transactions()
                .schedule(
                        parts.settings().timeoutMillis(),
                        () -> question.end(parts.ports().isDormant(group)));
    }

    private final class Question implements CalledHosts.Listener {
        private final int group;
        private final NodeId host;
        private final boolean wasDormant;
        private final long id;
        private boolean hasEnded;

        Question(int group, NodeId host, boolean wasDormant) {
            this.group = group;
            this.host = host;
            this.wasDormant = wasDormant;
            this.id = parts.hosts().register(host, this, nowMillis());
        }

        @Override
        public void onAnswer(RelayMessage answer, long nowMillis) {
            boolean isWaking = answer instanceof Ended ended
                    && RefusalTexts.causeOf(ended.reason()) == RefusalCause.REPLICA_WAKING;
            exchange.execute(() -> end(isWaking));
        }

        void end(boolean isWaking) {
            if (!hasEnded) {
                hasEnded = true;
                parts.hosts().leave(host, id);
                if (wasDormant && !isWaking) {
                    keepRunning(group);
                }
                GroupStarts.this.onAnswer(group, isWaking);
            }
        }
    }

    private void keepRunning(int group) {
        if (exchange.marks().allowsVersion2() && !exchange.isClosed()) {
            byte[] advance = ExchangeCodec.encode(new Advance(), true);
            exchange.submit(group, advance, parts.settings().stallMillis(), _ -> {});
        }
    }

    /** Any answer but "waking" ends the wait. The transaction itself reports a group that does not work. */
    private void onAnswer(int group, boolean isWaking) {
        List<Waiter> waiters = asked.getOrDefault(group, List.of());
        asked.remove(group);
        List<Waiter> patient = new ArrayList<>();
        for (Waiter waiter : waiters) {
            if (isWaking && nowMillis() < waiter.deadlineMillis) {
                patient.add(waiter);
            } else if (--waiter.missingGroups == 0) {
                exchange.execute(waiter.completion);
            }
        }
        if (!patient.isEmpty()) {
            asked.put(group, patient);
            exchange.transactions().schedule(parts.settings().tickMillis(), () -> ask(group, true));
        } else if (!isWaking) {
            seenMillis.put(group, nowMillis());
        }
    }

    private long nowMillis() {
        return exchange.transactions().nowMillis();
    }
}
