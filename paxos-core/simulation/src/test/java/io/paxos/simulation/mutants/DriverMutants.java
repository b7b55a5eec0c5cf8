// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.mutants;

import java.util.List;

/** Bugs of the driver, of apply, and of sessions. */
final class DriverMutants {

    private static final String STEPS = "EffectExecutor";
    private static final String RELEASE = "ReleaseQueue";
    private static final String TABLE = "SessionTable";
    private static final String CHANGES = "PendingChangesTest#";
    private static final String NO_SEED = "that test needs no seed";

    private DriverMutants() {}

    static List<Mutant> all() {
        return List.of(
                Mutant.of(
                                "learners-digest-dropped",
                                "C2",
                                "a learner is not notified that its state differs from the voters'")
                        .in(
                                "DivergenceDetector",
                                "here != null && message.wantsReply()",
                                "here != null && members.history().hasVoter(from) && message.wantsReply()")
                        .caughtBy(
                                "DivergenceDetectorTest#onlyTheVotersOfASlotJudgeItsHashes",
                                "simulated members do not diverge"),
                Mutant.of("refusal-taken-for-final", "C4", "a change that still waits is reported as refused")
                        .in(
                                "PendingChanges",
                                "if (removed) {",
                                "outcome = new ChangeOutcome.Refused(open.reason(), \"\"); if (removed) {")
                        .caughtBy(CHANGES + "changeBetweenTheTwoStepsLeavesALearner", NO_SEED),
                Mutant.of("done-before-complete", "M4", "a change is done as soon as it is chosen")
                        .in("PendingChanges", "current.version() > plan.finalVersion() ||", "true ||")
                        .caughtBy(CHANGES + "forcedChangeWithoutAQuorumNamesTheMissingVoterAndIsNotDone", NO_SEED),
                Mutant.of("other-change-taken-for-own", "C5", "any change of the version counts as success")
                        .in("PendingChanges", "!plan.isResult(result.membership())", "false")
                        .caughtBy(CHANGES + "onlyOneOfTwoChangesOfAVersionIsDone", NO_SEED),
                Mutant.of("digest-majority-of-founding", "C2", "the founding voters judge all hashes")
                        .in("DivergenceDetector", "members.forSlot(slot)", "members.forSlot(1)")
                        .caughtBy("DivergenceDetectorTest#onlyTheVotersOfASlotJudgeItsHashes", NO_SEED),
                Mutant.of("pending-taken-for-in-force", "R6", "a snapshot loses the first slot of a change")
                        .in(
                                "MemberTableCodec",
                                "return new MemberTable(history,",
                                "return new MemberTable(new MembershipHistory(1, history.lastChangeSlot(),"
                                        + " history.current(), 1, history.previous()),")
                        .caughtBy("MemberTableTest#snapshotKeepsAChangeThatIsNotInForceYet", NO_SEED),
                Mutant.of("read-age-ignores-pause", "P10", "only the driver checks the age of a read point")
                        .in("ReadScheduler", "point.expiryMillis(ageMillisMax)", "Long.MAX_VALUE")
                        .caughtBy("BoundedReadTest#pauseWithinAnIterationForcesANewReadPoint", NO_SEED),
                Mutant.of("second-founding-serves", "S18", "a wiped founder keeps serving an empty cluster")
                        .in("FrameFilter", "&& !changesEnabled", "&& false")
                        .caughtBy(CHANGES + "wipedFounderStopsWhenItsGrownClusterContactsIt", NO_SEED),
                Mutant.of("reply-before-force", "S1", "answers leave before the writes they reveal are forced")
                        .in(RELEASE, "if (first == null || first.writeSequence > forced) {", "if (first == null) {"),
                Mutant.of(
                                "repeated-answer-before-force",
                                "S1",
                                "a step that wrote nothing answers before earlier writes are forced")
                        .in(STEPS, "releaseQueue.hold(effects.sendAfterWrites());", """
                                if (effects.writes().isEmpty()) {
                                    effects.sendAfterWrites().forEach(this::dispatch);
                                } else {
                                    releaseQueue.hold(effects.sendAfterWrites());
                                }
                                """),
                Mutant.of(
                                "repeated-prepare-before-force",
                                "S1",
                                "the second of two equal prepares is answered before the first one's promise is forced")
                        .in(STEPS, "releaseQueue.hold(effects.sendAfterWrites());", """
                                boolean promises = effects.sendAfterWrites().get(0).message() instanceof \
                                Message.Promise;
                                if (effects.writes().isEmpty() && promises) {
                                    effects.sendAfterWrites().forEach(this::dispatch);
                                } else {
                                    releaseQueue.hold(effects.sendAfterWrites());
                                }
                                """),
                Mutant.of("own-vote-before-force", "S6", "a leader counts its own vote before it is forced")
                        .in(STEPS, "releaseQueue.hold(effects.sendAfterWrites());", """
                                java.util.List<Effects.Envelope> others = new java.util.ArrayList<>();
                                for (Effects.Envelope each : effects.sendAfterWrites()) {
                                    if (each.to().equals(self.node())) {
                                        dispatch(each);
                                    } else {
                                        others.add(each);
                                    }
                                }
                                releaseQueue.hold(others);
                                """),
                Mutant.of(
                                "completion-of-an-older-write",
                                "S7",
                                "the completion of one write also completes all later writes")
                        .in(RELEASE, "forced = Math.max(forced, writeSequence);", "forced = submitted;"),
                Mutant.of("answer-after-its-own-write", "S1", "an answer does not wait for the latest write")
                        .in(
                                RELEASE,
                                "held.addLast(new Held(submitted, messages));",
                                "held.addLast(new Held(submitted == 0 ? 0 : submitted - 1, messages));"),
                Mutant.of("older-boot-heard", "P10", "a node accepts frames from an earlier boot of a member")
                        .in("FrameFilter", "if (known != null && frame.boot() < known) {", "if (frame.boot() < 0) {")
                        .caughtBy(
                                "DriverTest#framesThatMustNotReachTheCoreAreDroppedAndCounted",
                                "such frames reveal only durable state, so they are as harmless as any late frame"),
                Mutant.of("apply-skips", "S23", "the apply feed skips a slot that exceeded its capacity")
                        .in("ApplyFeed", "if (proposal.slot() == nextMissing() && !reading", "if (!reading"),
                Mutant.of("duplicate-applied", "C3", "a duplicate command is applied again")
                        .in(
                                TABLE,
                                "if (command.sequence() <= session.last) {\n            return Verdict.DUPLICATE;",
                                "if (command.sequence() <= session.last) {\n            return Verdict.APPLY;"),
                Mutant.of("gap-taken", "C6", "a command is applied though an earlier one of its session is missing")
                        .in(
                                TABLE,
                                "if (command.sequence() > session.last + 1) {\n            return Verdict.GAP;\n      "
                                        + "  }\n        session.last++;",
                                "session.last = command.sequence();"),
                Mutant.of(
                                "closed-session-served",
                                "C3",
                                "commands of an earlier boot take effect after the next one opened")
                        .in(
                                TABLE,
                                "if (command.boot() < session.boot) {\n            return Verdict.CLOSED;\n        }\n"
                                        + "        session.activeMillis = agreedMillis;",
                                "if (command.boot() < session.boot) {\n            return Verdict.APPLY;\n        }\n "
                                        + "       session.activeMillis = agreedMillis;")
                        .caughtBy(
                                "SessionTableTest#aCommandOfAnEarlierBootIsRefused",
                                "a command rarely stays in flight until its node has restarted"),
                Mutant.of("digests-shared", "V7", "later slots modify a report that was already published")
                        .in(
                                "DigestRecorder",
                                "        if (digests.isEmpty()) {\n            return List.of();\n        }\n",
                                "        if (digests.isEmpty()) {\n            return digests;\n        }\n")
                        .caughtBy(
                                "LogApplierTest#returnedReportIsNotModified",
                                "the race needs two threads, and the simulator has one"),
                Mutant.of("results-of-another-boot", "C5", "callers receive the results of an earlier boot's commands")
                        .in("CommandApplier", "local.boot == command.boot() && result != null", "result != null"),
                Mutant.of("unknown-called-refused", "C4", "a sent command is reported as refused at its deadline")
                        .in(
                                "OwnCommands",
                                "finish(pending, NodeOutcomes.timedOut(id, boot, pending.sequence));",
                                "finish(pending, NodeOutcomes.NO_LEADER);"),
                Mutant.of("refused-elsewhere-forgotten", "C4", "commands that another node refused are not resent")
                        .in(
                                "NodeSession",
                                "sendAgainFrom(firstSequence);\n            pause(reason, nowMillis);",
                                "commands.forgetSent(); cursor = commands.nextSequence();")
                        .in(
                                "OwnCommands",
                                "boolean hasSent() {",
                                "void forgetSent() { sent.clear(); } boolean hasSent() {")
                        .thatStalls());
    }
}
