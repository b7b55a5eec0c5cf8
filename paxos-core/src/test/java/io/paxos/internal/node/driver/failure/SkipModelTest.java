// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.failure;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Explores each log of up to eight entries around one command, X. The voter A proposes the skip. A second node may be
 * suspected at any time, may get any snapshot, and may have read any part of the log. Each call may fail or succeed.
 *
 * <p>Safety: no directory applies X if the log skips it. The model leaves out retries after a restart, which notices
 * order on their own.
 */
class SkipModelTest {

    private static final int ENTRIES_MAX = 8;

    /** What the second node is. */
    enum Scenario {
        VOTER,
        /** A voter whose directory is replaced. If the node was never out, its entry is the opening of its session. */
        WIPED_VOTER,
        /** A learner that is added, and perhaps removed. */
        LEARNER,
        /** A voter of version 0.6. It ignores the attendance, and stops at the switch. */
        OLD_VOTER
    }

    /** A rule that the model leaves out. */
    enum Flaw {
        NONE,
        NO_HOLD,
        LATER_OUT_EXCUSES,
        LATER_IN_IGNORED,
        IN_ADMITS_ALL_DIRECTORIES,
        SUCCESSOR_IGNORED,
        SNAPSHOT_FORGETS_OUT,
        PASSED_WITHOUT_CALL,
        OUT_BEFORE_SWITCH,
        FORMER_MEMBER_IGNORED,
        REMOVED_STAYS_IN
    }

    private enum Entry {
        SWITCH,
        X,
        OUT,
        IN_C,
        IN_NEW,
        PASSED_X,
        ADD,
        REMOVE,
        FAILED_A,
        FAILED_C,
        FAILED_NEW,
        SKIP
    }

    private enum Directory {
        A(null, Entry.FAILED_A),
        C(Entry.IN_C, Entry.FAILED_C),
        NEW(Entry.IN_NEW, Entry.FAILED_NEW);

        private final @Nullable Entry in;
        private final Entry failed;

        Directory(@Nullable Entry in, Entry failed) {
            this.in = in;
            this.failed = failed;
        }
    }

    private record State(List<Entry> log, Set<Directory> applied) {
        State plus(Entry entry) {
            return new State(Stream.concat(log.stream(), Stream.of(entry)).toList(), applied);
        }

        State appliedBy(Directory directory) {
            Set<Directory> more = EnumSet.of(directory);
            more.addAll(applied);
            return new State(log, more);
        }
    }

    private record Model(Scenario scenario, Flaw flaw) {

        Set<State> explore() {
            var first = new State(scenario == Scenario.OLD_VOTER ? List.of() : List.of(Entry.SWITCH), Set.of());
            Set<State> seen = new HashSet<>(Set.of(first));
            for (var open = new ArrayDeque<>(seen); !open.isEmpty(); ) {
                successorsOf(open.remove()).stream().filter(seen::add).forEach(open::add);
            }
            return seen;
        }

        private List<State> successorsOf(State state) {
            List<State> next = new ArrayList<>();
            for (Entry entry : Entry.values()) {
                int timesMax = entry == Entry.OUT || entry == Entry.IN_C ? 2 : 1;
                if (state.log.size() < ENTRIES_MAX
                        && Collections.frequency(state.log, entry) < timesMax
                        && mayAppend(entry, state)) {
                    next.add(state.plus(entry));
                }
            }
            for (Directory directory : Directory.values()) {
                if (mayCall(directory, state)) {
                    next.add(state.appliedBy(directory));
                }
            }
            return next;
        }

        private boolean mayAppend(Entry entry, State state) {
            List<Entry> log = state.log;
            return switch (entry) {
                case SWITCH, X, OUT -> true;
                case IN_C -> scenario != Scenario.OLD_VOTER;
                case IN_NEW -> scenario == Scenario.WIPED_VOTER;
                case PASSED_X ->
                    log.contains(Entry.X)
                            && (!state.applied.isEmpty()
                                    || log.contains(Entry.SKIP)
                                    || flaw == Flaw.PASSED_WITHOUT_CALL);
                case ADD -> scenario == Scenario.LEARNER;
                case REMOVE -> log.contains(Entry.ADD);
                case FAILED_A -> mayCall(Directory.A, state);
                case FAILED_C -> mayCall(Directory.C, state);
                case FAILED_NEW -> mayCall(Directory.NEW, state);
                case SKIP -> log.contains(Entry.FAILED_A) && isExcusedOrHasFailed(log);
            };
        }

