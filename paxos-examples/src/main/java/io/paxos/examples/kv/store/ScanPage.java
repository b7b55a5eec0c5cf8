// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.store;

import io.paxos.examples.kv.resp.RespReply;
import java.util.ArrayList;
import java.util.List;

/**
 * Builds one reply to {@code SCAN}. Keys are ordered by their hash, and a cursor is the hash at which a page begins.
 *
 * <p>A cursor therefore needs no state in the server. It is valid on every node and after a restart. If a key exists
 * during a whole iteration, that iteration returns it exactly once.
 */
public final class ScanPage {

    /** A page ends early when its keys reach this size, in bytes. */
    private static final int PAGE_BYTES_MAX = 1 << 20;

    /** The width of a cursor. Some JavaScript clients keep the cursor in a double, which is exact up to 53 bits. */
    public static final int CURSOR_BITS = 53;

    /**
     * Maps the hashes of one keyspace to cursors.
     *
     * @param first the cursor of the lowest hash
     * @param droppedBits the number of low bits of a hash that a cursor omits
     * @param fixedBits the number of low bits that every cursor shares with {@code first}
     * @param afterLast the cursor in the reply to the last page
     */
    public record Cursors(long first, int droppedBits, int fixedBits, long afterLast) {

        /** The cursors of a server with one log. */
        static final Cursors WHOLE = new Cursors(0, 0, 0, 0);

        public long of(long hash) {
            return first + ((hash >>> droppedBits) << fixedBits);
        }

        public long firstHashOf(long cursor) {
            return ((cursor - first) >>> fixedBits) << droppedBits;
        }
    }

    private final Cursors cursors;
    private final long count;
    private final byte[] pattern;
    private final MatchBudget budget;
    private final List<byte[]> found = new ArrayList<>();
    private long inspected;
    private long bytes;
    private long lastCursor;
    private long nextCursor;

    private ScanPage(Cursors cursors, long cursor, long count, byte[] pattern, MatchBudget budget) {
        this.cursors = cursors;
        this.lastCursor = cursor;
        this.nextCursor = cursors.afterLast;
        this.count = count;
        this.pattern = pattern;
        this.budget = budget;
    }

    /** Inspects about {@code count} keys, and returns the reply: the next cursor and the keys that match. */
    static byte[] read(
            Keyspace keyspace, Cursors cursors, long cursor, long count, byte[] pattern, MatchBudget budget) {
        ScanPage page = new ScanPage(cursors, cursor, count, pattern, budget);
        keyspace.visitByHashWhile(cursors.firstHashOf(cursor), page::inspect);
        return page.inspected > 0 && budget.isExhausted() ? MatchBudget.EXHAUSTED : reply(page.nextCursor, page.found);
    }

    /** Returns false if the page has ended. */
    private boolean inspect(RankedKey each) {
        long cursor = cursors.of(each.rank());
        // Keys with the same cursor stay on one page, because no cursor can point between them.
        if ((inspected >= count || bytes >= PAGE_BYTES_MAX) && cursor != lastCursor) {
            nextCursor = cursor;
            return false;
        }
        inspected++;
        lastCursor = cursor;
        if (KeyPattern.matches(pattern, each.key(), budget)) {
            byte[] bulk = RespReply.bulk(each.key());
            found.add(bulk);
            bytes += bulk.length;
        }
        return !budget.isExhausted();
    }

    public static byte[] reply(long cursor, List<byte[]> found) {
        return RespReply.array(List.of(RespReply.bulk(Long.toString(cursor)), RespReply.array(found)));
    }

    /** FNV-1a. Cursors, stores on disk and the results of logged transactions depend on it, so it must not change. */
    static long hash(byte[] key) {
        long hash = 0xcbf29ce484222325L;
        for (byte b : key) {
            hash = (hash ^ Byte.toUnsignedInt(b)) * 0x100000001b3L;
        }
        return hash >>> (Long.SIZE - CURSOR_BITS);
    }
}
