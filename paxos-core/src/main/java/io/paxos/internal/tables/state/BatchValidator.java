// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.state;

import io.paxos.internal.tables.state.UpdateRecord.RangeRead;
import io.paxos.internal.tables.state.UpdateRecord.Read;
import io.paxos.internal.tables.state.UpdateRecord.Write;
import java.util.ArrayList;
import java.util.List;

/**
 * Decides the updates of one batch, in order. An update commits only if its function would read the same now. It then
 * has the same effect as if it had run at this point of the log.
 *
 * <p>The caller must apply each committed update before it asks for the next verdict.
 */
final class BatchValidator {
    private final UpdateBatch batch;
    private final TableState state;
    private final RowStore rows;
    private final RowTurns turns;
    private final long quotaBytes;

    /** Rows with a higher version come from this batch. */
    private final long versionBefore;

    /** Whether a request has been stored after the capture, and has expired since. */
    private final boolean missedExpiry;

    private final List<UpdateVerdict> verdicts;

    BatchValidator(UpdateBatch batch, TableState state) {
        this.batch = batch;
        this.state = state;
        this.rows = state.rows;
        this.turns = state.turns;
        this.quotaBytes = state.budgets.quotaBytes();
        this.versionBefore = state.version;
        this.missedExpiry = state.expiredVersion > batch.version();
        this.verdicts = new ArrayList<>(batch.updates().size());
    }

    List<UpdateVerdict> verdicts() {
        return verdicts;
    }

    /** Returns whether the next update commits. */
    boolean decideNext(UpdateRecord update) {
        UpdateVerdict verdict = decide(update);
        verdicts.add(verdict);
        return verdict.isCommitted();
    }

    private UpdateVerdict decide(UpdateRecord update) {
        int outdated = CatalogGuard.findOutdated(update, batch.version(), state);
        if (outdated != CatalogGuard.NONE) {
            return UpdateVerdict.lostAt(outdated);
        }
        int item = 0;
        for (Read read : update.reads()) {
            if (!holds(read)) {
                return UpdateVerdict.lostAt(item);
            }
            item++;
        }
        for (RangeRead scan : update.scans()) {
            if (!holds(scan)) {
                return UpdateVerdict.lostAt(item);
            }
            item++;
        }
        for (int i = 0; !turns.isEmpty() && i < update.writes().size(); i++) {
            if (turns.excludes(batch.sender().node(), update.writes().get(i).key())) {
                return UpdateVerdict.lostAt(item + i);
            }
        }
        return checkQuota(update.writes());
    }

    private boolean holds(Read read) {
        if (read.source() >= 0) {
            return hasCommitted(read.source());
        }
        byte[] stored = rows.tree().get(read.key());
        if (read.source() == Read.PRESENT) {
            return stored != null && RowStore.versionOf(stored) <= batch.version();
        }
        // A's batch is delayed, B commits the same request, and its id expires. A must not run it a second time.
        return stored == null && !(missedExpiry && RowKeys.isRequest(read.key()));
    }

    /** Each row must be unchanged, or come from a source. The count then shows that none is missing. */
    private boolean holds(RangeRead scan) {
        if (!scan.sources().stream().allMatch(this::hasCommitted)) {
            return false;
        }
        int[] left = {scan.count()};
        boolean isUnchanged = rows.tree()
                .visitRange(scan.span().from(), scan.span().to(), (key, stored) -> {
                    long version = RowStore.versionOf(stored);
                    return --left[0] >= 0 && (version <= batch.version() || version > versionBefore);
                });
        return isUnchanged && left[0] == 0;
    }

    private boolean hasCommitted(int index) {
        return verdicts.get(index).isCommitted();
    }

    private UpdateVerdict checkQuota(List<Write> writes) {
        var quota = new QuotaRules(rows.bytes(), rows.requestBytes(), quotaBytes);
        UpdateVerdict.Kind kind = quota.verdictOn(writes, rows::sizeAt);
        return kind == UpdateVerdict.Kind.COMMITTED ? UpdateVerdict.COMMITTED : new UpdateVerdict(kind, 0);
    }
}
