// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.base;

import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the text of an exception from the application's code away from other callers and open pages. That text can
 * quote a command or the state. Only the log, the owner of the node and the command's own caller get it.
 *
 * <p>An adapter {@linkplain #call marks} such an exception, which keeps its type and its text. The places that publish
 * a failure then use its {@linkplain #openTextOf open text}, however often the library has wrapped it.
 */
public final class UserFailures {
    /** Bounds the search, because causes can form a cycle. */
    private static final int CAUSES_MAX = 16;

    /** An exception whose message or cause can hold the application's data. */
    public interface Confidential {
        /** Describes the failure by its class and its position. */
        String openText();
    }

    /** Travels as a suppressed exception. */
    private static final class Mark extends Exception implements Confidential {
        private static final long serialVersionUID = 1L;

        Mark(String openText) {
            super(openText, null, false, false);
        }

        @Override
        public String openText() {
            return String.valueOf(getMessage());
        }
    }

    /** Travels as a suppressed exception. */
    private static final class Advice extends Exception {
        private static final long serialVersionUID = 1L;

        Advice(String text) {
            super(text, null, false, false);
        }
    }

    private UserFailures() {}

    /** Attaches text that any caller may read, although the exception passes through the application's code. */
    public static <E extends Throwable> E withAdvice(E thrown, String advice) {
        thrown.addSuppressed(new Advice(advice));
        return thrown;
    }

    /** Returns the exception's class, and the first {@linkplain #withAdvice advice} that it or a cause carries. */
    public static String classAndAdviceOf(Throwable thrown) {
        return thrown.getClass().getName()
                + Stream.iterate(thrown, Objects::nonNull, Throwable::getCause)
                        .limit(CAUSES_MAX)
                        .flatMap(cause -> Stream.of(cause.getSuppressed()))
                        .filter(Advice.class::isInstance)
                        .map(advice -> ": " + advice.getMessage())
                        .findFirst()
                        .orElse("");
    }

    /**
     * Calls the application's code, and marks what it throws.
     *
     * @param actor names the code, such as "the state machine's restore"
     */
    public static <T, E extends Exception> T call(String actor, ThrowingSupplier<T, E> code) throws E {
        try {
            return code.get();
        } catch (Throwable thrown) {
            // An exception can refuse suppressed ones. The JVM's own errors do, but they hold no data.
            if (!tryMark(thrown, describe(actor, thrown)) && !(thrown instanceof VirtualMachineError)) {
                var wrapper = new IllegalStateException(thrown.toString(), thrown);
                wrapper.addSuppressed(new Mark(describe(actor, thrown)));
                throw wrapper;
            }
            throw thrown;
        }
    }

    /** Like {@link #call}, for code without a result. */
    public static <E extends Exception> void run(String actor, ThrowingRunnable<E> code) throws E {
        var _ = call(actor, () -> {
            code.run();
            return true;
        });
    }

    private static boolean tryMark(Throwable thrown, String openText) {
        if (markOf(thrown) == null) {
            thrown.addSuppressed(new Mark(openText));
        }
        return markOf(thrown) != null;
    }

    private static String describe(String actor, Throwable thrown) {
        return actor + " threw " + classAndAdviceOf(thrown);
    }

    /**
     * Returns the text that anyone may read. Empty if the application's code is none of the causes. An error
     * such as {@link AssertionError} counts as the application's, because it passes the handlers of queries too.
     */
    public static Optional<String> openTextOf(@Nullable Throwable failure) {
        Throwable cause = failure;
        for (int i = 0; i < CAUSES_MAX && cause != null; i++, cause = cause.getCause()) {
            Confidential found = cause instanceof Confidential own ? own : markOf(cause);
            if (found != null) {
                return Optional.of(found.openText());
            }
            if (cause instanceof Error && !(cause instanceof VirtualMachineError)) {
                return Optional.of(cause.getClass().getName());
            }
        }
        return Optional.empty();
    }

    /** Returns the failure if any caller may get it as a cause, and otherwise null. */
    public static @Nullable Throwable ifOpen(@Nullable Throwable failure) {
        return openTextOf(failure).isPresent() ? null : failure;
    }

    private static @Nullable Mark markOf(Throwable thrown) {
        for (Throwable suppressed : thrown.getSuppressed()) {
            if (suppressed instanceof Mark mark) {
                return mark;
            }
        }
        return null;
    }
}
