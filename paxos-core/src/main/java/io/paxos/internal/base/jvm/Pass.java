// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.base.jvm;

import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Collects the wake-ups and flushes of one thread while it works for several groups, and runs each once at the end.
 * A woken thread often preempts its waker. So an earlier wake-up would cost two thread switches for each group.
 *
 * <p>Passes nest, and only the outermost one runs the actions. Other threads may call only {@link #release}.
 */
public final class Pass {
    private static final ThreadLocal<Pass> OF_THREAD = ThreadLocal.withInitial(Pass::new);

    // Guarded by this object.
    private final Set<Runnable> actions = new LinkedHashSet<>();
    private boolean isReleased;

    private int depth;
    private boolean lendsThread;
    private @Nullable Runnable borrower;

    public static Pass ofCurrentThread() {
        return OF_THREAD.get();
    }

    /** Begins a pass. The caller must call {@link #end} in a {@code finally} block. */
    public void begin() {
        depth++;
    }

    /** Begins a pass whose thread may run cores at its end. The caller must hold no lock then. */
    public void beginLending() {
        lendsThread |= depth == 0;
        depth++;
    }

    public boolean isOpen() {
        return depth > 0;
    }

    /** Runs the action at the end of the pass, or now if none is open. It runs once, however often it was added. */
    public void runAtEnd(Runnable action) {
        if (depth == 0 || !defer(action)) {
            action.run();
        }
    }

    private synchronized boolean defer(Runnable action) {
        if (!isReleased) {
            actions.add(action);
        }
        return !isReleased;
    }

    /**
     * Asks to run the work on this thread, after the waiting actions. A lending pass grants the first request, unless
     * it was released. Its thread may then hang again before the pass ends.
     */
    public boolean tryBorrow(Runnable work) {
        if (!lendsThread || isReleased()) {
            return false;
        }
        lendsThread = false;
        borrower = work;
        return true;
    }

    private synchronized boolean isReleased() {
        return isReleased;
    }

    /** Ends the pass. The outermost one runs the actions in their order, including those that they add. */
    public void end() {
        try {
            if (depth == 1) {
                runAll(this::nextWork);
            }
        } finally {
            if (--depth == 0) {
                reset();
            }
        }
    }

    private synchronized void reset() {
        lendsThread = false;
        isReleased = false;
    }

    private @Nullable Runnable nextWork() {
        Runnable work = nextAction();
        if (work == null) {
            work = borrower;
            borrower = null;
        }
        return work;
    }

    private synchronized @Nullable Runnable nextAction() {
        if (actions.isEmpty()) {
            return null;
        }
        Iterator<Runnable> oldest = actions.iterator();
        Runnable action = oldest.next();
        oldest.remove();
        return action;
    }

    /** Runs the waiting actions on the calling thread, because the owner is stalled. This pass defers no more. */
    public void release() {
        synchronized (this) {
            isReleased = true;
        }
        runAll(this::nextAction);
    }

    /** One failed action must not lose the wake-ups of other groups. */
    private static void runAll(Supplier<@Nullable Runnable> source) {
        for (Runnable action = source.get(); action != null; action = source.get()) {
            try {
                action.run();
            } catch (Throwable thrown) {
                runAll(source);
                throw thrown;
            }
        }
    }
}
