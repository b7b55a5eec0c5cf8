// SPDX-License-Identifier: Apache-2.0
package io.paxos.typed;

import io.paxos.CommandToken;
import io.paxos.Outcome;
import io.paxos.ReadLevel;
import io.paxos.ReadResult;
import io.paxos.ReplicatedLog;
import io.paxos.Watch;
import io.paxos.internal.base.jvm.Futures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/**
 * A {@link ReplicatedLog} with the application's types. Each method has the contract of its counterpart there. Create
 * it with {@link Codecs#on}. Thread-safe.
 *
 * <p>If a command or query cannot be encoded, the method throws an {@link IllegalArgumentException} and sends nothing.
 * A result that cannot be decoded causes an {@link UndecodableResultException}.
 *
 * @param <C> commands
 * @param <R> results of commands
 * @param <Q> queries
 * @param <A> answers to queries
 */
public final class TypedLog<C, R, Q, A> {

    private final Codecs<C, R, Q, A> codecs;
    private final ReplicatedLog log;

    TypedLog(Codecs<C, R, Q, A> codecs, ReplicatedLog log) {
        this.codecs = codecs;
        this.log = log;
    }

    /** See {@link ReplicatedLog#submit(byte[])}. */
    public CompletableFuture<R> submit(C command) {
        return Futures.map(logFor(command).submit(encode(command)), this::decodeResult);
    }

    /** See {@link ReplicatedLog#submit(byte[], Duration)}. */
    public CompletableFuture<R> submit(C command, Duration timeout) {
        return Futures.map(logFor(command).submit(encode(command), timeout), this::decodeResult);
    }

    /** See {@link ReplicatedLog#submitAll(List)}. */
    public List<CompletableFuture<R>> submitAll(List<? extends C> commands) {
        return submitAll(commands, ReplicatedLog::submitAll);
    }

    /** See {@link ReplicatedLog#submitAll(List, Duration)}. */
    public List<CompletableFuture<R>> submitAll(List<? extends C> commands, Duration timeout) {
        return submitAll(commands, (target, encoded) -> target.submitAll(encoded, timeout));
    }

    /** No command is submitted before all are encoded. */
    private List<CompletableFuture<R>> submitAll(
            List<? extends C> commands,
            BiFunction<ReplicatedLog, List<byte[]>, List<CompletableFuture<byte[]>>> submitter) {
        List<byte[]> encoded = encodeAll(commands);
        List<ReplicatedLog> targets = commands.stream().map(this::logFor).toList();
        if (targets.stream().allMatch(log::equals)) {
            return decodeAll(submitter.apply(log, encoded));
        }
        List<CompletableFuture<byte[]>> results = new ArrayList<>(encoded.size());
        for (int i = 0; i < encoded.size(); i++) {
            results.addAll(submitter.apply(targets.get(i), encoded.subList(i, i + 1)));
        }
        return decodeAll(results);
    }

    /** See {@link ReplicatedLog#submitAndWait}. */
    public R submitAndWait(C command, Duration timeout) {
        return decodeResult(logFor(command).submitAndWait(encode(command), timeout));
    }

    /** See {@link ReplicatedLog#execute(byte[])}. */
    public CompletableFuture<TypedOutcome<R>> execute(C command) {
        return Futures.map(logFor(command).execute(encode(command)), this::typed);
    }

    /** See {@link ReplicatedLog#execute(byte[], Duration)}. */
    public CompletableFuture<TypedOutcome<R>> execute(C command, Duration timeout) {
        return Futures.map(logFor(command).execute(encode(command), timeout), this::typed);
    }

    /** See {@link ReplicatedLog#executeAndWait}. */
    public TypedOutcome<R> executeAndWait(C command, Duration timeout) throws InterruptedException {
        return typed(logFor(command).executeAndWait(encode(command), timeout));
    }

    /** See {@link ReplicatedLog#ask}. */
    public CompletableFuture<TypedOutcome<R>> ask(CommandToken token, Duration timeout) {
        return Futures.map(log.ask(token, timeout), this::typed);
    }

    /** See {@link ReplicatedLog#query(ReadLevel, byte[])}. */
    public CompletableFuture<ReadResult<A>> query(ReadLevel level, Q query) {
        return Futures.map(log.query(level, codecs.queries().encode(query)), this::decodeAnswer);
    }

    /** See {@link ReplicatedLog#query(ReadLevel, byte[], Duration)}. */
    public CompletableFuture<ReadResult<A>> query(ReadLevel level, Q query, Duration timeout) {
        return Futures.map(log.query(level, codecs.queries().encode(query), timeout), this::decodeAnswer);
    }

    /** See {@link ReplicatedLog#queryAndWait}. */
    public ReadResult<A> queryAndWait(ReadLevel level, Q query, Duration timeout) throws InterruptedException {
        return decodeAnswer(log.queryAndWait(level, codecs.queries().encode(query), timeout));
    }

    /** See {@link ReplicatedLog#watch}. An answer that cannot be decoded ends the watch. */
    public Watch watch(Q query, Consumer<ReadResult<A>> listener) {
        Objects.requireNonNull(listener, "listener");
        return log.watch(codecs.queries().encode(query), answer -> listener.accept(decodeAnswer(answer)));
    }

    /** See {@link ReplicatedLog#reader}. */
    public TypedLogReader<C> reader() {
        return new TypedLogReader<>(codecs, log.reader());
    }

    private ReplicatedLog logFor(C command) {
        int release = command == null ? 0 : codecs.releases().applyAsInt(command); // The codec refuses null.
        return release > 1 ? log.requiringRelease(release) : log;
    }

    private byte[] encode(C command) {
        return codecs.commands().encode(command);
    }

    private List<byte[]> encodeAll(List<? extends C> commands) {
        return commands.stream().map(this::encode).toList();
    }

    private List<CompletableFuture<R>> decodeAll(List<CompletableFuture<byte[]>> results) {
        return results.stream()
                .map(result -> Futures.map(result, this::decodeResult))
                .toList();
    }

    private TypedOutcome<R> typed(Outcome outcome) {
        return new TypedOutcome<>(outcome, this::decodeResult);
    }

    private R decodeResult(byte[] result) {
        try {
            return codecs.results().decode(result);
        } catch (IllegalArgumentException undecodable) {
            throw new UndecodableResultException(true, undecodable);
        }
    }

    private ReadResult<A> decodeAnswer(ReadResult<byte[]> answer) {
        try {
            return new ReadResult<>(codecs.answers().decode(answer.value()), answer.slot(), answer.age());
        } catch (IllegalArgumentException undecodable) {
            throw new UndecodableResultException(false, undecodable);
        }
    }
}
