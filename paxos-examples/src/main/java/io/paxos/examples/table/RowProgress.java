// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.table;

import java.io.PrintWriter;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/** Reports the progress of long work every two seconds. */
final class RowProgress {
    private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final PrintWriter err;
    private final String activity;
    private long reportedNanos = System.nanoTime();
    private long rows;

    /** @param activity such as {@code checked} */
    RowProgress(PrintWriter err, String activity) {
        this.err = err;
        this.activity = activity;
    }

    void add(int moreRows) {
        rows += moreRows;
        if (System.nanoTime() - reportedNanos >= PERIOD_NANOS) {
            reportedNanos = System.nanoTime();
            err.printf(Locale.ROOT, "%s %,d rows so far%n", activity, rows);
        }
    }

    long rows() {
        return rows;
    }
}
