// SPDX-License-Identifier: Apache-2.0
package io.paxos.tables;

import io.paxos.typed.Codec;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * A random function over two tables, which runs on real rows or on a plain model. Its result lists everything that it
 * has read. Each value that it writes depends on that, so one wrong read spreads.
 */
record TableScript(long seed, int keys, boolean writes, boolean isThrowing) {
    static final List<Table<Long, Long>> TABLES =
            List.of(Table.of("a", Long.class, Codec.LONG), Table.of("b", Long.class, Codec.LONG));

    /** The exception of a script. Its message is the result. */
    static final class Refusal extends RuntimeException {
        private static final long serialVersionUID = 1L;

        Refusal(String reads) {
            super(reads, null, false, false);
        }
    }

    record Range(int table, long from, long before, boolean isDescending, int limit) {}

    interface Store {
        Optional<Long> get(int table, long key);

        void put(int table, long key, long value);

        boolean delete(int table, long key);

        List<Map.Entry<Long, Long>> scan(Range range);
    }

    static TableScript draw(SplittableRandom random, int keys) {
        return new TableScript(random.nextLong(), keys, random.nextInt(6) > 0, random.nextInt(10) == 0);
    }

    /** @param betweenSteps lets the simulator act while the function runs */
    String run(Store store, Runnable betweenSteps) {
        var random = new SplittableRandom(seed);
        var reads = new StringBuilder();
        for (int steps = 1 + random.nextInt(5); steps > 0; steps--) {
            int table = random.nextInt(TABLES.size());
            long key = random.nextInt(keys);
            switch (random.nextInt(writes ? 6 : 3)) {
                case 0, 1 -> reads.append(store.get(table, key).orElse(null));
                case 2 -> {
                    long before = key + random.nextInt(keys + 1);
                    reads.append(store.scan(new Range(table, key, before, random.nextBoolean(), random.nextInt(6))));
                }
                case 3 -> reads.append(store.delete(table, key));
                default -> store.put(table, key, (seed ^ reads.toString().hashCode()) & 0xfffff);
            }
            reads.append(' ');
            betweenSteps.run();
        }
        if (isThrowing) {
            throw new Refusal(reads.toString());
        }
        return reads.toString();
    }

    static Store storeOf(Rows rows) {
        return new Store() {
            @Override
            public Optional<Long> get(int table, long key) {
                return rows.get(TABLES.get(table), key);
            }

            @Override
            public void put(int table, long key, long value) {
                rows.put(TABLES.get(table), key, value);
            }

            @Override
            public boolean delete(int table, long key) {
                return rows.delete(TABLES.get(table), key);
            }

            @Override
            public List<Map.Entry<Long, Long>> scan(Range range) {
                Scan<Long, Long> scan =
                        rows.scan(TABLES.get(range.table())).from(range.from()).before(range.before());
                return (range.isDescending() ? scan.descending() : scan)
                        .limit(range.limit()).stream().toList();
            }
        };
    }
}
