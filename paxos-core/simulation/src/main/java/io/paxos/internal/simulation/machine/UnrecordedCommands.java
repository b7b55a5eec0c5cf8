// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.machine;

import static io.paxos.internal.simulation.machine.UpgradeMistake.UNDECLARED_COMMAND;

import io.paxos.simulation.Workload;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds undeclared commands and fields without the old code. The format of a command is unknown, so this class looks
 * for words that no recorded command has. It misspells such a word. If the new code refuses or drops it then, the word
 * belongs to the format, like the name of a type or a field. Otherwise it is data, like the name of a customer.
 *
 * @param workload its codec is that of the new code
 * @param validator an instance of the new code
 */
record UnrecordedCommands(
        CheckSubject<?> subject, Workload<?, ?, ?> workload, Recording old, GuardedMachine validator) {

    /** The name of a JSON property, or a word with at most one final digit. More digits suggest an identifier. */
    private static final Pattern WORD = Pattern.compile("(?<![\\w\\\\])[A-Za-z](?:\\w*+(?=\":)|[A-Za-z_]*+\\d?\\b)");

    /** The first byte of a binary command, which is usually its type, or a word that is too long to be chance. */
    private static final Pattern BINARY_WORD = Pattern.compile("(?s)^.|[A-Za-z_]{5,}+");

    /** @param early the commands of the new code that can enter the log while old nodes run */
    void check(List<ScriptedCommand> early) {
        Set<String> seen = new HashSet<>(List.of("null", "true", "false"));
        for (ScriptedCommand command : old.commands()) {
            wordsOf(command.bytes()).forEach(word -> seen.add(word.group()));
            byte[] again = GeneratedWorkload.reencode(workload, command.bytes());
            if (validator.accepts(again) && !JsonText.areEqualInAnyOrder(command.bytes(), again, old.isLenient())) {
                String difference = RecordedBytes.difference(command.bytes(), again);
                throw UNDECLARED_COMMAND.failure(subject, "the old and the new codec write " + difference, null);
            }
        }
        for (ScriptedCommand command : early) {
            String relevant = JsonText.of(JsonText.withoutDefaults(command.bytes(), old.isLenient()));
            wordsOf(command.bytes())
                    .filter(word -> relevant.contains(word.group()) && seen.add(word.group()))
                    .forEach(word -> judge(command, word));
        }
    }

    private static Stream<MatchResult> wordsOf(byte[] command) {
        String text = JsonText.of(command);
        return (CommandVariants.isBinary(text) ? BINARY_WORD : WORD)
                .matcher(text)
                .results();
    }

    private void judge(ScriptedCommand command, MatchResult word) {
        char first = word.group().charAt(0);
        // A letter becomes an a or a b of its case, because validate may check the form of data.
        int other = Character.isLetter(first) ? (first & 0x60) + (first % 32 == 1 ? 2 : 1) : first ^ 0x40;
        byte[] changed = command.bytes().clone();
        changed[word.start()] = (byte) other;
        String misspelled = JsonText.of(changed).substring(word.start(), word.end());
        String evidence = "no recorded command has " + ByteSummary.of(JsonText.bytesOf(word.group()))
                + ", but an old node would get " + command + ". If the old code knows that, record it again";
        if (!validator.accepts(changed) || !reencode(JsonText.of(changed)).contains(misspelled)) {
            throw UNDECLARED_COMMAND.failure(subject, evidence, null);
        }
        String text = JsonText.of(command.bytes()) + " ";
        if ((word.start() == 0 || text.startsWith("\":", word.end()))
                && reencode(text).equals(text)) {
            UNDECLARED_COMMAND.warn(
                    subject, evidence); // It looks like a type or a field, and the codec keeps anything.
        }
    }

    private String reencode(String command) {
        return JsonText.of(GeneratedWorkload.reencode(workload, JsonText.bytesOf(command)));
    }
}
