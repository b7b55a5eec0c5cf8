// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade;

import io.paxos.LogPage;
import io.paxos.LogTrimmedException;
import io.paxos.OtherLogException;
import io.paxos.internal.base.jvm.Futures;
import io.paxos.model.Position;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/**
 * Reads the slots of a {@link LogMark} again, and compares them. Trimmed slots pass. A rewound node usually still has
 * them, because its holds were rewound too.
 *
 * @param reads see {@link io.paxos.LogReader#read}
 * @param ends see {@link io.paxos.LogReader#end}
 */
public record MarkCheck(
        BiFunction<Position, Duration, CompletableFuture<LogPage>> reads, Supplier<CompletableFuture<Position>> ends) {
    /** The wait for a node that has not applied the marked slots yet. */
    private static final Duration LAG = Duration.ofMillis(100);

    /** Fails with an {@link OtherLogException} if the slots differ or do not exist, and otherwise like a read. */
    public CompletableFuture<Void> run(LogMark mark) {
        CompletableFuture<Void> result = new CompletableFuture<>();
        if (mark.isEmpty()) {
            result.complete(null);
        } else {
            compare(mark, new Position(mark.firstSlot(), 0), 0, Duration.ZERO, result);
        }
        return result;
    }

    /** @param found the checksum of the last marked entry before {@code from}, or 0 */
    private void compare(LogMark mark, Position from, int found, Duration wait, CompletableFuture<Void> result) {
        var _ = reads.apply(from, wait).whenComplete((page, thrown) -> {
            if (thrown != null) {
                onFailure(mark, from, Futures.causeOf(thrown), result);
                return;
            }
            int last = page.entries().reversed().stream()
                    .filter(entry -> entry.position().compareTo(mark.next()) < 0)
                    .findFirst()
                    .map(entry -> LogMark.of(entry).checksum())
                    .orElse(found);
            if (page.next().compareTo(mark.next()) >= 0) {
                complete(mark, last == mark.checksum(), result);
            } else if (page.next().compareTo(from) > 0) {
                compare(mark, page.next(), last, Duration.ZERO, result);
            } else {
                onEndOfNode(mark, from, last, result);
            }
        });
    }

    /** Either the node lags, or the log is too short. */
    private void onEndOfNode(LogMark mark, Position from, int found, CompletableFuture<Void> result) {
        var _ = ends.get().whenComplete((end, thrown) -> {
            if (thrown != null) {
                result.completeExceptionally(Futures.causeOf(thrown));
            } else if (end.compareTo(mark.next()) < 0) {
                complete(mark, false, result);
            } else {
                compare(mark, from, found, LAG, result);
            }
        });
    }

    /** If the last entry is trimmed, the marked slots after it must still be empty. */
    private void onFailure(LogMark mark, Position from, Throwable failure, CompletableFuture<Void> result) {
        if (failure instanceof LogTrimmedException trimmed) {
            long slot = Math.max(trimmed.first().slot(), from.slot() + 1);
            if (slot < mark.next().slot()) {
                compare(new LogMark(mark.next(), slot, 0), new Position(slot, 0), 0, Duration.ZERO, result);
            } else {
                result.complete(null);
            }
        } else if (failure instanceof IllegalArgumentException) {
            complete(mark, false, result);
        } else {
            result.completeExceptionally(failure);
        }
    }

    private static void complete(LogMark mark, boolean isEqual, CompletableFuture<Void> result) {
        if (isEqual) {
            result.complete(null);
        } else {
            result.completeExceptionally(new OtherLogException(mark.next()));
        }
    }
}
