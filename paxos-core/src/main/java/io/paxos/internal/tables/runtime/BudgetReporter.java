// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.runtime;

import io.paxos.NodeStatus;
import io.paxos.PaxosNode;
import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.facade.RunningServers;
import io.paxos.internal.tables.batch.CallEnd;
import io.paxos.internal.tables.state.BatchSender;
import io.paxos.internal.tables.state.MemberBudgets;
import io.paxos.internal.tables.state.TableReplica;
import io.paxos.internal.tables.state.TableUsage;
import io.paxos.internal.tables.state.UpdateBatch;
import io.paxos.internal.tables.state.UpdateBatchCodec;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Keeps this node's budget in the log as the {@link BudgetRules} demand, and reports a quota that is nearly used. */
final class BudgetReporter {
    private static final Logger LOG = Loggers.of(BudgetReporter.class);
    static final int WARNING_PERCENT = 90;

    /** A member counts as down after this silence, or after two maximum election timeouts if that is longer. */
    private static final long SILENT_MILLIS_MIN = 5_000;

    private final PaxosNode node;
    private final TableReplica replica;
    private final BatchSender limiting;
    private final BatchSender unlimited;
    private final long silentMillisMax;
    private final QuotaLog quotaLog;

    /** The sender that the log holds, if the last check has found it right. It saves each batch a check. */
    private volatile @Nullable BatchSender settled;

    // Only the timer uses these fields.
    private CompletableFuture<?> announcement = CompletableFuture.completedFuture(null);
    private long followedMillis = UpdateRunner.nowMillis();

    BudgetReporter(PaxosNode node, TableReplica replica, BatchSender sender) {
        this.node = node;
        this.replica = replica;
        this.quotaLog = new QuotaLog(node.node());
        this.limiting = sender;
        this.unlimited = new BatchSender(sender.node(), MemberBudgets.UNLIMITED, sender.retentionMillis());
        long timeoutMillis = RunningServers.of(node).configuration().electionTimeoutMaxMillis();
        this.silentMillisMax = Math.max(SILENT_MILLIS_MIN, 2 * timeoutMillis);
    }

    /** Returns the sender for the next batch. Any thread may call this. */
    BatchSender sender() {
        BatchSender known = settled;
        return known != null ? known : senderBy(new BudgetRules(node.status().membership(), replica.usage()));
    }

    private BatchSender senderBy(BudgetRules rules) {
        return rules.limitsOthers(limiting.node(), limiting.budgetBytes()) ? limiting : unlimited;
    }

    /**
     * Announces the budget if the log lacks it. The leader also withdraws those of former and silent members. If its
     * view is outdated, the member concerned announces its budget again. Requests expire only with commands, so the
     * leader also sends one while they contribute to a warning.
     *
     * @return whether the log is up to date
     */
    boolean announceIfDue(long nowMillis) {
        TableUsage usage = replica.usage();
        NodeStatus status = node.status();
        boolean leads = node.isLeader();
        if (!leads) {
            followedMillis = nowMillis;
        }
        var rules = new BudgetRules(status.membership(), usage);
        BatchSender sender = senderBy(rules);
        List<Integer> departed = leads ? rules.departed(nowMillis - followedMillis, silentMillisMax) : List.of();
        boolean isKnown = usage.budgets().knows(sender);
        settled = isKnown && status.isReady() ? sender : null;
        boolean isCurrent = isKnown && departed.isEmpty();
        boolean isDue =
                !isCurrent || (usage.requestBytes() > 0 && leads && !problems().isEmpty());
        if (isDue && announcement.isDone() && status.isReady() && isMember(status, sender.node())) {
            announcement = node.execute(UpdateBatchCodec.encode(new UpdateBatch(sender, 0, departed, List.of())));
        }
        return isCurrent;
    }

    /** Logs the begin and the end of a shortage. */
    void logUse(long nowMillis) {
        quotaLog.onCheck(problems(), replica.usage().bytes(), nowMillis);
    }

    /** Counts and logs a refused update. Any thread may call this. */
    void onRefusal(CallEnd.Full full) {
        quotaLog.onRefusal(() -> describeUse(replica.usage(), full.concernsRequests()), UpdateRunner.nowMillis());
    }

    long refusals() {
        return quotaLog.refusals();
    }

    /** Returns why this node must stop, or null. No quota protects a node that does not limit the others. */
    @Nullable
    String reasonToStop() {
        long bytes = replica.usage().bytes();
        return unlimited.equals(settled) && bytes > replica.heapBytes() / 2
                ? "the tables use " + bytes + " bytes, more than half of this node's heap of " + replica.heapBytes()
                        + "; raise -Xmx. The other members continue"
                : null;
    }

    /** A lack of memory can strike any thread, and its error names no cause. */
    void explainFailure() {
        long bytes = replica.usage().bytes();
        if (bytes > limiting.budgetBytes()) {
            LOG.error(
                    "{}: the tables have outgrown this node: {} bytes, in a heap of {}; raise -Xmx",
                    node.node(),
                    bytes,
                    replica.heapBytes());
        }
    }

    private static boolean isMember(NodeStatus status, int id) {
        return status.membership().members().stream()
                .anyMatch(member -> member.node().number() == id && !member.isWitness());
    }

    /** Any thread may call this. */
    List<String> problems() {
        TableUsage usage = replica.usage();
        long quotaBytes = usage.budgets().quotaBytes();
        if (usage.bytes() > limiting.budgetBytes()) {
            return List.of("the tables use " + usage.bytes() + " bytes, but this node offers only "
                    + limiting.budgetBytes() + "; raise its heap or bytesMax, or delete rows");
        }
        if (isNearlyFull(usage)) {
            return List.of(describeUse(usage, false));
        }
        return usage.requestBytes() >= quotaBytes / 200 * WARNING_PERCENT
                ? List.of(describeUse(usage, true))
                : List.of();
    }

    static boolean isNearlyFull(TableUsage usage) {
        return usage.bytes() >= usage.budgets().quotaBytes() / 100 * WARNING_PERCENT;
    }

    static String describeUse(TableUsage usage, boolean ofRequests) {
        String quota = usage.budgets().describeQuota();
        return ofRequests
                ? "the stored requests use " + usage.requestBytes() + " bytes, and may use half of " + quota
                        + "; raise that node's heap or bytesMax, or shorten requestRetention for later requests"
                : "the tables use " + usage.bytes() + " bytes of " + quota
                        + "; delete rows, or raise that node's heap or bytesMax";
    }
}
