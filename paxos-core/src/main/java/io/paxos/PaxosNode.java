// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.internal.base.jvm.OldestVersions;
import io.paxos.model.NodeId;
import io.paxos.model.Position;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One member of a replicated log, with the application's {@link StateMachine}. Any thread may call any method,
 * including virtual threads.
 *
 * <pre>{@code
 * PaxosNode node = PaxosNode.builder()
 *         .cluster("orders").node("n1").voters("n1", "n2", "n3")
 *         .directory(Path.of("data/n1")).formatIfEmpty(true)
 *         .transport(transport).stateMachine(counter)
 *         .start();
 * node.awaitReady(Duration.ofSeconds(30));
 * byte[] result = node.submitAndWait(command, Duration.ofSeconds(5));
 * }</pre>
 *
 * <p>A node runs from {@link NodeBuilder#start} until it is closed or fails. To restart it, build a new node on the
 * same directory. Its threads are daemon threads, so the process ends when {@code main} returns. Call
 * {@link #awaitEnd()} to prevent that.
 *
 * <p>You can wrap or fake this interface. The library's admin server, endpoint and metrics accept a wrapper that
 * forwards {@link #clients} and {@link #metrics}. They refuse a fake.
 *
 * <p>Callbacks of its futures may block. See {@link NodeBuilder#completionExecutor}.
 *
 * <p>The JDK Flight Recorder gets the events {@code paxos.Force}, {@code paxos.Election}, {@code paxos.Snapshot} and
 * {@code paxos.ApplyStall}.
 */
public interface PaxosNode extends ReplicatedLog, PaxosServer {

    /**
     * Returns a builder for a node.
     *
     * @throws IllegalStateException if the application's SLF4J is older than 1.7
     */
    static NodeBuilder builder() {
        OldestVersions.requireSlf4j();
        return new NodeBuilder();
    }

    /**
     * Calls {@link #submit(byte[], Duration)} with the configured {@link NodeBuilder#submitTimeout}. That method shows
     * how to limit the commands in flight with a semaphore.
     */
    @Override
    CompletableFuture<byte[]> submit(byte[] command);

    /**
     * Submits a command without blocking. Any node accepts commands and forwards them to the leader. If there is no
     * leader, the command waits until its timeout. A node's commands take effect at most once, in the order of
     * submission.
     *
     * <p>The future always completes, on the {@link NodeBuilder#completionExecutor}. After an immediate refusal, it is
     * already complete when this method returns. Its {@code cancel} returns false, and has no effect.
     *
     * <p>The node refuses commands beyond {@link NodeBuilder#submittedCommandsMax} or
     * {@link NodeBuilder#submittedBytesMax}. A loop that never waits soon reaches these limits, so use a semaphore:
     * <pre>{@code
     * Semaphore permits = new Semaphore(1_000); // Use fewer for commands above 16 kB.
     * for (byte[] command : commands) {
     *     permits.acquire();
     *     node.submit(command, timeout).whenComplete((result, failure) -> {
     *         permits.release();
     *         handle(result, failure);
     *     });
     * }
     * }</pre>
     *
     * @param command the node copies it and checks it with {@link StateMachine#validate} on the calling thread
     * @param timeout 1 ms to 1 day
     * @return the result of the state machine. The future can fail with {@link NoLeaderException},
     *     {@link OverloadedException}, {@link CommandTooLargeException}, {@link InvalidCommandException},
     *     {@link UnknownOutcomeException}, {@link ResultGoneException}, {@link NodeClosedException} or
     *     {@link NodeFailedException}
     */
    @Override
    CompletableFuture<byte[]> submit(byte[] command, Duration timeout);

    /** Calls {@link #submitAll(List, Duration)} with the configured {@link NodeBuilder#submitTimeout}. */
    @Override
    List<CompletableFuture<byte[]>> submitAll(List<byte[]> commands);

    /**
     * Submits the commands in order, each like {@link #submit(byte[], Duration)}. The node is woken only once, so the
     * commands usually share slots and forces.
     *
     * <p>This is no transaction. Each command has its own outcome, and the node may refuse one and accept the next.
     *
     * @return one future for each command, in the same order
     */
    @Override
    List<CompletableFuture<byte[]>> submitAll(List<byte[]> commands, Duration timeout);

    /** Calls {@link #execute(byte[], Duration)} with the configured {@link NodeBuilder#submitTimeout}. */
    @Override
    CompletableFuture<Outcome> execute(byte[] command);

    /**
     * Submits a command like {@link #submit(byte[], Duration)}, but returns the outcome as a value. The future never
     * fails. The outcome includes the command's position in the log.
     *
     * <p>In a loop, limit the commands in flight with a semaphore, or the node refuses most commands as
     * {@link Outcome.Reason#OVERLOADED}:
     * <pre>{@code
     * Semaphore permits = new Semaphore(1_000);
     * for (byte[] command : commands) {
     *     permits.acquire();
     *     node.execute(command, timeout).thenAccept(outcome -> {
     *         permits.release();
     *         handle(outcome);
     *     });
     * }
     * }</pre>
     */
    @Override
    CompletableFuture<Outcome> execute(byte[] command, Duration timeout);

    /**
     * Looks up a command whose outcome was unknown. If this node is still sending the command, the lookup waits for the
     * outcome, at most until the timeout. Otherwise the node answers from the part of the log that it has applied. Once
     * the log records a restart of the submitting node, that node's earlier unapplied commands count as lost.
     *
     * @param token the token of a command that was submitted through any node
     * @return a future that never fails. It holds {@link Outcome.Unknown} if the outcome is still unknown
     */
    @Override
    CompletableFuture<Outcome> ask(CommandToken token, Duration timeout);

    /** Returns the value that an endpoint for remote clients needs. A wrapper must return it unchanged. */
    ClientGateway clients();

    /**
     * Submits a command and waits for its result. If the node is overloaded, the call first waits for capacity.
     * It throws an {@link OverloadedException} after three quarters of the timeout. It does not wait while
     * thousands of callbacks are blocked.
     *
     * <p>An interrupted caller keeps its interrupt status. It gets an {@link UnknownOutcomeException}, unless it was
     * still waiting for capacity.
     *
     * @throws PaxosException for the reasons that {@link #submit(byte[], Duration)} lists
     */
    @Override
    byte[] submitAndWait(byte[] command, Duration timeout);

    /**
     * Submits a command and waits for its outcome. See {@link #execute(byte[], Duration)}. Waits for capacity
     * like {@link #submitAndWait}.
     *
     * @throws InterruptedException if the caller is interrupted. The command may still take effect
     */
    @Override
    Outcome executeAndWait(byte[] command, Duration timeout) throws InterruptedException;

    // ---- reads ----------------------------------------------------------------------------------------------

    /** Calls {@link #read(ReadLevel, Supplier, Duration)} with the configured {@link NodeBuilder#submitTimeout}. */
    <R extends @Nullable Object> CompletableFuture<ReadResult<R>> read(ReadLevel level, Supplier<R> reader);

    /**
     * Reads this node's state machine as soon as its state satisfies the level. Any node can read, and nothing is
     * written to the log. It is always safe to repeat a read.
     *
     * <p>The future always completes, on the {@link NodeBuilder#completionExecutor}. It can fail with the reader's
     * exception, or with {@link NoLeaderException}, {@link ReadTimedOutException}, {@link OverloadedException},
     * {@link NodeClosedException} or {@link NodeFailedException}.
     *
     * @param reader runs on the apply thread between two slots, so it should copy its data and return. It runs again if
     *     a lease expired, or if it must wait for a lock or a proposal. If it throws an {@link Error}, the node stops
     * @param timeout 1 ms to 1 day
     */
    <R extends @Nullable Object> CompletableFuture<ReadResult<R>> read(
            ReadLevel level, Supplier<R> reader, Duration timeout);

    /** Calls {@link #catchUp(Duration)} with the configured {@link NodeBuilder#submitTimeout}. */
    CompletableFuture<ReadResult<@Nullable Void>> catchUp();

    /**
     * Completes when this node has applied every command that had completed before the call. It works and fails like a
     * linearizable {@link #read}, but it reads no state, and so waits for no lock of a transaction.
     */
    CompletableFuture<ReadResult<@Nullable Void>> catchUp(Duration timeout);

    /** Calls {@link #query(ReadLevel, byte[], Duration)} with the configured {@link NodeBuilder#submitTimeout}. */
    @Override
    CompletableFuture<ReadResult<byte[]>> query(ReadLevel level, byte[] query);

    /**
     * Calls {@link #read(ReadLevel, Supplier, Duration)} with {@link StateMachine#query} as the reader.
     *
     * @param query the node copies it before this method returns
     */
    @Override
    CompletableFuture<ReadResult<byte[]>> query(ReadLevel level, byte[] query, Duration timeout);

    /**
     * Queries the state machine and waits for the answer. Rethrows an exception of {@link StateMachine#query}.
     *
     * @throws PaxosException for the reasons that {@link #read(ReadLevel, Supplier, Duration)} lists
     * @throws InterruptedException if the caller is interrupted
     */
    @Override
    ReadResult<byte[]> queryAndWait(ReadLevel level, byte[] query, Duration timeout) throws InterruptedException;

    /** Returns the reader of this node's log. It allows 256 open reads. */
    @Override
    LogReader reader();

    // ---- leadership -------------------------------------------------------------------------------------------------

    /**
     * Returns whether this node leads and takes commands. It is false while the node replays its log after a start,
     * waits at a failed command, hangs, or has a full disk. Another node may already have taken over. Never blocks.
     *
     * <p>Right after an election, the last commands of the old leader may not be applied yet. {@link #whileLeading}
     * waits for them.
     */
    boolean isLeader();

    /**
     * Runs a task whenever this node leads. The task starts after the node has applied the commands of all earlier
     * leaders. It stops when the node loses or transfers its leadership, fails or is closed, or its core hangs.
     * <pre>{@code
     * node.whileLeading(leadership -> {
     *     var job = scheduler.scheduleAtFixedRate(() -> publish(leadership.fencingToken()), 0, 1, SECONDS);
     *     return () -> job.cancel(false);
     * });
     * }</pre>
     *
     * <p>This is no lock: a paused leader can run its task after another has begun. See
     * {@link Leadership#fencingToken()}.
     *
     * <p>Catch exceptions in a scheduled job, because the scheduler otherwise ends the job without a message.
     *
     * @return an action that stops and removes the task, without waiting for it
     */
    Runnable whileLeading(LeaderTask task);

    // ---- lifecycle and administration -------------------------------------------------------------------------------

    /**
     * Waits until the node is ready. A ready node knows a leader and has opened the session through which it submits
     * commands. Its state is also close to that of the cluster: it needs no snapshot, and has no long log to fetch
     * or apply. The first start of a cluster needs all voters.
     *
     * @throws NoLeaderException after the timeout or an interrupt. The message states what is missing
     * @throws NodeClosedException if the node was closed
     * @throws NodeFailedException if the node has failed
     */
    @Override
    void awaitReady(Duration timeout);

    /**
     * Waits until the node has been closed or has failed, and its shutdown is complete. Call it at the end of {@code
     * main} to keep the process alive, because the node has only daemon threads.
     *
     * @return the reason why the node stopped
     * @throws InterruptedException if the caller is interrupted. The node continues
     * @throws IllegalStateException if the caller is a thread of this node
     */
    @Override
    NodeEnd awaitEnd() throws InterruptedException;

    /**
     * Returns whether the node has failed, and a restart would fail again or do harm. A supervisor should then leave it
     * stopped. Any thread may call this method.
     *
     * <p>The result is true for a copied directory, a diverged state, a violated invariant, settings that contradict
     * the cluster's, and an exception in {@code apply}. It is false after a disk error or a lack of memory. An
     * exception from a {@link DiskStateMachine} counts as a disk error.
     */
    @Override
    boolean needsOperator();

    /**
     * Takes a snapshot, or joins the one in progress. The node then trims the log up to the previous snapshot. A node
     * with a {@link DiskStateMachine} packs a copy of its store, and deletes it ten minutes after its last use.
     *
     * @return the snapshot's slot, once the snapshot is durable and verified, and {@link #status()} shows it. The
     *     future can fail with an exception of the state machine, or an {@link IOException} of the disk. The node
     *     continues in both cases. An {@link IllegalStateException} means that the node has applied nothing yet,
     *     waits at a {@link #failedCommand}, or has stopped
     */
    CompletableFuture<Long> snapshot();

    /**
     * Writes a backup that includes every command that was acknowledged before the call. Blocks. The node confirms with
     * a quorum that it is up to date, within {@link NodeBuilder#submitTimeout}. It then takes a {@link #snapshot}, and
     * calls {@link Backup#copy}.
     *
     * @param file a place outside the node's directory. It replaces an older backup of this cluster atomically
     * @throws IOException if the node has stopped or is cut off, or the copy fails
     */
    @Override
    BackupReport backup(Path file) throws IOException, InterruptedException;

    /**
     * Returns the command at which this node waits, because its state machine has thrown, or because the command has
     * ended earlier processes. It is empty during the short pause for an automatic skip. For a node that has stopped
     * there, use {@link FailedCommand#readFrom}.
     */
    Optional<FailedCommand> failedCommand();

    /**
     * Makes all members continue without the {@link #failedCommand}. Each returns to its state from before the command.
     * The sender gets an {@link InvalidCommandException} with the exception's text, and readers of the log never see
     * the command. Repeating the call is harmless.
     *
     * <p>Every voter and learner must have failed at the command. The skip is refused if one has applied it, has not
     * answered, or may have applied it before a restart. It is also refused for a refund, a part of a committed
     * transaction, and a command that hangs or ends the process.
     *
     * @return completes when the skip is decided, within {@link NodeBuilder#submitTimeout}. The future fails with an
     *     {@link IllegalStateException} that names the reason for a refusal, or with an {@link UnknownOutcomeException}
     * @throws IllegalArgumentException if the checksum is malformed
     */
    CompletableFuture<@Nullable Void> skipCommand(Position position, String checksum);

    /**
     * Like {@link #skipCommand}, and this node then also skips each further command that throws an exception of the
     * same class on all members. The series ends with another exception, after a minute without a failure, or when this
     * node stops. It never uses force.
     */
    CompletableFuture<@Nullable Void> skipCommandSeries(Position position, String checksum);

    /**
     * Like {@link #skipCommand}, but refused only if a voter is known to have applied the command, or runs without
     * having failed. <b>This can remove an acknowledged command, or make a transaction {@code Broken}.</b> A member
     * that has applied the command stops as diverged when it learns of the skip.
     *
     * <p>The refusal names a running voter that has not failed at the command. If it makes no progress, stop it.
     */
    CompletableFuture<@Nullable Void> forceSkipCommand(Position position, String checksum);

    /** Transfers leadership to the most suitable voter. See {@link #transferLeadership(NodeId)}. */
    CompletableFuture<NodeId> transferLeadership();

    /**
     * Transfers leadership from this node to another voter. The node finishes its slots in flight, and then asks the
     * target to start an election. New commands wait for the new leader, and none is lost.
     *
     * @param target another voter that is reachable and has a healthy disk
     * @return the new leader, which is usually the target. The future fails with an {@link IllegalStateException} if
     *     this node does not lead or no node takes over. It completes within two election timeouts, on the
     *     {@link NodeBuilder#completionExecutor}
     * @throws IllegalArgumentException if the target is this node or not a voter
     */
    CompletableFuture<NodeId> transferLeadership(NodeId target);

    /**
     * Changes the members or quorums while the cluster serves commands. Any member accepts the request. Start new nodes
     * with {@link NodeBuilder#join} first. Keep old nodes running until the outcome is {@link MembershipOutcome.Done}.
     *
     * <p>A new member first fetches the state. {@link MemberStatus#snapshotPercent} shows how far it is. The
     * transfer slows down while the sender or the receiver writes its log slowly. If the state machines are saturated,
     * the leader may delay writes, to about twice their latency. A member that is still too slow waits for its vote,
     * and the leader's health reports that. If this node stops meanwhile, submit the same change through another one.
     *
     * @param timeout 1 ms to 1 day. It includes the time in which new voters catch up
     * @return a future that never fails. It completes on the {@link NodeBuilder#completionExecutor}
     * @throws UnsupportedOperationException if the node belongs to a {@link PaxosHost}
     */
    CompletableFuture<MembershipOutcome> changeMembership(MembershipChange change, Duration timeout);

    /** Returns the current leader, or empty if this node knows none or has stopped. Never blocks. */
    @Override
    Optional<NodeId> leader();

    /** Returns the latest status. Never blocks, and also works after the node has stopped. */
    NodeStatus status();

    /** Returns the node's metrics. The first call starts the measurements for {@link ServerMetrics#figures}. */
    @Override
    ServerMetrics metrics();

    /**
     * Offers the metrics as read-only attributes of the MBean {@code io.paxos:type=Node,cluster=…,node=…}.
     *
     * @return an action that removes the MBean; the node runs it when it stops
     * @throws IllegalStateException if an MBean with this name is already registered
     */
    Runnable registerMBean();

    /**
     * Returns the node's health. Never blocks and contacts no other node. The node is live but not ready if its state
     * machine has not returned for 10 seconds, or its protocol logic has not run for 2 seconds.
     */
    @Override
    NodeHealth health();

    /**
     * Stops the node within a few seconds and closes its transport. Further calls have no effect.
     *
     * <p>A leader first stops its {@linkplain #whileLeading tasks}, and waits at most five seconds for them. It then
     * transfers leadership, for at most one election timeout. Commands that were never sent fail with
     * {@link NodeClosedException}. Other pending commands fail with {@link UnknownOutcomeException}.
     *
     * @throws UnsupportedOperationException if the node belongs to a {@link PaxosHost}
     */
    @Override
    void close();
}
