// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.link;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Maps the numbers of groups to values. Readers take no lock, and a change copies one small bucket. Thread-safe. */
public final class GroupTable<T> {
    /** A prime, so that numbers with a common stride spread too. */
    private static final int BUCKETS = 509;

    private record Link<T>(int group, T value, @Nullable Link<T> next) {}

    private static final class Bucket<T> {
        private volatile @Nullable Link<T> first;
    }

    private final List<Bucket<T>> buckets =
            Stream.generate(Bucket<T>::new).limit(BUCKETS).toList();

    private Bucket<T> bucketOf(int group) {
        return buckets.get(Math.floorMod(group, BUCKETS));
    }

    public @Nullable T get(int group) {
        for (Link<T> link = bucketOf(group).first; link != null; link = link.next) {
            if (link.group == group) {
                return link.value;
            }
        }
        return null;
    }

    /**
     * Sets the value of a group.
     *
     * @param value null removes the group
     */
    public synchronized void set(int group, @Nullable T value) {
        Bucket<T> bucket = bucketOf(group);
        Link<T> copy = value == null ? null : new Link<>(group, value, null);
        for (Link<T> link = bucket.first; link != null; link = link.next) {
            copy = link.group == group ? copy : new Link<>(link.group, link.value, copy);
        }
        bucket.first = copy;
    }

    public boolean anyMatch(Predicate<T> condition) {
        for (Bucket<T> bucket : buckets) {
            for (Link<T> link = bucket.first; link != null; link = link.next) {
                if (condition.test(link.value)) {
                    return true;
                }
            }
        }
        return false;
    }

    public SortedMap<Integer, T> toMap() {
        SortedMap<Integer, T> all = new TreeMap<>();
        for (Bucket<T> bucket : buckets) {
            for (Link<T> link = bucket.first; link != null; link = link.next) {
                all.put(link.group, link.value);
            }
        }
        return all;
    }
}
