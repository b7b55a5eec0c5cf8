// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.courier;

import io.paxos.internal.group.exchange.Envelope;
import io.paxos.internal.group.exchange.Exchange;
import io.paxos.internal.group.exchange.ExchangeCodec;
import io.paxos.internal.group.exchange.ExchangeCommand;
import io.paxos.internal.group.exchange.ExchangeCommand.Pause;
import io.paxos.internal.group.exchange.ExchangeCommand.Sender;
import io.paxos.internal.group.exchange.ExchangeCommand.Unlock;
import io.paxos.internal.group.exchange.ExchangeTables;
import io.paxos.internal.group.exchange.Outbox;
import io.paxos.internal.group.exchange.SlotLocks;
import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.model.Position;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.IntPredicate;

/**
 * Works through the outbox and the open transactions of one replica.
 *
 * <p>The leader's courier does the work. Without a known leader, every loaded replica's does, and its commands
 * cause an election. Any other courier also serves a target whose work is overdue, because the leader may lack the
 * links to it. The logs skip what arrives twice.
 */
final class Courier {
    /** A scan of the outbox takes about a millisecond for this many messages. Scans keep that distance. */
    private static final int MESSAGES_PER_MILLI = 1_024;

    final int group;
    final CourierPorts ports;
    private final CourierSource source;
    private final Exchange exchange;
    private final long timeoutMillis;
    private final Runnable wake;
    private final TreeMap<Integer, RequestLane> requestLanes = new TreeMap<>();
    private final TreeMap<Integer, MessageLane> messageLanes = new TreeMap<>();
    private final OverdueTargets overdueRequests;
    private final OverdueTargets overdueMessages;
    private final FailureIsolation isolation = new FailureIsolation(this);
    private final QueueWatch queue = new QueueWatch(this);

    private long nowMillis;
    private long dueMillis = Long.MAX_VALUE;
    private long nextScanMillis = Long.MIN_VALUE;
    private long nextCheckMillis = Long.MIN_VALUE;
    private long nextTakeoverMillis = Long.MIN_VALUE;
    private long nextOrphanScanMillis = Long.MIN_VALUE;
    private long pauseEndsMillis = Long.MAX_VALUE;
    private int openCommands;

    Courier(int group, CourierSource source, CourierPorts ports, long timeoutMillis, Runnable wake) {
        this.group = group;
        this.source = source;
        this.exchange = source.exchange();
        this.ports = ports;
        this.timeoutMillis = timeoutMillis;
        this.wake = wake;
        this.overdueRequests = new OverdueTargets(timeoutMillis);
        this.overdueMessages = new OverdueTargets(timeoutMillis);
    }

    boolean serves(CourierSource current) {
        return current.exchange().equals(exchange);
    }

    /** Returns when to run again without a wake, or {@code Long.MAX_VALUE} if the courier is no longer needed. */
    long dueMillis() {
        return dueMillis;
    }

    void run(long atMillis) {
        nowMillis = atMillis;
        dueMillis = Long.MAX_VALUE;
        boolean isWorking = !source.isStandby();
        if (isWorking || !exchange.hasWork()) {
            exchange.requestWake();
        } else {
            runAt(nowMillis + retryMillis()); // The work may end before the next check, and no wake is requested.
        }
        ExchangeTables tables = exchange.tables();
        if (tables != null && exchange.hasWork()) {
            runAt(nowMillis + retryMillis());
            checkProgress(tables, isWorking);
            if (isWorking) {
                work(tables, target -> true, target -> true);
            } else if (hasOverdueTargets() && !waitsUntil(nextTakeoverMillis)) {
                // A follower whose tables lag would otherwise repeat finished work without a pause.
                nextTakeoverMillis = nowMillis + retryMillis();
                // A message may be waiting for an upgrade. Old code cannot tell, and its target would refuse it.
                work(
                        tables,
                        overdueRequests::contains,
                        source.isOutdated() ? target -> false : overdueMessages::contains);
            }
            unlockOrphans(tables);
        }
        pauseLocksIfWanted();
        if (openCommands > 0 || hasOverdueTargets()) {
            runAt(nowMillis + timeoutMillis);
        }
    }

    private boolean hasOverdueTargets() {
        overdueRequests.expire(nowMillis);
        overdueMessages.expire(nowMillis);
        return !overdueRequests.isEmpty() || !overdueMessages.isEmpty();
    }

    /** Checks once per timeout, beginning one timeout after the work, because most work ends long before that. */
    private void checkProgress(ExchangeTables tables, boolean isWorking) {
        if (nowMillis < nextCheckMillis) {
            return;
        }
        boolean isFirst = nextCheckMillis == Long.MIN_VALUE;
        nextCheckMillis = nowMillis + timeoutMillis;
        if (isFirst) {
            return;
        }
        isolation.check(tables, isWorking);
        if (!isWorking) {
            TreeMap<Integer, Position> requests = new TreeMap<>();
            for (int participant : tables.coordinator().awaitedGroups()) {
                requests.computeIfAbsent(participant, tables.coordinator()::oldestDue);
            }
            overdueRequests.observe(requests, nowMillis);
            TreeMap<Integer, Position> messages = new TreeMap<>();
            tables.outbox().firstByTarget().forEach((target, first) -> messages.putIfAbsent(groupOf(target), first));
            overdueMessages.observe(messages, nowMillis);
        }
    }

