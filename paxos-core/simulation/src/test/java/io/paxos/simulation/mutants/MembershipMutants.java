// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.mutants;

import java.util.List;
import java.util.stream.Stream;

/** Bugs in membership changes. */
final class MembershipMutants {
    private static final String HISTORY_TEST = "MembershipHistoryTest#";
    private static final String SCENARIOS = "ChangeScenariosTest#";
    private static final String STEPS = "ChangeStepsTest#";
    private static final String REVERSALS = "ChangeReversalsTest#";
    private static final String REPORTS = "ChangeReportsTest#";
    private static final String SCENES = "MembershipScenesTest#";
    private static final String SCRIPTED = "a script reaches this case without a search";

    private MembershipMutants() {}

    static List<Mutant> all() {
        return Stream.of(
                        wrongVoters(),
                        missedReversals(),
                        earlyChanges(),
                        weakChecks(),
                        wrongRoles(),
                        outsideTheProtocol())
                .flatMap(List::stream)
                .toList();
    }

    private static List<Mutant> wrongVoters() {
        return List.of(
                Mutant.of(
                                "recovered-above-change",
                                "M1",
                                "a leader proposes inherited values in slots of voters that it has not asked")
                        .in(
                                "SlotWindow",
                                "&& scope.covers(slot);",
                                "&& (slot < lastRecoverySlot || scope.covers(slot));")
                        .caughtBy(STEPS + "aNewLeaderInheritsNoSlotOfVotersThatItHasNotAsked", SCRIPTED),
                Mutant.of("change-governs-next-slot", "M1", "new voters govern the slot after the change")
                        .in("MembershipHistory", "slot + current.alpha(), current)", "slot + 1, current)")
                        .inRunsWithChanges(),
                Mutant.of("old-quorum-counts", "M1", "the old voters keep choosing values")
                        .in("BallotScope", "&& memberships.epochOf(slot) == epoch;", ";")
                        .inRunsWithChanges(),
                Mutant.of(
                                "prefix-before-membership",
                                "M1",
                                "the prefix is written before the membership that it covers")
                        .in(
                                "Memberships",
                                "unwritten = false;",
                                "unwritten = false; out.write(new"
                                        + " DurableRecord.KnownChosen(history().lastChangeSlot()));")
                        .inRunsWithChanges(),
                Mutant.of(
                                "snapshot-compared-by-version",
                                "M1",
                                "an installed history counts only if its version is higher")
                        .in(
                                "SharedState",
                                "if (history != null) {",
                                "if (history != null && !history.current().equals(memberships.history().current())) {")
                        .caughtBy(STEPS + "aSnapshotBringsACompletionAlthoughTheVersionIsTheSame", SCRIPTED),
                Mutant.of("pre-vote-bits-kept", "M1", "support from old voters counts as support from new ones")
                        .in("Election", "memberships.forSlot(slot).votersAmong", "memberships.forSlot(1).votersAmong")
                        .caughtBy(STEPS + "supportOfAnOldVoterDoesNotCountOnceTheNewVotersGovern", SCRIPTED),
                Mutant.of("read-confirmed-by-old-voters", "M1", "read rounds ask the founding voters")
                        .in("ReadRounds", "this.memberships = shared.memberships;", """
                                this.memberships = new Memberships(new io.paxos.internal.model.DurableState(
                                        shared.memberships.self(), 1, new io.paxos.internal.model.Founding(
                                                new io.paxos.model.FoundingId(1, 1), shared.memberships.forSlot(1)),
                                        true, Ballot.NONE, 0, 0, 0, 0, List.of(), List.of(), List.of()));""")
                        .caughtBy(SCENARIOS + "onlyTheNewVotersConfirmReads", SCRIPTED),
                Mutant.of("recovered-once", "M1", "a leader answers reads after the last slot of its voters")
                        .in("proposer/Proposer", "window.isRecovered() && !hasLeftScope();", "window.isRecovered();")
                        .caughtBy(SCENARIOS + "aLeaderThatHasLostItsVoteAnswersNoRead", SCRIPTED),
                Mutant.of("lease-of-old-voters", "M1", "a lease outlasts the slots of the voters that granted it")
                        .in("proposer/Proposer", "window.isRecovered() && !hasLeftScope();", "window.isRecovered();")
                        .in("ReadRounds", "&& isQuorum(shared.learner.knownChosen() + 1, round.granted);", ";")
                        .caughtBy(SCENARIOS + "aLeaseOfTheOldVotersEndsWithTheirLastSlot", SCRIPTED));
    }

