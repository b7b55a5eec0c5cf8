// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime.request;

import io.paxos.internal.node.driver.member.ChangeOutcome;
import io.paxos.internal.node.driver.member.MembershipEdits;
import io.paxos.internal.node.runtime.CoreInbox;
import io.paxos.internal.node.runtime.StopSignal;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tracks the callers that wait for a membership change. The shutdown completes their futures, even if the
 * {@code CoreLoop} is stuck. Thread-safe.
 */
public final class OpenChanges {

    private final Set<CompletableFuture<Optional<ChangeOutcome>>> open = ConcurrentHashMap.newKeySet();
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
        CompletableFuture<Optional<ChangeOutcome>> future = new CompletableFuture<>();
        open.add(future);
        if (stop.isRequested()) {
            complete(future, Optional.empty());
            return future;
        }
        inbox.put(driver -> driver.changeMembership(request, timeoutMillis, outcome -> {
            if (!stop.isRequested()) {
                callbacks.runAfterStatus(() -> complete(future, Optional.of(outcome)));
            }
        }));
        return future;
    }

    /** Completes all open requests, because the node stops. */
    public void end() {
        open.forEach(future -> callbacks.run(() -> complete(future, Optional.empty())));
    }

    @SuppressWarnings("CollectionUndefinedEquality") // Futures are compared by identity.
    private void complete(CompletableFuture<Optional<ChangeOutcome>> future, Optional<ChangeOutcome> outcome) {
        open.remove(future);
        future.complete(outcome);
    }
}
