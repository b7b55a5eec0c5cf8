// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.mutants;

import java.util.List;

/** Bugs in beats, claims and sleep. */
final class SleepMutants {
    private static final String SLEEP = "Sleep";
    private static final String LINK = "BeatLink";
    private static final String SLEEP_TEST = "SleepTest#";
    private static final String LINK_TEST = "BeatLinkTest#";

    private SleepMutants() {}

    static List<Mutant> all() {
        return List.of(
                Mutant.of("sleep-with-open-slot", "V8", "a leader sleeps while a slot is open")
                        .in("SlotWindow", "return inFlight.isEmpty() && onlyAwaitsVotes", "return onlyAwaitsVotes")
                        .caughtBy(
                                SLEEP_TEST + "aSleepingLeaderIsSilentAndThenProposesInItsBallotAtTheRightTime",
                                "all accepts must be lost while the beats arrive"),
                Mutant.of("sleep-with-lagging-member", "V8", "a leader sleeps although a running voter lacks slots")
                        .in(SLEEP, "claim.knownChosen() == shared", "claim.knownChosen() <= shared")
                        .caughtBy(
                                SLEEP_TEST + "aRunningVoterThatDiffersKeepsTheLeaderAwake",
                                "a voter must miss a slot and two heartbeats, but no beat"),
                Mutant.of("withdrawal-lost", "V8", "a lost beat leaves the claim of a failed leader")
                        .in(LINK, "beat.afterChange() <= change && ", ""),
                Mutant.of("claim-survives-replica", "V8", "a host keeps the claim of a replica that has ended")
                        .in("TickGate", "presence.end();", ""),
                Mutant.of("freeze-counts-for-the-disk", "V6", "a frozen host stops the replicas that wait for a write")
                        .in("TickPort", "disk.unforcedBytes() > 0 ?", "false ?")
                        .caughtBy(
                                "NodeCoreTest#frozenProcessBetweenRareTicksIsNoStalledDisk",
                                "a long pause must meet an unforced write on a very crowded host"),
                Mutant.of("wave-waits-for-dead-group", "V15", "each wave waits for a group that has lost its quorum")
                        .in("SlotWaves", "boolean isPunctual = unfinishedWave == 0;", "boolean isPunctual = true;")
                        .caughtBy(
                                "SlotWavesTest#deadGroupsDelayOnlyOneWave",
                                "a wave has a timeout, so commands are only slower"),
                Mutant.of("command-overtakes-wave", "C10", "a large command passes those that wait for a wave")
                        .in("SlotWaves", "releaseEarly();\n                    return false;", "return false;")
                        .caughtBy(
                                "SlotWavesTest#commandThatDoesNotWaitFollowsTheHeldOnes",
                                "simulated commands are small"),
                Mutant.of("claim-survives-restart", "V8", "a new process inherits the claims of the old one")
                        .in(LINK, "claims.clear();", "")
                        .caughtBy(
                                LINK_TEST + "aNewProcessInheritsNoClaimAndGetsThoseOfItsPeer",
                                "simulated replicas start again, and replace their claims"),
                Mutant.of("claim-survives-one-way-cut", "V8", "a host that receives nothing counts as alive")
                        .in(LINK, "answer.beat() > answeredBeat", "answer.beat() >= answeredBeat")
                        .caughtBy(
                                LINK_TEST + "aPartitionInOneDirectionSuspendsTheClaimsOnBothSides",
                                "the deaf host also withdraws the claims of its leaders"),
                Mutant.of("stuck-host-beats", "V8", "a host whose cores hang keeps its sleeping leaders")
                        .in("HostTicks", " && !lag.isStuck()", ""),
                Mutant.of("sleeper-sends-heartbeats", "V8", "idle groups never become quiet")
                        .thatStalls()
                        .in(SLEEP, "peers.setAsleep(sleeps,", "peers.setAsleep(sleeps && proposer.isIdle(),"),
                Mutant.of("stale-voter-unnoticed", "V8", "a group sleeps without a running voter that missed a change")
                        .in("HostBeats", "directory != null && link.isIdle(group)", "false")
                        .caughtBy(
                                "HostBeatsTest#voterThatMissedAChangeReachesTheSleepingLeader",
                                "thousands of runs rarely replace all other voters while one is down"),
                Mutant.of("lease-kept-in-sleep", "P19", "a leader that cannot detect a pause keeps its lease")
                        .in(SLEEP, "readRounds.onPause();", "")
                        .caughtBy(
                                SLEEP_TEST + "aSleeperHasNoLeaseAndNoReadPoint",
                                "simulated clocks miss no time in a pause"),
                Mutant.of("claims-confirm-read", "P20", "claims replace the round of a read or a lease")
                        .in(
                                "ReadRounds",
                                "return memberships.isPhase2Quorum(slot, set);",
                                "return memberships.isPhase2Quorum(slot, set) || peers.haveQuorum(slot);")
                        .caughtBy(
                                SLEEP_TEST + "claimsConfirmNoRead",
                                "a stale read needs a paused host at the right moment"),
                Mutant.of("expiry-lost-in-sleep", "V8", "a sleeping leader lets no session expire")
                        .in(SLEEP, "proposer.millisUntilExpiry()", "Long.MAX_VALUE")
                        .caughtBy(
                                SLEEP_TEST + "aSleepingLeaderWakesForTheNextExpiry",
                                "a late expiry breaks no simulated property"));
    }
}
