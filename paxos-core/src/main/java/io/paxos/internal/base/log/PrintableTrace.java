// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.base.log;

import io.paxos.internal.base.PlainText;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A copy of an exception with its class name, frames and causes, whose message is one printable line. */
@SuppressWarnings("OverrideThrowableToString") // A trace must begin with the name of the original's class.
final class PrintableTrace extends Exception {
    private static final long serialVersionUID = 1L;

    /** Bounds the depth of a copy. */
    private static final int CAUSES_MAX = 64;

    private PrintableTrace(Throwable original, int depth, Set<Throwable> seen) {
        super(PlainText.oneLine(String.valueOf(original.toString())));
        setStackTrace(original.getStackTrace());
        Throwable cause = original.getCause();
        if (depth < CAUSES_MAX && cause != null && seen.add(cause)) {
            initCause(new PrintableTrace(cause, depth + 1, seen));
        }
        for (Throwable suppressed : original.getSuppressed()) {
            if (depth < CAUSES_MAX && seen.add(suppressed)) {
                addSuppressed(new PrintableTrace(suppressed, depth + 1, seen));
            }
        }
    }

    /** Returns the exception itself if all its messages are printable, so that tools still see its type. */
    static Throwable of(Throwable thrown) {
        return isPrintable(thrown) ? thrown : new PrintableTrace(thrown, 0, setOf(thrown));
    }

    private static boolean isPrintable(Throwable thrown) {
        Set<Throwable> seen = setOf(thrown);
        Deque<Throwable> open = new ArrayDeque<>(seen);
        for (Throwable next = open.poll(); next != null; next = open.poll()) {
            if (!isOneLine(next.getMessage()) || !isOneLine(next.toString())) {
                return false;
            }
            Throwable cause = next.getCause();
            if (cause != null && seen.add(cause)) {
                open.add(cause);
            }
            for (Throwable suppressed : next.getSuppressed()) {
                if (seen.add(suppressed)) {
                    open.add(suppressed);
                }
            }
        }
        return true;
    }

    private static boolean isOneLine(@Nullable String text) {
        return text == null || PlainText.oneLine(text).equals(text);
    }

    private static Set<Throwable> setOf(Throwable first) {
        Set<Throwable> set = Collections.newSetFromMap(new IdentityHashMap<>());
        set.add(first);
        return set;
    }

    @Override
    public String toString() {
        return String.valueOf(getMessage());
    }
}
