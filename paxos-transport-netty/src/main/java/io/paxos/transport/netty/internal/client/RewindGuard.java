// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.client;

import io.paxos.LogPage;
import io.paxos.OtherLogException;
import io.paxos.internal.base.jvm.Futures;
import io.paxos.internal.facade.LogMark;
import io.paxos.internal.facade.MarkCheck;
import io.paxos.model.Position;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/**
 * Keeps a {@link RemoteLogReader} from continuing in a rewound log. A rewind needs a restart of the nodes. So after
 * each new connection, a page waits until the log has passed the check of the reader's {@link LogMark}. Thread-safe.
 */
final class RewindGuard {
    private final LongSupplier connections;
    private final MarkCheck check;
    private final ReaderBinding binding;

    // Guarded by this object's monitor.
    private LogMark furthest = LogMark.decode(Position.FIRST);
    private long checkedConnections;

    /** @param connections returns how many connections the client has opened so far */
    RewindGuard(LongSupplier connections, MarkCheck check, ReaderBinding binding) {
        this.connections = connections;
        this.check = check;
        this.binding = binding;
    }

    /** Returns the checked result of a read. Cancelling it ends that read. */
    CompletableFuture<LogPage> guard(Position from, CompletableFuture<LogPage> read) {
        CompletableFuture<LogPage> result = new CompletableFuture<>();
        var _ = result.whenComplete((page, thrown) -> read.cancel(false));
        var _ = read.whenComplete((page, thrown) -> {
            if (thrown == null) {
                onPage(from, page, result);
            } else {
                Position reached = furthest().next();
                boolean hasShrunk = thrown instanceof IllegalArgumentException && from.compareTo(reached) <= 0;
                fail(hasShrunk ? new OtherLogException(reached) : thrown, result);
            }
        });
        return result;
    }

    private void onPage(Position from, LogPage page, CompletableFuture<LogPage> result) {
        long count = connections.getAsLong();
        if (isChecked(count)) {
            complete(from, page, count, result);
            return;
        }
        var _ = check.run(furthest()).whenComplete((done, thrown) -> {
            if (thrown == null) {
                complete(from, page, count, result);
            } else {
                fail(Futures.causeOf(thrown), result);
            }
        });
    }

    private synchronized boolean isChecked(long count) {
        return checkedConnections >= count;
    }

    private synchronized LogMark furthest() {
        return furthest;
    }

    private void complete(Position from, LogPage page, long count, CompletableFuture<LogPage> result) {
        synchronized (this) {
            checkedConnections = Math.max(checkedConnections, count);
            if (page.next().compareTo(furthest.next()) > 0 && !page.next().equals(from)) {
                furthest = (from.equals(furthest.next()) ? furthest : LogMark.decode(from)).after(page);
            }
        }
        result.complete(page);
    }

    private void fail(Throwable failure, CompletableFuture<LogPage> result) {
        if (failure instanceof OtherLogException) {
            binding.hasMetOtherLog = true;
        }
        result.completeExceptionally(failure);
    }
}
