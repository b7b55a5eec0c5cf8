// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.machine;

import io.paxos.internal.base.FieldBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Derives commands that keep the form of a workload's command, but have one unusual value. The check does not know the
 * format, so it guesses where numbers and strings are. It treats a command as text with one character per byte.
 */
public final class CommandVariants {

    private static final int PLACES_MAX = 32;
    private static final int FIRST_SAMPLES = 8;
    private static final int SAMPLE_INTERVAL = 16;
    private static final int NOVEL_SAMPLES_MAX = 40;

    private static final Pattern NUMBER = Pattern.compile("(?:(?<!\\w)-)?[0-9]++(?:\\.[0-9]++)?");
    private static final Pattern QUOTED = Pattern.compile("\"(?:[^\"\\\\]++|\\\\.)*+\"");
    private static final Pattern ARRAY = Pattern.compile("\\[[^\\[\\]]++]");
    private static final Pattern WORD = Pattern.compile("[A-Za-z][A-Za-z0-9]*+");
    private static final Pattern COUNTED_WORD = Pattern.compile("(?s)\\x00{3}.(?=[A-Za-z])");
    private static final Pattern LETTERS = Pattern.compile("[A-Za-z]{2,}+");
    private static final Pattern CONTROL = Pattern.compile("[\\x00-\\x08\\x0e-\\x1f]");

    /** The letter e with an acute accent, in UTF-8. */
    private static final String ACCENTED_LETTER = JsonText.of(HexFormat.of().parseHex("c3a9"));

    record Edit(int start, int end, String text) {}

    /** One kind of change, which can fit several places of a command. */
    record Substitution(String description, Function<String, Stream<Edit>> edits) {

        /** Returns one variant per place. A long command has variants only for its first and last places. */
        List<ScriptedCommand> variantsOf(ScriptedCommand sample) {
            String text = JsonText.of(sample.bytes());
            List<Edit> places = new ArrayList<>(edits.apply(text).toList());
            if (places.size() > PLACES_MAX) {
                places.subList(PLACES_MAX / 2, places.size() - PLACES_MAX / 2).clear();
            }
            List<ScriptedCommand> variants = new ArrayList<>();
            for (Edit edit : places) {
                String changed = text.substring(0, edit.start) + edit.text + text.substring(edit.end);
                String input = sample.input() + " with " + description + " at byte " + edit.start;
                variants.add(
                        new ScriptedCommand(sample.number(), input, JsonText.bytesOf(changed), true, sample.isRead()));
            }
            return variants;
        }

        @Override
        public String toString() {
            return description;
        }
    }

    private CommandVariants() {}

    /** Returns the changes that insert extreme numbers, odd strings and null, in text and in binary formats. */
    static List<Substitution> extremeValues() {
        List<Substitution> all = new ArrayList<>();
        for (long number : new long[] {0, -1, Integer.MAX_VALUE, Integer.MIN_VALUE, Long.MAX_VALUE, Long.MIN_VALUE}) {
            all.add(withNumber(number));
            byte[] bytes = HexFormat.of().parseHex(HexFormat.of().toHexDigits(number));
            all.add(overwriting("the long " + number, JsonText.of(bytes)));
            if (number == (int) number) {
                all.add(overwriting("the int " + number, JsonText.of(bytes).substring(Integer.BYTES)));
            }
        }
        all.add(replacing(NUMBER, "a number of 20 digits", digits -> "9".repeat(20)));
        all.add(replacing(NUMBER, "null for a number", digits -> "null"));
        all.add(replacing(QUOTED, "the string \"\"", string -> "\"\""));
        all.add(replacing(QUOTED, "null for a string", string -> "null"));
        all.add(extendingStrings("an unpaired surrogate", "\\ud83d"));
        all.add(extendingStrings("NUL", "\\u0000"));
        all.add(extendingStrings("70,000 more letters", "x".repeat(70_000)));
        all.add(replacing(ARRAY, "an empty array", array -> "[]"));
        all.add(replacing(ARRAY, "null for an array", array -> "null"));
        all.add(replacing(WORD, "a word removed", word -> ""));
        all.add(new Substitution("a string of length 0", CommandVariants::emptiedStrings));
        all.add(replacing(NUMBER, "an infinite number", digits -> "1e999"));
        all.add(endingWords("NUL in the word", "\0"));
        all.add(endingWords("an unpaired surrogate in the word", "\u00ed\u00a0\u00bd")); // as writeUTF encodes it
        all.add(new Substitution("70,000 more letters in the word", CommandVariants::longWords));
        return all;
    }

