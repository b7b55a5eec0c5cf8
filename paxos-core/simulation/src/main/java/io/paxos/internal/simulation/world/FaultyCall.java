// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.world;

import org.jspecify.annotations.Nullable;

/** Thrown by {@link Upgrades#onEntry} for a command that the build cannot apply. */
public final class FaultyCall extends ArithmeticException {

    private static final long serialVersionUID = 1L;

    /** How the call ends. */
    public enum End {
        /** The state machine throws after it has changed its state. */
        THROWS,
        /** The state machine throws, and has undone the command. */
        UNDOES,
        /** The call never returns. The exception only unwinds the simulator's stack. */
        HANGS
    }

    private final End end;

    public FaultyCall(String message, End end) {
        super(message);
        this.end = end;
    }

    public static boolean endsWith(@Nullable Throwable thrown, End end) {
        return thrown instanceof FaultyCall call && call.end == end;
    }
}
