// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.time;

import io.paxos.internal.message.Message;
import io.paxos.internal.message.Message.ClockReading;
import io.paxos.internal.model.CommitTimes;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * Asks the voters for their time of day, and gives the {@link CommitClock} a verdict on this machine's clock. A round
 * trip bounds each reading from both sides, so a delayed message never makes a good clock look wrong.
 *
 * <p>The first verdict switches commit time on.
 *
 * <p>Used by one thread at a time.
 */
public final class ClockComparison {

    /** A reading counts for this long after its request. So a slower round trip confirms no clock. */
    public static final long READING_AGE_MICROS_MAX = 2_000_000;

    private static final long INTERVAL_MILLIS = 1_000;

    /** The interval while the first commands wait. */
    private static final long FIRST_INTERVAL_MILLIS = 50;

    /** A larger change between this machine's two clocks is a jump of one of them. */
    private static final long JUMP_MICROS_MIN = 250_000;

    /** A member's time of day, minus this machine's monotonic time, lies between the two bounds. */
    private record Reading(long askedMicros, long lowMicros, long highMicros) {}

    private final NodeId self;
    private final CommitClock clock;
    private final BiConsumer<NodeId, Message> outbox;
    private final TreeMap<NodeId, Reading> readings = new TreeMap<>();
    private List<NodeId> members = List.of();
    private List<NodeId> voters = List.of();

    /** This machine's time of day minus its monotonic time, when the readings began. */
    private long ownOffsetMicros;

    private long dueMillis = Long.MIN_VALUE;

    public ClockComparison(NodeId self, CommitClock clock, BiConsumer<NodeId, Message> outbox) {
        this.self = self;
        this.clock = clock;
        this.outbox = outbox;
    }

    /** Returns when to call {@link #poll}, or {@code Long.MAX_VALUE}. */
    public long dueMillis() {
        return clock.isWanted() ? dueMillis : Long.MAX_VALUE;
    }

    /** Asks for new readings. {@code others} are all members except this node. */
    public void poll(Collection<NodeId> others, Collection<NodeId> allVoters, long nowMillis) {
        members = List.copyOf(others);
        voters = List.copyOf(allVoters);
        readings.keySet().retainAll(members);
        forgetReadingsAfterJump();
        clock.onComparisonBegins();
        var request = new ClockReading(clock.source.monotonicMicros(), 0);
        for (NodeId member : members) {
            if (voters.contains(member)) {
                outbox.accept(member, request);
            }
        }
        judge();
        dueMillis = nowMillis + (clock.isHolding() ? FIRST_INTERVAL_MILLIS : INTERVAL_MILLIS);
    }

    /** Answers a request, or takes an answer. */
    public void onReading(NodeId from, ClockReading message) {
        if (message.epochMicros() == 0) {
            long ownMicros = Math.max(1, Math.min(CommitTimes.MICROS_MAX, clock.source.epochMicros()));
            outbox.accept(from, new ClockReading(message.askedMicros(), ownMicros));
            return;
        }
        long nowMicros = clock.source.monotonicMicros();
        long askedMicros = message.askedMicros();
        if (askedMicros <= nowMicros && askedMicros >= nowMicros - READING_AGE_MICROS_MAX && members.contains(from)) {
            forgetReadingsAfterJump();
            readings.put(
                    from,
                    new Reading(askedMicros, message.epochMicros() - nowMicros, message.epochMicros() - askedMicros));
            judge();
        }
    }

    /** If the monotonic clock has jumped, earlier readings would make a good clock look wrong. */
    private void forgetReadingsAfterJump() {
        long offsetMicros = clock.source.epochMicros() - clock.source.monotonicMicros();
        if (Math.abs(offsetMicros - ownOffsetMicros) >= JUMP_MICROS_MIN) {
            ownOffsetMicros = offsetMicros;
            readings.clear();
        }
    }

    /** Without a majority on either side, the last verdict stays. */
    private void judge() {
        long nowMicros = clock.source.monotonicMicros();
        long own = clock.source.epochMicros() - nowMicros;
        List<Reading> recent = new ArrayList<>();
        for (NodeId voter : voters) {
            Reading reading = voter.equals(self) ? new Reading(nowMicros, own, own) : readings.get(voter);
            if (reading != null && nowMicros - reading.askedMicros <= READING_AGE_MICROS_MAX) {
                recent.add(reading);
            }
        }
        long ahead = recent.stream()
                .filter(each -> each.lowMicros > own + clock.toleranceMicros)
                .count();
        long behind = recent.stream()
                .filter(each -> each.highMicros < own - clock.toleranceMicros)
                .count();
        int majority = voters.size() / 2 + 1;
        // The own clock then lies between two good ones, even if the others differ from it in both directions.
        if (recent.size() - Math.max(ahead, behind) >= majority) {
            clock.verdict = new CommitClock.Verdict(nowMicros, own, false);
        } else if (Math.max(ahead, behind) >= majority) {
            // A majority has reached this time, so at least one good clock has.
            recent.sort(Comparator.comparingLong(Reading::lowMicros).reversed());
            clock.verdict = new CommitClock.Verdict(nowMicros, recent.get(majority - 1).lowMicros, true);
        }
        if (clock.seenMicros() == 0) {
            clock.observe(clock.confirmedMicros());
        }
    }
}
