// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.machine;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;

/** Checks that a store returns its metadata, for all kinds of keys and values that a node commits. */
final class MetadataCheck {

    private static final int LARGE_BYTES = 4 << 20;
    private static final byte[] DELETED = {};

    private final CheckSubject<?> subject;
    private final SplittableRandom random;
    private final GuardedStore store;
    private final Map<Long, byte[]> expected = new TreeMap<>(Map.of(0L, DELETED));

    MetadataCheck(CheckSubject<?> subject) {
        this.subject = subject;
        this.random = new SplittableRandom(subject.seed());
        this.store = subject.newDiskInstance().store();
    }

    /** Uses only the open store. */
    void run() {
        store.openEmpty();
        require("in a new store", "return null for an unknown key");
        commit(Map.of(0L, bytes(300), 1L, new byte[1], 2L, bytes(9)));
        require("after a commit", "commit must store the metadata, also if no command was applied");
        commit(Map.of());
        commit(Map.of(0L, bytes(2)));
        require("after its replacement", "commit must replace the given values, and keep all others");
        commit(Map.of(-1L, bytes(8), -2L, bytes(8), Long.MIN_VALUE, bytes(8)));
        require("after a commit with negative keys", "keys are signed");
        commit(Map.of(1L << 32, bytes(8), Long.MAX_VALUE, bytes(8)));
        require("after a commit with large keys", "keys have 64 bits");
        commit(Map.of(2L, DELETED, -2L, DELETED, 3L, DELETED));
        require("after its deletion", "an empty array deletes its key");
        commit(Map.of(2L, bytes(LARGE_BYTES)));
        require("after a commit with a large value", "a value can have several MiB");
    }

    /** Follows {@link #run}. Checks that the same metadata has reached the files. */
    void reopen() {
        store.flush();
        store.close();
        Path files = store.directory();
        store.open(files, "a store that was flushed and closed");
        require("after flush, close and open", "store deletions, signed 64-bit keys and large values in the files");
        store.close();
    }

    private byte[] bytes(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }

    private void commit(Map<Long, byte[]> metadata) {
        metadata.forEach((key, value) -> expected.put(key, value.clone()));
        store.commit(new TreeMap<>(metadata));
    }

    private void require(String circumstances, String advice) {
        expected.forEach((key, value) -> {
            byte[] actual = store.metadata(key);
            if (!Arrays.equals(value.length == 0 ? null : value, actual)) {
                throw subject.failure(
                        "wrong metadata " + circumstances + ": key " + key + " has "
                                + (actual == null ? "null" : ByteSummary.of(actual)) + " instead of "
                                + (value.length == 0 ? "null" : ByteSummary.of(value)),
                        advice);
            }
        });
    }
}
