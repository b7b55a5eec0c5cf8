// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.internal.base.CheckInputs;
import io.paxos.internal.base.jvm.RunningCheck;
import io.paxos.model.Entry;
import java.time.Instant;
import java.util.function.Supplier;

/**
 * Gives a {@linkplain TransactionalStateMachine#check check} the times and the agreed release of its slot. They are
 * equal on all replicas. Outside a check, or on another thread, the methods throw {@link IllegalStateException}.
 *
 * <pre>{@code
 * boolean hasExpired = CheckContext.agreedTimeMillis() >= seat.heldUntilMillis();
 * return hasExpired ? Optional.of("the hold has expired") : Optional.empty();
 * }</pre>
 *
 * <p>If a check reads a time, {@code apply} gets its commands with the same two times, however late the transaction
 * commits. Commands of other hash slots may have had later times by then. Within one hash slot, the times never fall.
 * Readers of the log get the times of the slot that has applied the command.
 *
 * <p>So reading a time changes the behaviour of a state machine. In a running cluster, begin with it only at a new
 * {@link #agreedRelease}.
 */
public final class CheckContext {

    private CheckContext() {}

    /** Returns the {@link Entry#agreedTimeMillis} that the commands will get. */
    public static long agreedTimeMillis() {
        return inputs().showTimes().agreedTimeMillis();
    }

    /** Returns the {@link Entry#commitTime} that the commands will get. */
    public static Instant commitTime() {
        return inputs().showTimes().commitTime();
    }

    /** Returns the {@link Entry#agreedRelease} that the commands will get, even if it rises before the commit. */
    public static int agreedRelease() {
        return inputs().agreedRelease();
    }

    /** Runs a check with the times and the release of this entry, to test a state machine without a node. */
    public static <T> T runAt(Entry entry, Supplier<T> check) {
        return RunningCheck.run(new CheckInputs(entry, true), check);
    }

    private static CheckInputs inputs() {
        return RunningCheck.inputs()
                .orElseThrow(() -> new IllegalStateException(
                        "no check runs on this thread; apply has its entry, and a test calls CheckContext.runAt"));
    }
}
