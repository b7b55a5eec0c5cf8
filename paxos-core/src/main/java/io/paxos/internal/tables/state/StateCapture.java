// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.state;

import io.paxos.internal.store.CapturableMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** An unchanging state of all tables. Thread-safe. */
public final class StateCapture {
    final CapturableMap.View view;
    private final long version;
    private final TableUsage usage;
    private final QuotaRules quota;

    StateCapture(CapturableMap.View view, long version, TableUsage usage) {
        this.view = view;
        this.version = version;
        this.usage = usage;
        this.quota = new QuotaRules(
                usage.bytes(), usage.requestBytes(), usage.budgets().quotaBytes());
    }

    public long version() {
        return version;
    }

    public TableUsage usage() {
        return usage;
    }

    /** Returns a copy of the value, or null. */
    public byte @Nullable [] get(byte[] key) {
        byte[] stored = view.get(key);
        return stored == null ? null : RowStore.valueOf(stored);
    }

    /**
     * Returns whether the quota refuses these writes in this state. While expired requests may still give way to them,
     * only the log can decide, and they count as committed.
     */
    public UpdateVerdict.Kind verdictOnSpace(List<UpdateRecord.Write> writes) {
        return quota.requestBytes() > 0 && !quota.isTight(0)
                ? UpdateVerdict.Kind.COMMITTED
                : quota.verdictOn(writes, key -> RowStore.sizeOfStored(key, view.get(key)));
    }

    /** Passes each row of the span to the visitor, in ascending order. Returns their number. */
    public long visit(KeySpan span, Consumer<StoredRow> visitor) {
        return visitStored(span, (key, stored) -> visitor.accept(new StoredRow(key, RowStore.valueOf(stored))));
    }

    /** Returns the number of rows in the span. */
    public long count(KeySpan span) {
        return visitStored(span, (key, stored) -> {});
    }

    private long visitStored(KeySpan span, BiConsumer<byte[], byte[]> visitor) {
        long[] count = {0};
        view.visitRange(span.from(), span.to(), (key, stored) -> {
            visitor.accept(key, stored);
            count[0]++;
            return true;
        });
        return count[0];
    }

    /** Returns the first row that a scan of the span meets, or null. */
    public @Nullable StoredRow first(KeySpan span, boolean isDescending) {
        Map.Entry<byte[], byte[]> entry = isDescending ? view.lower(span.to()) : view.ceiling(span.from());
        return entry != null && span.contains(entry.getKey())
                ? new StoredRow(entry.getKey(), RowStore.valueOf(entry.getValue()))
                : null;
    }
}
