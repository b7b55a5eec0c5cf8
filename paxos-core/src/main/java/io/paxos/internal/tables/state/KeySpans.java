// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.state;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * A set of keys, as disjoint spans. Beyond {@link #SPANS_MAX}, it joins adjacent ones, and so contains further keys.
 * That is harmless, because these sets only make other updates wait.
 */
public final class KeySpans {
    static final int SPANS_MAX = 2_048;

    /** The end of each span, by its first key. */
    private final TreeMap<byte[], byte[]> ends = new TreeMap<>(KeySpan.ORDER);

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
        if (ends.size() > SPANS_MAX) {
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
