// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.mutants;

import java.util.List;

/** Bugs in the commands and calls that a host relays. */
final class RelayMutants {

    private RelayMutants() {}

    static List<Mutant> all() {
        return List.of(
                Mutant.of(
                                "relay-ignores-fence",
                                "C7",
                                "commands after a rejected one reach the log with their old numbers")
                        .in("SessionAdmission", "if (fence.isBlocked(sequence)) {", "if (sequence < 0) {")
                        .in("SessionAdmission", "fence.block(sequence), reason", "true, reason")
                        .caughtBy(
                                "ServedLinkTest#commandsAfterARejectedOneWaitForTheNextAttachment",
                                "fewer than one in 400 seeds has a renumbered command that the copy overtakes"),
                Mutant.of("unknown-release-is-new", "V12", "a member whose release is unknown counts as upgraded")
                        .in("MemberStates", "seen.release() : releases.common()", "seen.release() : ownRelease")
                        .caughtBy(
                                "UnknownReleaseTest#aMemberThatIsDownAtTheStartCountsAsTooOld",
                                "simulated commands declare no release"),
                Mutant.of("message-skips-release", "V12", "an old replica drops a message of a later release")
                        .in(
                                "RelayAdmission",
                                "statedRelease > replica.release() ?",
                                "statedRelease > replica.release() && command.kind() == Command.Kind.COMMAND ?")
                        .caughtBy(
                                "ServedLinkTest#aMessageForALaterReleaseIsRejectedAsAWholeSoThatItWaits",
                                "all simulated releases apply a message alike"),
                Mutant.of("relayed-read-goes-back", "P21", "a host passes on an older answer than before")
                        .in("QueryRun", "answer.slot() >= slotMin && ", "answer.slot() >= Math.min(0, slotMin) && ")
                        .caughtBy(
                                "QueryRunTest#anOlderAnswerThanBeforeIsRepeatedLinearizably",
                                "a host must change to a replica that lags"),
                Mutant.of("hold-misses-new-replica", "R9", "a replica that a move adds never gets a reader's hold")
                        .in("RelayedHolds", "holds.forEach(this::spread);", "")
                        .inRunsWithHosts(),
                Mutant.of("reader-skips-a-page", "R9", "a reader that may still wait drops a page with one entry")
                        .in("ReaderSession", "read.entries().isEmpty() &&", "read.entries().size() <= 1 &&")
                        .inRunsWithHosts(),
                Mutant.of("relay-accepts-duplicates", "C7", "a repeated chunk of a stream counts as new bytes")
                        .in("RelayStream", "frame.offset() >= receivedOffset && ", "")
                        .in(
                                "RelayStream",
                                "earlyChunks.put(frame.offset(), ",
                                "earlyChunks.put(Math.max(receivedOffset, frame.offset()), ")
                        .caughtBy(
                                "RelayStreamTest#messagesArriveOnceAndInOrderThroughLossDuplicatesAndReordering",
                                "the session discards repeated commands, and a broken stream only ends"));
    }
}
