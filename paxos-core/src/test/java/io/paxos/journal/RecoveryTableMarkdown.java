// SPDX-License-Identifier: Apache-2.0
package io.paxos.journal;

import static io.paxos.journal.RecoveryCase.DirectoryState.ACTIVATED;
import static io.paxos.journal.RecoveryCase.Proof.FORCED;

import io.paxos.journal.RecoveryCase.RecordState;
import io.paxos.journal.RecoveryTable.Condition;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Formats {@link RecoveryTable} for {@code docs/reference/log-format.md}. */
final class RecoveryTableMarkdown {

    private RecoveryTableMarkdown() {}

    /** Returns the Markdown table for the documentation. It omits the conditions that nearly all rows share. */
    static String render() {
        StringBuilder out = new StringBuilder("| case | found | decision |\n|---|---|---|\n");
        for (RecoveryTable row : RecoveryTable.values()) {
            out.append("| " + row.label() + " | " + conditionText(row.condition()) + " | " + row.decision().description
                    + " |\n");
        }
        return out + "\n*Broken*: " + list(brokenStates(), each -> each.description) + ".\n\n*Absent*: "
                + list(absentStates(), each -> each.description) + ".\n";
    }

    private static Set<RecordState> brokenStates() {
        return RecoveryTable.TORN_TAIL.condition().records();
    }

    private static Set<RecordState> absentStates() {
        return RecoveryTable.SEGMENT_BEFORE_ACTIVATION.condition().records();
    }

    private static String conditionText(Condition condition) {
        List<String> parts = new ArrayList<>();
        if (!condition.directories().contains(ACTIVATED)) {
            parts.add(list(condition.directories(), each -> each.description));
        }
        if (condition.segments().size() == 1) {
            parts.add("segment: " + list(condition.segments(), each -> each.description));
        }
        if (condition.places().size() == 1) {
            parts.add(list(condition.places(), each -> each.description));
        }
        if (!condition.records().equals(EnumSet.allOf(RecordState.class))) {
            parts.add("record: " + describeRecordStates(condition));
        }
        if (condition.requiresForced()) {
            parts.add(FORCED.description);
        } else if (condition.proofs().size() == 1) {
            parts.add(list(condition.proofs(), each -> each.description));
        }
        return String.join("; ", parts);
    }

    private static String describeRecordStates(Condition condition) {
        EnumSet<RecordState> states = EnumSet.copyOf(condition.records());
        if (states.equals(brokenStates())) {
            return "*broken*";
        }
        if (EnumSet.complementOf(states).equals(absentStates())) {
            return "not *absent*";
        }
        if (!states.containsAll(absentStates())) {
            return list(states, each -> each.description);
        }
        states.removeAll(absentStates());
        return states.isEmpty() ? "*absent*" : "*absent* · " + list(states, each -> each.description);
    }

    private static <E> String list(Set<E> values, Function<E, String> description) {
        return values.stream().map(description).collect(Collectors.joining(" · "));
    }
}
