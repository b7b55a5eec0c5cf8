// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.group.exchange;

import io.paxos.internal.base.FieldBuffer;
import io.paxos.internal.base.GroupRange;
import io.paxos.internal.group.exchange.ExchangeCommand.Delivery;
import io.paxos.internal.group.exchange.ExchangeCommand.Existence;
import io.paxos.internal.group.exchange.ExchangeCommand.Lookup;
import io.paxos.internal.group.exchange.ExchangeCommand.NarrowHold;
import io.paxos.internal.group.exchange.ExchangeCommand.Route;
import io.paxos.model.Position;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The messages that a group has sent, and that no target has confirmed. Thread-safe.
 *
 * <p>A child of a split begins with an empty outbox, because each message would otherwise arrive twice. If the parent
 * has unconfirmed messages, the child's outbox is <em>held</em>. Otherwise a key's later message could overtake its
 * earlier one, which waits in the parent. If the parent's messages are slow, it narrows the hold to their targets.
 *
 * <p>A full outbox refuses clients. At the hard limit, the messages of other groups wait too, unless their sender's
 * outbox has about the same <em>load</em>, or more. So the fullest outbox can always send, and groups cannot block each
 * other in a cycle. In a chain of senders before a failed group, each outbox exceeds the previous one only by a margin
 * and one command's messages. A held outbox cannot send, so the messages that it waits for pass every limit.
 */
public final class Outbox {
    private final ExchangeLimits limits;
    private final TreeMap<Position, Envelope> messages = new TreeMap<>();

    /** The groups that a {@link Lookup} has found. */
    private final TreeSet<Integer> knownGroups = new TreeSet<>();

    /** In version 2, a release waits here. Among the messages, it would delay the parent's later ones to the child. */
    private final TreeMap<Position, Envelope> waitingReleases = new TreeMap<>();

    private boolean isUpgraded;
    private Position lastNumber = Position.FIRST;
    private long bytes;
    private long droppedCount;
    private boolean isHeld;

    /** The codes of the targets to which the hold is narrowed, or null. */
    private @Nullable TreeSet<Integer> heldTargets;

    /** Whether the child of the current split has a held outbox. */
    private boolean holdsChild;

    Outbox(ExchangeLimits limits) {
        this.limits = limits;
    }

    /** Continues with the rules of version 2. */
    synchronized void upgrade() {
        if (!isUpgraded) {
            // A release that may leave can be in flight, so it keeps its place.
            blockedReleases().forEach(this::setAside);
            isUpgraded = true;
        }
    }

    /** Adds a message that the slot sends. */
    synchronized void add(long slot, Envelope unnumbered) {
        lastNumber = new Position(slot, lastNumber.slot() == slot ? lastNumber.index() + 1 : 0);
        put(unnumbered.withNumber(lastNumber));
    }

    private void put(Envelope message) {
        messages.put(message.number(), message);
        bytes += message.bytes();
    }

    /** Returns a refused message to its sender, or counts it as dropped if it has no refund. */
    synchronized void refuse(long slot, Envelope message, Envelope.Target sender) {
        Envelope refund = message.toRefund(sender);
        if (refund == null) {
            droppedCount++;
        } else {
            add(slot, refund);
        }
    }

    synchronized void confirm(Route route, Position last) {
        remove(last, route::leadsTo);
    }

    synchronized void apply(long slot, Lookup lookup) {
        int group = lookup.group();
        if (lookup.existence() == Existence.EXISTS) {
            knownGroups.add(group);
        } else if (lookup.existence() == Existence.DELETED || !knownGroups.contains(group)) {
            knownGroups.remove(group);
            remove(lookup.last(), target -> !target.isHashSlot() && target.group() == group)
                    .forEach(message -> refuse(slot, message, Envelope.Target.SENDER));
        }
    }

    private List<Envelope> remove(Position last, Predicate<Envelope.Target> selects) {
        List<Envelope> removed = new ArrayList<>();
        for (Iterator<Envelope> all = messages.headMap(last, true).values().iterator(); all.hasNext(); ) {
            Envelope message = all.next();
            if (selects.test(message.to())) {
                all.remove();
                bytes -= message.bytes();
                removed.add(message);
            }
        }
        return removed;
    }

    // ---- splits ----

    /** Follows a step of a split. The step can end one split and begin the next. */
    synchronized void onRangeChanged(long slot, @Nullable GroupRange before, GroupRange after) {
        if (holdsChild && before != null && !before.owned().equals(after.owned())) {
            var child = new Envelope.Target(after.owned().end());
            add(slot, new Envelope(Position.FIRST, Envelope.Type.RELEASE, child, new byte[0], null));
            if (isUpgraded) {
                setAside(messages.lastEntry().getValue());
                sendDueReleases(slot);
            }
        }
        holdsChild = after.isSplitting() && (isHeld || !messages.isEmpty());
    }