    private void work(ExchangeTables tables, IntPredicate getsRequests, IntPredicate getsMessages) {
        if (ports.ensureEnabled()) {
            for (int participant : tables.coordinator().awaitedGroups()) {
                if (getsRequests.test(participant)) {
                    requestLaneOf(participant).send(tables.coordinator());
                }
            }
            sendMessages(tables.outbox(), getsMessages);
            queue.check(exchange.queueTimer());
        }
    }

    RequestLane requestLaneOf(int participant) {
        return requestLanes.computeIfAbsent(participant, key -> new RequestLane(this, participant));
    }

    private void sendMessages(Outbox outbox, IntPredicate getsMessages) {
        if (!outbox.hasDueMessages() || waitsUntil(nextScanMillis)) {
            return;
        }
        nextScanMillis = nowMillis + outbox.size() / MESSAGES_PER_MILLI;
        TreeMap<Integer, Position> lastByNumber = new TreeMap<>();
        TreeSet<Integer> targets = new TreeSet<>();
        outbox.lastByTarget().forEach((target, last) -> {
            if (target.group() != 0) {
                lastByNumber.put(target.group(), last);
            }
            targets.add(groupOf(target));
        });
        targets.removeIf(target -> !getsMessages.test(target));
        for (int target : targets.tailSet(1)) {
            messageLanes
                    .computeIfAbsent(target, key -> new MessageLane(this, target))
                    .send(outbox, lastByNumber.get(target));
        }
    }

    /** Returns 0 if the owner of a hash slot is unknown. */
    int groupOf(Envelope.Target target) {
        return target.isHashSlot() ? ports.ownerOf(target.code()) : target.group() == 0 ? group : target.group();
    }

    /**
     * A deleted coordinator never ends its transactions, and its number is never used again. Followers do this too,
     * because the leader's host may not learn of the deletion.
     */
    private void unlockOrphans(ExchangeTables tables) {
        Set<Integer> deleted = ports.placement().deletedGroups();
        if (!deleted.isEmpty() && !waitsUntil(nextOrphanScanMillis) && ports.ensureEnabled()) {
            nextOrphanScanMillis = nowMillis + timeoutMillis;
            tables.lockingGroups().stream()
                    .filter(deleted::contains)
                    .forEach(coordinator -> submit(group, new Unlock(coordinator, false), outcome -> {}));
        }
    }

    /** Any replica can have a waiting read, so this does not depend on the leadership. */
    private void pauseLocksIfWanted() {
        Pause wanted = exchange.wantedPause();
        if (pauseEndsMillis == Long.MAX_VALUE && wanted != null) {
            // A reader that polls must leave half of the time to the writers.
            pauseEndsMillis = nowMillis + Math.max(SlotLocks.WAIT_MILLIS / 20, 2L * wanted.millis());
            submit(group, wanted, outcome -> {});
        }
        if (pauseEndsMillis != Long.MAX_VALUE && !waitsUntil(pauseEndsMillis)) {
            pauseEndsMillis = Long.MAX_VALUE;
            exchange.onPauseEnded();
        }
    }

    // ---- for the lanes ----

    /** Submits a command. A vote that takes longer than this timeout aborts its transaction. */
    void submit(int target, ExchangeCommand command, Consumer<CommandOutcome> completion) {
        openCommands++;
        ports.submit(target, ExchangeCodec.encode(command, usesVersion2()), 5 * timeoutMillis, outcome -> {
            openCommands--;
            completion.accept(outcome);
            wake();
        });
    }

    /** Tables of version 2 show that all hosts knew it. Their requests need it, whatever this host has learned. */
    boolean usesVersion2() {
        ExchangeTables tables = exchange.tables();
        return (tables != null && tables.isUpgraded()) || ports.allowsVersion2();
    }

    Sender sender() {
        return new Sender(group, Objects.requireNonNull(exchange.tables()).identity);
    }

    void wake() {
        wake.run();
    }

    /** Returns whether the time is still ahead, and then runs the courier at that time. */
    boolean waitsUntil(long untilMillis) {
        if (nowMillis < untilMillis) {
            runAt(untilMillis);
        }
        return nowMillis < untilMillis;
    }

    private void runAt(long atMillis) {
        dueMillis = Math.min(dueMillis, atMillis);
    }

    long nowMillis() {
        return nowMillis;
    }

    long retryMillis() {
        return Math.max(1, timeoutMillis / 8);
    }

    /** Returns the size that the requests, answers or messages of one command should not exceed together. */
    int bytesMax() {
        return Math.min(Objects.requireNonNull(exchange.tables()).limits.payloadBytesMax(), limitBytes());
    }

    /** Returns the size that a single one must not exceed. */
    int limitBytes() {
        return source.commandBytesMax() - ExchangeCodec.SLACK_BYTES / 2;
    }
}
