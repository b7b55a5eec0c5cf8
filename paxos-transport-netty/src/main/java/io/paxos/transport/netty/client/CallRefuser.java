// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.client;

import io.paxos.Outcome;
import io.paxos.session.client.ClientRefusals;
import io.paxos.session.client.CommandOutcome;
import io.paxos.session.client.OutcomeQuery;
import io.paxos.session.client.PendingCommand;
import io.paxos.transport.netty.client.wire.ClientMessage.ReadAnswer;
import io.paxos.transport.netty.client.wire.ClientMessage.ReadStatus;
import java.nio.charset.StandardCharsets;

/** Fails calls that have reached no {@link LogClient}. Runs on the event loop, or on any thread after its end. */
final class CallRefuser {
    private static final String CLOSED_TEXT = "the client is closed";
    static final ReadAnswer CLOSED_ANSWER = answer(ReadStatus.CLOSED, CLOSED_TEXT);

    private final FutureCompleter completer;

    CallRefuser(FutureCompleter completer) {
        this.completer = completer;
    }

    void refuseAsClosed(RoutedCall call) {
        if (call.request() instanceof PendingCommand command) {
            command.complete(ClientRefusals.CLOSED);
        } else if (call.request() instanceof QueryWatch watch) {
            if (!watch.isClosed()) {
                completer.add(watch::close);
            }
        } else {
            refuse(call, Outcome.Reason.CLOSED, CLOSED_TEXT, CLOSED_ANSWER);
        }
    }

    /** Fails a call whose deadline has passed. A watch has none. */
    void refuseAsLate(RoutedCall call, String text) {
        refuse(call, Outcome.Reason.NO_LEADER, text, answer(ReadStatus.NO_LEADER, text));
    }

    /** Fails a call that no repetition would help. */
    void deny(RoutedCall call, String text) {
        if (call.request() instanceof QueryWatch watch) {
            completer.add(() -> watch.end(RemoteReadException.permanent(text)));
        } else if (call.request() instanceof LogCall logCall) {
            failLogCall(call, logCall, RemoteReadException.permanent(text));
        } else {
            refuse(call, Outcome.Reason.INVALID, text, PendingRead.denial(text));
        }
    }

    private void refuse(RoutedCall call, Outcome.Reason reason, String text, ReadAnswer answer) {
        Object request = call.request();
        if (request instanceof PendingCommand command) {
            command.complete(new CommandOutcome.Refused(CommandOutcome.Reason.valueOf(reason.name()), text));
        } else if (request instanceof OutcomeQuery query) {
            query.completeAsUnknown();
        } else if (request instanceof PendingRead read) {
            call.limiter().releaseRead();
            completer.add(read.withAnswer(answer));
        } else if (request instanceof LogCall logCall) {
            failLogCall(call, logCall, LogCompleter.exceptionOf(reason, text));
        } else {
            ((ReadyWaiter) request).fail(reason, text);
        }
    }

    private void failLogCall(RoutedCall call, LogCall logCall, RuntimeException failure) {
        call.limiter().releaseRead();
        completer.add(() -> logCall.future().completeExceptionally(failure));
    }

    private static ReadAnswer answer(ReadStatus status, String text) {
        return new ReadAnswer(0, status, 0, -1, text.getBytes(StandardCharsets.US_ASCII));
    }
}
