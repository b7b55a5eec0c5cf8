// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.client;

import io.paxos.HoldResult;
import io.paxos.LogPage;
import io.paxos.Outcome;
import io.paxos.internal.model.HoldName;
import io.paxos.model.FoundingId;
import io.paxos.model.Position;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A call of the client's {@code LogReader}, which the caller passes to the event loop. */
public sealed interface LogCall extends Call {

    ReaderBinding reader();

    CompletableFuture<?> future();

    @Override
    default void refuse(Outcome.Reason reason, String text, FutureCompleter completer) {
        RuntimeException failure = LogCompleter.refusalOf(reason, text);
        completer.add(() -> future().completeExceptionally(failure));
    }

    /** Reads a page. From {@code waitUntilMillis} on, an empty page completes the call. */
    record Read(
            ReaderBinding reader,
            Position from,
            long waitUntilMillis,
            long deadlineMillis,
            CompletableFuture<LogPage> future)
            implements LogCall {}

    /** Locates the first position of the log, or its end. */
    record Bound(ReaderBinding reader, boolean isEnd, long deadlineMillis, CompletableFuture<Position> future)
            implements LogCall {}

    /** Finds the id of the log. */
    record Identify(ReaderBinding reader, long deadlineMillis, CompletableFuture<FoundingId> future)
            implements LogCall {}

    /** Sets a hold, or releases it if {@code from} is null. */
    record HoldChange(
            ReaderBinding reader,
            HoldName name,
            @Nullable Position from,
            long deadlineMillis,
            CompletableFuture<HoldResult> future)
            implements LogCall {}
}
