// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.runtime;

import io.paxos.NodeStatus;
import io.paxos.PaxosNode;
import io.paxos.internal.tables.state.BatchSender;
import io.paxos.internal.tables.state.MemberBudgets;
import io.paxos.internal.tables.state.TableReplica;
import io.paxos.internal.tables.state.TableUsage;
import io.paxos.internal.tables.state.UpdateBatch;
import io.paxos.internal.tables.state.UpdateBatchCodec;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Keeps this node's budget in the log, and reports a quota that is nearly used. */
final class BudgetReporter {
    private static final int WARNING_PERCENT = 90;

    private final PaxosNode node;
    private final TableReplica replica;
    private final BatchSender sender;

    /** Only the timer uses it. */
    private CompletableFuture<?> announcement = CompletableFuture.completedFuture(null);

    BudgetReporter(PaxosNode node, TableReplica replica, BatchSender sender) {
        this.node = node;
        this.replica = replica;
        this.sender = sender;
    }

    /**
     * Announces the budget if the log lacks it. The leader also withdraws those of former members. If its view is
     * outdated, the member concerned announces its budget again. Requests expire only with commands, so the leader
     * also sends one while they contribute to a warning.
     *
     * @return whether the log is up to date
     */
    boolean announceIfDue() {
        TableUsage usage = replica.usage();
        MemberBudgets budgets = usage.budgets();
        NodeStatus status = node.status();
        List<Integer> departed = budgets.bytesByNode().keySet().stream()
                .filter(id -> node.isLeader() && !isMember(status, id))
                .toList();
        boolean isCurrent = budgets.knows(sender) && departed.isEmpty();
        boolean isDue = !isCurrent
                || (usage.requestBytes() > 0 && node.isLeader() && !problems().isEmpty());
        if (isDue && announcement.isDone() && status.isReady() && isMember(status, sender.node())) {
            announcement = node.execute(UpdateBatchCodec.encode(new UpdateBatch(sender, 0, departed, List.of())));
        }
        return isCurrent;
    }

    private static boolean isMember(NodeStatus status, int id) {
        return status.membership().members().stream()
                .anyMatch(member -> member.node().number() == id && !member.isWitness());
    }

    /** Any thread may call this. */
    List<String> problems() {
        TableUsage usage = replica.usage();
        long quotaBytes = usage.budgets().quotaBytes();
        if (usage.bytes() > sender.budgetBytes()) {
            return List.of("the tables use " + usage.bytes() + " bytes, but this node offers only "
                    + sender.budgetBytes() + "; raise its heap or bytesMax, or delete rows");
        }
        if (usage.bytes() >= quotaBytes / 100 * WARNING_PERCENT) {
            return List.of(describeUse(usage, false));
        }
        return usage.requestBytes() >= quotaBytes / 200 * WARNING_PERCENT
                ? List.of(describeUse(usage, true))
                : List.of();
    }

    static String describeUse(TableUsage usage, boolean ofRequests) {
        String quota = usage.budgets().describeQuota();
        return ofRequests
                ? "the stored requests use " + usage.requestBytes() + " bytes, and may use half of " + quota
                        + "; shorten requestRetention, or raise that node's heap or bytesMax"
                : "the tables use " + usage.bytes() + " bytes of " + quota
                        + "; delete rows, or raise that node's heap or bytesMax";
    }
}
