// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.mutants;

import java.util.List;
import java.util.stream.Stream;

/** Planted bugs in the agreed release. */
final class ReleaseMutants {
    private static final String TABLES = "ReplicatedTables";
    private static final String AGREEMENT = "ReleaseAgreement";
    private static final String TABLES_TEST = "ReleaseInTablesTest#";
    private static final String AGREEMENT_TEST = "ReleaseAgreementTest#";
    private static final String DEFAULT_TEST = "DefaultReleaseTest#";

    private ReleaseMutants() {}

    static List<Mutant> all() {
        return Stream.of(
                        Mutant.of(
                                        "reports-admit-a-release",
                                        "C9",
                                        "a command enters the log before the rise that it needs")
                                .in(
                                        "MemberReleases",
                                        "required <= Math.min(1, common)",
                                        "(required <= common && (required <= 1 || agreed.isCurrent()))"),
                        Mutant.of("old-replica-passes-the-rise", "C9", "a replica that was rolled back keeps applying")
                                .in(
                                        TABLES,
                                        "requireRelease(ownRelease, release);",
                                        "requireRelease(release, release);"),
                        Mutant.of("held-release-rises", "C9", "the release rises without a confirmation")
                                .in(
                                        AGREEMENT,
                                        "Math.min(limit, states.releases().common());",
                                        "states.releases().common();"),
                        Mutant.of("rise-ignores-reports", "C9", "a confirmation stops a member that is not upgraded")
                                .in(AGREEMENT, "states.releases().objectionOfReports(release);", "null;"),
                        Mutant.of(
                                        "snapshot-without-release",
                                        "C9",
                                        "a replica that has restored a snapshot has release 1")
                                .in(TABLES, "tables.agreedRelease = agreedRelease;", ""),
                        Mutant.of("old-replica-restores", "C9", "a replica that was rolled back loads a later snapshot")
                                .in(
                                        "StateSnapshots",
                                        "requireRelease(release, decoded.agreedRelease);",
                                        "requireRelease(release, 1);")
                                .caughtBy(
                                        TABLES_TEST + "theTablesCarryTheReleaseAndAnOlderReplicaRefusesThem",
                                        "it needs a rollback just after a snapshot"),
                        Mutant.of("release-falls", "C9", "a late rise lowers the agreed release")
                                .in(TABLES, "Math.max(agreedRelease, release);", "release;")
                                .caughtBy(
                                        TABLES_TEST + "theReleaseChangesAtItsPositionAndNeverFalls",
                                        "it needs a rise that a later one overtakes"),
                        Mutant.of("child-without-release", "C9", "the child of a split begins at release 1")
                                .in(TABLES, """
                                        ReleaseCodec.writeSection(agreedRelease, out);
                                                    FormatSection.write(usesNewFormats, out);
                                                    sessions.\
                                        """, "FormatSection.write(usesNewFormats, out); sessions.")
                                .caughtBy(
                                        TABLES_TEST + "theChildOfASplitInheritsTheRelease",
                                        "the child soon follows the other groups of its host"),
                        Mutant.of(
                                        "release-forgotten-at-start",
                                        "C9",
                                        "a node judges a release before it has applied its log")
                                .in(AGREEMENT, "session.isOpen(),", "true,")
                                .caughtBy(
                                        AGREEMENT_TEST
                                                + "aRestartedNodeRefusesNoConfirmedReleaseBeforeItHasAppliedItsLog",
                                        "it needs a confirmed release, and a command before the replay ends"),
                        Mutant.of(
                                        "agreed-release-needs-reports",
                                        "C9",
                                        "a restarted node waits for a member that is down")
                                .in("AgreedRelease", "return number > 1 && required <= number;", "return false;")
                                .caughtBy(
                                        AGREEMENT_TEST + "aRestartedNodeAcceptsTheAgreedReleaseWhileAMemberIsDown",
                                        "a refusal is always safe"),
                        Mutant.of(
                                        "no-rise-on-demand",
                                        "C9",
                                        "a new command waits although all members have its release")
                                .in(AGREEMENT, "riseFor(session.awaitedRelease());", "")
                                .caughtBy(
                                        AGREEMENT_TEST + "withoutASettingTheReleaseRisesOnlyAsFarAsACommandNeedsIt",
                                        "a refusal is always safe"),
                        Mutant.of("demand-ends-hold", "C9", "a command raises a release that a maximum holds back")
                                .in(AGREEMENT, "setting == 0 ? own : followed,", "own,"),
                        Mutant.of("demand-ignores-reports", "C9", "a command stops a member that is not upgraded")
                                .in("MemberReleases", "Math.min(common, agreed.onDemandMax())", "agreed.onDemandMax()"),
                        Mutant.of("absent-member-has-any-release", "C9", "a member that is down counts as upgraded")
                                .in("MemberStates", "seen != null ? seen.release() :", "seen != null ? ownRelease :")
                                .caughtBy(
                                        AGREEMENT_TEST + "aMemberThatWasRolledBackHoldsTheReleaseBackWhileItIsDown",
                                        "few runs keep one member down for a whole upgrade"),
                        Mutant.of(
                                        "reports-forgotten-at-start",
                                        "C9",
                                        "a restarted node waits for a member that is down")
                                .in(AGREEMENT, "states.use(memory);", "")
                                .caughtBy(
                                        AGREEMENT_TEST + "aMemberThatIsDownCountsWithItsLastReport",
                                        "a refusal is always safe"),
                        Mutant.of("used-release-forgotten", "C9", "a log of an older library loses its release")
                                .in(AGREEMENT, "states.onUsedWithoutRise(used);", "")
                                .caughtBy(
                                        DEFAULT_TEST + "theCommandsInTheLogShowTheReleaseOfAMemberThatHasNeverReported",
                                        "a refusal is always safe"),
                        Mutant.of("absent-hold-forgotten", "C9", "the maximum of a member ends while it is down")
                                .in("MemberStates", "seen == null ? 0 : seen.automaticMax();", "0;")
                                .caughtBy(
                                        AGREEMENT_TEST + "theMaximumOfAMemberThatIsDownOutlastsARestart",
                                        "the nodes of a run have one setting"),
                        Mutant.of("demand-trusts-old-report", "C9", "a command stops a member that was rolled back")
                                .in(AGREEMENT, ".noneMatch(states::isReportExpected)", ".noneMatch(node -> false)")
                                .caughtBy(
                                        AGREEMENT_TEST + "aRiseWaitsForTheReportOfAMemberThatRuns",
                                        "runs allow a stop at the rise"),
                        Mutant.of(
                                        "demand-outlasts-cut",
                                        "C9",
                                        "a cut-off node raises the release for a refused command")
                                .in(AGREEMENT, "? isReady && mayRiseFor(submitted)", "? mayRiseFor(submitted)")
                                .caughtBy(
                                        AGREEMENT_TEST + "aCutOffNodeWithdrawsTheRiseForItsCommand",
                                        "runs allow a stop at the rise"),
                        Mutant.of("hold-of-another-member-ignored", "C9", "a member with another setting ends the hold")
                                .in(
                                        AGREEMENT,
                                        "MemberStates.lowestAboveZero(automaticMax, states.lowestLimit());",
                                        "automaticMax;")
                                .caughtBy(
                                        AGREEMENT_TEST + "oneMemberThatHoldsTheReleaseBackHoldsItForAll",
                                        "the nodes of a run have one setting"),
                        Mutant.of("report-hides-hold", "C9", "a report without its limit ends the hold")
                                .in(
                                        "MemberStates",
                                        "others.contains(sender) && !lacksLimit(report)",
                                        "others.contains(sender)")
                                .caughtBy(
                                        AGREEMENT_TEST + "aReportWithoutItsLimitDoesNotHideAHold",
                                        "runs with upgrades have one version of the library"),
                        Mutant.of(
                                        "rise-outlasts-rollback",
                                        "C9",
                                        "a cut-off node stops the members that were rolled back")
                                .in(AGREEMENT, "session.withdrawRises();", "")
                                .caughtBy(
                                        AGREEMENT_TEST + "aCutOffNodeDeliversNoRiseAfterTheOthersWereRolledBack",
                                        "runs allow a stop at the rise"))
                .map(Mutant::inRunsWithUpgrades)
                .toList();
    }
}
