// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.endpoint;

import io.paxos.LogReader;
import io.paxos.LogTrimmedException;
import io.paxos.NoLeaderException;
import io.paxos.NodeClosedException;
import io.paxos.OverloadedException;
import io.paxos.ReadTimedOutException;
import io.paxos.internal.base.jvm.Futures;
import io.paxos.transport.netty.internal.wire.ClientMessage.LogStatus;
import io.paxos.transport.netty.internal.wire.ClientMessage.Page;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Function;

/**
 * The log that an endpoint serves, with the limits for all connections together. Thread-safe.
 *
 * @param shortRequests has a permit for each further locate or hold that the node may get
 */
record ServedLog(LogReader reader, PageBudget pages, Semaphore shortRequests) {

    /** Maximum number of locates and holds at the node. It leaves most of the node's capacity to local readers. */
    private static final int SHORT_REQUESTS_MAX = 64;

    ServedLog(LogReader reader, PageBudget pages) {
        this(reader, pages, new Semaphore(SHORT_REQUESTS_MAX));
    }

    /** Calls the reader, and converts a thrown exception into a failed future. */
    <T> CompletableFuture<T> call(Function<LogReader, CompletableFuture<T>> request) {
        try {
            return request.apply(reader);
        } catch (RuntimeException thrown) {
            return CompletableFuture.failedFuture(thrown);
        }
    }

    /** Converts a failure of the reader into an answer. */
    static Page answerOf(long id, Throwable thrown) {
        Throwable cause = Futures.causeOf(thrown);
        if (cause instanceof LogTrimmedException trimmed) {
            return new Page(id, LogStatus.TRIMMED, trimmed.first(), 0, "", List.of())
                    .withOtherMembers(trimmed.uncheckedMembers());
        }
        return Page.failed(id, statusOf(cause), Objects.requireNonNullElse(cause.getMessage(), cause.toString()));
    }

    private static LogStatus statusOf(Throwable failure) {
        if (failure instanceof NoLeaderException) {
            return LogStatus.NO_LEADER;
        }
        if (failure instanceof ReadTimedOutException) {
            return LogStatus.TIMED_OUT;
        }
        if (failure instanceof OverloadedException) {
            return LogStatus.OVERLOADED;
        }
        if (failure instanceof NodeClosedException) {
            return LogStatus.CLOSED;
        }
        return failure instanceof IllegalArgumentException ? LogStatus.BEYOND_END : LogStatus.FAILED;
    }
}
