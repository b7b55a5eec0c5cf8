// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.store;

/**
 * Matches the glob patterns of {@code KEYS} and {@code SCAN}: {@code *}, {@code ?}, {@code [a-c]}, {@code [^a]} and the
 * escape character {@code \}. It backtracks only to the most recent star, so no pattern takes exponential time. The
 * worst case is the length of the pattern times the length of the key.
 */
public final class KeyPattern {

    /** Maximum length of a pattern, in bytes. */
    public static final int BYTES_MAX = 1_024;

    private static final int MISMATCH = -1;

    private KeyPattern() {}

    /** Returns whether the key matches. If the budget is exhausted afterwards, the result means nothing. */
    public static boolean matches(byte[] pattern, byte[] key, MatchBudget budget) {
        budget.spend(MatchBudget.STEPS_PER_KEY);
        int patternIndex = 0;
        int keyIndex = 0;
        int patternIndexAfterStar = MISMATCH;
        int keyIndexAfterStar = 0;
        while (keyIndex < key.length) {
            if (!budget.spend(1)) {
                return false;
            }
            if (patternIndex < pattern.length && pattern[patternIndex] == '*') {
                patternIndexAfterStar = ++patternIndex;
                keyIndexAfterStar = keyIndex;
                if (isPlainFrom(pattern, patternIndex, budget)) {
                    // The remainder can only match the end of the key, so no backtracking is needed.
                    keyIndex = Math.max(keyIndex, key.length - (pattern.length - patternIndex));
                    patternIndexAfterStar = MISMATCH;
                }
                continue;
            }
            patternIndex = matchByte(pattern, patternIndex, key[keyIndex++], budget);
            if (patternIndex == MISMATCH) {
                if (patternIndexAfterStar == MISMATCH) {
                    return false;
                }
                patternIndex = patternIndexAfterStar;
                keyIndex = ++keyIndexAfterStar;
            }
        }
        while (patternIndex < pattern.length && pattern[patternIndex] == '*' && budget.spend(1)) {
            patternIndex++;
        }
        return patternIndex == pattern.length && budget.spend(key.length); // the reply copies the key
    }

    /** Whether each byte of the pattern from {@code start} on matches exactly one byte of a key. */
    private static boolean isPlainFrom(byte[] pattern, int start, MatchBudget budget) {
        int index = start;
        while (index < pattern.length && pattern[index] != '*' && pattern[index] != '[' && pattern[index] != '\\') {
            index++;
        }
        budget.spend(index - start);
        return index == pattern.length;
    }

    /** Returns the index after the element at {@code start}, or {@link #MISMATCH}. */
    private static int matchByte(byte[] pattern, int start, byte keyByte, MatchBudget budget) {
        if (start == pattern.length) {
            return MISMATCH;
        }
        if (pattern[start] == '[') {
            return matchClass(pattern, start + 1, keyByte, budget);
        }
        int literal = pattern[start] == '\\' && start + 1 < pattern.length ? start + 1 : start;
        return pattern[start] == '?' || pattern[literal] == keyByte ? literal + 1 : MISMATCH;
    }

    /** Matches a character class such as {@code [a-c]}. As in Redis, the closing bracket may be missing. */
    private static int matchClass(byte[] pattern, int start, byte keyByte, MatchBudget budget) {
        boolean negated = start < pattern.length && pattern[start] == '^';
        boolean isInClass = false;
        int index = negated ? start + 1 : start;
        while (index < pattern.length && pattern[index] != ']') {
            if (pattern[index] == '\\' && index + 1 < pattern.length) {
                isInClass |= pattern[index + 1] == keyByte;
                index += 2;
            } else if (index + 2 < pattern.length && pattern[index + 1] == '-') {
                int first = Byte.toUnsignedInt(pattern[index]);
                int last = Byte.toUnsignedInt(pattern[index + 2]);
                int value = Byte.toUnsignedInt(keyByte);
                isInClass |= value >= Math.min(first, last) && value <= Math.max(first, last);
                index += 3;
            } else {
                isInClass |= pattern[index++] == keyByte;
            }
        }
        budget.spend(index - start);
        return isInClass == negated ? MISMATCH : Math.min(index + 1, pattern.length);
    }
}
