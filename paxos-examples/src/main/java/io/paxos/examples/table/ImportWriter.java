// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.table;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.CommandTooLargeException;
import io.paxos.PaxosException;
import io.paxos.internal.base.PlainText;
import io.paxos.internal.tables.batch.UpdateAttempt;
import io.paxos.internal.tables.state.KeySpan;
import io.paxos.internal.tables.state.UpdateRecord.Write;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;

/** Writes the checked rows of an import, with one update for each page. */
final class ImportWriter {
    private static final int FAILURES_MAX = 5;

    private final ReachedTables tables;
    private final KnownTable checked;
    private final PrintWriter err;

    /** The rows that the latest attempt has left out, because their conditions failed. */
    private final List<RowSpool.NumberedRow> skipped = new ArrayList<>();

    private long skippedRows;

    ImportWriter(ReachedTables tables, KnownTable checked, PrintWriter err) {
        this.tables = tables;
        this.checked = checked;
        this.err = err;
    }

    /**
     * Returns the summary for the operator.
     *
     * @param late the lines that must follow all others
     */
    String write(RowSpool spool, BitSet late) throws IOException {
        var progress = new RowProgress(err, "imported");
        try {
            for (boolean isLate : List.of(false, true)) {
                spool.forEachPage(ImportCheck.PAGE_ROWS, each -> late.get(each.line()) == isLate, page -> {
                    writePage(page, isLate);
                    progress.add(page.size());
                });
            }
        } catch (RuntimeException failed) {
            err.printf(
                    Locale.ROOT,
                    "at least %,d of %,d lines were imported; it is safe to repeat the import%n",
                    progress.rows(),
                    spool.count());
            throw failed;
        }
        String name = PlainText.oneLine(checked.name());
        return String.format(Locale.ROOT, "imported %,d rows into %s", progress.rows() - skippedRows, name)
                + (skippedRows == 0 ? "" : String.format(Locale.ROOT, ", and skipped %,d", skippedRows));
    }

    /** A page only sets rows, so it may commit twice after an unknown outcome. */
    private void writePage(List<RowSpool.NumberedRow> page, boolean isLate) {
        if (page.isEmpty()) {
            return;
        }
        String description = "import " + page.size() + " rows into " + checked.name() + ", from "
                + checked.keys().format(page.getFirst().row().key());
        for (int failures = 1; ; failures++) {
            try {
                tables.update(description, (update, _) -> writeRows(update, page, isLate));
                reportSkipped();
                return;
            } catch (KnownTable.DuplicateValues taken) {
                writePage(withoutLineOf(taken, page), isLate);
                return;
            } catch (CommandTooLargeException tooLarge) {
                if (page.size() == 1) {
                    throw tooLarge;
                }
                writePage(page.subList(0, page.size() / 2), isLate);
                writePage(page.subList(page.size() / 2, page.size()), isLate);
                return;
            } catch (PaxosException failed) {
                if (failures == FAILURES_MAX || !(failed.isTransient() || failed.mayHaveBeenApplied())) {
                    throw failed;
                }
            }
        }
    }

    /** A row that was changed again keeps its unique values. A line with a condition that needs them is skipped too. */
    private List<RowSpool.NumberedRow> withoutLineOf(
            KnownTable.DuplicateValues taken, List<RowSpool.NumberedRow> page) {
        RowSpool.NumberedRow refused = page.stream()
                .filter(each -> Arrays.equals(each.row().key(), taken.rowKey))
                .findFirst()
                .orElseThrow();
        String reason = "line " + refused.line() + ": " + PlainText.oneLine(String.valueOf(taken.getMessage()));
        checkArgument(!refused.condition().isEmpty(), reason);
        err.println("skipped " + reason);
        skippedRows++;
        return page.stream().filter(each -> each.line() != refused.line()).toList();
    }

    private void reportSkipped() {
        for (RowSpool.NumberedRow each : skipped) {
            String row = PlainText.oneLine(checked.describe(each.row().key()));
            err.println("skipped line " + each.line() + ": " + row + " was changed again");
        }
        skippedRows += skipped.size();
    }

    /** @param isLate whether the rows may exchange unique values, so that all must give up theirs first */
    private void writeRows(UpdateAttempt update, List<RowSpool.NumberedRow> page, boolean isLate) {
        KnownTable table = KnownTable.require(update, checked.name());
        checkArgument(
                Arrays.equals(table.prefix(), checked.prefix()) && table.keys().equals(checked.keys()),
                "the table " + checked.name() + " was replaced during the import");
        for (RowSpool.NumberedRow each : page) {
            byte[] value = each.row().value();
            update.expect(KeySpan.of(each.row().key()));
            if (value != null) {
                table.uniqueSpansOf(value).values().forEach(update::expect);
            }
        }
        skipped.clear();
        List<Write> rows = new ArrayList<>();
        for (RowSpool.NumberedRow each : page) {
            if (meetsCondition(update, each)) {
                rows.add(each.row());
            } else {
                skipped.add(each);
            }
        }
        if (isLate) {
            rows.forEach(row -> table.write(update, new Write(row.key(), null)));
        }
        rows.forEach(row -> table.write(update, row));
    }

    /** A row that already has its new value counts too, so that a repeated import reports the same. */
    private boolean meetsCondition(UpdateAttempt update, RowSpool.NumberedRow each) {
        if (each.condition().isEmpty()) {
            return true;
        }
        var lines = new RowLines(checked);
        String present = lines.contentOf(update.get(each.row().key()));
        return present.equals(each.condition())
                || present.equals(lines.contentOf(each.row().value()));
    }
}
