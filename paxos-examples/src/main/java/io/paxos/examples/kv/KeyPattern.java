// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

/**
 * Matches the glob patterns of {@code KEYS} and {@code SCAN}: {@code *}, {@code ?}, {@code [a-c]}, {@code [^a]} and the
 * escape character {@code \}. It backtracks only to the most recent star, so no pattern takes exponential time.
 */
final class KeyPattern {

    /** Maximum length of a pattern, in bytes. */
    static final int BYTES_MAX = 1_024;

    private static final int MISMATCH = -1;

    private KeyPattern() {}

    static boolean matches(byte[] pattern, byte[] key) {
        int inPattern = 0;
        int inKey = 0;
        int afterStar = MISMATCH;
        int starEnd = 0;
        while (inKey < key.length) {
            if (inPattern < pattern.length && pattern[inPattern] == '*') {
                afterStar = ++inPattern;
                starEnd = inKey;
                continue;
            }
            inPattern = matchByte(pattern, inPattern, key[inKey++]);
            if (inPattern == MISMATCH) {
                if (afterStar == MISMATCH) {
                    return false;
                }
                inPattern = afterStar;
                inKey = ++starEnd;
            }
        }
        while (inPattern < pattern.length && pattern[inPattern] == '*') {
            inPattern++;
        }
        return inPattern == pattern.length;
    }

    /** Returns the index after the element at {@code start}, or {@link #MISMATCH}. */
    private static int matchByte(byte[] pattern, int start, byte actual) {
        if (start == pattern.length) {
            return MISMATCH;
        }
        if (pattern[start] == '[') {
            return matchClass(pattern, start + 1, actual);
        }
        int literal = pattern[start] == '\\' && start + 1 < pattern.length ? start + 1 : start;
        return pattern[start] == '?' || pattern[literal] == actual ? literal + 1 : MISMATCH;
    }

    /** Matches a character class such as {@code [a-c]}. As in Redis, the closing bracket may be missing. */
    private static int matchClass(byte[] pattern, int start, byte actual) {
        boolean negated = start < pattern.length && pattern[start] == '^';
        boolean found = false;
        int at = negated ? start + 1 : start;
        while (at < pattern.length && pattern[at] != ']') {
            if (pattern[at] == '\\' && at + 1 < pattern.length) {
                found |= pattern[at + 1] == actual;
                at += 2;
            } else if (at + 2 < pattern.length && pattern[at + 1] == '-') {
                int first = Byte.toUnsignedInt(pattern[at]);
                int last = Byte.toUnsignedInt(pattern[at + 2]);
                int value = Byte.toUnsignedInt(actual);
                found |= value >= Math.min(first, last) && value <= Math.max(first, last);
                at += 3;
            } else {
                found |= pattern[at++] == actual;
            }
        }
        return found == negated ? MISMATCH : Math.min(at + 1, pattern.length);
    }
}
