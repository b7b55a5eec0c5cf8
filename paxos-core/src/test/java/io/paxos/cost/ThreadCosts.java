// SPDX-License-Identifier: Apache-2.0
package io.paxos.cost;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The allocated bytes and the number of waits of each thread in this JVM. Each wait in a queue or lock costs one
 * wake-up. Waits in system calls, such as disk and socket I/O, are not counted.
 */
public final class ThreadCosts {

    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    private record Cost(String thread, long allocatedBytes, long waits) {}

    private final Map<Long, Cost> costs = new TreeMap<>();

    private ThreadCosts() {}

    /** Returns the bytes that the calling thread has allocated. The call itself allocates nothing. */
    public static long allocatedHere() {
        return THREADS.getCurrentThreadAllocatedBytes();
    }

    /** Returns the current totals of all live threads. */
    public static ThreadCosts now() {
        ThreadCosts now = new ThreadCosts();
        long[] ids = THREADS.getAllThreadIds();
        long[] bytes = THREADS.getThreadAllocatedBytes(ids);
        ThreadInfo[] infos = THREADS.getThreadInfo(ids);
        for (int i = 0; i < ids.length; i++) {
            if (infos[i] != null && bytes[i] >= 0) {
                now.costs.put(ids[i], new Cost(infos[i].getThreadName(), bytes[i], infos[i].getWaitedCount()));
            }
        }
        return now;
    }

    /** Returns the increase since an earlier measurement. Newer threads count from zero. */
    public ThreadCosts since(ThreadCosts before) {
        ThreadCosts added = new ThreadCosts();
        costs.forEach((id, cost) -> {
            Cost then = before.costs.getOrDefault(id, new Cost(cost.thread, 0, 0));
            added.costs.put(
                    id, new Cost(cost.thread, cost.allocatedBytes - then.allocatedBytes, cost.waits - then.waits));
        });
        return added;
    }

    /** Returns the total allocation of the threads whose names match. */
    public long allocatedBytes(Predicate<String> name) {
        return costs.values().stream()
                .filter(cost -> name.test(cost.thread))
                .mapToLong(Cost::allocatedBytes)
                .sum();
    }

    /** Returns the total number of waits of the threads whose names match. */
    public long waits(Predicate<String> name) {
        return costs.values().stream()
                .filter(cost -> name.test(cost.thread))
                .mapToLong(Cost::waits)
                .sum();
    }

    /** Returns the sorted thread names. */
    public Iterable<String> threads() {
        return costs.values().stream().map(Cost::thread).distinct().sorted().toList();
    }
}
