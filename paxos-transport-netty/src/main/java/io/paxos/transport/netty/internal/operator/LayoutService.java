// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.operator;

import io.paxos.MemberStatus;
import io.paxos.MembershipStatus;
import io.paxos.NodeStatus;
import io.paxos.PaxosException;
import io.paxos.PaxosHost;
import io.paxos.ReadLevel;
import io.paxos.internal.base.jvm.Futures;
import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.facade.RunningServers;
import io.paxos.internal.facade.node.DetailedStatus;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.internal.report.GroupRates;
import io.paxos.transport.netty.internal.report.LayoutReport;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;

/** Lists and changes the hosts and groups for the clients of one host. Thread-safe; no method blocks. */
public final class LayoutService {
    private static final Logger LOG = Loggers.of(LayoutService.class);
    private static final Duration PLACEMENT_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration WAIT_DEFAULT = Duration.ofSeconds(10);
    private static final long FIRST_POLL_MILLIS = 5;
    private static final long POLL_MILLIS_MAX = 200;
    private static final MemberReply NO_QUORUM = MemberReply.of(
            MemberReply.Kind.UNAVAILABLE, "TRYAGAIN group 0, which stores the placement, has no quorum for this host");

    private final PaxosHost<?> host;
    private final Map<NodeId, String> configuredAddresses;
    private final RestoreJobs restores;
    private final BackupJobs backups;
    private final SnapshotJobs snapshots;
    private final SplitRequests splits;
    private final GroupRates rates = new GroupRates();

    /** Whether a replica here has had a retention that does not move. A drained host has no replica left to ask. */
    private volatile boolean isRetentionLocal;

    /** @param configuredAddresses the addresses to list if the host has not learned others */
    public LayoutService(PaxosHost<?> host, Map<NodeId, String> configuredAddresses) {
        this.host = host;
        this.configuredAddresses = configuredAddresses;
        this.restores = new RestoreJobs(host);
        this.backups = new BackupJobs(host);
        this.snapshots = new SnapshotJobs(host);
        this.splits = new SplitRequests(host, PLACEMENT_TIMEOUT);
    }

    /** Measures the commands per second for {@link #listGroups}. Call it at least once a second. */
    public void measureLoad() {
        rates.poll(host);
    }

    public GroupRates rates() {
        return rates;
    }

    /** Lists the hosts, like {@link MemberService#list}. */
    public CompletableFuture<Optional<MemberListing>> listHosts() {
        return list(listings -> {
            MembershipStatus members =
                    RunningServers.of(host).placementNode().status().membership();
            return listings.hosts(node -> members.member(node)
                    .flatMap(MemberStatus::address)
                    .or(() -> Optional.ofNullable(configuredAddresses.get(node))));
        });
    }

    /** Lists the groups, like {@link MemberService#list}. */
    public CompletableFuture<Optional<MemberListing>> listGroups() {
        return list(listings -> GroupLoads.addTo(listings.groups(), host, rates));
    }

    /** Lists the old locks, open transactions and outboxes. */
    public CompletableFuture<Optional<MemberListing>> listTransactions() {
        return catchUp().thenCompose(confirmed -> TransactionRequests.list(host, confirmed));
    }

    private CompletableFuture<Optional<MemberListing>> list(Function<LayoutListings, MemberListing> rows) {
        return catchUp().thenApplyAsync(confirmed -> {
            LayoutReport report = LayoutReport.of(host);
            return report.hosts().isEmpty()
                    ? Optional.empty()
                    : Optional.of(rows.apply(new LayoutListings(report, confirmed)));
        });
    }

    /**
     * Stores a goal, and waits for it until the request's time limit. The caller has checked the client's rights.
     *
     * @param client names the client in the log
     */
    public CompletableFuture<MemberReply> change(LayoutRequest request, String client) {
        long deadlineNanos = System.nanoTime() + request.timeoutOr(WAIT_DEFAULT).toNanos();
        return begin(request, client).thenCompose(progress -> await(progress, deadlineNanos));
    }

