// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.batch;

import org.jspecify.annotations.Nullable;

/**
 * An empty update that counts as a retry, and so ends the turn of its node. No caller waits for it.
 *
 * <p>An update can commit, throw or time out before the turn that it has asked for. Its rows would then stay reserved
 * until that turn expires, which takes longer each time.
 */
final class TurnReturn extends UpdateCall {
    private static final long TIMEOUT_MILLIS = 1_000;

    TurnReturn(long nowMillis) {
        super(nowMillis + TIMEOUT_MILLIS, false);
        losses = UpdateBatcher.LOSSES_WITHOUT_TURN;
    }

    @Override
    protected @Nullable Object run(UpdateAttempt rows) {
        return null;
    }
}