    private static List<Mutant> missedReversals() {
        return List.of(
                comparingVoters(Mutant.of(
                                "ballot-outlives-reversal",
                                "M1",
                                "a leader that missed a change and its reversal proposes in slots of other voters"))
                        .in(
                                "BallotScope",
                                "!covers(knownChosen + 1);",
                                "!covers(knownChosen + 1) || !covers(firstSlot);")
                        .in("VotingReplica", "proposer.resignIfOvertaken(out);", "")
                        .in("VotingReplica", "proposer.onSlotsSkipped();", "")
                        .in("SlotWindow", "return !learner.knows(slot) &&", "return")
                        .in("SlotWindow", "require(proposal.slot() > learner.knownChosen(),", "require(true,")
                        .inRunsWithChanges(),
                comparingVoters(Mutant.of(
                                "scope-compares-voters", "M1", "a ballot is valid again once its voters have returned"))
                        .caughtBy(
                                REVERSALS + "promisesFromBeforeAChangeAndItsReversalElectNoLeader",
                                "a leader resigns anyway, so a candidate must skip both changes during phase 1"));
    }

    /** Adds the change that makes a ballot's scope compare voters instead of epochs. */
    private static Mutant comparingVoters(Mutant mutant) {
        return mutant.in(
                "BallotScope",
                "memberships.epochOf(slot) == epoch;",
                "memberships.forSlot(slot).votesLike(membership);");
    }

    private static List<Mutant> weakChecks() {
        return List.of(
                Mutant.of(
                                "lagging-voter-counted",
                                "M4",
                                "a change is accepted although its phase-2 quorum needs a lagging voter")
                        .in(
                                "Reconfiguration",
                                "next.isPhase1Quorum(caughtUp) && next.isPhase2Quorum(caughtUp)",
                                "next.isPhase2Quorum(reachable)")
                        .inRunsWithChanges(),
                Mutant.of("complete-on-phase-1-quorum", "M4", "the reports of a phase-1 quorum complete a change")
                        .in("Reconfiguration", "current.isPhase2Quorum(stored)", "current.isPhase1Quorum(stored)")
                        .caughtBy(
                                REPORTS + "aCompletionNeedsAPhase2QuorumThatStoresTheLastOldSlot",
                                "few runs have a larger phase 2 with a voter that lags at the completion"),
                Mutant.of("complete-one-slot-early", "M4", "a change completes without the last slot of the old voters")
                        .in(
                                "Reconfiguration",
                                "progress.knownChosen() >= lastOldSlot",
                                "progress.knownChosen() >= lastOldSlot - 1")
                        .inRunsWithChanges(),
                Mutant.of(
                                "level-despite-higher-promise",
                                "M8",
                                "a voter counts for the feature level although it has promised a higher ballot")
                        .in("Reconfiguration", "&& !progress.promised().isAbove(proposer.ballot())", "")
                        .caughtBy(
                                REPORTS + "aVoterWithAHigherPromiseDoesNotExcludeOldReleases",
                                "a voter must promise a higher ballot just before it stores the level"));
    }

