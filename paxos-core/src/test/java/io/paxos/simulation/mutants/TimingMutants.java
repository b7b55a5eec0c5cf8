// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.mutants;

import java.util.List;

/** Bugs in agreed time, and in the handling of slow links. */
final class TimingMutants {
    private static final String CLOCK = "LeaderClock";
    private static final String CLOCK_TEST = "LeaderClockTest#";
    private static final String LINK_TEST = "SlowLinkTest#";
    private static final String NARROW = "it shortens a lifetime by less than an election takes";
    private static final String ONLY_SLOWER = "the cluster still recovers, only later";

    private TimingMutants() {}

    static List<Mutant> all() {
        return List.of(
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