        /** Returns whether some snapshot before X and some part of the log lead the directory to a first call. */
        private boolean mayCall(Directory directory, State state) {
            List<Entry> log = state.log;
            int call = log.indexOf(Entry.X);
            if (call < 0 || state.applied.contains(directory) || log.contains(directory.failed)) {
                return false;
            }
            if (directory == Directory.A) {
                return true; // The skip follows its failure.
            }
            List<Entry> before = log.subList(0, call);
            if (directory == Directory.NEW && scenario != Scenario.WIPED_VOTER) {
                return false;
            }
            if (scenario == Scenario.OLD_VOTER) {
                return !before.contains(Entry.SWITCH);
            }
            int skip = log.indexOf(Entry.SKIP);
            List<Entry> unaware = skip < 0 ? log : log.subList(0, skip); // What it can read without learning the skip.
            if (scenario == Scenario.LEARNER && !unaware.contains(Entry.ADD)) {
                return false; // A later member gets the skip ahead of the log.
            }
            List<Entry> after = unaware.subList(call, unaware.size());
            if (before.contains(Entry.REMOVE) && flaw != Flaw.REMOVED_STAYS_IN) {
                return after.contains(Entry.PASSED_X);
            }
            if (directory == Directory.NEW && !isMarked(before)) {
                return after.contains(Entry.IN_NEW); // Until then, it serves no caller.
            }
            boolean isInByOther = flaw == Flaw.IN_ADMITS_ALL_DIRECTORIES && isIn(Directory.C, before);
            boolean isInAfterSnapshot = IntStream.rangeClosed(0, call)
                    .anyMatch(slots -> isIn(directory, knownAfterSnapshot(slots, before)));
            return isInAfterSnapshot
                    || isInByOther
                    || after.contains(directory.in)
                    || after.contains(Entry.PASSED_X)
                    || flaw == Flaw.NO_HOLD;
        }

        /** Returns the entries that count for a directory whose snapshot covers the first ones. */
        private List<Entry> knownAfterSnapshot(int slots, List<Entry> log) {
            return IntStream.range(0, log.size())
                    .filter(slot -> slot >= slots || flaw != Flaw.SNAPSHOT_FORGETS_OUT || log.get(slot) != Entry.OUT)
                    .mapToObj(log::get)
                    .toList();
        }

        private boolean isMarked(List<Entry> log) {
            return log.lastIndexOf(Entry.OUT) > (flaw == Flaw.OUT_BEFORE_SWITCH ? -1 : switchIn(log));
        }

        private static int switchIn(List<Entry> log) {
            return log.contains(Entry.SWITCH) ? log.indexOf(Entry.SWITCH) : log.size();
        }

        private boolean isIn(Directory directory, List<Entry> log) {
            return !isMarked(log) || log.lastIndexOf(directory.in) > log.lastIndexOf(Entry.OUT);
        }

        private boolean isExcusedOrHasFailed(List<Entry> log) {
            int call = log.indexOf(Entry.X);
            List<Entry> before = flaw == Flaw.LATER_OUT_EXCUSES ? log : log.subList(0, call);
            List<Entry> after = flaw == Flaw.LATER_IN_IGNORED ? List.of() : log.subList(before.size(), log.size());
            if (scenario == Scenario.LEARNER) {
                boolean isKnown = isMember(log) || (isMember(before) && flaw != Flaw.FORMER_MEMBER_IGNORED);
                if (!isKnown) {
                    return !after.containsAll(List.of(Entry.ADD, Entry.REMOVE));
                }
            }
            if (!isMarked(before)) {
                boolean hasSuccessor = after.contains(Entry.IN_NEW) && flaw != Flaw.SUCCESSOR_IGNORED;
                return log.contains(Entry.FAILED_C) && (!hasSuccessor || log.contains(Entry.FAILED_NEW));
            }
            return Stream.of(Directory.C, Directory.NEW)
                    .filter(directory -> isIn(directory, before) || after.contains(directory.in))
                    .allMatch(directory -> log.contains(directory.failed));
        }

        private static boolean isMember(List<Entry> log) {
            return log.contains(Entry.ADD) && !log.contains(Entry.REMOVE);
        }
    }

    private static List<State> violationsOf(Set<State> states) {
        return states.stream()
                .filter(state -> state.log.contains(Entry.SKIP) && !state.applied.isEmpty())
                .limit(1)
                .toList();
    }

    @ParameterizedTest
    @EnumSource
    void theRuleIsSafeAndPassesAMemberThatIsOut(Scenario scenario) {
        Set<State> states = new Model(scenario, Flaw.NONE).explore();

        assertEquals(List.of(), violationsOf(states));
        List<Entry> withoutSecondNode = List.of(Entry.OUT, Entry.X, Entry.FAILED_A, Entry.SKIP);
        assertTrue(states.stream().anyMatch(state -> Collections.indexOfSubList(state.log, withoutSecondNode) >= 0));
    }

    @ParameterizedTest
    @CsvSource({
        "VOTER, NO_HOLD",
        "VOTER, LATER_OUT_EXCUSES",
        "VOTER, LATER_IN_IGNORED",
        "VOTER, SNAPSHOT_FORGETS_OUT",
        "VOTER, PASSED_WITHOUT_CALL",
        "WIPED_VOTER, IN_ADMITS_ALL_DIRECTORIES",
        "WIPED_VOTER, SUCCESSOR_IGNORED",
        "LEARNER, FORMER_MEMBER_IGNORED",
        "LEARNER, REMOVED_STAYS_IN",
        "OLD_VOTER, OUT_BEFORE_SWITCH"
    })
    void eachPartOfTheRuleIsNeeded(Scenario scenario, Flaw flaw) {
        assertFalse(violationsOf(new Model(scenario, flaw).explore()).isEmpty());
    }
}
