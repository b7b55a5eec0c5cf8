// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.mutants;

import java.util.List;

/** Bugs in agreed time, in early elections, and in the handling of slow links. */
final class TimingMutants {
    private static final String CLOCK = "LeaderClock";
    private static final String CLOCK_TEST = "LeaderClockTest#";
    private static final String LINK_TEST = "SlowLinkTest#";
    private static final String EARLY_TEST = "EarlyElectionTest#";
    private static final String NARROW = "it shortens a lifetime by less than an election takes";
    private static final String ONLY_SLOWER = "the cluster still recovers, only later";

    private TimingMutants() {}

    static List<Mutant> all() {
        return List.of(
                Mutant.of(
                                "report-of-any-peer-deposes",
                                "P16",
                                "the end of a follower makes the others forget the leader")
                        .in("Election", " && leader.owner().node().equals(peer)", "")
                        .caughtBy(EARLY_TEST + "theEndOfAnotherFollowerChangesNothing", ONLY_SLOWER),
                Mutant.of("late-report-deposes", "P16", "a report on an earlier process ends the new one's leadership")
                        .in("driver/Driver", "process.boot() >= filter.bootOf(process.self())", "true")
                        .caughtBy("EndedPeerTest#aLateReportOnAnEarlierProcessIsIgnored", ONLY_SLOWER),
                Mutant.of("early-candidates-compete", "P16", "all followers of an ended leader canvass together")
                        .in("EarlyElection", "rank * timing.heartbeatMillis()", "0")
                        .caughtBy(EARLY_TEST + "theFirstVoterCanvassesAtOnceAndEachLaterOneATurnLater", ONLY_SLOWER),
                Mutant.of("early-canvass-not-repeated", "P16", "a voter that notices the end late is not asked again")
                        .in("Election", "isCanvassing() && early.isRepetitionDue(now)", "false")
                        .caughtBy(EARLY_TEST + "aRefusedCanvassIsRepeatedWithItsNonceAndNamesNoLeader", ONLY_SLOWER),
                Mutant.of("old-vote-advances-time", "P10", "an idle leader's votes advance time after later commands")
                        .in(CLOCK, "learner.agreedTimeMillis() + LEAD_MILLIS_MAX", "Long.MAX_VALUE")
                        .in(CLOCK, "return waitMillis > 0;", "return false;"),
                Mutant.of("inherited-time-not-awaited", "P10", "a new leader proposes later timestamps at once")
                        .in(CLOCK, "return waitMillis > 0;", "return false;")
                        .caughtBy(CLOCK_TEST + "aNewLeaderWaitsAsLongAsInheritedValuesAreAhead", NARROW),
                Mutant.of("lost-time-made-up", "P10", "a leader's clock runs on while its timestamps are limited")
                        .in(CLOCK, "timeMillis = highestTimestampMillis;", "")
                        .caughtBy(CLOCK_TEST + "timeThatTheLimitCutsOffIsLost", NARROW),
                Mutant.of("pause-counted-as-time", "V6", "a pause advances time after the commands that it delayed")
                        .in(CLOCK, "wasPaused = true;", "")
                        .caughtBy(CLOCK_TEST + "aPauseDoesNotAdvanceTheClock", NARROW),
                Mutant.of("backlog-ignored", "V4", "all timeouts stay fixed on a slow link")
                        .in("BacklogMonitor", "listener.accept(peer);", "")
                        .thatStalls(),
                Mutant.of("congestion-ignored", "V4", "all timeouts stay fixed behind a shared queue")
                        .in("BacklogMonitor", "if (!delays.isEmpty()) {", "if (delays.size() < 0) {")
                        .thatStalls(),
                Mutant.of("prepare-repeated-into-backlog", "V4", "a candidate requests a page that is in flight")
                        .in("proposer/Proposer", "voter -> !isPageDelayed(voter, now)", "voter -> true")
                        .caughtBy(LINK_TEST + "aCandidateWaitsForAPageWithoutAskingAgain", ONLY_SLOWER),
                Mutant.of("refusals-fill-the-link", "V4", "each refusal queues all commands on a slow link again")
                        .in("CommandFeeder", "throttle.onRefused(clock.iterationMillis());", "")
                        .caughtBy(
                                "BacklogTest#aRefusedCommandIsForwardedAgainOnlyAfterTheBacklog",
                                "it stalls only one run in 200 of those with slow links"),
                Mutant.of("backlog-excuses-indefinitely", "P12", "a busy link hides a missing message indefinitely")
                        .in("Backlog", "&& nowMillis - sinceMillis < DELAY_MILLIS_MAX", "")
                        .caughtBy(LINK_TEST + "aBacklogExcusesALeaderForAMinuteAtMost", "no run has such a backlog"));
    }
}
