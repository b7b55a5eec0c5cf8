// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import io.paxos.NodeStartException;
import io.paxos.examples.kv.Main.OperatorException;
import io.paxos.journal.JournalException;

/** A failure of {@code server} after which a restart would fail again or do harm. It has its own exit code. */
final class LastingFailure extends OperatorException {
    private static final long serialVersionUID = 1;

    static final int EXIT_CODE = 4;

    /** The paragraph for {@code --help}. */
    static final String HELP = "Exit codes: 1 failed, a restart can help; 2 wrong arguments; 4 failed, do not restart.";

    LastingFailure(String message) {
        super(message);
    }

    /** Also recognizes a start that the library has refused because of the directory's content. */
    static boolean isLasting(Exception failure) {
        if (!(failure instanceof NodeStartException)) {
            return failure instanceof LastingFailure;
        }
        Throwable cause = failure.getCause();
        if (!(cause instanceof JournalException refused)) {
            return cause == null; // without a cause, no operation has failed that could succeed later
        }
        return switch (refused.kind()) {
            case NOT_FORMATTED, ALREADY_FORMATTED, FOREIGN, DAMAGED, PROMISE_LOST, UNSUPPORTED -> true;
            case LOCKED, FAILED, CLOSED -> false;
        };
    }
}