    private static List<Mutant> earlyChanges() {
        return List.of(
                Mutant.of("version-not-compared", "M3", "a change of any version takes effect")
                        .in("Membership", "version == other.version + 1 &&", "")
                        .caughtBy(HISTORY_TEST + "aChangeNeedsTheFeatureLevelTheNextVersionAndTheSameAlpha", SCRIPTED),
                Mutant.of("second-change-before-complete", "M3", "a change takes effect while another is in progress")
                        .in("MembershipHistory", "|| !isComplete() ||", "||")
                        .caughtBy(HISTORY_TEST + "aSecondChangeHasNoEffectWhileOneIsInProgress", SCRIPTED),
                Mutant.of(
                                "judged-again-after-restart",
                                "M3",
                                "an ignored change takes effect when the log is passed again")
                        .in("MembershipHistory", "if (slot <= lastChangeSlot) {", "if (slot < 0) {")
                        .caughtBy(HISTORY_TEST + "anIgnoredChangeStaysIgnoredWhenTheLogIsPassedAgain", SCRIPTED),
                Mutant.of("complete-after-one", "M4", "the report of one new voter completes a change")
                        .in("Reconfiguration", "current.isPhase2Quorum(stored)", "stored.size() > 0")
                        .inRunsWithChanges(),
                Mutant.of("complete-despite-holes", "M4", "a progress report includes lost values")
                        .in(
                                "SharedState",
                                "lostValues.servablePrefix(1, learner.knownChosen())",
                                "learner.knownChosen()")
                        .caughtBy(STEPS + "reportedProgressEndsBeforeALostValue", SCRIPTED),
                Mutant.of("complete-without-snapshot", "M4", "a progress report includes the slots of a lost snapshot")
                        .in("SharedState", "snapshotLost ? 0 :", "")
                        .caughtBy(STEPS + "aVoterWithoutAnIntactSnapshotReportsNoProgress", SCRIPTED),
                Mutant.of("progress-before-fsync", "M4", "a progress report includes a prefix that is not durable")
                        .in("SharedState", "learner.writeMark(out); long storedPrefix", "long storedPrefix")
                        .inRunsWithChanges(),
                Mutant.of("promoted-without-catching-up", "M4", "a lagging learner becomes a voter")
                        .in("Reconfiguration", "< newVoterPrefixMin", "< 0")
                        .caughtBy(SCENES + "aLaggingLearnerIsPromotedOnlyOnceItHasCaughtUp", SCRIPTED),
                Mutant.of("promoted-by-node-alone", "M4", "the checks for a new voter ignore its incarnation")
                        .in(
                                "Reconfiguration",
                                "!current.isVoter(voter)",
                                "!memberships.history().voterNodes().contains(voter.node())")
                        .caughtBy(SCENARIOS + "theReportOfOneDirectoryDoesNotCountForAnother", SCRIPTED),
                Mutant.of(
                                "level-raised-too-early",
                                "M8",
                                "the first change does not wait until a quorum stores the feature level")
                        .in("Reconfiguration", "} else if (excludesOldReleases()) {", "} else {")
                        .caughtBy(SCENARIOS + "theFirstChangeWaitsUntilAQuorumHasStoredTheFeatureLevel", SCRIPTED));
    }

