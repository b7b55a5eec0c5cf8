// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.store;

import io.paxos.internal.base.EmittedEvents;
import io.paxos.model.Entry;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the application's code for one command at a time, and lets that code refuse the command. Any thread may call
 * {@link #isOnThisThread}.
 *
 * @param <R> results of commands
 */
public final class RunningCommand<R> {

    private static final class RefusalSignal extends RuntimeException {
        private static final long serialVersionUID = 1;

        RefusalSignal() {
            super("the command is refused", null, false, false);
        }
    }

    private volatile @Nullable Thread thread;
    private @Nullable R refusal;

    /**
     * Returns the code's result, or that of its refusal. A refusal counts even if the code has caught it.
     *
     * @param entry holds the events and messages of the command, which a refusal withdraws
     */
    public R run(Entry entry, Supplier<R> code) {
        refusal = null;
        thread = Thread.currentThread();
        try {
            R result = code.get();
            return Objects.requireNonNullElse(refusal, result);
        } catch (RefusalSignal signal) {
            return Objects.requireNonNull(refusal);
        } finally {
            thread = null;
            if (isRefused()) {
                EmittedEvents.markRefused(entry.events());
            }
            if (isRefused() && !(entry.events().isEmpty() && entry.messages().isEmpty())) {
                entry.events().clear();
            }
        }
    }

    /** Returns whether the last command was refused. */
    public boolean isRefused() {
        return refusal != null;
    }

    /** Returns whether the caller is the code of a command. */
    public boolean isOnThisThread() {
        return Thread.currentThread().equals(thread);
    }

    /** Records the result, and returns the exception that ends the command's code. */
    public RuntimeException refuse(R result) {
        if (!isOnThisThread()) {
            return new IllegalStateException("only a command can be refused; call refuse within transact");
        }
        refusal = Objects.requireNonNull(result, "result");
        return new RefusalSignal();
    }
}
