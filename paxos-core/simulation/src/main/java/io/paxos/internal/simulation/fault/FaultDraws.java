// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.fault;

import io.paxos.internal.simulation.FaultClass;
import io.paxos.internal.simulation.FaultPlan;
import java.util.EnumSet;
import java.util.Set;
import java.util.SplittableRandom;

/** Decides which of the fault classes of a {@link FaultPlan} one run has. */
public record FaultDraws(Set<FaultClass> possible, Set<FaultClass> certain) {

    private static final int SNAPSHOT_DAMAGE_PERCENT = 40;

    /** These classes need snapshots. Turning one on explicitly turns snapshots on too. */
    private static final Set<FaultClass> SNAPSHOT_DAMAGE_CLASSES =
            EnumSet.of(FaultClass.DAMAGED_SNAPSHOTS, FaultClass.DAMAGED_PIECES);

    private static final Set<FaultClass> GENERAL_CLASSES =
            EnumSet.range(FaultClass.LOSS, FaultClass.CLOCKS_OUT_OF_BOUND);

    static {
        GENERAL_CLASSES.removeAll(SNAPSHOT_DAMAGE_CLASSES);
    }

    /**
     * Picks the fault classes of one run. The probability of a class being on is itself random, so that some runs have
     * few faults and others have many.
     *
     * @param separateRandom a separate random generator for the classes that must not affect the other draws
     */
    public Set<FaultClass> draw(SplittableRandom random, SplittableRandom separateRandom) {
        int percent = random.nextInt(5, 60);
        Set<FaultClass> enabled = EnumSet.noneOf(FaultClass.class);
        for (FaultClass each : GENERAL_CLASSES) {
            if (each == FaultClass.CLOCKS_OUT_OF_BOUND && !possible.contains(each)) {
                continue; // drawing a number here would change the runs of the seeds that tests use
            }
            boolean drawnOn = random.nextInt(100) < (each == FaultClass.SNAPSHOTS ? 50 : percent);
            addIfOn(each, drawnOn, enabled);
        }
        for (FaultClass each : SNAPSHOT_DAMAGE_CLASSES) {
            boolean drawnOn =
                    separateRandom.nextInt(100) < SNAPSHOT_DAMAGE_PERCENT && enabled.contains(FaultClass.SNAPSHOTS);
            if (isOn(each, drawnOn)) {
                enabled.add(FaultClass.SNAPSHOTS);
                enabled.add(each);
            }
        }
        if (isOn(FaultClass.STORES_ON_DISK, false)) {
            enabled.add(FaultClass.SNAPSHOTS);
        }
        addIfOn(FaultClass.MEMBERSHIP, separateRandom.nextInt(3) == 0, enabled);
        addIfOn(
                FaultClass.BOUNDED_READS,
                separateRandom.nextBoolean() && enabled.contains(FaultClass.MEMBERSHIP),
                enabled);
        return enabled;
    }

    /**
     * Picks the classes that change the course of a whole run.
     *
     * @param changesMembers whether the run has {@link FaultClass#MEMBERSHIP}
     */
    public Set<FaultClass> drawRunKinds(SplittableRandom random, boolean changesMembers) {
        Set<FaultClass> enabled = EnumSet.noneOf(FaultClass.class);
        addIfOn(FaultClass.IDLE_PERIODS, random.nextInt(16) == 0, enabled);
        addIfOn(FaultClass.SLOW_LINKS, random.nextInt(16) == 0, enabled);
        addIfOn(FaultClass.MOVING_ADDRESSES, random.nextBoolean() && changesMembers, enabled);
        addIfOn(FaultClass.RESTORES, random.nextInt(8) == 0, enabled);
        addIfOn(FaultClass.PREFERRED_LEADERS, random.nextInt(16) == 0, enabled);
        addIfOn(FaultClass.LOG_READERS, random.nextInt(16) == 0, enabled);
        return enabled;
    }

    private void addIfOn(FaultClass fault, boolean drawnOn, Set<FaultClass> enabled) {
        if (isOn(fault, drawnOn)) {
            enabled.add(fault);
        }
    }

    /** Whether a run has a fault, given the result of its draw. */
    public boolean isOn(FaultClass fault, boolean drawnOn) {
        return certain.contains(fault) || (drawnOn && possible.contains(fault));
    }
}
