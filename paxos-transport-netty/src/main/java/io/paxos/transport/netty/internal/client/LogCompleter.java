// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.client;

import io.paxos.LogTrimmedException;
import io.paxos.OtherLogException;
import io.paxos.Outcome;
import io.paxos.PaxosException;
import io.paxos.ReadRefusal;
import io.paxos.model.NodeId;
import io.paxos.model.Position;
import io.paxos.transport.netty.internal.wire.ClientMessage.Page;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Completes the futures of {@link LogCall}s, and converts the answers of nodes into exceptions.
 *
 * @param addresses describes the state of each connection
 */
record LogCompleter(InFlightLimiter limiter, FutureCompleter completer, Supplier<String> addresses) {

    <T> void complete(CompletableFuture<T> future, @Nullable T value) {
        limiter.releaseRead();
        completer.add(() -> future.complete(value));
    }

    void fail(LogCall call, RuntimeException failure) {
        if (failure instanceof OtherLogException) {
            call.reader().hasMetOtherLog = true;
        }
        limiter.releaseRead();
        completer.add(() -> call.future().completeExceptionally(failure));
    }

    /** Returns a {@link io.paxos.NodeClosedException}. */
    static PaxosException closedFailure() {
        return exceptionOf(Outcome.Reason.CLOSED, "the client is closed");
    }

    /** Returns the exception for a node's refusal. Null means that no node has answered. */
    RuntimeException failureOf(@Nullable Page refusal) {
        if (refusal == null) {
            return exceptionOf(Outcome.Reason.NO_LEADER, "no node answered in time: " + addresses.get());
        }
        return switch (refusal.status()) {
            case NO_LEADER -> exceptionOf(Outcome.Reason.NO_LEADER, refusal.text());
            case OVERLOADED -> exceptionOf(Outcome.Reason.OVERLOADED, refusal.text());
            case TIMED_OUT -> ReadFailures.failed(ReadRefusal.TIMED_OUT, refusal.text());
            case CLOSED -> ReadFailures.failed(ReadRefusal.CLOSED, refusal.text());
            case DISABLED -> ReadFailures.denied(refusal.text());
            case BEYOND_END -> new IllegalArgumentException(refusal.text());
            case FAILED, ANSWERED, TRIMMED -> ReadFailures.failed(ReadRefusal.FAILED, refusal.text());
        };
    }

    /** @param firstByNode the first readable position of each node that has trimmed the position */
    static LogTrimmedException trimmed(Position from, Map<NodeId, Position> firstByNode, Collection<Page> answers) {
        return new LogTrimmedException(
                from,
                Collections.min(firstByNode.values()).slot(),
                firstByNode.keySet().stream().sorted().toList(),
                membersExcept(firstByNode.keySet(), answers));
    }

    /** Returns the members that the answers name, without the given nodes. */
    static List<NodeId> membersExcept(Set<NodeId> nodes, Collection<Page> answers) {
        return answers.stream()
                .flatMap(answer -> answer.otherMembers().stream())
                .filter(member -> !nodes.contains(member))
                .distinct()
                .sorted()
                .toList();
    }

    /** Returns the failure of a read for {@link Call#refuse}. */
    static PaxosException refusalOf(Outcome.Reason reason, String text) {
        return reason == Outcome.Reason.INVALID ? ReadFailures.denied(text) : exceptionOf(reason, text);
    }

    /** The core creates its exceptions only from outcomes. */
    static PaxosException exceptionOf(Outcome.Reason reason, String detail) {
        try {
            new Outcome.Refused(reason, detail).resultOrThrow();
        } catch (PaxosException failure) {
            return failure;
        }
        throw new IllegalStateException("a refusal has returned a result");
    }
}
