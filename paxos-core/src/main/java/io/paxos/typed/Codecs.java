// SPDX-License-Identifier: Apache-2.0
package io.paxos.typed;

import io.paxos.ReplicatedLog;
import java.util.Objects;

/**
 * The codecs of one application. Its servers, clients and tests share this value.
 * <pre>{@code
 * static final Codecs<Order, Reply, String, Long> STOCK =
 *         Codecs.of(orders, replies).withQueries(Codec.STRING, Codec.LONG);
 *
 * Reply reply = STOCK.on(nodeOrClient).submit(new Reserve("tea", 2)).join();
 * }</pre>
 *
 * @param <C> commands
 * @param <R> results of commands
 * @param <Q> queries
 * @param <A> answers to queries
 */
public record Codecs<C, R, Q, A>(Codec<C> commands, Codec<R> results, Codec<Q> queries, Codec<A> answers) {

    public Codecs {
        Objects.requireNonNull(commands, "commands");
        Objects.requireNonNull(results, "results");
        Objects.requireNonNull(queries, "queries");
        Objects.requireNonNull(answers, "answers");
    }

    /** Returns codecs whose queries have the type of the commands, and whose answers have that of the results. */
    public static <C, R> Codecs<C, R, C, R> of(Codec<C> commands, Codec<R> results) {
        return new Codecs<>(commands, results, commands, results);
    }

    /** Returns a copy with other types for queries and their answers. */
    public <Q2, A2> Codecs<C, R, Q2, A2> withQueries(Codec<Q2> otherQueries, Codec<A2> otherAnswers) {
        return new Codecs<>(commands, results, otherQueries, otherAnswers);
    }

    /** Returns a typed view of a node or a client. The view has no state, and needs no closing. */
    public TypedLog<C, R, Q, A> on(ReplicatedLog log) {
        return new TypedLog<>(this, Objects.requireNonNull(log, "log"));
    }
}
