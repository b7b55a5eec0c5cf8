// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.internal.facade.backup.DirectoryBackups;
import io.paxos.internal.node.backup.PastPlan;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Selects the state that a cluster had at an earlier slot or time, for {@link Backup#restore}.
 *
 * <pre>{@code
 * PastState past = PastState.of(backup, nodeDirectory).before(Instant.parse("2027-01-05T12:33:00Z"));
 * Backup.restore(past, newDirectory, new ClusterId("orders-2"), new NodeId(1));
 * }</pre>
 *
 * <p>The restore starts from the newest saved state that precedes the target, and applies the later log. Any source
 * may provide either part. Only slots that a source knows as chosen (committed) count.
 *
 * <p>An instance holds no open file, and knows its sources as {@link #of} has found them. A running node continues to
 * trim its log, so restore soon. Instances from one call of {@code of} are not thread-safe. See
 * {@code docs/one-log/way-back.md}.
 */
public final class PastState {
    final PastPlan plan;

    private PastState(PastPlan plan) {
        this.plan = plan;
    }

    /**
     * Reads the sources, and selects their latest state. Verifies the log of each source, and changes no file.
     *
     * @param sources backup files, and directories of running or stopped nodes, all of one cluster
     * @throws IllegalArgumentException if there is no source
     * @throws IOException if a source is unusable, the sources belong to different clusters, or no saved state leads to
     *     their last slot. Also for a witness, a group, and a log with {@link StateMachine#NONE}
     */
    public static PastState of(Path... sources) throws IOException {
        return new PastState(DirectoryBackups.readPast(List.of(sources)));
    }

    /**
     * Selects the state before this slot. It includes no command of that slot.
     *
     * @throws IllegalArgumentException if the slot is below 1
     * @throws IOException if the sources do not reach that state. The message states their reach
     */
    public PastState beforeSlot(long slot) throws IOException {
        return new PastState(plan.beforeSlot(slot));
    }

    /**
     * Selects the last state that a source knew before this time, by the clock of its node. The state includes no
     * command that was chosen later. It can lack the commands of the last second before the time. If that node was down
     * or behind, the state can be older: check {@link #timeOf timeOf(slot())}.
     *
     * @throws IOException if the sources do not reach that time. The message states their reach
     */
    public PastState before(Instant time) throws IOException {
        return new PastState(plan.before(time));
    }

    /**
     * Selects the same state, but starts from a saved state before this slot. The restored node's first start then
     * applies each command from that slot on, at its old position. The lowest slot is {@code firstSlot() + 1}.
     *
     * @throws IllegalArgumentException if the slot is below 1
     * @throws IOException if no such saved state leads to the selected slot
     */
    public PastState replayingFrom(long slot) throws IOException {
        return new PastState(plan.replayingFrom(slot));
    }

    /** Returns the last slot that the selected state includes, or 0 for the initial state. */
    public long slot() {
        return plan.slot();
    }

    /** Returns the slot of the saved state from which the restore starts, or 0 for the initial state. */
    public long startSlot() {
        return plan.startSlot();
    }

    /** Returns the slot of the oldest saved state from which the log leads to {@link #lastSlot}. */
    public long firstSlot() {
        return plan.sources().firstSlot();
    }

    /** Returns the last slot that a source knows as chosen. */
    public long lastSlot() {
        return plan.sources().lastSlot();
    }

    /**
     * Returns the earliest time at which a source is known to have had this slot. That is normally less than a second
     * after it was chosen. For the slots that only a backup has, it is the date of the backup.
     *
     * @return empty after {@link #lastSlot}, and for a snapshot file without a date
     */
    public Optional<Instant> timeOf(long slot) {
        return plan.sources().timeOf(slot);
    }

    /** Describes all states that the sources reach, with their slots and times. The text is human-readable. */
    public String describeReach() {
        return plan.sources().describeReach();
    }

    /** Describes the selected state by its slot and its time. */
    @Override
    public String toString() {
        return "the state of " + plan.sources().describe(slot());
    }
}
