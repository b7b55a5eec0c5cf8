// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.mutants;

import java.util.List;

/** Bugs in the choice of the hosts that vote and lead. */
final class PlanningMutants {
    private static final String LAGGING_TEST = "LaggingStateMachineTest#";

    private PlanningMutants() {}

    static List<Mutant> all() {
        return List.of(
                Mutant.of("promoted-before-applying", "M4", "a replica that has only stored the log becomes a voter")
                        .in("FutureVoters", "Math.min(applied, progress.knownChosen())", "progress.knownChosen()"),
                Mutant.of("leader-never-brakes", "M10", "under a saturating load, a new replica never gets its vote")
                        .in("DiskMonitor", "!isBehind() && !holdsSlots", "!isBehind()")
                        .caughtBy(
                                "SaturatedPromotionTest#leaderResumesFullSpeedAfterThePromotion",
                                "the simulated load ends before the run does"),
                Mutant.of("slow-replica-seems-to-hang", "M10", "a slow replica reports its progress too seldom")
                        .in("TaskApplier", "clockMillis.getAsLong() >= dueMillis", "false")
                        .caughtBy(
                                "TaskApplierTest#slowSlotsAreReportedBeforeTheBatchEnds",
                                "no simulated time passes within a batch"),
                Mutant.of("placement-ignores-zones", "M10", "five voters of group 0 leave one zone the majority")
                        .in("Zones", "withMajority(three).isEmpty() ? three : most", "three.isEmpty() ? three : most"),
                Mutant.of("placement-stays-in-its-zones", "M10", "group 0 does not use the zone of a new host")
                        .in("PlacementMembers", "if (!crowded.isEmpty()) {", "if (crowded.size() > voters.size()) {")
                        .in("PlacementMembers", "Zones.crowding(staying) == Zones.crowding(best)", "true"),
                Mutant.of("hanging-leader-stays", "M10", "a leader whose state machine hangs blocks every move")
                        .in("MemberHealth", "applyPace == ApplyPace.FAR_BEHIND", "false")
                        .caughtBy(
                                LAGGING_TEST + "leaderWhoseStateMachineHangsTransfersLeadership",
                                "a simulated state machine hangs only while the faults last"),
                Mutant.of("hanging-successor-chosen", "M10", "a leader transfers to a replica that hangs")
                        .in("MemberHealth", "canLead() && applyPace == ApplyPace.CURRENT", "canLead()")
                        .caughtBy(
                                LAGGING_TEST + "laggingFollowerIsNoSuccessor",
                                "a simulated state machine hangs only while the faults last"));
    }
}
