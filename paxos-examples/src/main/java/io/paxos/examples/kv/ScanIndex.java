// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import io.paxos.examples.kv.resp.RespReply;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/**
 * Orders keys by their hash, for {@code SCAN}. A cursor is the hash at which the next page begins.
 *
 * <p>A cursor therefore needs no state in the server. It is valid on every node and after a restart. If a key exists
 * during a whole iteration, that iteration returns it exactly once.
 */
final class ScanIndex {

    /** A page ends early when its keys reach this size, in bytes. */
    private static final int PAGE_BYTES_MAX = 1 << 20;

    /** The width of a cursor. Some JavaScript clients keep the cursor in a double, which is exact up to 53 bits. */
    private static final int CURSOR_BITS = 53;

    private final TreeSet<RankedKey> keys = new TreeSet<>(RankedKey.ORDER);

    void add(byte[] key) {
        keys.add(new RankedKey(hash(key), key));
    }

    void remove(byte[] key) {
        keys.remove(new RankedKey(hash(key), key));
    }

    /** Inspects about {@code count} keys, and returns the reply: the next cursor and the keys that match. */
    byte[] page(long cursor, long count, byte[] pattern, MatchBudget budget) {
        List<byte[]> found = new ArrayList<>();
        long inspected = 0;
        long bytes = 0;
        long lastHash = cursor;
        for (RankedKey each : keys.tailSet(new RankedKey(cursor, new byte[0]))) {
            // Keys with the same hash stay on one page, because a cursor cannot point between them.
            if ((inspected >= count || bytes >= PAGE_BYTES_MAX) && each.rank() != lastHash) {
                return reply(each.rank(), found);
            }
            inspected++;
            lastHash = each.rank();
            boolean matches = KeyPattern.matches(pattern, each.key(), budget);
            if (budget.isExhausted()) {
                return MatchBudget.EXHAUSTED;
            }
            if (matches) {
                byte[] bulk = RespReply.bulk(each.key());
                found.add(bulk);
                bytes += bulk.length;
            }
        }
        return reply(0, found);
    }

    static byte[] reply(long cursor, List<byte[]> found) {
        return RespReply.array(List.of(RespReply.bulk(Long.toString(cursor)), RespReply.array(found)));
    }

    /** FNV-1a. Cursors and the results of logged transactions depend on it, so it must not change. */
    private static long hash(byte[] key) {
        long hash = 0xcbf29ce484222325L;
        for (byte b : key) {
            hash = (hash ^ Byte.toUnsignedInt(b)) * 0x100000001b3L;
        }
        return hash >>> (Long.SIZE - CURSOR_BITS);
    }
}