    private static List<Mutant> wrongRoles() {
        return List.of(
                Mutant.of("removed-leader-leads-on", "M6", "a leader without a vote starts phase 1 with the new voters")
                        .in(
                                "proposer/Proposer",
                                "isBestLeader && memberships.votesIn(learner.knownChosen() + 1)",
                                "isBestLeader")
                        .caughtBy(SCENARIOS + "allVotersAreReplacedWithoutAnElectionTimeout", SCRIPTED),
                Mutant.of("removed-member-stands", "M6", "a member without a vote in the next slot canvasses")
                        .in("Election", "if (!memberships.votesIn(learner.knownChosen() + 1)) {", "if (nonce < 0) {")
                        .inRunsWithChanges(),
                Mutant.of("removed-member-promised", "M6", "a voter promises the ballot of a removed member")
                        .in(
                                "VotingReplica",
                                "if (memberships.isVoter(from)) {",
                                "if (memberships.isVoter(from) || founding.membership().isVoter(from)) {")
                        .caughtBy(SCENARIOS + "aMemberThatWasRemovedWhileItWasDownDisturbsNoLeader", SCRIPTED),
                Mutant.of("removed-too-early", "M6", "a node that was added again stops at its earlier removal")
                        .in("RemovalTracker", "excluded && (removed || isConfirmed);", "excluded;")
                        .caughtBy(STEPS + "aNodeThatWasAddedAgainPassesItsOwnRemoval", SCRIPTED),
                Mutant.of("votes-before-it-is-durable", "M5", "a node becomes a voter before its journal records that")
                        .in("Memberships", "return !unwritten;", "return true;")
                        .caughtBy(STEPS + "aNewVoterPromisesOnlyAfterItHasWrittenItsRightToVote", SCRIPTED),
                Mutant.of("data-of-new-leader-dropped", "M7", "a voter accepts data only from members that it knows")
                        .in("VotingReplica", "return message instanceof CatchUpPage ||", "return")
                        .caughtBy(SCENARIOS + "aVoterThatWasDownLearnsTheChangeFromANodeThatItDoesNotKnow", SCRIPTED),
                Mutant.of("no-fill", "M7", "an idle leader does not fill the slots of the old voters")
                        .in("SlotWindow", "nextSlot < shared.memberships.history().effectiveFrom()", "nextSlot < 0")
                        .caughtBy(SCENARIOS + "aLeaderThatKeepsItsVoteKeepsLeading", SCRIPTED),
                Mutant.of("quorum-of-next-proposal", "M7", "a leader checks its quorum with the new voters too early")
                        .in("BallotScope", "return firstSlot;", "return memberships.history().effectiveFrom();")
                        .caughtBy(
                                SCENARIOS + "aLeaderThatReachesOnlyTheNewVotersResignsWhileOldSlotsAreOpen", SCRIPTED));
    }

    private static List<Mutant> outsideTheProtocol() {
        return List.of(
                Mutant.of("members-not-restored", "R8", "a restored node loses the member table")
                        .in(
                                "ReplicatedTables",
                                "tables.members = withMembers ? MemberTableCodec.read(rest) : null;",
                                "")
                        .inRunsWithChanges(),
                Mutant.of("history-not-stored", "M1", "the journal does not store the membership history")
                        .in("SegmentedJournal", "return storeHistory(updated.history());", "return true;")
                        .inRunsWithChanges(),
                Mutant.of("hidden-change-ignored", "M1", "a node leads although damaged slots hide a change")
                        .in("UncertainVoters", "!feed.isExhausted()", "false")
                        .caughtBy(
                                "UncertainVotersTest"
                                        + "#aNodeWhoseDamagedSlotsHideAChangeChoosesNothingWithTheFoundingVoters",
                                "the simulator has no old releases"),
                Mutant.of("partial-history-stored", "M1", "a node stores the history of a half repaired log")
                        .in("UncertainVoters", "isUncertain ? null :", "")
                        .caughtBy(
                                "UncertainVotersTest#aRestartDuringTheRepairKeepsTheVotersUncertain",
                                "the simulator has no old releases"),
                Mutant.of("own-change-called-stale", "C4", "a change is refused once a later one has followed it")
                        .in("PendingChanges", "!plan.isResult(result.membership())", "!plan.isResult(current)")
                        .inRunsWithChanges(),
                Mutant.of("read-point-kept-too-long", "P21", "a read with a bound on its age uses an older read point")
                        .in("RecentReadPoints", "* 9 / 10 - 1", "* 6 / 5")
                        .caughtBy(
                                "BoundedReadTest#pointExpiresEarlyEnoughForASlowClock",
                                "few runs cut a node off while it holds a recent read point"));
    }
}
