// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import io.paxos.NodeStartException;
import io.paxos.examples.kv.Main.OperatorException;
import io.paxos.internal.facade.StartFailures;

/** A failure of a node after which a restart would fail again or do harm. It has its own exit code. */
public final class LastingFailure extends OperatorException {
    private static final long serialVersionUID = 1;

    public static final int EXIT_CODE = StartFailures.EXIT_CODE;

    /** The paragraph for {@code --help}. */
    public static final String HELP =
            "Exit codes: 1 failed, a restart can help; 2 wrong arguments; 4 failed, do not restart.";

    public LastingFailure(String message) {
        super(message);
    }

    /** See {@link StartFailures#hasLastingCause}. */
    public static boolean isLasting(Exception failure) {
        if (failure instanceof NodeStartException start) {
            return start.needsOperator();
        }
        return failure instanceof LastingFailure || StartFailures.hasLastingCause(failure);
    }
}
