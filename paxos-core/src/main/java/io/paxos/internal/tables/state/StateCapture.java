// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.state;

import io.paxos.internal.store.CapturableMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** An unchanging state of all tables. Thread-safe. */
public final class StateCapture implements StateView {
    /** Receives rows until it returns false. */
    @FunctionalInterface
    public interface RowVisitor {
        /** Takes a row, and the version of the update that has written it. */
        boolean visit(StoredRow row, long version);
    }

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

    @Override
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

    @Override
    public long visit(KeySpan span, Consumer<StoredRow> visitor) {
        return visitStored(span, (key, stored) -> visitor.accept(new StoredRow(key, RowStore.valueOf(stored))));
    }

    @Override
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

    /** Passes rows in the order of a scan. Returns false if the visitor has ended it. */
    public boolean visitWhile(KeySpan span, boolean isDescending, RowVisitor visitor) {
        BiPredicate<byte[], byte[]> step = (key, stored) ->
                visitor.visit(new StoredRow(key, RowStore.valueOf(stored)), RowStore.versionOf(stored));
        if (!isDescending) {
            return span.isEmpty() || view.visitRange(span.from(), span.to(), step);
        }
        Map.Entry<byte[], byte[]> entry = view.lower(span.to());
        while (entry != null && span.contains(entry.getKey())) {
            if (!step.test(entry.getKey(), entry.getValue())) {
                return false;
            }
            entry = view.lower(entry.getKey());
        }
        return true;
    }

    @Override
    public @Nullable StoredRow first(KeySpan span, boolean isDescending) {
        Map.Entry<byte[], byte[]> entry = isDescending ? view.lower(span.to()) : view.ceiling(span.from());
        return entry != null && span.contains(entry.getKey())
                ? new StoredRow(entry.getKey(), RowStore.valueOf(entry.getValue()))
                : null;
    }
}
