// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.model.Position;
import io.paxos.model.Slots;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * The consistency that a read guarantees. No level writes to the log.
 * <table>
 * <caption>Read levels</caption>
 * <tr><th>Level</th><th>Sees at least</th><th>Cost</th></tr>
 * <tr><td>{@link #LINEARIZABLE}</td><td>every write that any node acknowledged before the read began</td>
 * <td>a round trip to the leader and one to a quorum, shared by all waiting reads</td></tr>
 * <tr><td>{@link #LEASED}</td><td>the same, if all clocks stay within the declared drift</td>
 * <td>no messages on a leader with a lease, otherwise as above</td></tr>
 * <tr><td>{@link #notOlderThan}</td><td>every write that was acknowledged longer ago than a bound</td>
 * <td>no wait while a recent confirmation by the leader exists, otherwise as above</td></tr>
 * <tr><td>{@link #atLeast}</td><td>all writes up to a position</td><td>no messages, but it may wait</td></tr>
 * <tr><td>{@link #LOCAL}</td><td>this node's state, which may be stale</td><td>no messages</td></tr>
 * </table>
 *
 * @param kind the kind of level
 * @param slot for {@link Kind#AT_LEAST}, the slot that must be applied; otherwise 0
 * @param ageMillisMax the bound of {@link #notOlderThan}, which relaxes {@link Kind#LINEARIZABLE}; otherwise 0
 */
public record ReadLevel(Kind kind, long slot, long ageMillisMax) {

    /** The kinds of levels. */
    public enum Kind {
        /** Sees every write that was acknowledged before the read began. */
        LINEARIZABLE,
        /** Like {@link #LINEARIZABLE}, but relies on clocks if leases are configured. */
        LEASED,
        /** Sees everything up to a slot. */
        AT_LEAST,
        /** Sees the current state of the node. */
        LOCAL
    }

    /** Never returns stale data, on any node and with any clocks. Use this level if you are unsure. */
    public static final ReadLevel LINEARIZABLE = new ReadLevel(Kind.LINEARIZABLE, 0);

    /**
     * Never returns stale data while all clocks stay within the drift of {@link NodeBuilder#leasedReads}. On a node
     * without a lease, it is a linearizable read.
     */
    public static final ReadLevel LEASED = new ReadLevel(Kind.LEASED, 0);

    /**
     * Reads this node's state, however stale it is. {@link ReadResult#age()} estimates its age. After a start, the read
     * waits until the node has {@linkplain NodeStatus#isLoading loaded} its state.
     */
    public static final ReadLevel LOCAL = new ReadLevel(Kind.LOCAL, 0);

    public ReadLevel {
        long limit = kind == Kind.LINEARIZABLE ? TimeUnit.DAYS.toMillis(1) : 0;
        if (ageMillisMax < 0 || ageMillisMax > limit) {
            throw new IllegalArgumentException("read level " + kind + ": the age of " + ageMillisMax
                    + " ms is outside the allowed range 0.." + limit);
        }
        if (kind == Kind.AT_LEAST) {
            Slots.requirePrefix(slot);
        } else if (slot != 0) {
            throw new IllegalArgumentException("read level " + kind + ": the slot must be 0, but is " + slot);
        }
    }

    /** Creates a level without a bound on the age. */
    public ReadLevel(Kind kind, long slot) {
        this(kind, slot, 0);
    }

    /**
     * Returns a level that sees every write that was acknowledged at least {@code age} before the read began. It works
     * on any member, and the clocks of the nodes need not agree. The node asks the leader to confirm the commit index,
     * and reuses that confirmation until it is too old. A node without a recent confirmation reads linearizably.
     *
     * <p>A confirmation serves for 90% of the age, counted from the node's request. Halfway through, a read renews it
     * in the background. Steady reads therefore wait only for a late renewal.
     *
     * @param age 0 to 1 day, rounded down to milliseconds. An age of 0 gives {@link #LINEARIZABLE}
     */
    public static ReadLevel notOlderThan(Duration age) {
        if (age.isNegative() || age.compareTo(Duration.ofDays(1)) > 0) {
            throw new IllegalArgumentException("age: " + age + " is outside the allowed range PT0S..PT24H");
        }
        return new ReadLevel(Kind.LINEARIZABLE, 0, age.toMillis());
    }

    /** Returns a level that sees this write and all earlier ones. Use it to read your own writes on any node. */
    public static ReadLevel atLeast(Position position) {
        return new ReadLevel(Kind.AT_LEAST, position.slot());
    }

    /**
     * Returns a level that sees all writes up to a slot. For monotonic reads, pass the {@link ReadResult#slot()} of the
     * previous read.
     *
     * @param slot at least 0
     */
    public static ReadLevel atLeast(long slot) {
        return new ReadLevel(Kind.AT_LEAST, slot);
    }

    @Override
    public String toString() {
        if (ageMillisMax > 0) {
            return "NOT_OLDER_THAN(" + ageMillisMax + " ms)";
        }
        return kind == Kind.AT_LEAST ? "AT_LEAST(" + slot + ")" : kind.toString();
    }
}
