// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.queue;

import io.paxos.internal.tables.batch.UpdateAttempt;
import io.paxos.internal.tables.queue.ItemPlace.Section;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/** One update of a node's workers. Immutable, so it can run on any thread, and more than once. */
public sealed interface QueueStep {
    /** Runs as the function of an update. The result belongs to {@link QueueDispatcher#onEnd}. */
    Object run(UpdateAttempt update);

    /** Takes those of the chosen items that no other node has taken. */
    record ClaimStep(QueueRows queue, QueuePolicy policy, List<ItemChooser.SeenItem> chosen, long token)
            implements QueueStep {
        /** Bounds the heap of the values. */
        private static final long BYTES_MAX = 1 << 20;

        /** @param abandoned the items to set aside without a further attempt */
        record ClaimResult(List<LeasedItem> items, List<LeasedItem> abandoned) {}

        @Override
        public ClaimResult run(UpdateAttempt update) {
            var result = new ClaimResult(new ArrayList<>(), new ArrayList<>());
            queue.expect(update, chosen.stream().map(ItemChooser.SeenItem::place));
            long bytes = 0;
            for (int i = 0; i < chosen.size() && bytes < BYTES_MAX; i++) {
                ItemLease seen = chosen.get(i).lease();
                if (!queue.seemsUnchanged(update, chosen.get(i).place(), seen)) {
                    update.excuseLoss(); // A turn would delay the report of the node that has won the item.
                    continue;
                }
                boolean givesUp = policy.givesUpAfter(seen);
                var own = new ItemLease(seen.attempts() + (givesUp ? 0 : 1), token, 0, policy.leaseMillis());
                LeasedItem claimed = queue.claim(update, chosen.get(i).place(), seen, own);
                if (claimed != null) {
                    (givesUp ? result.abandoned : result.items).add(claimed);
                    bytes += claimed.item().value().length;
                }
            }
            return result;
        }
    }

    /** What a worker reports about an item. */
    enum ReportKind {
        RUNNING,
        SUCCEEDED,
        FAILED,
        NOT_BEGUN
    }

    /** The state of one claimed item. The failure is empty unless it has failed. */
    record ItemReport(LeasedItem claimed, ReportKind kind, String failure) {}

    /**
     * Stores reports.
     *
     * @param steadyMicros the time of its creation
     * @param dayClock is read in each run, because an old time could plan a run that has already happened
     * @param plans whether it adds the first run of a repeating queue
     * @param addsNoBytes whether it omits all that a full quota would refuse
     */
    record ReportStep(
            QueueRows queue,
            QueuePolicy policy,
            List<ItemReport> reports,
            long steadyMicros,
            LongSupplier dayClock,
            boolean plans,
            boolean addsNoBytes)
            implements QueueStep {
        /** Lists the reports whose items this step has set aside. */
        public record ReportResult(List<ItemReport> setAside) {}

        @Override
        public ReportResult run(UpdateAttempt update) {
            var result = new ReportResult(new ArrayList<>());
            queue.expect(
                    update, reports.stream().map(report -> report.claimed.item().place()));
            for (ItemReport report : reports) {
                LeasedItem claimed = report.claimed;
                switch (report.kind) {
                    case RUNNING -> queue.renew(update, claimed);
                    case NOT_BEGUN -> queue.release(update, claimed);
                    case SUCCEEDED -> repeatIf(queue.finish(update, claimed.item()), update, claimed);
                    case FAILED -> {
                        StoredItem moved = afterFailure(report);
                        boolean hasMoved = queue.fail(update, claimed, moved);
                        if (hasMoved && moved.place().section() == Section.FAILED) {
                            result.setAside.add(report);
                        }
                        repeatIf(hasMoved, update, claimed);
                    }
                }
            }
            if (plans) {
                queue.plan(update, dayClock.getAsLong());
            }
            return result;
        }

        private void repeatIf(boolean hasChanged, UpdateAttempt update, LeasedItem claimed) {
            if (hasChanged && !addsNoBytes) {
                queue.repeatAfter(update, claimed.item(), dayClock.getAsLong());
            }
        }

        private StoredItem afterFailure(ItemReport report) {
            int attempts = report.claimed.lease().attempts();
            StoredItem item = report.claimed.item();
            String failure = addsNoBytes ? "" : report.failure;
            return attempts >= policy.attemptsMax()
                    ? item.movedTo(Section.FAILED, dayClock.getAsLong(), failure)
                    : item.movedTo(Section.TIMED, dayClock.getAsLong() + policy.pauseMicrosAfter(attempts), failure);
        }
    }
}
