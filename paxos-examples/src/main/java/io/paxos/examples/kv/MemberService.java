// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import io.netty.channel.Channel;
import io.paxos.MembershipChange;
import io.paxos.MembershipOutcome;
import io.paxos.MembershipStatus;
import io.paxos.NodeStatus;
import io.paxos.PaxosNode;
import io.paxos.ReadLevel;
import io.paxos.examples.kv.resp.RespReply;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Answers the {@code MEMBER} commands of all connections. Thread-safe; no method blocks. */
final class MemberService {

    private static final Logger LOG = LoggerFactory.getLogger(MemberService.class);

    private static final Duration CONFIRMATION_TIMEOUT = Duration.ofSeconds(2);
    private static final long STATUS_POLL_MILLIS = 10;
    private static final int STATUS_POLLS_MAX = 200;
    private static final byte[] NOT_A_MEMBER =
            RespReply.error("TRYAGAIN this node belongs to no cluster yet; ask a current member");

    private static final byte[] REMOVED =
            RespReply.error("CLOSING this node was removed from the cluster; ask a current member");

    private final PaxosNode node;
    private final KvServer.Settings settings;
    private final AtomicReference<@Nullable MembershipChange> lastReportedChange = new AtomicReference<>();

    MemberService(PaxosNode node, KvServer.Settings settings) {
        this.node = node;
        this.settings = settings;
    }

    /** Lists the members. Without a quorum, it returns this node's view and marks it as unconfirmed. */
    CompletableFuture<byte[]> list() {
        return catchUp().thenApply(confirmed -> {
            NodeStatus status = node.status();
            return status.membership().version() == 0
                    ? NOT_A_MEMBER
                    : MemberListing.of(status, confirmed, settings.cluster()).encode();
        });
    }

    /** Requests a change for the client of this connection. */
    CompletableFuture<byte[]> change(MemberRequest request, Channel connection) {
        if (!settings.memberAccess().allows(connection.remoteAddress(), connection.localAddress())) {
            return CompletableFuture.completedFuture(settings.memberAccess().refusal());
        }
        return request.hasBaseVersion()
                ? submit(request, connection)
                : catchUp().thenCompose(confirmed -> submit(request, connection));
    }

    private CompletableFuture<byte[]> submit(MemberRequest request, Channel connection) {
        MembershipChange change = request.toChange(node.status().membership());
        if (change.baseVersion() == 0) {
            return CompletableFuture.completedFuture(NOT_A_MEMBER);
        }
        // A removed node can still report the outcome of an earlier change, such as its own removal.
        if (isRemoved() && change.baseVersion() >= node.status().membership().version()) {
            return CompletableFuture.completedFuture(REMOVED);
        }
        // Each attempt must first receive answers from the new voters. With a very short timeout, all would fail.
        Duration timeout = Collections.max(List.of(
                request.timeoutOr(settings.timeout()),
                settings.protocol().electionTimeoutMax().multipliedBy(2)));
        if (!change.equals(lastReportedChange.getAndSet(change))) {
            LOG.info("{}: {} requests a {}", settings.id(), connection.remoteAddress(), change);
        }
        return node.changeMembership(change, timeout).thenCompose(this::replyTo);
    }

    private CompletableFuture<byte[]> replyTo(MembershipOutcome outcome) {
        if (outcome instanceof MembershipOutcome.Done done) {
            return awaitStatus(status -> hasCompleted(status.membership(), done.version()), STATUS_POLLS_MAX)
                    .thenApply(isInStatus -> RespReply.status("version " + done.version() + " is complete"));
        }
        if (outcome instanceof MembershipOutcome.Refused refused) {
            return CompletableFuture.completedFuture(
                    RespReply.error("ERR " + refused.reason() + " " + refused.detail()));
        }
        MembershipOutcome.Unknown unknown = (MembershipOutcome.Unknown) outcome;
        return CompletableFuture.completedFuture(
                RespReply.error("UNKNOWN " + (isRemoved() ? "NODE_REMOVED" : unknown.reason()) + " " + unknown.detail()
                        + " (repeat with BASE " + unknown.change().baseVersion() + ")"));
    }

    private boolean isRemoved() {
        return node.status().role() == NodeStatus.Role.REMOVED;
    }

    private static boolean hasCompleted(MembershipStatus membership, long version) {
        return membership.version() > version || (membership.version() == version && membership.complete());
    }

    /**
     * Waits until this node's status includes every membership change that any node has acknowledged. The result is
     * false if that cannot be confirmed in time, for example without a quorum.
     */
    private CompletableFuture<Boolean> catchUp() {
        return node.read(ReadLevel.LINEARIZABLE, () -> true, CONFIRMATION_TIMEOUT)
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
                .thenCompose(unused -> awaitStatus(condition, pollsLeft - 1));
    }
}
