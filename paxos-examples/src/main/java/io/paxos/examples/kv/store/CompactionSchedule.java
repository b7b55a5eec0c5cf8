// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.store;

/** Decides when a store on disk is compacted: when most of its files is garbage. Not thread-safe. */
final class CompactionSchedule {
    /** Less garbage is not worth a compaction. */
    static final long BYTES_MIN = 1 << 20;

    /** The shortest pause between two compactions of a store. */
    static final long PAUSE_MILLIS_MIN = 20_000;

    /** Space for the node's metadata, which a compaction rewrites too. */
    private static final long METADATA_BYTES = 32 << 20;

    /**
     * The sizes of a store, in bytes.
     *
     * @param live the keys and values, before compression
     * @param freed the keys and values that were removed since the store was opened, before compression
     * @param files the files of RocksDB
     * @param usable the free space of the volume
     */
    record Sizes(long live, long freed, long files, long usable) {}

    private long freedAtLastCompaction;
    private long filesAfterLastCompaction;
    private long pauseEndMillis = Long.MIN_VALUE;

    /** The size of the files alone would miss compressed values, and the freed bytes alone an earlier process. */
    boolean isDue(Sizes sizes, long nowMillis) {
        boolean isMostlyFreed = sizes.freed - freedAtLastCompaction > Math.max(sizes.live, BYTES_MIN);
        boolean isOversized = sizes.files > 2 * Math.max(sizes.live, filesAfterLastCompaction);
        // A compaction that fills the volume would stop the node.
        boolean fits = sizes.usable >= Math.min(sizes.files, 2 * sizes.live + METADATA_BYTES);
        return nowMillis >= pauseEndMillis && sizes.files >= BYTES_MIN && (isMostlyFreed || isOversized) && fits;
    }

    void onCompacted(Sizes before, Sizes after, long nowMillis) {
        freedAtLastCompaction = before.freed;
        filesAfterLastCompaction = after.files;
        pauseEndMillis = nowMillis + PAUSE_MILLIS_MIN;
    }
}
