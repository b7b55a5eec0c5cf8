// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.runtime;

import io.paxos.internal.tables.batch.UpdateCall;

/** An update whose end completes a future. */
public abstract class FutureCall extends UpdateCall {
    final boolean isAwaited;

    /** @param isAwaited whether only a blocked caller sees the future. Its completion then runs no application code */
    protected FutureCall(long timeoutMillis, boolean runsTwice, boolean isAwaited) {
        super(UpdateRunner.nowMillis() + timeoutMillis, runsTwice);
        this.isAwaited = isAwaited;
    }

    /** Completes the future with the {@link #end}. */
    protected abstract void complete();
}
