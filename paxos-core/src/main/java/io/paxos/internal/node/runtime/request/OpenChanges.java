// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime.request;

import io.paxos.internal.node.driver.Driver;
import io.paxos.internal.node.driver.member.ChangeOutcome;
import io.paxos.internal.node.driver.member.MembershipEdits;
import io.paxos.internal.node.runtime.CoreInbox;
import io.paxos.internal.node.runtime.StopSignal;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Tracks the callers that wait for a membership change or a skip. The shutdown completes their futures, even if the
 * {@code CoreLoop} is stuck. Thread-safe.
 */
public final class OpenChanges {

    private final Set<Runnable> endings = ConcurrentHashMap.newKeySet();
    private final CoreInbox inbox;
    private final CallbackExecutor callbacks;
    private final StopSignal stop;

    public OpenChanges(CoreInbox inbox, CallbackExecutor callbacks, StopSignal stop) {
        this.inbox = inbox;
        this.callbacks = callbacks;
        this.stop = stop;
    }

    /**
     * Requests a change. The future completes once the node's published status shows the outcome. If the node stops
     * first, the result is an empty {@code Optional}.
     */
    public CompletableFuture<Optional<ChangeOutcome>> request(MembershipEdits request, long timeoutMillis) {
        return request((driver, completion) -> driver.changeMembership(request, timeoutMillis, completion));
    }

    /** Like {@link #request(MembershipEdits, long)}, for any request that passes one outcome to its completion. */
    public <T> CompletableFuture<Optional<T>> request(BiConsumer<Driver, Consumer<T>> request) {
        CompletableFuture<Optional<T>> future = new CompletableFuture<>();
        Runnable ending = () -> future.complete(Optional.empty());
        endings.add(ending);
        if (stop.isRequested()) {
            endings.remove(ending);
            ending.run();
            return future;
        }
        inbox.put(driver -> request.accept(driver, outcome -> {
            if (!stop.isRequested()) {
                callbacks.runAfterStatus(() -> {
                    endings.remove(ending);
                    future.complete(Optional.of(outcome));
                });
            }
        }));
        return future;
    }

    /** Completes all open requests, because the node stops. */
    public void end() {
        endings.forEach(callbacks::run);
    }
}
