// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.mutants;

import java.util.List;
import java.util.stream.Stream;

/** Bugs in the session logic of the remote client. */
final class ClientSessionMutants {

    private static final String SESSION = "ClientSession";
    private static final String COMMANDS = "OpenCommands";
    private static final String TEST = "ClientSessionTest#";
    private static final String ONLY_SLOWER = "the answer timeout resends the commands too, only later";

    private ClientSessionMutants() {}

    static List<Mutant> all() {
        return Stream.concat(foundBySimulation().stream(), foundByTests().stream())
                .toList();
    }

    private static List<Mutant> foundBySimulation() {
        return List.of(
                Mutant.of(
                                "client-repeats-unknown",
                                "C3",
                                "after an expiry, a command that may have taken effect is repeated")
                        .in(SESSION, "commands.endSession(observedFrom);", "commands.endSession(0);"),
                Mutant.of("client-refuses-sent", "C4", "a command in flight is reported as refused at its deadline")
                        .in(
                                COMMANDS,
                                "sent.completeAsUnknown(\"the command was sent, and no result arrived before the"
                                        + " deadline\");",
                                "sent.complete(refusalForQueued.get());"),
                Mutant.of("client-refuses-expired", "C4", "all commands of an expired session are reported as refused")
                        .in(
                                COMMANDS,
                                "command.completeAsUnknown(detail);",
                                "command.complete(ClientRefusals.SESSION_ENDED);"),
                Mutant.of(
                                "client-reuses-session-id",
                                "C3",
                                "after an expiry, the same session id and sequences are used again")
                        .in("SessionOpener", "long tag = random.getAsLong();", "long tag = timeoutMillis;"),
                Mutant.of(
                                "client-reuses-forwarded-sequence",
                                "C5",
                                "a rejection frees a sequence that another node forwarded")
                        .in(SESSION, "neverForwarded && sequence >= exclusiveFrom", "neverForwarded"),
                Mutant.of(
                                "client-result-by-arrival",
                                "C5",
                                "a result completes the oldest command, whatever its sequence")
                        .in(COMMANDS, "return complete(result.sequence(),", "return complete(window.first(),"));
    }

    private static List<Mutant> foundByTests() {
        return List.of(
                Mutant.of("client-accepts-old-session", "C5", "a result of an earlier session completes a command")
                        .in(SESSION, "return id().equals(session) &&", "return")
                        .caughtBy(
                                TEST + "resultOfAnEarlierSessionIsIgnored",
                                "a connection delivers such results before the new session has commands"),
                Mutant.of("client-fence-leaks", "C3", "a node forwards the commands after a rejected one")
                        .in("RejectionFence", "sequence >= blockedFrom", "sequence == blockedFrom")
                        .caughtBy(
                                "RejectionFenceTest#rejectionBlocksAllLaterSequences",
                                "the log skips them, unless a copy arrives just when its sequence is due"),
                Mutant.of("client-ignores-gap", "C3", "commands that the log skipped are not resent")
                        .in(SESSION, "cursor.onGap(due, nowMillis);", "")
                        .caughtBy(TEST + "repeatedReportsOfAGapCauseOneResend", ONLY_SLOWER),
                Mutant.of("client-ignores-new-leader", "C6", "the window is not resent after a leader change")
                        .in(SESSION, "refusals = 0; resendAll();", "refusals = 0;")
                        .caughtBy(TEST + "windowIsResentAfterALeaderChange", ONLY_SLOWER),
                Mutant.of(
                                "client-leaves-open-session",
                                "C3",
                                "an old refusal of the opening ends a session that is open")
                        .in(SESSION, "if (opener.wasOpened()) {", "if (closeSent) {")
                        .caughtBy(
                                TEST + "oldRefusalOfTheOpeningFromALaggingNodeDoesNotEndTheSession",
                                "no run fills the session table"),
                Mutant.of("client-closes-before-results", "C3", "the close deletes results that have not arrived")
                        .in(SESSION, "closing && commands.isEmpty() && !closeSent", "closing && !closeSent")
                        .caughtBy(
                                TEST + "homeThatChangesDuringCloseStillHasTheResults",
                                "an unknown outcome breaks no property"));
    }
}
