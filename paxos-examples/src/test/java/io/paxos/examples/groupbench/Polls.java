// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.groupbench;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Waits for systems that offer no future. */
final class Polls {
    private Polls() {}

    static void until(String goal, BooleanSupplier isReached) throws InterruptedException {
        long startNanos = System.nanoTime();
        while (!isReached.getAsBoolean()) {
            if (System.nanoTime() - startNanos > MeasuredSystem.TIMEOUT.toNanos()) {
                throw new IllegalStateException("waited too long for " + goal);
            }
            Thread.sleep(20);
        }
    }

    /** Returns the digest once it has not changed for a second. This replaces a linearizable read after the load. */
    static CompletableFuture<String> whenStable(Supplier<CommandDigest> digest) {
        CommandDigest before = digest.get();
        return CompletableFuture.supplyAsync(digest, CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS))
                .thenCompose(now ->
                        now.equals(before) ? CompletableFuture.completedFuture(now.toString()) : whenStable(digest));
    }
}
