// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime.request;

import io.paxos.internal.model.Ballot;
import io.paxos.internal.node.runtime.CoreInbox;
import io.paxos.internal.node.runtime.StopSignal;
import io.paxos.internal.protocol.Notice;
import io.paxos.model.NodeId;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the callers of {@code transferLeadership} and completes their futures.
 * <pre>
 *   REQUESTED ── a higher ballot is promised ──▶ TAKEN ── another leader appears ──▶ completed with that leader
 *       └─ declined, no target, not leading ──────┴───── election timeout ────────▶ failed with the reason
 * </pre>
 *
 * <p>{@code TAKEN} means that this node has resigned in favor of a candidate, which must still win its election.
 *
 * <p>Any thread may call {@link #request} and {@link #end}. The other methods require the {@code CoreLock}.
 */
public final class TransferRequests {

    private final long timeoutMillis;
    private final WaitingCallers<NodeId> callers;

    private boolean awaitingNewLeader;
    private long resignedAtMillis;

    /** @param timeoutMillis the maximum wait for the new leader after this node has resigned */
    public TransferRequests(CallbackExecutor callbacks, long timeoutMillis) {
        this.callers = new WaitingCallers<>(callbacks);
        this.timeoutMillis = timeoutMillis;
    }

    /** Requests a transfer. If the target is null, the leader selects its successor. */
    public CompletableFuture<NodeId> request(@Nullable NodeId target, CoreInbox inbox, StopSignal stop) {
        CompletableFuture<NodeId> future = callers.add();
        inbox.put(driver -> driver.transferLeadership(target));
        if (stop.isRequested()) {
            end();
        }
        return future;
    }

    public void onNotice(Notice notice, long nowMillis) {
        if (notice instanceof Notice.TransferFinished finished) {
            onTransferFinished(finished, nowMillis);
        } else if (notice instanceof Notice.LeaderChanged changed && awaitingNewLeader) {
            Ballot leader = changed.leader();
            if (!leader.isNone() && !changed.leadsHere()) {
                awaitingNewLeader = false;
                callers.complete(leader.owner().node());
            }
        }
    }

    private void onTransferFinished(Notice.TransferFinished finished, long nowMillis) {
        switch (finished.result()) {
            case TAKEN -> {
                awaitingNewLeader = true;
                resignedAtMillis = nowMillis;
            }
            case NOT_TAKEN -> failCallers(finished.target() + " did not take over in time; this node has resigned");
            case NO_SUCCESSOR ->
                failCallers(
                        finished.target().equals(NodeId.NONE)
                                ? "no other member is reachable and able to lead"
                                : finished.target()
                                        + " is unreachable, lags behind, reports an unhealthy disk, or is a witness");
            case NOT_LEADING -> {
                if (!awaitingNewLeader) { // Otherwise an earlier transfer is about to complete this request too.
                    failCallers("this node does not lead");
                }
            }
        }
    }

    /** Fails the requests if the new leader is overdue. */
    public void failIfOverdue(long nowMillis) {
        if (awaitingNewLeader && nowMillis - resignedAtMillis > timeoutMillis) {
            awaitingNewLeader = false;
            failCallers("this node resigned, but no new leader appeared within " + timeoutMillis + " ms");
        }
    }

    /** Fails the requests because the node stops. */
    public void end() {
        callers.abort(new IllegalStateException("no transfer: the node has ended"));
    }

    private void failCallers(String reason) {
        callers.fail(new IllegalStateException("no transfer: " + reason));
    }
}
