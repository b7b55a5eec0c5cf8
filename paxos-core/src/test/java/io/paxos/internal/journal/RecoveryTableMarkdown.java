// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.journal;

import static io.paxos.internal.journal.RecoveryCase.DirectoryState.ACTIVATED;
import static io.paxos.internal.journal.RecoveryCase.Proof.FORCED;

import io.paxos.internal.journal.RecoveryCase.DirectoryState;
import io.paxos.internal.journal.RecoveryCase.Place;
import io.paxos.internal.journal.RecoveryCase.Proof;
import io.paxos.internal.journal.RecoveryCase.RecordState;
import io.paxos.internal.journal.RecoveryTable.Condition;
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
        return out + "\n*Broken*: " + list(brokenStates(), RecoveryTableMarkdown::describe) + ".\n\n*Absent*: "
                + list(absentStates(), RecoveryTableMarkdown::describe) + ".\n";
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
            parts.add(list(condition.directories(), RecoveryTableMarkdown::describe));
        }
        if (condition.segments().size() == 1) {
            parts.add("segment: " + list(condition.segments(), segment -> segment.description));
        }
        if (condition.places().size() == 1) {
            parts.add(list(condition.places(), RecoveryTableMarkdown::describe));
        }
        if (!condition.records().equals(EnumSet.allOf(RecordState.class))) {
            parts.add("record: " + describeRecordStates(condition));
        }
        if (condition.requiresForced()) {
            parts.add(describe(FORCED));
        } else if (condition.proofs().size() == 1) {
            parts.add(list(condition.proofs(), RecoveryTableMarkdown::describe));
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
            return list(states, RecoveryTableMarkdown::describe);
        }
        states.removeAll(absentStates());
        return states.isEmpty() ? "*absent*" : "*absent* · " + list(states, RecoveryTableMarkdown::describe);
    }

    private static String describe(DirectoryState value) {
        return switch (value) {
            case EMPTY -> "no identity, no segment";
            case IDENTITY_MISSING -> "segments, but no identity";
            case LOCKED -> "locked by a process";
            case IDENTITY_DAMAGED -> "identity damaged";
            case IDENTITY_NEWER -> "identity of a newer format";
            case OTHER_OWNER -> "another cluster's or node's";
            case NOT_ACTIVATED -> "founding not activated";
            case ACTIVATED -> "founding activated";
        };
    }

    private static String describe(Place value) {
        return switch (value) {
            case FOLLOWED -> "not last";
            case LAST -> "last";
        };
    }

    private static String describe(RecordState value) {
        return switch (value) {
            case WHOLE -> "whole";
            case END_OF_FILE -> "end of the file";
            case ZEROS -> "zeros";
            case OLD_BYTES -> "bytes of an older generation";
            case HEADER_CUT -> "header truncated";
            case HEADER_DAMAGED -> "header damaged";
            case OUT_OF_SEQUENCE -> "wrong sequence";
            case PAYLOAD_CUT -> "payload truncated";
            case PAYLOAD_DAMAGED -> "payload damaged";
            case NEWER -> "newer format";
            case IMPOSSIBLE -> "contradicts earlier records";
        };
    }

    private static String describe(Proof value) {
        return switch (value) {
            case NONE -> "unproven";
            case FORCED -> "proven forced";
        };
    }

    private static <E> String list(Set<E> values, Function<E, String> description) {
        return values.stream().map(description).collect(Collectors.joining(" · "));
    }
}
