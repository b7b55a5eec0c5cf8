// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.LogPage;
import io.paxos.LogTrimmedException;
import io.paxos.OtherLogException;
import io.paxos.internal.base.jvm.Futures;
import io.paxos.model.Entry;
import io.paxos.model.NodeId;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A log is a text with one character for each slot: a command, a dot for no entry, or a dash if it is trimmed. */
class LogMarkTest {

    @Test
    void theEncodingIsFixed() {
        assertEquals(new Position(4, 0), markOf("ab.").next());
        assertEquals("3:1079580380", markOf("ab.").encode().toString());
        assertEquals(new Position(3, 1 << 30 | 2 << 22), new LogMark(new Position(4, 0), 1, 0).encode());
        assertEquals(new Position(2, 0), markOf(".").encode());
    }

    @Test
    void plainPositionsStayAsTheyAreAndCheckNothing() {
        for (Position plain : List.of(Position.FIRST, new Position(42, 0), new Position(42, 7))) {
            assertEquals(plain, LogMark.decode(plain).encode());
            assertTrue(passes(LogMark.decode(plain), ""));
        }
    }

    @Test
    void likelyHandMadeIndexesCheckNothing() {
        int max = Integer.MAX_VALUE;
        for (int index : List.of(max, max - 1, max / 2, 1 << 30, 1_000_000_000, 1_916_796_928, 2_000_000_000)) {
            Position plain = new Position(1_000, index);
            assertEquals(new LogMark(plain, 1_001, 0), LogMark.decode(plain));
        }
    }

    @Test
    void theFurthestEntryKeepsItsChecksum() {
        LogMark mark = markOf("a" + ".".repeat(200));
        assertTrue(passes(mark, "a" + ".".repeat(200)));
        assertFalse(passes(mark, "x" + ".".repeat(200)));
    }

    @Test
    void theLastEntryAndTheEmptySlotsAfterItMustBeEqual() {
        LogMark mark = LogMark.decode(markOf("ab..").encode());
        for (String same : List.of("ab..", "ab..c", "ab....", "-b..c", "--..c", "----c")) {
            assertTrue(passes(mark, same), same);
        }
        for (String rewound : List.of("", "a", "ab.", "ax..", "a...", "ab.b", "abx.c", "a.b.c", "--.xc")) {
            assertFalse(passes(mark, rewound), rewound);
        }
    }

    @Test
    void afterManyEmptySlotsTheLatestOnesMustStillBeEmpty() {
        String log = "a" + ".".repeat(300);
        LogMark mark = LogMark.decode(markOf(log).encode());
        assertEquals(new LogMark(new Position(302, 0), 101, 0), mark);
        assertTrue(passes(mark, log + "b"));
        assertFalse(passes(mark, "a" + ".".repeat(100) + "x" + ".".repeat(300)));
    }

    private static LogMark markOf(String log) {
        LogMark mark = LogMark.decode(Position.FIRST);
        while (mark.next().slot() <= log.length()) {
            mark = LogMark.decode(mark.after(read(log, mark.next()).join()).encode());
        }
        return mark;
    }

    private static boolean passes(LogMark mark, String log) {
        var end = CompletableFuture.completedFuture(new Position(log.length() + 1, 0));
        Throwable failure = new MarkCheck((from, wait) -> read(log, from), () -> end)
                .run(mark)
                .handle((done, thrown) -> thrown)
                .join();
        if (failure != null) {
            assertInstanceOf(OtherLogException.class, Futures.causeOf(failure));
        }
        return failure == null;
    }

    /** Returns one slot. */
    private static CompletableFuture<LogPage> read(String log, Position from) {
        int slot = (int) from.slot();
        if (slot > log.length() + 1) {
            return CompletableFuture.failedFuture(new IllegalArgumentException("beyond the end"));
        }
        if (slot > log.length()) {
            return CompletableFuture.completedFuture(new LogPage(List.of(), from, log.length()));
        }
        String command = log.substring(slot - 1, slot);
        if (command.equals("-")) {
            return CompletableFuture.failedFuture(
                    new LogTrimmedException(from, log.lastIndexOf('-') + 2L, List.of(new NodeId(1)), List.of()));
        }
        List<Entry> entries = command.equals(".")
                ? List.of()
                : List.of(new Entry(from, 7, new SessionId(0, 1), command.getBytes(UTF_8)));
        return CompletableFuture.completedFuture(new LogPage(entries, new Position(slot + 1L, 0), log.length()));
    }
}
