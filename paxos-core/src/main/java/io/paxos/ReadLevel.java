// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.internal.base.AllowedRange;
import io.paxos.internal.model.CommitTimes;
import io.paxos.internal.model.Slots;
import io.paxos.model.Position;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.TimeUnit;

/**
 * The consistency that a read guarantees.
 * <table>
 * <caption>Read levels</caption>
 * <tr><th>Level</th><th>Sees at least</th><th>Cost</th></tr>
 * <tr><td>{@link #LINEARIZABLE}</td><td>every write that any node acknowledged before the read began</td>
 * <td>a round trip to the leader and one to a quorum, shared by all waiting reads</td></tr>
 * <tr><td>{@link #LEASED}</td><td>the same, if all clocks stay within the declared drift</td>
 * <td>no messages on a leader or a local reader with a lease, otherwise as above</td></tr>
 * <tr><td>{@link #notOlderThan}</td><td>every write that was acknowledged longer ago than a bound</td>
 * <td>no wait while a recent confirmation by the leader exists, otherwise as above</td></tr>
 * <tr><td>{@link #atLeast}</td><td>all writes up to a position</td><td>no messages, but it may wait</td></tr>
 * <tr><td>{@link #at}</td><td>exactly the writes up to a commit time</td><td>a slot, if the log is idle</td></tr>
 * <tr><td>{@link #LOCAL}</td><td>this node's state, which may be stale</td><td>no messages</td></tr>
 * </table>
 *
 * <p>Except for {@link #at}, each level also sees all results and answers that its node, host or client has returned.
 *
 * @param kind the kind of level
 * @param slot for {@link Kind#AT_LEAST}, the slot that must be applied; otherwise 0
 * @param ageMillisMax the bound of {@link #notOlderThan}, which relaxes {@link Kind#LINEARIZABLE}; otherwise 0
 * @param timeMicros the commit time of {@link #at}, in microseconds since 1970; otherwise 0. With
 *     {@link Kind#LINEARIZABLE}, the read fails unless the state at that time has all acknowledged writes
 * @param pausesLocks whether transactions take no new lock until that time, for at most a second. {@link JointRead}
 *     sets this after it has met a lock
 */
public record ReadLevel(Kind kind, long slot, long ageMillisMax, long timeMicros, boolean pausesLocks) {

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
     * waits until the node has loaded its state.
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
        boolean mayHaveTime = kind != Kind.LEASED && kind != Kind.LOCAL && slot == 0 && ageMillisMax == 0;
        AllowedRange.require("time of the read level", timeMicros, 0, mayHaveTime ? CommitTimes.MICROS_MAX : 0);
        if (pausesLocks && (timeMicros == 0 || kind != Kind.LINEARIZABLE)) {
            throw new IllegalArgumentException(
                    "read level " + kind + ": only a linearizable read at a time pauses locks");
        }
    }

    /** Creates a level without a commit time. */
    public ReadLevel(Kind kind, long slot, long ageMillisMax) {
        this(kind, slot, ageMillisMax, 0, false);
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
        AllowedRange.require("age", age, Duration.ZERO, Duration.ofDays(1));
        return new ReadLevel(Kind.LINEARIZABLE, 0, age.toMillis());
    }

    /** Returns a level that sees this write and all earlier ones. Use it to read the write of another process. */
    public static ReadLevel atLeast(Position position) {
        return new ReadLevel(Kind.AT_LEAST, position.slot());
    }

    /**
     * Returns a level that sees all writes up to a slot. For monotonic reads across processes, pass the
     * {@link ReadResult#slot()} of the previous read.
     *
     * @param slot at least 0
     */
    public static ReadLevel atLeast(long slot) {
        return new ReadLevel(Kind.AT_LEAST, slot);
    }

    /**
     * Returns a level that sees exactly the writes up to a {@linkplain io.paxos.model.Entry#commitTime commit time}, on
     * any replica. The read waits for a time in the future. For a time that the replica has passed, it needs a
     * {@link HistoricStateMachine}. Otherwise it fails with a {@link ReadAtTimeException}.
     *
     * @param time after 1970, rounded down to microseconds
     */
    public static ReadLevel at(Instant time) {
        long micros = CommitTimes.toMicros(time);
        if (micros == 0) {
            throw new IllegalArgumentException("time: " + time + " stands for no commit time; see commitTime(true)");
        }
        return new ReadLevel(Kind.AT_LEAST, 0, 0, micros, false);
    }

    @Override
    public String toString() {
        if (timeMicros > 0) {
            return (kind == Kind.AT_LEAST ? "AT(" : kind + "_AT(") + CommitTimes.toInstant(timeMicros) + ")";
        }
        if (ageMillisMax > 0) {
            return "NOT_OLDER_THAN(" + ageMillisMax + " ms)";
        }
        return kind == Kind.AT_LEAST ? "AT_LEAST(" + slot + ")" : kind.toString();
    }
}
