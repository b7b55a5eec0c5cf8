// SPDX-License-Identifier: Apache-2.0
package io.paxos.opentelemetry;

import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanBuilder;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.context.Context;
import io.paxos.Outcome;
import io.paxos.PaxosException;
import io.paxos.PaxosServer;
import io.paxos.ReadResult;
import io.paxos.ResultGoneException;
import io.paxos.internal.base.LibraryVersion;
import io.paxos.internal.base.jvm.CommandFuture;
import io.paxos.internal.base.jvm.Futures;
import io.paxos.internal.base.jvm.OldestVersions;
import io.paxos.model.Position;
import io.paxos.transaction.TransactionOutcome;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Starts a span for a call, and ends it with the call's outcome. */
record CallSpans(Function<String, SpanBuilder> builders) {
    static final String SUBMIT = "paxos.submit";
    static final String QUERY = "paxos.query";
    static final String TRANSACTION = "paxos.transaction";

    /** A call that may block. */
    interface BlockingCall<T, E extends Exception> {
        T run() throws E;
    }

    static CallSpans of(OpenTelemetry telemetry) {
        OldestVersions.requireMethod(
                "io.opentelemetry:opentelemetry-api", OldestVersions.OPENTELEMETRY, OpenTelemetry.class, "noop");
        Tracer tracer = telemetry.getTracer("io.paxos", LibraryVersion.TEXT);
        return new CallSpans(name -> tracer.spanBuilder(name).setSpanKind(SpanKind.CLIENT));
    }

    /** Adds the cluster and the node to each span, if the target is a member. */
    CallSpans about(Object target) {
        return target instanceof PaxosServer server
                ? with(span -> span.setAttribute(
                                "paxos.cluster", server.cluster().name())
                        .setAttribute("paxos.node", server.node().toString()))
                : this;
    }

    CallSpans with(UnaryOperator<SpanBuilder> adjustment) {
        return new CallSpans(builders.andThen(adjustment));
    }

    Span start(String name) {
        return builders.apply(name).startSpan();
    }

    <T, E extends Exception> T blocking(String name, BlockingCall<T, E> call) throws E {
        return blocking(start(name), call);
    }

    static <T, E extends Exception> T blocking(Span span, BlockingCall<T, E> call) throws E {
        T value = endingIfThrown(span, call);
        end(span, value, null);
        return value;
    }

    <T> CompletableFuture<T> async(String name, Supplier<CompletableFuture<T>> call) {
        return async(start(name), call);
    }

    static <T> CompletableFuture<T> async(Span span, Supplier<CompletableFuture<T>> call) {
        return follow(span, endingIfThrown(span, call::get));
    }

    private static <T, E extends Exception> T endingIfThrown(Span span, BlockingCall<T, E> call) throws E {
        try {
            return call.run();
        } catch (Throwable thrown) {
            end(span, null, thrown);
            throw thrown;
        }
    }

    /**
     * Returns a twin of the future, which completes after the span has ended. The future itself would run the caller's
     * callbacks first, and they may block. If the caller cancels or completes the twin, the future follows.
     */
    static <T> CompletableFuture<T> follow(Span span, CompletableFuture<T> source) {
        Context caller = Context.current();
        if (!span.isRecording() && caller.equals(Context.root())) {
            return source;
        }
        CompletableFuture<T> twin = CommandFuture.like(source);
        var _ = twin.whenComplete((value, thrown) -> complete(source, value, thrown));
        var unusedToo = source.whenComplete((value, thrown) -> {
            try {
                end(span, value, thrown);
            } finally {
                caller.wrap((Runnable) () -> complete(twin, value, thrown))
                        .run(); // A chained call continues the trace.
            }
        });
        return twin;
    }

    private static <T> boolean complete(CompletableFuture<T> future, T value, @Nullable Throwable thrown) {
        return thrown == null ? future.complete(value) : future.completeExceptionally(thrown);
    }

    static void end(Span span, @Nullable Object value, @Nullable Throwable thrown) {
        span.setAttribute("paxos.outcome", "done");
        Throwable cause = thrown == null ? null : Futures.causeOf(thrown);
        if (cause != null && !(cause instanceof ResultGoneException)) {
            fail(span, outcomeOf(cause), cause.getClass().getName());
        } else if (value instanceof Outcome.Done done) {
            locate(span, done.position());
        } else if (value instanceof Outcome.DoneResultGone gone) {
            gone.position().ifPresent(position -> locate(span, position));
        } else if (value instanceof ReadResult<?> read) {
            span.setAttribute("paxos.slot", read.slot());
        } else if (value instanceof Outcome.Refused refused) {
            fail(span, "refused", refused.reason().name());
        } else if (value instanceof TransactionOutcome.Refused refused) {
            fail(span, "refused", refused.reason().name());
        } else if (value instanceof Outcome.Unknown || value instanceof TransactionOutcome.Unknown) {
            fail(span, "unknown", "unknown");
        } else if (value instanceof TransactionOutcome.Broken) {
            fail(span, "broken", "broken");
        }
        span.end();
    }

    private static String outcomeOf(Throwable cause) {
        if (cause instanceof PaxosException failure) {
            return failure.mayHaveBeenApplied() ? "unknown" : "refused";
        }
        return cause instanceof CancellationException ? "cancelled" : "failed";
    }

    static void locate(Span span, Position position) {
        span.setAttribute("paxos.position", position.toString()).setAttribute("paxos.slot", position.slot());
    }

    private static void fail(Span span, String outcome, String type) {
        span.setAttribute("paxos.outcome", outcome)
                .setAttribute("error.type", type)
                .setStatus(StatusCode.ERROR);
    }
}
