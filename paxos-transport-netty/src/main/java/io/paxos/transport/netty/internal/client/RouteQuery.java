// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.client;

import io.paxos.Outcome;
import io.paxos.transport.netty.client.RemoteReadException;
import io.paxos.transport.netty.internal.client.route.RouteTable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * A call that the routes answer. It counts as a read.
 *
 * @param needsConfirmation whether the routes must come from a linearizable read that began after the call
 * @param answer may throw a {@link RemoteReadException}
 */
public record RouteQuery<T>(
        boolean needsConfirmation, Function<RouteTable, T> answer, long deadlineMillis, CompletableFuture<T> future)
        implements Call {

    public void complete(RouteTable table, FutureCompleter completer) {
        completer.add(() -> {
            try {
                future.complete(answer.apply(table));
            } catch (RemoteReadException refused) {
                future.completeExceptionally(refused);
            }
        });
    }

    @Override
    public void refuse(Outcome.Reason reason, String text, FutureCompleter completer) {
        RuntimeException failure = LogCompleter.refusalOf(reason, text);
        completer.add(() -> future.completeExceptionally(failure));
    }
}
