// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.catalog;

import io.paxos.internal.tables.batch.RowSource;
import io.paxos.internal.tables.batch.UpdateAttempt;
import io.paxos.internal.tables.state.KeySpan;
import io.paxos.internal.tables.state.RowKeys;
import io.paxos.internal.tables.state.StoredRow;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Visits all rows of a table, in one page for each update. The progress commits with the page's writes. So each row is
 * visited once, whichever nodes run the pages, and however they crash.
 */
public final class RowPages {
    /** A page ends after this size, because the other updates of its node wait for it. */
    private static final int BYTES_MAX = 128 << 10;

    private static final byte[] BEGUN = {0};
    private static final byte[] FINISHED = {1};

    private RowPages() {}

    public static PageEnd visit(
            UpdateAttempt update, byte[] prefix, byte[] progressKey, PageStart start, Consumer<StoredRow> visitor) {
        byte[] progress = Objects.requireNonNullElse(update.get(progressKey), new byte[0]);
        if (Arrays.equals(progress, FINISHED)) {
            return PageEnd.DONE;
        }
        if (start.expected() != null && !Arrays.equals(progress, start.expected())) {
            return new PageEnd(PageEnd.Kind.YIELDED, progress);
        }
        RowSource.Cursor rows = rowsAfter(update, prefix, progress);
        int bytes = 0;
        for (int count = 0; count < start.rowsMax() && bytes < BYTES_MAX; count++) {
            StoredRow row = rows.next();
            if (row == null) {
                update.put(progressKey, FINISHED.clone());
                return PageEnd.DONE;
            }
            visitor.accept(row);
            bytes += row.value().length;
            progress = RowKeys.concat(BEGUN, row.key());
        }
        update.put(progressKey, progress);
        return new PageEnd(PageEnd.Kind.ADVANCED, progress);
    }

    public static boolean isFinished(RowSource source, byte[] progressKey) {
        return Arrays.equals(source.get(progressKey), FINISHED);
    }

    /** Returns the rows that a job has not visited yet. The progress is null or empty before its first page. */
    public static RowSource.Cursor rowsAfter(RowSource source, byte[] prefix, byte @Nullable [] progress) {
        KeySpan rest = KeySpan.startingWith(prefix);
        if (progress != null && progress.length > 0) {
            rest = rest.after(Arrays.copyOfRange(progress, 1, progress.length));
        }
        return source.scan(rest, false);
    }
}
