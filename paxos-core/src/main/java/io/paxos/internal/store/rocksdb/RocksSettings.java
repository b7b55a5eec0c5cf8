// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.store.rocksdb;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.CompressionType;
import org.rocksdb.IndexType;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.TablePropertiesCollectorFactory;

/** The options of one open RocksDB, with the native objects that they refer to. They bound its memory and its files. */
final class RocksSettings implements AutoCloseable {

    private static final int FILTER_BITS_PER_KEY = 10;

    /** A file is compacted early if this many of {@link #DELETION_WINDOW_ROWS} consecutive rows are tombstones. */
    private static final int DELETIONS_MAX = 90_000;

    private static final int DELETION_WINDOW_ROWS = 100_000;

    private final @Nullable LRUCache ownCache;
    private final BloomFilter filter = new BloomFilter(FILTER_BITS_PER_KEY);
    private final TablePropertiesCollectorFactory tombstones =
            TablePropertiesCollectorFactory.NewCompactOnDeletionCollectorFactory(
                    DELETION_WINDOW_ROWS, DELETIONS_MAX, 0.5);
    final Options options = new Options();

    RocksSettings(RocksMemory memory) {
        // Indexes and filters grow with the keys. They are partitioned, so that they can share the bounded cache.
        BlockBasedTableConfig table = new BlockBasedTableConfig()
                .setFilterPolicy(filter)
                .setCacheIndexAndFilterBlocks(true)
                .setIndexType(IndexType.kTwoLevelIndexSearch)
                .setPartitionFilters(true)
                .setPinL0FilterAndIndexBlocksInCache(true);
        ownCache = memory.applyTo(options, table);
        options.setTablePropertiesCollectorFactory(List.of(tombstones));
        options.setMemtableWholeKeyFiltering(true)
                .setMemtablePrefixBloomSizeRatio(0.02)
                .setCompressionType(CompressionType.LZ4_COMPRESSION)
                .setMaxBackgroundJobs(
                        Math.max(2, Math.min(8, Runtime.getRuntime().availableProcessors() / 2)))
                // Without this, a large file's writeback would delay the fsync of the node's log.
                .setBytesPerSync(1 << 20)
                .setSkipStatsUpdateOnDbOpen(true)
                .setMaxManifestFileSize(16 << 20)
                .setMaxLogFileSize(4 << 20)
                .setKeepLogFileNum(4)
                .setStatsDumpPeriodSec(0);
        options.setMaxBgErrorResumeCount(0); // a storage error must stop the node
    }

    @Override
    public void close() {
        options.close();
        tombstones.close();
        filter.close();
        if (ownCache != null) {
            ownCache.close();
        }
    }
}
