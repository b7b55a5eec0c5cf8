// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.mutants;

import java.util.List;

/** Bugs of members without a vote. */
final class LearnerMutants {

    private static final String MEMBER = "VotingReplica";
    private static final String FOLLOWER = "NonVotingReplica";
    private static final String PUSHES = "LearnerReplication";
    private static final String WINDOW = "SlotWindow";
    private static final String ON_PROGRESS =
            "replication.onProgress(from.node(), learned.knownChosen(), out.nowMillis());";

    private LearnerMutants() {}

    static List<Mutant> all() {
        return List.of(
                Mutant.of("late-page-dropped", "V4", "a catch-up page is dropped if another member was already asked")
                        .in(
                                "PageRequests",
                                "Long asked = lateRequests.remove(toNonce);",
                                "Long asked = lateRequests.remove(-toNonce);")
                        .caughtBy(
                                "CatchUpTest#latePageIsLearnedAndExtendsTheTimeout",
                                "every page from every member must take longer than an election timeout"),
                Mutant.of("learner-counted", "M5", "a learner's progress report counts as a vote in every open slot")
                        .in(MEMBER, ON_PROGRESS, ON_PROGRESS + """

                                if (proposer.isElected()) {
                                    var all = new io.paxos.internal.model.SlotRange(1, io.paxos.internal.model.Slots.MAX);
                                    proposer.onAccepted(from, new Accepted(proposer.ballot(), all, \
                                proposer.ballot(), 0), out);
                                }
                                """)
                        .in(
                                WINDOW,
                                "scope.membership().indexOf(from);",
                                "Math.max(0, scope.membership().indexOf(from));")
                        .in("Membership", "return index < 0 ? set : set.with(index);", """
                                return isLearner(member.node())
                                        ? set.with(voters.size() + learners.indexOf(member.node()))
                                        : index < 0 ? set : set.with(index);
                                """),
                Mutant.of("learner-promises", "M5", "a learner is asked for a promise, and gives it")
                        .in("proposer/Proposer", "PromiseTally pages = requireTally(); for (MemberId voter :", """
                                PromiseTally pages = requireTally();
                                for (NodeId learner : memberships.learners()) {
                                    out.sendAfterWrites(learner, new Prepare(ballot, attempt, 1));
                                }
                                for (MemberId voter :\
                                """)
                        .in(FOLLOWER, "case CatchUpPage page -> {", """
                                case Message.Prepare prepare -> {
                                    var covered = new io.paxos.internal.model.SlotRange(prepare.from(), \
                                io.paxos.internal.model.Slots.MAX);
                                    out.sendAfterWrites(from.node(), new Message.Promise(
                                            prepare.ballot(), prepare.attempt(), covered, 0, learner.knownChosen(),
                                            List.of(), List.of(), List.of()));
                                }
                                case CatchUpPage page -> {
                                """),
                Mutant.of("pushed-before-chosen", "M5", "learners are sent a value when it is proposed")
                        .in(WINDOW, "Accept accept = new Accept(proposal);", """
                                replication.push(List.of(proposal), learner.knownChosen(), out);
                                Accept accept = new Accept(proposal);
                                """),
                Mutant.of("learned-before-force", "M5", "a learner reports values that are not yet durable")
                        .in(
                                FOLLOWER,
                                "out.sendAfterWrites(from.node(), new Learned(learner.knownChosen()));",
                                "out.sendNow(from.node(), new Learned(learner.knownChosen()));"),
                Mutant.of("learner-waited-for", "M5", "a lagging learner stops the leader from opening slots")
                        .in(WINDOW, "&& scope.covers(slot);", """
                                && scope.covers(slot)
                                        && replication.progress(0).stream().allMatch(each -> slot <= \
                                each.knownChosen() + 8);
                                """)
                        .caughtBy(
                                "LearnerReplicationTest#aLearnerThatIsSilentIsSentNothingAndNotWaitedFor",
                                "all surviving learners are running when a run checks progress"),
                Mutant.of("founding-waits-for-learners", "M5", "the founder also waits for the learners")
                        .in(
                                "FoundingAgreement",
                                "|| !plan.voters().stream().allMatch(greetings::contains)) {",
                                "|| !plan.voters().stream().allMatch(greetings::contains)"
                                        + " || !plan.learners().stream().allMatch(greetings::contains)) {")
                        .thatStalls(),
                Mutant.of("pushes-without-bound", "R7", "the leader sends values to a lagging learner without a limit")
                        .in(
                                PUSHES,
                                "boolean fits = state.inFlightBytesBySlot.isEmpty() ||",
                                "boolean fits = each.slot() > 0 || state.inFlightBytesBySlot.isEmpty() ||")
                        .caughtBy(
                                "LearnerReplicationTest#atMostOneUnacknowledgedPageIsInFlight",
                                "it only wastes memory"));
    }
}
