// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.mutants;

import java.util.List;

/** Bugs in the switch to the new formats, and in the commands that only a replay undoes. */
final class SwitchMutants {

    private static final String LEADER = "FormatSwitchTest#";
    private static final String LOG = "SwitchedLogTest#";
    private static final String EPOCHS = "EpochsInTablesTest#";
    private static final String SCRIPTED = "that test needs no seed";

    private SwitchMutants() {}

    static List<Mutant> all() {
        return List.of(
                Mutant.of("switch-beside-old-member", "V12", "a log switches although a member runs an old version")
                        .in("FormatSwitch", ">= FrameFormat.NEW_FORMATS_VERSION", ">= FrameFormat.PEER_VERSION_MIN")
                        .caughtBy(LEADER + "anOldConnectionHoldsTheSwitchBackDespiteAnEarlierReport", SCRIPTED),
                Mutant.of("switch-trusts-transport", "V12", "a log switches without a member's own report")
                        .in("FormatSwitch", " && !settings.mayBeOlder(node)", "")
                        .caughtBy(LEADER + "aTransportThatStatesItsOwnVersionCausesNoSwitch", SCRIPTED),
                Mutant.of("switch-without-absent-member", "V12", "a log switches while a member is being rolled back")
                        .in("FormatSwitch", "ports.isReachable(node) && ", "")
                        .caughtBy(LEADER + "anUnreachableMemberMayHaveBeenRolledBack", SCRIPTED),
                Mutant.of("group-switches-alone", "V12", "a group switches before all hosts are upgraded")
                        .in("FormatSwitch", "if (hasPlacementSwitched != null) {", "if (members == null) {")
                        .caughtBy(LEADER + "aGroupSwitchesWithItsFirstCommandAfterThePlacement", SCRIPTED),
                Mutant.of("snapshot-forgets-switch", "R6", "a restored replica applies commands with the old rules")
                        .in("ReplicatedTables", "tables.usesNewFormats = usesNewFormats;", "")
                        .caughtBy(LOG + "aSnapshotKeepsTheSwitch", SCRIPTED),
                Mutant.of("child-forgets-switch", "R6", "the child of a split begins with the old rules")
                        .in(
                                "ReplicatedTables",
                                "FormatSection.write(usesNewFormats, out);\n            sessions.",
                                "sessions.")
                        .caughtBy(LOG + "theChildOfASplitInheritsTheSwitch", SCRIPTED),
                Mutant.of("snapshot-forgets-epochs", "R6", "a client accuses a replica that has loaded a snapshot")
                        .in("ReplicatedTables", "tables.epochs = epochs;", "")
                        .caughtBy(EPOCHS + "aReplicaContinuesTheEpochsOfASnapshot", SCRIPTED),
                Mutant.of("leader-keeps-epoch", "S20", "a client misses a rewind that a new leader has refilled")
                        .in("EpochList", " && (previous & OF_NO_OPS) == kind", "")
                        .caughtBy(EPOCHS + "theFirstSlotOfANewLeaderRevealsARewind", SCRIPTED),
                Mutant.of("epoch-ignores-process", "S20", "two starts on one snapshot look like one history")
                        .in("EpochList", "mark = mix(mark, part);", "")
                        .caughtBy(EPOCHS + "twoStartsOnOneSnapshotDifferByTheirProcessesFromThenOn", SCRIPTED),
                Mutant.of("old-log-gets-new-rules", "C1", "a replay fails at a half command from before the switch")
                        .in("CurrentSlot", "if (tables.usesNewFormats) {", "if (number > 0) {")
                        .caughtBy(LOG + "aCommandBeforeTheSwitchKeepsItsFirstHalf", SCRIPTED),
                Mutant.of("half-stays-after-switch", "C1", "a limit leaves half of a command after the switch")
                        .in("CurrentSlot", "emitted.requireWhole();", "")
                        .caughtBy(LOG + "theSwitchHoldsForTheCommandsOfItsOwnSlot", SCRIPTED),
                Mutant.of("limit-keeps-modification", "C1", "a step's modification outlasts its oversized events")
                        .in("ValueMachine", "if (needsNoReplay()) {", "if (entry != null) {")
                        .caughtBy("ModifiedStateTest#aLimitAfterTheSwitchEndsAlikeWithAndWithoutACopy", SCRIPTED),
                Mutant.of("limit-needs-no-replay", "C1", "a replica continues with the changes before a limit")
                        .in(
                                "OpenFailure",
                                "this == UNDONE || this == UNDONE_OVER_LIMIT || !wasCalled()",
                                "this != THROWN")
                        .caughtBy(LOG + "aCommandThatHasLeftChangesIsNeverResumed", SCRIPTED),
                Mutant.of("mark-needs-no-replay", "C1", "a replica keeps the changes of a marked command")
                        .in("EmittedEvents", "emitted.needsReplay = true;", "")
                        .caughtBy(LOG + "aLossyValueAndAMarkedCommandNeedAReplayAndNoSwitch", SCRIPTED));
    }
}
