// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static io.paxos.internal.base.Checks.checkState;

import io.paxos.internal.facade.Timeouts;
import io.paxos.internal.facade.routed.JointReadPort;
import io.paxos.internal.group.sender.JointReadRun;
import io.paxos.internal.model.CommitTimes;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Reads several keys or groups at one commit time. The answers include every write that was acknowledged before the
 * call, and every transaction whole or not at all. See {@code docs/groups/commit-time.md}. Not thread-safe.
 *
 * <pre>{@code
 * List<byte[]> balances = host.jointRead().add("ann", query).add("bob", query).run().join().values();
 * }</pre>
 *
 * <p>The read takes no lock. If it meets one, it waits for its end. It then pauses new transactions on its hash slots
 * for up to a second, and tries again. So frequent reads of hot keys slow down the transactions on them.
 */
public final class JointRead {

    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(10);

    /**
     * The answers of a joint read.
     *
     * @param values in the order in which the queries were added
     * @param time the commit time that they show
     */
    public record Answers(List<byte[]> values, Instant time) {}

    private final ReplicatedGroups groups;
    private final List<JointReadPort.Query> parts = new ArrayList<>();

    JointRead(ReplicatedGroups groups) {
        this.groups = groups;
    }

    /** Adds a query for the group that owns the key. */
    public JointRead add(byte[] key, byte[] query) {
        parts.add(partOf(groups.forKey(key), query));
        return this;
    }

    /** Same as {@link #add(byte[], byte[])}, for the key's UTF-8 bytes. */
    public JointRead add(String key, byte[] query) {
        return add(key.getBytes(StandardCharsets.UTF_8), query);
    }

    /** Adds a query for a group. To read all groups, use {@link ReplicatedGroups#queryAll}, which notices splits. */
    public JointRead add(int group, byte[] query) {
        parts.add(partOf(groups.log(group), query));
        return this;
    }

    /** Calls {@link #run(Duration)} with 10 seconds. */
    public CompletableFuture<Answers> run() {
        return run(DEFAULT_TIMEOUT);
    }

    /**
     * Reads, without blocking. All queries are in flight at once, so they must fit into the limits on open reads.
     *
     * @return fails like a single query, or with a {@link ReadTimedOutException} if no attempt has found a time
     * @throws IllegalStateException if no query was added
     */
    public CompletableFuture<Answers> run(Duration timeout) {
        checkState(!parts.isEmpty(), "the read has no query; call add first");
        JointReadPort port = portOf(groups);
        var queries = port.queriesOf(List.copyOf(parts), ReadResult::value);
        return start(port, timeout, run -> run.read(queries));
    }

    /** Implements {@link ReplicatedGroups#queryAll}. */
    static CompletableFuture<Answers> ofAll(ReplicatedGroups groups, byte[] query, Duration timeout) {
        JointReadPort port = portOf(groups);
        return start(
                port,
                timeout,
                run -> run.readAll(
                        port,
                        numbers -> port.queriesOf(
                                numbers.stream()
                                        .map(group -> partOf(groups.log(group), query))
                                        .toList(),
                                ReadResult::value)));
    }

    private static JointReadPort portOf(ReplicatedGroups groups) {
        return new JointReadPort(groups::presentTime, groups::groupNumbers, ReadTimedOutException::new);
    }

    private static JointReadPort.Query partOf(ReplicatedLog log, byte[] query) {
        byte[] copy = query.clone();
        return (level, left) -> log.query(level, copy, left);
    }

    private static CompletableFuture<Answers> start(
            JointReadPort port, Duration timeout, Consumer<JointReadRun<byte[]>> read) {
        long timeoutMillis = Timeouts.millisOf(timeout);
        CompletableFuture<JointReadRun.Result<byte[]>> result = new CompletableFuture<>();
        read.accept(new JointReadRun<>(port, timeoutMillis, result::complete, result::completeExceptionally));
        return result.thenApply(done -> new Answers(done.values(), CommitTimes.toInstant(done.micros())));
    }
}
