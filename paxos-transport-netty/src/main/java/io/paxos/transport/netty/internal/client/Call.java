// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.client;

import io.paxos.Outcome;
import io.paxos.ReadRefusal;
import io.paxos.internal.node.client.ClientRefusals;
import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.internal.node.client.OutcomeQuery;
import io.paxos.internal.node.client.PendingCommand;
import io.paxos.transport.netty.client.RemoteReadException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A request that a caller passes to the event loop. {@link LogClient} or {@code RouteQueries} executes it. */
public sealed interface Call extends QueuedCall
        permits Call.Submission, Call.Lookup, Call.WatchUpdate, PendingRead, LogCall, ReadyWaiter, RouteQuery {
    String CLOSED_TEXT = "the client is closed";

    /** Returns when the call fails, on the client's clock. */
    long deadlineMillis();

    /**
     * Fails a call that has reached no {@link LogClient}. Runs on the event loop, or on any thread after its end.
     *
     * @param reason {@code CLOSED}, {@code NO_LEADER} after the deadline, or {@code INVALID} if no repetition helps
     */
    void refuse(Outcome.Reason reason, String text, FutureCompleter completer);

    /** Submits a command. It extends the session's type, so that a command needs no further object. */
    final class Submission extends PendingCommand implements Call {
        public Submission(byte[] payload, long deadlineMillis, Consumer<CommandOutcome> callback) {
            super(payload, deadlineMillis, callback);
        }

        @Override
        public void refuse(Outcome.Reason reason, String text, FutureCompleter completer) {
            CommandOutcome.Reason own = CommandOutcome.Reason.valueOf(reason.name());
            complete(reason == Outcome.Reason.CLOSED ? ClientRefusals.CLOSED : new CommandOutcome.Refused(own, text));
        }
    }

    /** Asks for the outcome of an earlier command. */
    record Lookup(OutcomeQuery query) implements Call {
        @Override
        public long deadlineMillis() {
            return query.deadlineMillis();
        }

        @Override
        public void refuse(Outcome.Reason reason, String text, FutureCompleter completer) {
            query.completeAsUnknown();
        }
    }

    /** Reports that a watch has begun or ended. An open watch has no deadline. */
    record WatchUpdate(RemoteWatch watch) implements Call {
        @Override
        public long deadlineMillis() {
            return watch.isClosed() ? Long.MIN_VALUE : Long.MAX_VALUE;
        }

        @Override
        public void refuse(Outcome.Reason reason, String text, FutureCompleter completer) {
            if (!watch.isClosed()) {
                completer.add(() -> watch.end(failureOf(reason, text)));
            }
        }

        private static @Nullable RemoteReadException failureOf(Outcome.Reason reason, String text) {
            return switch (reason) {
                case CLOSED -> null;
                case INVALID -> ReadFailures.denied(text);
                default -> ReadFailures.failed(ReadRefusal.FAILED, text);
            };
        }
    }
}
