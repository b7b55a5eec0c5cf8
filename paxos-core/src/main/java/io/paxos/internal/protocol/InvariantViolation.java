// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol;

import io.paxos.internal.model.Proposal;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when a {@link Replica}'s step reaches an invalid state. The step has no effects, and the replica rejects all
 * later steps.
 */
public final class InvariantViolation extends IllegalStateException {

    private static final long serialVersionUID = 1L;

    public InvariantViolation(String message) {
        super(message);
    }

    public static void require(boolean holds, String invariant, Object detail) {
        if (!holds) {
            throw new InvariantViolation(invariant + ": " + detail);
        }
    }

    /** Avoids boxing the number, because these checks run after every step. */
    public static void require(boolean holds, String invariant, long detail) {
        if (!holds) {
            throw new InvariantViolation(invariant + ": " + detail);
        }
    }

    /** Formats the two details only on failure, because this check runs for every vote. */
    public static void require(boolean holds, String invariant, @Nullable Object first, Object second) {
        if (!holds) {
            throw new InvariantViolation(invariant + ": " + first + ", " + second);
        }
    }

    /** Checks that two proposals do not conflict. They can conflict only if a member has lost durable state. */
    public static void requireNoConflict(boolean holds, String invariant, @Nullable Proposal first, Proposal second) {
        if (!holds) {
            throw new InvariantViolation(invariant + ": " + first + ", " + second
                    + ". A member has lost promises or votes, so acknowledged commands may be lost. Probably its"
                    + " directory was restored from a copy, or its disk ignores fsync. See docs/one-log/operations.md");
        }
    }
}
