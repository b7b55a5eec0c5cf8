// SPDX-License-Identifier: Apache-2.0
package io.paxos.exchange;

import io.paxos.exchange.ExchangeCommand.Existence;
import io.paxos.exchange.ExchangeCommand.Lookup;
import io.paxos.exchange.ExchangeCommand.Route;
import io.paxos.message.buffer.FieldBuffer;
import io.paxos.model.Position;
import io.paxos.split.GroupRange;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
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
 * earlier one, which waits in the parent.
 */
public final class Outbox {
    /** From these sizes on, the group refuses its clients. It still takes messages, or two groups could deadlock. */
    public static final int MESSAGES_MAX = 16_384;

    public static final int BYTES_MAX = 16 << 20;

    /** From this multiple of those sizes on, the messages of other groups wait too, so that the outbox has a bound. */
    static final int HARD_LIMIT_FACTOR = 4;

    private static final int DELIVERY_MESSAGES_MAX = 1_024;

    private final TreeMap<Position, Envelope> messages = new TreeMap<>();

    /** The groups that a {@link Lookup} has found. */
    private final TreeSet<Integer> knownGroups = new TreeSet<>();

    private Position lastNumber = Position.FIRST;
    private long bytes;
    private long droppedCount;
    private boolean isHeld;

    /** Whether the child of the current split has a held outbox. */
    private boolean holdsChild;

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
        }
        holdsChild = after.isSplitting() && (isHeld || !messages.isEmpty());
    }

    synchronized Outbox forChild() {
        Outbox child = new Outbox();
        child.isHeld = holdsChild;
        return child;
    }

    synchronized void release() {
        isHeld = false;
    }

    // ---- couriers ----

    /** Returns whether a message may leave. */
    public synchronized boolean hasDueMessages() {
        return !isHeld && !messages.isEmpty();
    }

    /** Returns the last message for each target that has any. */
    public synchronized Map<Envelope.Target, Position> lastByTarget() {
        Map<Envelope.Target, Position> last = new LinkedHashMap<>();
        if (!isHeld) {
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
        List<Envelope> next = new ArrayList<>();
        long nextBytes = 0;
        for (Envelope message : messages.values()) {
            if (route.leadsTo(message.to())) {
                nextBytes += message.bytes();
                boolean fits = next.isEmpty() || (nextBytes <= bytesMax && next.size() < DELIVERY_MESSAGES_MAX);
                if (!fits || !mayLeave(message)) {
                    break;
                }
                next.add(message);
            }
        }
        return next;
    }

    private boolean mayLeave(Envelope message) {
        int group = message.to().group();
        return !isHeld
                && (group == 0 || knownGroups.contains(group))
                && (message.type() != Envelope.Type.RELEASE || message.number().equals(messages.firstKey()));
    }

    public synchronized int size() {
        return messages.size();
    }

    synchronized boolean isFull() {
        return messages.size() >= MESSAGES_MAX || bytes >= BYTES_MAX;
    }

    synchronized boolean isAtHardLimit() {
        return messages.size() >= HARD_LIMIT_FACTOR * MESSAGES_MAX || bytes >= (long) HARD_LIMIT_FACTOR * BYTES_MAX;
    }

    synchronized ExchangeStatus.Messages status() {
        Position oldest = messages.isEmpty() ? null : messages.firstKey();
        return new ExchangeStatus.Messages(messages.size(), bytes, oldest, isFull(), isHeld, droppedCount);
    }

    // ---- snapshots ----

    synchronized void writeTo(FieldBuffer out) {
        out.putPosition(lastNumber).putLong(droppedCount).putBoolean(isHeld).putBoolean(holdsChild);
        out.putList(List.copyOf(knownGroups), out::putInt);
        out.putList(List.copyOf(messages.values()), message -> message.writeTo(out));
    }

    static Outbox readFrom(FieldBuffer in) {
        Outbox outbox = new Outbox();
        outbox.lastNumber = in.getPosition();
        outbox.droppedCount = in.getLong();
        outbox.isHeld = in.getBoolean();
        outbox.holdsChild = in.getBoolean();
        outbox.knownGroups.addAll(in.getList(in::getInt));
        in.getList(() -> Envelope.readFrom(in)).forEach(outbox::put);
        return outbox;
    }
}
