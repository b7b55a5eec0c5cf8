// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.client;

import io.paxos.CommandToken;
import io.paxos.LogReader;
import io.paxos.NoLeaderException;
import io.paxos.NodeClosedException;
import io.paxos.Outcome;
import io.paxos.PaxosException;
import io.paxos.ReadLevel;
import io.paxos.ReadResult;
import io.paxos.ReplicatedGroups;
import io.paxos.ReplicatedLog;
import io.paxos.UnknownOutcomeException;
import io.paxos.Watch;
import io.paxos.model.HashSlots;
import io.paxos.model.NodeId;
import io.paxos.transaction.Transaction;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A client of a replicated log in other processes.
 * <pre>{@code
 * PaxosClient client = PaxosClient.builder()
 *         .address("a.example", 7400).address("b.example", 7400).address("c.example", 7400)
 *         .connect();
 * Outcome outcome = client.executeAndWait(command, Duration.ofSeconds(5));
 * }</pre>
 *
 * <p>Each command takes effect at most once, and in the order of the calls. If a connection, a node or the leader
 * fails, the client retries until the command's deadline. The cluster detects duplicates through a <em>session</em>
 * that it keeps for each client. If the session expires, the client opens a new one, and repeats the commands that
 * certainly had no effect. It reports the others as unknown.
 *
 * <p>The client connects to every node that it knows. It prefers the leader for commands and for reads that the leader
 * must confirm. It spreads other reads over all nodes.
 *
 * <p>A cluster restored from a backup under another name may take over the configured addresses. The client then starts
 * a new session there. It reports the commands in flight as unknown. {@link PaxosClientBuilder#cluster} prevents this
 * change.
 *
 * <p>A read of the present includes all results and answers that this client has returned before, at every level. If
 * the cluster has lost them, as after a start on empty or old volumes, commands, reads, watches and {@link #awaitReady}
 * fail with that reason. These failures are transient, because the volumes can return. To accept the loss, create a
 * new client.
 *
 * <p>In a cluster with groups, use {@link #forKey(byte[])} or {@link #log}. This client then refuses commands and
 * reads of its own, unless it has {@link PaxosClientBuilder#keys(Function)}.
 *
 * <p>Thread-safe: share one client in the whole application. Futures complete on the
 * {@link PaxosClientBuilder#executor}. Their callbacks may block, and may call the client. A timeout outside the range
 * of 1 ms to 1 day causes an {@link IllegalArgumentException}.
 */
public interface PaxosClient extends ReplicatedLog, ReplicatedGroups, AutoCloseable {

    /** Returns a builder for a client. */
    static PaxosClientBuilder builder() {
        return new PaxosClientBuilder();
    }

    // ---- groups -----------------------------------------------------------------------------------------------------

    /**
     * Returns a client for the group that owns the key; see {@link HashSlots}. In a cluster with one log, it uses that
     * log. Never blocks, and is cheap enough for each call. {@link #log} describes the result.
     *
     * <p>Its commands, queries and watches follow the key through a split. Commands of one hash slot keep their order.
     */
    @Override
    PaxosClient forKey(byte[] key);

    /** Same as {@link #forKey(byte[])}, for the key's UTF-8 bytes. */
    @Override
    PaxosClient forKey(String key);

    /**
     * Returns a client for one group of a {@link io.paxos.PaxosHost}'s cluster. Never blocks. The result shares this
     * client's threads and connections, and ends with it. Closing the result has no effect.
     *
     * <p>All clients of a group share one session, which follows the group's moves. Order and the limits for calls in
     * flight hold per group. After a restore of the group, its commands in flight are unknown. If the group does not
     * exist, commands are refused as {@code INVALID}, and other calls fail. The same holds for a key that a split has
     * given to another group.
     *
     * @param group from 1 to 1,000,000
     */
    @Override
    PaxosClient log(int group);

    /**
     * Lists the groups, as {@link ReplicatedGroups#groupNumbers} describes. Every login may call this.
     *
     * @return fails with a {@link NoLeaderException} after the {@link PaxosClientBuilder#timeout}. In a cluster with
     *     one log, it fails with a {@link RemoteReadException} that is not transient
     */
    @Override
    CompletableFuture<List<Integer>> groupNumbers();

    /**
     * Returns the number of the group that owns the key. Only a split changes the answer, so it needs no quorum.
     * The client answers from its routes, which it reloads twice a second.
     *
     * @return fails like {@link #groupNumbers}, and also permanently if no group owns keys
     */
    CompletableFuture<Integer> groupOf(byte[] key);

    /** Same as {@link #groupOf(byte[])}, for the key's UTF-8 bytes. */
    CompletableFuture<Integer> groupOf(String key);

    /**
     * Begins a transaction. {@link Transaction#add(byte[])} needs {@link PaxosClientBuilder#keys(Function)}. The login
     * needs the right to write in each of its groups. A cluster with one log refuses it as {@code INVALID}.
     *
     * <p>{@link PaxosClientBuilder#inFlightCommandsMax} and {@link PaxosClientBuilder#inFlightBytesMax} also limit the
     * open transactions of all groups together. {@link #close} waits for the submitted ones, and repeats none.
     */
    @Override
    Transaction transaction();

    // ---- commands ---------------------------------------------------------------------------------------------------

    /** Same as {@link #execute(byte[], Duration)}, with the configured {@link PaxosClientBuilder#timeout}. */
    @Override
    CompletableFuture<Outcome> execute(byte[] command);

    /**
     * Submits a command, and returns its outcome. Never blocks.
     *
     * <p>Beyond {@link PaxosClientBuilder#inFlightCommandsMax} or {@link PaxosClientBuilder#inFlightBytesMax}, the
     * client refuses a command at once as {@code OVERLOADED}. Limit a loop over many commands with a semaphore:
     * <pre>{@code
     * Semaphore inFlight = new Semaphore(1_000);
     * for (byte[] command : commands) {
     *     inFlight.acquire();
     *     client.execute(command).thenAccept(outcome -> {
     *         inFlight.release();
     *         handle(outcome);
     *     });
     * }
     * }</pre>
     *
     * <p>A command that {@link io.paxos.StateMachine#validate} rejects is refused as {@code INVALID}. If the client has
     * sent it over more than one connection, its outcome is unknown instead, because another node may have accepted it.
     *
     * @param command copied before the method returns
     * @param timeout from 1 ms to 1 day. When it expires, a queued command is refused, and a sent one is reported as
     *     unknown
     * @return never completes exceptionally. It cannot be cancelled
     */
    @Override
    CompletableFuture<Outcome> execute(byte[] command, Duration timeout);

    /**
     * Submits a command, and waits for its outcome. If too many commands are in flight, it first waits for capacity.
     *
     * @throws InterruptedException if the caller was interrupted. The command may still take effect
     */
    @Override
    Outcome executeAndWait(byte[] command, Duration timeout) throws InterruptedException;

    /** Same as {@link #submit(byte[], Duration)}, with the configured {@link PaxosClientBuilder#timeout}. */
    @Override
    CompletableFuture<byte[]> submit(byte[] command);

    /**
     * Same as {@link #execute(byte[], Duration)}, but returns only the state machine's result. The documentation of
     * {@code execute} shows how to limit a loop with a semaphore.
     *
     * @return fails with a {@link PaxosException} for every outcome except {@link Outcome.Done}
     */
    @Override
    CompletableFuture<byte[]> submit(byte[] command, Duration timeout);

    /** Same as {@link #submitAll(List, Duration)}, with the configured {@link PaxosClientBuilder#timeout}. */
    @Override
    List<CompletableFuture<byte[]>> submitAll(List<byte[]> commands);

    /**
     * Submits the commands in order, each like {@link #submit(byte[], Duration)}. This is no transaction: each command
     * has its own outcome.
     *
     * @return one future for each command, in the same order
     */
    @Override
    List<CompletableFuture<byte[]>> submitAll(List<byte[]> commands, Duration timeout);

    /**
     * Same as {@link #executeAndWait}, but returns only the state machine's result.
     *
     * @throws PaxosException for every outcome except {@link Outcome.Done}. An interrupted caller gets an
     *     {@link UnknownOutcomeException}, and keeps its interrupt status
     */
    @Override
    byte[] submitAndWait(byte[] command, Duration timeout);

    /**
     * Asks for the outcome of a command that this client reported as unknown. The client keeps sending such commands,
     * and stores the last 1,024 outcomes that arrived after their timeout.
     *
     * @param token from {@link Outcome.Unknown}
     * @return never completes exceptionally. It is {@link Outcome.Unknown} again if the client learns nothing in time
     */
    @Override
    CompletableFuture<Outcome> ask(CommandToken token, Duration timeout);

    // ---- reads ------------------------------------------------------------------------------------------------------

    /** Same as {@link #query(ReadLevel, byte[], Duration)}, with the configured {@link PaxosClientBuilder#timeout}. */
    @Override
    CompletableFuture<ReadResult<byte[]>> query(ReadLevel level, byte[] query);

    /**
     * Queries the state machine of a node, without writing to the log. A query can overtake commands in flight. To see
     * the effect of a command, wait for its outcome, and then read linearizably or with {@code ReadLevel.atLeast} and
     * the command's log position.
     *
     * @param query copied before the method returns. It must fit into a frame of the node, 4 MiB by default
     * @return fails with a {@link RemoteReadException} if there is no answer
     */
    @Override
    CompletableFuture<ReadResult<byte[]>> query(ReadLevel level, byte[] query, Duration timeout);

    /**
     * Queries the state machine, and waits for the answer. If too many reads are in flight, it first waits for
     * capacity.
     *
     * @throws RemoteReadException if there is no answer
     * @throws InterruptedException if the caller was interrupted
     */
    @Override
    ReadResult<byte[]> queryAndWait(ReadLevel level, byte[] query, Duration timeout) throws InterruptedException;

    /**
     * Calls the listener with the current answer to a query, and again whenever the answer changes. Never blocks.
     * <pre>{@code
     * Watch watch = client.watch(query, result -> show(result.value()));
     * }</pre>
     *
     * <p>{@link ReplicatedLog#watch} describes the answers. The watch continues after reconnects and leader changes.
     * The node pushes the answers.
     *
     * <p>A client can have 1,024 watches. Together, their queries must fit into a frame of the node.
     *
     * @param query for {@link io.paxos.StateMachine#query}; copied before the method returns
     * @param listener runs on the {@link PaxosClientBuilder#executor}, one call at a time, and may block
     * @return the handle that closes the watch. It fails with a {@link RemoteReadException} if the query throws
     */
    @Override
    Watch watch(byte[] query, Consumer<ReadResult<byte[]>> listener);

    /**
     * Returns the reader of the log. The endpoints need {@link NettyClientEndpointBuilder#logReads}. If no node serves
     * its log, calls fail with a {@link RemoteReadException} that is not transient.
     *
     * <p>The reader stays with one node, preferably not the leader. After a failure, it asks the next node, until the
     * wait and the {@link PaxosClientBuilder#timeout} have passed. It reports a trimmed position only if no connected
     * node has it. Holds and releases go to all nodes, and again after each reconnect.
     *
     * <p>A reader never follows the client to another log, as after a restore. Once it has failed with an
     * {@link io.paxos.OtherLogException}, this method returns a new reader. That one has no holds.
     * After a split, the client of a key also returns a new reader, and the earlier one stays with its group.
     *
     * <p>Each call counts towards {@link PaxosClientBuilder#inFlightReadsMax}. At most 12 reads wait at each node.
     * Further reads alternate with them, and can see an entry some seconds late.
     */
    @Override
    LogReader reader();

    /** Reads the lowest agreed release of all groups. The view of a group or a key reads that of its own group. */
    @Override
    CompletableFuture<Integer> agreedRelease();

    @Override
    boolean awaitRelease(int release, Duration timeout) throws InterruptedException;

    // ---- status and lifecycle ---------------------------------------------------------------------------------------

    /**
     * Waits until the client is connected to a node that knows a leader. Commands and reads wait for that anyway. Call
     * this method to detect a wrong address or certificate at startup. In a cluster with groups, the client from the
     * builder waits only until it knows the groups.
     *
     * @param timeout from 1 ms to 1 day
     * @throws NoLeaderException if the time is up, or the caller was interrupted. The message has the last failure of
     *     each address
     * @throws LoginRefusedException if every node refuses the login
     * @throws NodeClosedException if the client is closed
     */
    @Override
    void awaitReady(Duration timeout);

    /** Returns the connected node that reports itself as leader. The information can be out of date. */
    @Override
    Optional<NodeId> leader();

    /**
     * Returns totals for monitoring: {@code commands.done}, {@code commands.refused} and {@code commands.unknown}. They
     * cover all groups, and omit transactions. No value decreases. Any thread may call this method.
     */
    Map<String, Long> counterValues();

    /** Same as {@link #close(Duration)}, with a timeout of five seconds. */
    @Override
    void close();

    /**
     * Refuses new commands, waits for the pending ones, and closes the session and the connections. After the timeout,
     * queued commands are refused, and sent ones are reported as unknown. Pending reads fail. Idempotent.
     * The workers of {@link io.paxos.tables.Tables#on its tables} end first, which can take ten seconds more.
     *
     * <p>On the client's I/O thread, the method returns at once, and the client closes in the background.
     */
    void close(Duration timeout);
}
