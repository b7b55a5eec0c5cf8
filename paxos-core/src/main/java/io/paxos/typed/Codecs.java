// SPDX-License-Identifier: Apache-2.0
package io.paxos.typed;

import io.paxos.ReplicatedGroups;
import io.paxos.ReplicatedLog;
import io.paxos.model.Entry;
import io.paxos.model.GroupMessage;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.ToIntFunction;

/**
 * The codecs of one application. Its servers, clients and tests share this value.
 * <pre>{@code
 * static final Codecs<Order, Reply, String, Long> STOCK =
 *         Codecs.of(orders, replies).withQueries(Codec.STRING, Codec.LONG);
 *
 * Reply reply = STOCK.on(nodeOrClient).submit(new Reserve("tea", 2)).join();
 * }</pre>
 *
 * @param releases see {@link #withReleases}
 * @param <C> commands
 * @param <R> results of commands
 * @param <Q> queries
 * @param <A> answers to queries
 */
public record Codecs<C, R, Q, A>(
        Codec<C> commands, Codec<R> results, Codec<Q> queries, Codec<A> answers, ToIntFunction<? super C> releases) {

    @SuppressWarnings("UnnecessaryLambda") // One instance keeps the records of equal codecs equal.
    private static final ToIntFunction<Object> ANY_RELEASE = command -> 0;

    public Codecs {
        Objects.requireNonNull(commands, "commands");
        results = Objects.requireNonNull(results, "results").forReplies();
        Objects.requireNonNull(queries, "queries");
        answers = Objects.requireNonNull(answers, "answers").forReplies();
        Objects.requireNonNull(releases, "releases");
    }

    /** Creates codecs whose commands every release knows. */
    public Codecs(Codec<C> commands, Codec<R> results, Codec<Q> queries, Codec<A> answers) {
        this(commands, results, queries, answers, ANY_RELEASE);
    }

    /** Returns codecs whose queries have the type of the commands, and whose answers have that of the results. */
    public static <C, R> Codecs<C, R, C, R> of(Codec<C> commands, Codec<R> results) {
        return new Codecs<>(commands, results, commands, results);
    }

    /** Returns a copy with other types for queries and their answers. */
    public <Q2, A2> Codecs<C, R, Q2, A2> withQueries(Codec<Q2> otherQueries, Codec<A2> otherAnswers) {
        return new Codecs<>(commands, results, otherQueries, otherAnswers, releases);
    }

    /**
     * Returns a copy that declares the {@linkplain io.paxos.StateMachine#requiredRelease release of each command}. A
     * typed state machine and the views from {@link #on} all use this function. So a remote client keeps a new command
     * from an old node, which might misread it. See {@code docs/one-log/changing.md}.
     *
     * @param ofCommand returns the first release that knows a command. Any thread may call it, and it must not block.
     *     A view passes its exceptions to the caller, and sends nothing
     */
    public Codecs<C, R, Q, A> withReleases(ToIntFunction<? super C> ofCommand) {
        return new Codecs<>(commands, results, queries, answers, ofCommand);
    }

    /** Returns a typed view of a node or a client. The view has no state, and needs no closing. */
    public TypedLog<C, R, Q, A> on(ReplicatedLog log) {
        return new TypedLog<>(this, Objects.requireNonNull(log, "log"));
    }

    /**
     * Returns a typed view of a host or a client of hosts. The view has no state, and needs no closing.
     *
     * @param keyOf returns the key that selects a command's group. If the machine has keys, it must be one of those
     */
    public TypedGroups<C, R, Q, A> on(ReplicatedGroups groups, Function<? super C, String> keyOf) {
        return new TypedGroups<>(
                this, Objects.requireNonNull(groups, "groups"), Objects.requireNonNull(keyOf, "keyOf"));
    }

    /**
     * Returns a message for the group that owns the command's keys. Pass it to {@link io.paxos.model.Entry#send}.
     *
     * @param ifRefused the command that {@linkplain GroupMessage#ifRefused returns} after a refusal
     */
    public GroupMessage message(C command, C ifRefused) {
        return message(command).ifRefused(commands.encode(ifRefused));
    }

    /** Like {@link #message(Object, Object)}, for a command that needs no refund. A refusal drops the message. */
    public GroupMessage message(C command) {
        return GroupMessage.of(commands.encode(command));
    }

    /** Like {@link #message(Object, Object)}, for the group that owns the key. The state machine needs no keys. */
    public GroupMessage messageTo(String key, C command, C ifRefused) {
        return messageTo(key, command).ifRefused(commands.encode(ifRefused));
    }

    /** Like {@link #message(Object)}, for the group that owns the key. */
    public GroupMessage messageTo(String key, C command) {
        return GroupMessage.toKey(Codec.STRING.encode(key), commands.encode(command));
    }

    /**
     * Decodes an entry of the log, for example in a {@code PageStore}.
     *
     * @throws UndecodableEntryException if the codec refuses the command. A {@code LogConsumer} then pauses before
     *     that page, and reports the position
     */
    public TypedEntry<C> decode(Entry entry) {
        try {
            return new TypedEntry<>(
                    entry.position(),
                    entry.agreedTimeMillis(),
                    entry.session(),
                    commands.decode(entry.command()),
                    entry.events(),
                    entry.commitTime());
        } catch (IllegalArgumentException undecodable) {
            throw new UndecodableEntryException(entry.position(), undecodable);
        }
    }
}
