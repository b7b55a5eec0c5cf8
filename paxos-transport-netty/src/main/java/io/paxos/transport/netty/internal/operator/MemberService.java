// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.operator;

import io.paxos.MembershipChange;
import io.paxos.MembershipOutcome;
import io.paxos.MembershipStatus;
import io.paxos.NodeStatus;
import io.paxos.PaxosNode;
import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.facade.PublicOutcomes;
import io.paxos.internal.facade.RunningServers;
import io.paxos.internal.facade.node.DetailedStatus;
import io.paxos.model.NodeId;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Lists and changes the members for the clients of one node. Thread-safe; no method blocks. */
public final class MemberService {

    private static final Logger LOG = Loggers.of(MemberService.class);

    private static final Duration CONFIRMATION_TIMEOUT = Duration.ofSeconds(2);
    private static final long STATUS_POLL_MILLIS = 10;
    private static final int STATUS_POLLS_MAX = 200;

    private final PaxosNode node;
    private final Map<NodeId, String> configuredAddresses;
    private final AtomicReference<@Nullable MembershipChange> lastReportedChange = new AtomicReference<>();

    /** @param configuredAddresses the addresses to list if the node has not learned others */
    public MemberService(PaxosNode node, Map<NodeId, String> configuredAddresses) {
        this.node = node;
        this.configuredAddresses = configuredAddresses;
    }

    /**
     * Lists the members. Without a quorum, it returns this node's view and marks it as unconfirmed.
     *
     * @return empty if the node belongs to no cluster yet
     */
    public CompletableFuture<Optional<MemberListing>> list() {
        return catchUp().thenApply(confirmed -> {
            NodeStatus status = node.status();
            return status.membership().version() == 0
                    ? Optional.empty()
                    : Optional.of(MemberListing.of(DetailedStatus.of(status), confirmed, configuredAddresses));
        });
    }

    /**
     * Requests a change. The caller has checked the client's rights.
     *
     * @param client names the client in the log
     */
    public CompletableFuture<MemberReply> change(MemberRequest request, String client) {
        return request.hasBaseVersion()
                ? submit(request, client)
                : catchUp().thenCompose(confirmed -> submit(request, client));
    }

    private CompletableFuture<MemberReply> submit(MemberRequest request, String client) {
        MembershipChange change = request.toChange(node.status().membership());
        if (change.baseVersion() == 0) {
            return CompletableFuture.completedFuture(MemberReply.NOT_A_MEMBER);
        }
        // A removed node can still report the outcome of an earlier change, such as its own removal.
        if (node.status().role() == NodeStatus.Role.REMOVED
                && change.baseVersion() >= node.status().membership().version()) {
            return CompletableFuture.completedFuture(MemberReply.REMOVED);
        }
        // Each attempt must first receive answers from the new voters. With a very short timeout, all would fail.
        Duration timeout = Collections.max(List.of(
                request.timeoutOr(RunningServers.of(node).configuration().submitTimeout()),
                RunningServers.of(node).configuration().electionTimeoutMax().multipliedBy(2)));
        if (!change.equals(lastReportedChange.getAndSet(change))) {
            LOG.info("{}: {} requests a {}", node.node(), client, change);
        }
        return node.changeMembership(change, timeout).thenCompose(this::replyTo);
    }

    private CompletableFuture<MemberReply> replyTo(MembershipOutcome outcome) {
        if (outcome instanceof MembershipOutcome.Done done) {
            return awaitStatus(status -> hasCompleted(status.membership(), done.version()), STATUS_POLLS_MAX)
                    .thenApply(isInStatus ->
                            new MemberReply(MemberReply.Kind.DONE, "version " + done.version() + " is complete"));
        }
        if (outcome instanceof MembershipOutcome.Refused refused) {
            return CompletableFuture.completedFuture(
                    new MemberReply(MemberReply.Kind.REFUSED, "ERR " + refused.reason() + " " + refused.detail()));
        }
        MembershipOutcome.Unknown unknown = (MembershipOutcome.Unknown) outcome;
        // The role does not decide this. A node that has yet to apply its removal can still report the outcome.
        String reason = PublicOutcomes.isFromRemovedNode(unknown)
                ? "NODE_REMOVED"
                : unknown.reason().name();
        return CompletableFuture.completedFuture(new MemberReply(
                MemberReply.Kind.OPEN,
                "UNKNOWN " + reason + " " + unknown.detail() + " (repeat with BASE "
                        + unknown.change().baseVersion() + ")"));
    }

    private static boolean hasCompleted(MembershipStatus membership, long version) {
        return membership.version() > version || (membership.version() == version && membership.complete());
    }

    /**
     * Waits until this node's status includes every membership change that any node has acknowledged. The result is
     * false if that cannot be confirmed in time, for example without a quorum.
     */
    private CompletableFuture<Boolean> catchUp() {
        return node.catchUp(CONFIRMATION_TIMEOUT)
                .thenCompose(read -> awaitStatus(status -> status.applied() >= read.slot(), STATUS_POLLS_MAX))
                .exceptionally(failure -> false);
    }

    /**
     * Polls the node's status until the condition holds or no polls are left. The node publishes its status only
     * periodically, so the status may not show a completed request yet.
     */
    private CompletableFuture<Boolean> awaitStatus(Predicate<NodeStatus> condition, int pollsLeft) {
        boolean holds = condition.test(node.status());
        if (holds || pollsLeft == 0) {
            return CompletableFuture.completedFuture(holds);
        }
        return new CompletableFuture<Boolean>()
                .completeOnTimeout(true, STATUS_POLL_MILLIS, TimeUnit.MILLISECONDS)
                .thenCompose(_ -> awaitStatus(condition, pollsLeft - 1));
    }
}
