// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.failure;

import io.paxos.model.Position;
import java.util.function.Consumer;

/**
 * An operator's request to skip a failed command.
 *
 * @param checksum as the failure shows it
 * @param completion gets one outcome, and must return at once
 */
public record SkipRequest(
        Position position, String checksum, Scope scope, long timeoutMillis, Consumer<Outcome> completion) {

    /** What the operator asks for. */
    public enum Scope {
        /** Skip this command, if that cannot remove an acknowledged one. */
        ONE,
        /** Skip this command despite its risks. Give the same members up for the other commands in the log. */
        FORCED,
        /** Like {@code ONE}, also for the next commands that throw an exception of the same class. */
        SERIES
    }

    /** The end of a request. */
    public enum Result {
        SKIPPED,
        /** The request has no effect, and never will. */
        REFUSED,
        UNKNOWN
    }

    /** The result with its reason, which is empty if the command is skipped. */
    public record Outcome(Result result, String detail) {
        public static final Outcome STOPPED = new Outcome(Result.UNKNOWN, "the node has stopped");
    }

    boolean isForced() {
        return scope == Scope.FORCED;
    }

    void complete(Result result, String detail) {
        completion.accept(new Outcome(result, detail));
    }
}
