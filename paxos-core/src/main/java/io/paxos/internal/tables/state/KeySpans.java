// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.state;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A set of keys, as disjoint spans. Beyond {@link #SPANS_MAX}, it joins adjacent ones, and so contains further keys.
 * That is harmless for a set that only makes other updates wait. Any other set must be {@link #exact}.
 */
public final class KeySpans {
    static final int SPANS_MAX = 2_048;

    /** The end of each span, by its first key. */
    private final TreeMap<byte[], byte[]> ends = new TreeMap<>(KeySpan.ORDER);

    private int spansMax = SPANS_MAX;

    /** Returns an empty set that never contains further keys. The caller must bound it. */
    public static KeySpans exact() {
        var spans = new KeySpans();
        spans.spansMax = Integer.MAX_VALUE;
        return spans;
    }

    public void add(KeySpan span) {
        if (span.isEmpty()) {
            return;
        }
        byte[] from = span.from();
        byte[] to = span.to();
        for (var other = ends.floorEntry(to);
                other != null && KeySpan.ORDER.compare(other.getValue(), from) >= 0;
                other = ends.floorEntry(to)) {
            from = KeySpan.ORDER.compare(other.getKey(), from) < 0 ? other.getKey() : from;
            to = KeySpan.ORDER.compare(other.getValue(), to) > 0 ? other.getValue() : to;
            ends.remove(other.getKey());
        }
        ends.put(from, to);
        if (ends.size() > spansMax) {
            joinPairs();
        }
    }

    private void joinPairs() {
        List<KeySpan> spans = toList();
        for (int i = 1; i < spans.size(); i += 2) {
            ends.remove(spans.get(i).from());
            ends.put(spans.get(i - 1).from(), spans.get(i).to());
        }
    }

    public boolean isEmpty() {
        return ends.isEmpty();
    }

    public boolean contains(byte[] key) {
        var span = ends.floorEntry(key);
        return span != null && KeySpan.ORDER.compare(key, span.getValue()) < 0;
    }

    /** Returns the part of a span that a scan passes before it leaves this set, or null if it begins outside. */
    public @Nullable KeySpan leadingPartOf(KeySpan span, boolean isDescending) {
        var own = isDescending ? ends.lowerEntry(span.to()) : ends.floorEntry(span.from());
        if (own == null) {
            return null;
        }
        boolean beginsInside = isDescending
                ? KeySpan.ORDER.compare(span.to(), own.getValue()) <= 0
                : KeySpan.ORDER.compare(span.from(), own.getValue()) < 0;
        return beginsInside ? span.atLeast(own.getKey()).before(own.getValue()) : null;
    }

    boolean overlaps(KeySpans other) {
        for (var span : ends.entrySet()) {
            var last = other.ends.lowerEntry(span.getValue());
            if (last != null && KeySpan.ORDER.compare(last.getValue(), span.getKey()) > 0) {
                return true;
            }
        }
        return false;
    }

    List<KeySpan> toList() {
        List<KeySpan> spans = new ArrayList<>();
        ends.forEach((from, to) -> spans.add(new KeySpan(from, to)));
        return spans;
    }
}
