// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.runtime;

import io.paxos.internal.tables.batch.UpdateCall;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;

/** An update whose end completes a future. */
public abstract class FutureCall extends UpdateCall {
    final boolean isAwaited;

    /** @param isAwaited whether only a blocked caller sees the future. Its completion then runs no application code */
    protected FutureCall(long timeoutMillis, boolean runsTwice, boolean isAwaited) {
        super(UpdateRunner.nowMillis() + timeoutMillis, runsTwice);
        this.isAwaited = isAwaited;
    }

    /** Waits for the end. An interrupt withdraws the call, and the thread keeps its interrupt status. */
    final void awaitEnd(CompletableFuture<?> ended, Consumer<String> withdrawal) {
        try {
            ended.get();
        } catch (InterruptedException interrupted) {
            withdrawal.accept("the caller was interrupted");
            ended.join();
            Thread.currentThread().interrupt();
        } catch (ExecutionException impossible) {
            throw new IllegalStateException("the future of a waiting caller never fails", impossible);
        }
    }

    /** Completes the future with the {@link #end}. */
    protected abstract void complete();
}
