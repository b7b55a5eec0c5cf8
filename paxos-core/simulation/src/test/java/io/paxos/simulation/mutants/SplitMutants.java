// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.mutants;

import java.util.List;
import java.util.stream.Stream;

/** Bugs in splits. Each removes one rule that the comment of the package states. */
final class SplitMutants {

    private static final String HOST = "HostSplits";
    private static final String RANGES = "RangeKeeper";
    private static final String ROUTER = "KeyRouter";

    private SplitMutants() {}

    static List<Mutant> all() {
        return Stream.concat(ofGroups().stream(), ofSenders().stream())
                .map(Mutant::inRunsWithSplits)
                .toList();
    }

    private static List<Mutant> ofGroups() {
        return List.of(
                Mutant.of("host-ends-split", "M9", "a host opens the parent's range again without the placement")
                        .in(
                                HOST,
                                "release(forks.put(parent, fork));",
                                "release(forks.put(parent, fork));" + " node.submitRange("
                                        + "GroupRange.settled(fork.version() + 1, applied.owned()));"),
                Mutant.of("old-range-step-counts", "M9", "a late step opens the range of the next split")
                        .in(RANGES, "step.version() > current.version() && ", ""),
                Mutant.of("parent-forgets-at-cut", "M9", "a cancelled split loses the paused keys")
                        .in(
                                RANGES,
                                "replaceFork(new Fork(cut.version(), slot, content));",
                                "replaceFork(new Fork(cut.version(), slot, content));"
                                        + " application.retain(cut.served());"),
                Mutant.of("fork-into-founded-child", "M9", "a replay of the cut writes into a child that runs")
                        .in(HOST, "!owner.isActivated() && ", ""),
                Mutant.of("read-ignores-range", "M9", "the parent answers from the state that it had at the cut")
                        .in(RANGES, "range == null || range.serves(keys) ? null : range", "null"),
                Mutant.of("child-time-begins-again", "M9", "the child's agreed time falls, so deadlines move")
                        .in(RANGES, "agreedTimeMillis = log.agreedTimeMillis();", "agreedTimeMillis = 0;"),
                Mutant.of("child-keeps-all-keys", "M9", "the child keeps the state of the parent's keys")
                        .in(RANGES, "before.isNewborn() || ", ""),
                Mutant.of("child-inherits-members", "M9", "the child takes the parent's members for its own")
                        .in(
                                "ReplicatedTables",
                                "sessions.writeClientsTo(out);",
                                "if (members != null) { MemberTableCodec.write(members, out); }"
                                        + " sessions.writeTo(out);"),
                Mutant.of("restore-keeps-old-range", "M9", "an old backup of the parent serves the child's keys")
                        .in("GroupRestore", "Optional.ofNullable(known.range()).ifPresent(writer::restrictTo);", "")
                        .caughtBy(
                                "SplitRestoreTest#aBackupFromBeforeTheSplitGivesTheParentOnlyItsOwnKeys",
                                "a run with splits has no restores"));
    }

    private static List<Mutant> ofSenders() {
        return List.of(
                Mutant.of("child-without-sessions", "C7", "the child applies a repeated command again")
                        .in("SessionTable", "session -> session.id.owner() != 0);", "session -> true);"),
                Mutant.of("fence-does-not-hold", "C7", "a refused command takes effect after it was sent elsewhere")
                        .in("SessionTable", "return Verdict.FENCED;", "session.refusal = null;"),
                Mutant.of("child-overtakes-parent", "C7", "a write to the child overtakes one to the parent")
                        .in(ROUTER, "group == 0 || isOpenElsewhere || ", "group == 0 || "),
                Mutant.of("held-command-is-overtaken", "C7", "a new write overtakes one that waits for the split")
                        .in(ROUTER, "heldLanes.add(routed.lane());", "")
                        .caughtBy(
                                "KeyRouterTest#aFenceDelaysOnlyThePausedKeysUntilTheRoutesChange",
                                "the write must come within 5 ms after the routes have changed"));
    }
}