    /** Returns the source of the replies to the request. */
    private CompletableFuture<Supplier<MemberReply>> begin(LayoutRequest request, String client) {
        if (host.layout().hosts().isEmpty()) {
            return CompletableFuture.completedFuture(() -> MemberReply.NOT_A_MEMBER);
        }
        if (request.goal() instanceof LayoutGoal.SnapshotGroup snapshot) {
            return CompletableFuture.completedFuture(snapshots.progressOf(snapshot, request.isCheck()));
        }
        if (!request.isCheck()) {
            LOG.info("{}: {} requests {}", host.node(), client, request.goal());
        }
        if (request.goal() instanceof LayoutGoal.ResolveLocks resolve) {
            return TransactionRequests.resolve(host, resolve, request.isCheck()).thenApply(reply -> () -> reply);
        }
        if (request.goal() instanceof LayoutGoal.BackUpGroups backup) {
            return CompletableFuture.completedFuture(backups.follow(backup, request.isCheck()));
        }
        if (request.goal() instanceof LayoutGoal.RestoreGroups restore) {
            return request.isCheck()
                    ? CompletableFuture.completedFuture(restores.find(restore))
                    : catchUp().thenApply(confirmed -> confirmed ? restores.start(restore) : this::unavailable);
        }
        if (request.goal() instanceof LayoutGoal.Splitting splitting) {
            return catchUp()
                    .thenCompose(confirmed -> confirmed && !isRemoved()
                            ? splits.begin(splitting, request.isCheck())
                                    .exceptionally(failure -> () -> replyTo(failure))
                            : CompletableFuture.completedFuture(this::unavailable));
        }
        LayoutGoal.Stored goal = (LayoutGoal.Stored) request.goal();
        if (request.isCheck() || isRemoved()) {
            return catchUp().thenApply(confirmed -> confirmed ? () -> progressOf(goal) : () -> unconfirmed(goal));
        }
        return goal.store(host, PLACEMENT_TIMEOUT)
                .handle((stored, failure) -> failure == null ? () -> progressOf(goal) : () -> replyTo(failure));
    }

    private MemberReply progressOf(LayoutGoal.Stored goal) {
        if (host.runningGroups().stream()
                .anyMatch(group -> DetailedStatus.of(group.node().status()).isRetentionLocal())) {
            isRetentionLocal = true;
        }
        MemberReply reply =
                isRemoved() ? unconfirmed(goal) : LayoutProgress.of(host).towards(goal);
        return isRetentionLocal && reply.kind() == MemberReply.Kind.DONE
                ? MemberReply.done(reply.text() + HoldNotices.RETENTION_WARNING)
                : reply;
    }

    /** A removed host learns nothing more. It can only report the end of its own removal. */
    private MemberReply unconfirmed(LayoutGoal.Stored goal) {
        boolean removesSelf =
                (goal instanceof LayoutGoal.DrainHost drain && drain.node().equals(host.node()))
                        || (goal instanceof LayoutGoal.ReplaceHost replace
                                && replace.node().equals(host.node()));
        if (!removesSelf || !isRemoved()) {
            return unavailable();
        }
        MemberReply last = LayoutProgress.of(host).towards(goal);
        return last.kind() == MemberReply.Kind.DONE ? last : unavailable();
    }

    private MemberReply unavailable() {
        return isRemoved() ? MemberReply.REMOVED : NO_QUORUM;
    }

    private boolean isRemoved() {
        return RunningServers.of(host).placementNode().status().role() == NodeStatus.Role.REMOVED;
    }

    private MemberReply replyTo(Throwable thrown) {
        Throwable failure = Futures.causeOf(thrown);
        if (failure instanceof IllegalArgumentException) {
            return MemberReply.invalid(String.valueOf(failure.getMessage()));
        }
        if (failure instanceof PaxosException refused && !refused.mayHaveBeenApplied()) {
            return unavailable();
        }
        return MemberReply.of(MemberReply.Kind.OPEN, "UNKNOWN the goal may not be stored: " + failure.getMessage());
    }

    private static CompletableFuture<MemberReply> await(Supplier<MemberReply> progress, long deadlineNanos) {
        CompletableFuture<MemberReply> result = new CompletableFuture<>();
        poll(progress, deadlineNanos, FIRST_POLL_MILLIS, result);
        return result;
    }

    private static void poll(
            Supplier<MemberReply> progress,
            long deadlineNanos,
            long pauseMillis,
            CompletableFuture<MemberReply> result) {
        Executor later = CompletableFuture.delayedExecutor(pauseMillis, TimeUnit.MILLISECONDS);
        var _ = CompletableFuture.supplyAsync(progress, later).whenComplete((reply, failure) -> {
            if (failure != null) {
                result.completeExceptionally(failure);
            } else if (reply.isInProgress() && System.nanoTime() - deadlineNanos < 0) {
                poll(progress, deadlineNanos, Math.min(2 * pauseMillis, POLL_MILLIS_MAX), result);
            } else {
                result.complete(reply);
            }
        });
    }

    /** Waits until the layout includes every goal that any host has stored. The result is false without a quorum. */
    private CompletableFuture<Boolean> catchUp() {
        return RunningServers.of(host)
                .placementNode()
                .read(ReadLevel.LINEARIZABLE, () -> true, PLACEMENT_TIMEOUT)
                .handle((read, failure) -> failure == null);
    }
}