    synchronized Outbox forChild() {
        Outbox child = new Outbox(limits);
        child.isHeld = holdsChild;
        return child;
    }

    synchronized void release() {
        isHeld = false;
        heldTargets = null;
    }

    /** An ancestor's earlier messages only become fewer, so a late copy cannot widen the hold again. */
    synchronized void narrowHold(List<Envelope.Target> targets) {
        if (isHeld) {
            var narrowed =
                    new TreeSet<>(targets.stream().map(Envelope.Target::code).toList());
            if (heldTargets != null) {
                narrowed.retainAll(heldTargets);
            }
            heldTargets = narrowed;
        }
    }

    private void setAside(Envelope release) {
        messages.remove(release.number());
        bytes -= release.bytes();
        waitingReleases.put(release.number(), release);
    }

    /** Sends the waiting releases that have no earlier message left. */
    synchronized void sendDueReleases(long slot) {
        while (!isHeld
                && !waitingReleases.isEmpty()
                && messages.headMap(waitingReleases.firstKey()).isEmpty()) {
            add(slot, waitingReleases.pollFirstEntry().getValue());
        }
    }

    /** Returns the releases that delay later messages to their child. Only version 1 has such. */
    private List<Envelope> blockedReleases() {
        return messages.values().stream()
                .filter(message -> message.type() == Envelope.Type.RELEASE && !mayRelease(message))
                .toList();
    }

    private boolean mayRelease(Envelope release) {
        return isUpgraded || (!isHeld && release.number().equals(messages.firstKey()));
    }

    /** Returns what each held child still has to wait for. Refunds to this group itself have no order with its keys. */
    public synchronized List<NarrowHold> holdsOfChildren() {
        List<NarrowHold> holds = new ArrayList<>();
        if (!isWhollyHeld()) {
            waitingReleases.forEach((number, release) -> {
                TreeSet<Integer> codes = heldTargets == null ? new TreeSet<>() : new TreeSet<>(heldTargets);
                messages.headMap(number)
                        .values()
                        .forEach(message -> codes.add(message.to().code()));
                codes.remove(Envelope.Target.SENDER.code());
                holds.add(new NarrowHold(
                        release.to(), codes.stream().map(Envelope.Target::new).toList()));
            });
        }
        return holds;
    }

    private boolean isWhollyHeld() {
        return isHeld && heldTargets == null;
    }

    /** A message can name its target by a key or by a number, so the hold covers the target's whole group. */
    private boolean isHeldFor(Route route) {
        return heldTargets == null
                ? isHeld
                : heldTargets.stream().anyMatch(code -> route.leadsTo(new Envelope.Target(code)));
    }

    /** Returns the last release. A child waits for the messages up to it. */
    private @Nullable Position lastRelease() {
        Position last = waitingReleases.isEmpty() ? null : waitingReleases.lastKey();
        for (Envelope message : (last == null ? messages : messages.tailMap(last)).values()) {
            last = message.type() == Envelope.Type.RELEASE ? message.number() : last;
        }
        return last;
    }

    // ---- couriers ----

    /** Returns whether a message may leave, or a child may need a narrower hold. */
    public synchronized boolean hasDueMessages() {
        return !isWhollyHeld() && !(messages.isEmpty() && waitingReleases.isEmpty());
    }

    /** Returns the first message for each target that has any, oldest first. */
    public synchronized Map<Envelope.Target, Position> firstByTarget() {
        Map<Envelope.Target, Position> first = new LinkedHashMap<>();
        if (!isWhollyHeld()) {
            messages.values().forEach(message -> first.putIfAbsent(message.to(), message.number()));
        }
        return first;
    }

    /** Returns the last message for each target that has any. */
    public synchronized Map<Envelope.Target, Position> lastByTarget() {
        Map<Envelope.Target, Position> last = new LinkedHashMap<>();
        if (!isWhollyHeld()) {
            messages.values().forEach(message -> last.put(message.to(), message.number()));
        }
        return last;
    }

    /** Returns whether messages may leave for the group with this number. */
    public synchronized boolean knows(int group) {
        return knownGroups.contains(group);
    }