    /** Returns variants of text commands with 0 or -1 in one place. Later releases tend to refuse such values. */
    static Stream<ScriptedCommand> withZeroAndMinusOne(List<ScriptedCommand> commands) {
        return samplesOf(commands).stream()
                .filter(sample -> sample.isValid() && !isBinary(JsonText.of(sample.bytes())))
                .flatMap(sample -> Stream.of(0, -1).flatMap(number -> withNumber(number).variantsOf(sample).stream()));
    }

    private static Substitution withNumber(long number) {
        return replacing(NUMBER, "the number " + number, digits -> Long.toString(number));
    }

    /**
     * Returns variants with letters whose handling depends on the locale or the charset. They keep their length if
     * possible, because a format may store it. The variants are numbered after the given commands.
     */
    public static List<ScriptedCommand> withOtherLetters(List<ScriptedCommand> commands, GuardedMachine validator) {
        List<Substitution> substitutions = List.of(
                endingWords("the letter i in the word", "i"),
                endingWords("the letter I in the word", "I"),
                endingWords("an accented letter in the word", ACCENTED_LETTER));
        List<ScriptedCommand> variants = new ArrayList<>();
        for (ScriptedCommand sample : samplesOf(commands)) {
            for (Substitution substitution : substitutions) {
                for (ScriptedCommand variant : substitution.variantsOf(sample)) {
                    int number = commands.size() + variants.size() + 1;
                    boolean isValid = validator.refusalOf(variant.bytes()) == null;
                    variants.add(
                            new ScriptedCommand(number, variant.input(), variant.bytes(), isValid, variant.isRead()));
                }
            }
        }
        return variants;
    }

    /** Picks commands from all parts of a script, and those that seem to be the first of their kind. */
    static List<ScriptedCommand> samplesOf(List<ScriptedCommand> commands) {
        List<ScriptedCommand> samples = new ArrayList<>();
        Set<String> seenTraits = new HashSet<>();
        int novelSamples = 0;
        for (int i = 0; i < commands.size(); i++) {
            boolean isNovel =
                    seenTraits.addAll(traitsOf(JsonText.of(commands.get(i).bytes())));
            if (i < FIRST_SAMPLES || i % SAMPLE_INTERVAL == 0 || (isNovel && ++novelSamples <= NOVEL_SAMPLES_MAX)) {
                samples.add(commands.get(i));
            }
        }
        return samples;
    }

    /** Returns what can distinguish kinds of commands: the words of a text, or the first byte and the length. */
    private static List<String> traitsOf(String text) {
        return isBinary(text)
                ? List.of(text.substring(0, 1), Integer.toString(text.length()))
                : LETTERS.matcher(text)
                        .results()
                        .limit(PLACES_MAX)
                        .map(MatchResult::group)
                        .toList();
    }

    private static Substitution replacing(Pattern pattern, String description, UnaryOperator<String> replacement) {
        return new Substitution(
                description,
                text -> pattern.matcher(text)
                        .results()
                        .map(match -> new Edit(match.start(), match.end(), replacement.apply(match.group()))));
    }

    private static Substitution extendingStrings(String description, String ending) {
        return replacing(
                QUOTED,
                description + " in a string",
                string -> string.substring(0, string.length() - 1) + ending + '"');
    }

    private static Substitution endingWords(String description, String ending) {
        return replacing(
                WORD, description, word -> word.substring(0, Math.max(0, word.length() - ending.length())) + ending);
    }

    /** Writes a big-endian number at each offset of a binary command. */
    private static Substitution overwriting(String description, String number) {
        return new Substitution(
                description,
                text -> IntStream.rangeClosed(0, isBinary(text) ? text.length() - number.length() : -1)
                        .mapToObj(start -> new Edit(start, start + number.length(), number)));
    }

    /** Removes each string that follows a byte with its length, as {@code DataOutput.writeUTF} writes a short one. */
    private static Stream<Edit> emptiedStrings(String text) {
        return IntStream.range(0, isBinary(text) ? text.length() : 0)
                .filter(at -> text.charAt(at) > 0 && at + text.charAt(at) < text.length())
                .mapToObj(at -> new Edit(at, at + 1 + text.charAt(at), "\0"))
                .filter(edit -> !isBinary(text.substring(edit.start + 1, edit.end)));
    }

    /** Extends the words of a text without quotes, or the binary strings that follow an int with their length. */
    private static Stream<Edit> longWords(String text) {
        return (isBinary(text) ? COUNTED_WORD : WORD)
                .matcher(text.contains("\"") ? "" : text)
                .results()
                .map(word -> new Edit(word.start(), word.end(), lengthened(word.group())));
    }

    private static String lengthened(String word) {
        String letters = "x".repeat(70_000);
        if (!isBinary(word)) {
            return word + letters;
        }
        int length = word.charAt(3) + letters.length();
        return JsonText.of(FieldBuffer.empty().putInt(length).toArray()) + letters;
    }

    static boolean isBinary(String text) {
        return CONTROL.matcher(text).find();
    }
}
