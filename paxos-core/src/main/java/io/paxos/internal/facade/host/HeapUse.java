// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.host;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.util.List;

/** Measures the long-lived objects of this JVM. The figure includes garbage that no collection has found yet. */
public final class HeapUse {
    /** An eighth of the heap then holds the largest states of this many dormant replicas. */
    private static final long HEAP_BYTES_PER_STATE = 32 << 20;

    private static final List<MemoryPoolMXBean> POOLS = ManagementFactory.getMemoryPoolMXBeans().stream()
            .filter(pool -> pool.getType() == MemoryType.HEAP)
            .toList();

    private HeapUse() {}

    /** Returns how many dormant replicas may load their states at once. */
    public static int wokenStatesMax() {
        return (int)
                Math.max(2, Math.min(Integer.MAX_VALUE, Runtime.getRuntime().maxMemory() / HEAP_BYTES_PER_STATE));
    }

    static boolean isShort() {
        return usedPercent() > 50;
    }

    /** Unlike {@link #isShort}, this ignores garbage that merely waits in a small old generation. */
    static boolean isNearlyFull() {
        for (MemoryPoolMXBean pool : POOLS) {
            MemoryUsage collected = pool.isUsageThresholdSupported() ? pool.getCollectionUsage() : null;
            if (collected != null) {
                long usedBytes = POOLS.size() == 1
                        ? collected.getUsed()
                        : pool.getUsage().getUsed();
                boolean fillsPool =
                        collected.getMax() > 0 && Math.min(usedBytes, collected.getUsed()) > 0.85 * collected.getMax();
                if (fillsPool || usedBytes > 0.7 * Runtime.getRuntime().maxMemory()) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Returns whether little is left. It requests no collection, because that could stop all threads. */
    public static boolean isExhausted() {
        long heapBytes = Runtime.getRuntime().maxMemory();
        for (MemoryPoolMXBean pool : POOLS) {
            MemoryUsage collected = pool.isUsageThresholdSupported() ? pool.getCollectionUsage() : null;
            if (collected != null
                    && isExhausted(POOLS.size() == 1 ? collected : pool.getUsage(), collected, heapBytes)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Judges a pool for old objects. Its present use can be garbage, so its last collection must confirm that use. But
     * G1 may not collect old objects before the heap is full. So a pool that nearly fills the heap counts too.
     */
    static boolean isExhausted(MemoryUsage present, MemoryUsage collected, long heapBytes) {
        long bytesMax = present.getMax() > 0 ? present.getMax() : heapBytes;
        return (present.getUsed() > 0.8 * bytesMax && collected.getUsed() > 0.7 * bytesMax)
                || present.getUsed() > 0.85 * heapBytes;
    }

    /** Only the pools for old objects support a threshold. A single pool holds the young garbage too. */
    private static long usedPercent() {
        long percent = 0;
        for (MemoryPoolMXBean pool : POOLS) {
            if (pool.isUsageThresholdSupported()) {
                MemoryUsage usage = POOLS.size() == 1 ? pool.getCollectionUsage() : pool.getUsage();
                if (usage != null) {
                    long bytesMax = usage.getMax() > 0
                            ? usage.getMax()
                            : Runtime.getRuntime().maxMemory();
                    percent = Math.max(percent, 100 * usage.getUsed() / bytesMax);
                }
            }
        }
        return percent;
    }
}
