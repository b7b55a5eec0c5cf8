// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.model.Membership;
import io.paxos.internal.node.driver.Driver;
import io.paxos.internal.node.driver.DriverStatus;
import io.paxos.internal.node.runtime.report.EventReporter;
import io.paxos.internal.node.runtime.report.StatusPublisher;
import io.paxos.internal.protocol.ReplicaStatus;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;

/** The leadership transfer of a node that closes. It spares the cluster an election timeout or a lease. */
record ClosingTransfer(NodeComponents components, CoreInbox inbox, StatusPublisher publisher, EventReporter reporter) {

    private static final Logger LOG = Loggers.of(ClosingTransfer.class);

    /** Transfers leadership if this node leads and can reach another voter. Waits at most one election timeout. */
    void run() {
        long deadline = newDeadline();
        releaseReaderLease(deadline);
        transfer(deadline);
    }

    /** Like {@link #run}, but keeps the lease of a local reader, because the node still serves reads. */
    void awaitSuccessor() {
        transfer(newDeadline());
    }

    private long newDeadline() {
        return System.nanoTime()
                + MILLISECONDS.toNanos(components.settings().options().timing().electionTimeoutMaxMillis());
    }

    private void transfer(long deadline) {
        if (!isSelfLeader(publisher.status()) || !canReachOtherVoter()) {
            return;
        }
        CompletableFuture<Boolean> transferStarted = new CompletableFuture<>();
        inbox.put(driver -> {
            reporter.onClosing();
            driver.transferLeadership(null);
            transferStarted.complete(driver.status().replica().role() == ReplicaStatus.Role.HANDING_OVER);
        });
        try {
            if (transferStarted.get(deadline - System.nanoTime(), NANOSECONDS)) {
                publisher.await(
                        status -> !status.replica().leader().isNone() && !isSelfLeader(status),
                        NANOSECONDS.toMillis(deadline - System.nanoTime()));
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException notBegun) {
            LOG.debug(
                    "{}: closes without transferring leadership",
                    publisher.status().self().node(),
                    notBegun);
        }
    }

    boolean canReachOtherVoter() {
        DriverStatus current = publisher.status();
        NodeId node = current.self().node();
        Membership membership = current.cluster().membership();
        return membership != null
                && membership.voters().stream()
                        .map(MemberId::node)
                        .anyMatch(voter ->
                                !voter.equals(node) && components.transport().isReachable(voter));
    }

    private void releaseReaderLease(long deadline) {
        if (reporter.hasReaderLease()) {
            inbox.put(Driver::onClosing);
            try {
                publisher.await(
                        status -> !reporter.hasReaderLease(), NANOSECONDS.toMillis(deadline - System.nanoTime()));
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private static boolean isSelfLeader(DriverStatus status) {
        return status.replica().leader().owner().equals(status.self());
    }
}