    /** Returns the oldest messages of the route that may leave. Only a single message can exceed the size. */
    public synchronized List<Envelope> next(Route route, int bytesMax) {
        if (isHeldFor(route)) {
            return List.of();
        }
        List<Envelope> next = new ArrayList<>();
        long nextBytes = 0;
        for (Envelope message : messages.values()) {
            if (route.leadsTo(message.to())) {
                nextBytes += message.bytes();
                boolean fits = next.isEmpty() || (nextBytes <= bytesMax && next.size() < limits.deliveryMessagesMax());
                if (!fits || !mayLeave(message)) {
                    break;
                }
                next.add(message);
            }
        }
        return Collections.unmodifiableList(next);
    }

    private boolean mayLeave(Envelope message) {
        int group = message.to().group();
        return (group == 0 || knownGroups.contains(group))
                && (message.type() != Envelope.Type.RELEASE || mayRelease(message));
    }

    /** Returns the delivery with the pressure that this outbox has. That is 0 unless other groups may depend on it. */
    public synchronized Delivery withPressure(Delivery plain) {
        long margin = fullLoad() / 4; // Without it, two equally full groups would take turns with single messages.
        List<Envelope> awaited = awaitedAmong(plain.messages());
        return awaited.isEmpty()
                ? new Delivery(plain.sender(), plain.route(), plain.messages(), isAtHardLimit() ? load() + margin : 0)
                : new Delivery(plain.sender(), plain.route(), awaited, Long.MAX_VALUE);
    }

    private List<Envelope> awaitedAmong(List<Envelope> next) {
        Position release = lastRelease();
        return next.stream()
                .filter(message -> release != null && message.number().compareTo(release) <= 0)
                .toList();
    }

    /**
     * Returns whether these messages to the own group should wait, because those to other groups are at the hard limit.
     * The own ones do not count, because only their delivery removes them.
     */
    public synchronized boolean postpones(Route own, List<Envelope> next) {
        if (!isAtHardLimit() || !awaitedAmong(next).isEmpty()) {
            return false;
        }
        LongSummaryStatistics others = messages.values().stream()
                .filter(message -> !own.leadsTo(message.to()))
                .mapToLong(Envelope::bytes)
                .summaryStatistics();
        return loadOf(others.getCount(), others.getSum()) >= limits.hardLimitFactor() * fullLoad();
    }

    public synchronized int size() {
        return messages.size();
    }

    synchronized boolean isFull() {
        return load() >= fullLoad();
    }

    /** Returns whether the group takes a message of another group, whose delivery has this pressure. */
    synchronized boolean hasSpaceAt(long pressure) {
        return !isAtHardLimit() || load() <= pressure;
    }

    private boolean isAtHardLimit() {
        return load() >= limits.hardLimitFactor() * fullLoad();
    }

    private long load() {
        return loadOf(messages.size(), bytes);
    }

    /** Puts count and size on one scale, on which both limits are the {@link #fullLoad}. */
    private long loadOf(long count, long size) {
        return Math.max(count * limits.outboxBytesMax(), size * limits.outboxMessagesMax());
    }

    private long fullLoad() {
        return (long) limits.outboxMessagesMax() * limits.outboxBytesMax();
    }

    synchronized ExchangeStatus.Messages status() {
        Position oldest = messages.isEmpty() ? null : messages.firstKey();
        return new ExchangeStatus.Messages(messages.size(), oldest, isFull(), isHeld, droppedCount);
    }

    // ---- snapshots ----

    synchronized void writeTo(FieldBuffer out) {
        out.putPosition(lastNumber).putLong(droppedCount).putBoolean(isHeld).putBoolean(holdsChild);
        out.putList(List.copyOf(knownGroups), out::putInt);
        out.putList(List.copyOf(messages.values()), message -> message.writeTo(out));
    }

    /** Writes what version 2 adds. */
    synchronized void writeHoldsTo(FieldBuffer out) {
        out.putOptional(heldTargets, codes -> out.putList(List.copyOf(codes), out::putInt));
        out.putList(List.copyOf(waitingReleases.values()), release -> release.writeTo(out));
    }

    synchronized void readHoldsFrom(FieldBuffer in) {
        isUpgraded = true;
        heldTargets = in.getOptional(() -> new TreeSet<>(in.getList(() -> new Envelope.Target(in.getInt()).code())));
        in.getList(() -> Envelope.readFrom(in)).forEach(release -> waitingReleases.put(release.number(), release));
    }

    static Outbox readFrom(FieldBuffer in, ExchangeLimits limits) {
        Outbox outbox = new Outbox(limits);
        outbox.lastNumber = in.getPosition();
        outbox.droppedCount = in.getLong();
        outbox.isHeld = in.getBoolean();
        outbox.holdsChild = in.getBoolean();
        outbox.knownGroups.addAll(in.getList(in::getInt));
        in.getList(() -> Envelope.readFrom(in)).forEach(outbox::put);
        return outbox;
    }
}
