// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.callback;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Runs one call of the application's code on a new thread, while the caller continues. */
public final class BackgroundCall {
    private final CountDownLatch ended = new CountDownLatch(1);
    private volatile @Nullable RuntimeException failure;

    private BackgroundCall() {}

    /** Starts the call on a daemon thread. */
    public static BackgroundCall start(String threadName, Runnable call) {
        BackgroundCall started = new BackgroundCall();
        Thread thread = new Thread(() -> started.run(call), threadName);
        thread.setDaemon(true);
        thread.start();
        return started;
    }

    private void run(Runnable call) {
        try {
            call.run();
        } catch (RuntimeException thrown) {
            failure = thrown;
        } finally {
            ended.countDown();
        }
    }

    /** Waits at most this long, and returns whether the call has ended. An interrupt stays pending. */
    public boolean awaitEnd(long millis) {
        boolean isInterrupted = Thread.interrupted();
        try {
            return ended.await(millis, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            isInterrupted = true;
            return false;
        } finally {
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Throws the exception with which the call has ended, if any. */
    public void rethrowFailure() {
        RuntimeException thrown = failure;
        if (thrown != null) {
            throw thrown;
        }
    }
}
