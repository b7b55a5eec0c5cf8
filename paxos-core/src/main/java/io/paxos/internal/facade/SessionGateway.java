// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade;

import io.paxos.ClientGateway;
import io.paxos.LogReader;
import io.paxos.ReadLevel;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.EpochList;
import io.paxos.internal.session.SessionCensus;
import io.paxos.internal.session.SessionReceiver;
import io.paxos.internal.transport.TransportExtensions;
import io.paxos.model.ClusterId;
import io.paxos.model.FoundingId;
import io.paxos.model.NodeId;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * The interface between a node and a server for remote clients. An application in the same process as its node calls
 * {@code PaxosNode.submit} instead.
 *
 * <p>Each client has its own session, which numbers its commands so that each takes effect at most once. The client's
 * {@link SessionId} has a random tag and the owner 0, which means that no node owns the session. A <em>boot</em> number
 * counts the starts of a session's owner. For a client, it is always 1.
 *
 * <p>A client's first command is a {@code SESSION_OPEN} with sequence 1 and a
 * {@link io.paxos.internal.session.SessionOpening}. After the answer, further commands start at sequence 2. A session
 * may attach to several nodes and move between them. Each node reports all results that it knows.
 *
 * <p>All methods are thread-safe and do not block.
 */
public interface SessionGateway extends ClientGateway {

    /** Returns the node's cluster. A client can compare it to detect a wrong address. */
    ClusterId cluster();

    /** Returns the id that distinguishes clusters of one name, or {@link FoundingId#NONE} while it is unknown. */
    default FoundingId founding() {
        return FoundingId.NONE;
    }

    /** Returns the epochs of the log. They cover the slot of each result and answer that the node has reported. */
    default EpochList epochs() {
        return EpochList.UNKNOWN;
    }

    /** Returns the node's id. */
    NodeId node();

    /** Returns the maximum size of a command's payload in bytes. */
    int commandBytesMax();

    /**
     * Attaches a receiver to a session. The receiver first gets the state of the session, and then every new result. A
     * session has one receiver per node. An earlier receiver is replaced and gets {@link SessionReceiver#ended}.
     *
     * @param boot 1, as for every client
     * @throws IllegalArgumentException if the session does not belong to a client
     */
    void attach(SessionId session, long boot, SessionReceiver receiver);

    /** Detaches the receiver. Has no effect if another receiver is attached. */
    void detach(SessionId session, SessionReceiver receiver);

    /**
     * Submits commands to the log. The node accepts all of them or none.
     *
     * @param commands commands of the kinds {@code SESSION_OPEN}, {@code COMMAND}, {@code TRANSACTION} and
     *     {@code SESSION_CLOSE}. The list may mix sessions, but must keep the order within each session
     * @return false if the node is overloaded or has stopped
     * @throws IllegalArgumentException if a command has another kind, does not belong to a client, is too large, or is
     *     refused by {@link #validate} or {@link #validateTransaction}
     */
    boolean submit(List<Command> commands);

    /**
     * Checks a command with {@link io.paxos.StateMachine#validate} on the calling thread. {@link #submit} does the same
     * check.
     *
     * <p>A refused command leaves its sequence number unused. Later commands of the session wait until the client
     * submits another command with that number.
     *
     * <p>A client may have sent the same command to another node before. That node may run another release of the state
     * machine, and may have accepted the command. Report a resent command as refused only if you know that no earlier
     * attempt can take effect.
     *
     * @return the reason for the refusal as one line, or empty if the command is valid
     */
    default Optional<String> validate(byte[] command) {
        return Optional.empty();
    }

    /**
     * Like {@link #validate}, for a command of the kind {@code TRANSACTION}. The caller must check that its groups
     * exist, that the first one is this node's group, and that the client may write to all of them.
     */
    default Optional<String> validateTransaction(Command transaction) {
        return Optional.of("this node runs no transactions");
    }

    /**
     * Waits for the outcome of a transaction that this node's group coordinates.
     *
     * @param id the position of its submission
     * @param receiver gets the other groups of the transaction and its encoded outcome, on any thread. It must not
     *     block. The outcome holds results of those groups, so check the client's rights there
     * @return an action that ends the wait
     */
    default Runnable awaitTransaction(Position id, BiConsumer<List<Integer>, byte[]> receiver) {
        return () -> {};
    }

    /** Returns the {@link io.paxos.KeyedStateMachine#keys} of a command, or none. Runs them on the calling thread. */
    default List<byte[]> keys(byte[] command) {
        return List.of();
    }

    /** Returns the maximum number of reads that may wait on this node, for all clients and local callers together. */
    int readsMax();

    /**
     * Runs {@link io.paxos.StateMachine#query} on this node, without a write to the log. All queries of a call see the
     * same state and share the cost of one read.
     *
     * <p>When the answers reach 16 MiB in total, the node refuses the remaining queries as
     * {@link io.paxos.ReadRefusal#OVERLOADED}. If too many reads wait, it refuses all queries.
     *
     * @param queries the queries in the order of execution
     * @param timeoutMillis the maximum wait, at least 1
     * @param receiver gets one call for each query
     * @throws IllegalArgumentException if the list is empty or longer than {@link #readsMax}
     */
    void read(ReadLevel level, List<byte[]> queries, long timeoutMillis, ReadReceiver receiver);

    /** Returns the current leader, or empty if none is known. A removed node returns the last one that it knew. */
    Optional<NodeId> leader();

    /**
     * Registers a watcher for changes of the {@link #leader}. It also runs when {@link #isRemoved} or a
     * {@link #clientAddress} changes. The watcher runs on a thread of the node and must not block.
     *
     * @return an action that removes the watcher
     */
    Runnable watchLeader(Consumer<Optional<NodeId>> watcher);

    /**
     * Returns the agreed time of the last slot that this node has applied. Agreed time is the cluster's clock, which
     * leaders record in the log. A client needs it to open a session.
     */
    long agreedTimeMillis();

    /**
     * Returns the present commit time in microseconds since 1970, or 0 while it is off. Send it with each result and
     * answer, and pass what the client returns to {@link #observeTime}.
     */
    default long presentMicros() {
        return 0;
    }

    /** Gives later commands a higher commit time than a client has seen. Ignores a time far in the future. */
    default void observeTime(long micros) {}

    /** Returns the number of sessions of nodes and clients, as of the last slot that this node has applied. */
    default int sessionCount() {
        return 0;
    }

    /** Returns the client sessions by user. Call it for each use, because an installed snapshot replaces the census. */
    default SessionCensus sessionCensus() {
        return new SessionCensus();
    }

    /**
     * Registers a watcher that receives the last applied slot after each batch and each installed snapshot. A read that
     * starts afterwards sees that slot. The watcher runs on a thread of the node and must not block.
     *
     * @return an action that removes the watcher, or empty if this gateway does not support watchers
     */
    default Optional<Runnable> watchApplied(LongConsumer watcher) {
        return Optional.empty();
    }

    /** Returns the reader of this node's log, or empty if this gateway has none. It needs a {@link #founding}. */
    default Optional<LogReader> logReader() {
        return Optional.empty();
    }

    /** Returns the address at which a member serves clients, if the log contains one. */
    default Optional<String> clientAddress(NodeId node) {
        return Optional.empty();
    }

    /**
     * Declares the address at which this node serves clients. {@code NodeBuilder.clientAddress} takes precedence.
     *
     * @throws IllegalArgumentException if the address has more than 300 characters, a space or a control character
     */
    default void advertiseClientAddress(String address) {}

    /**
     * Includes a server in the node's health reasons, and in its metric for the expiry of certificates.
     *
     * @return an action that removes the server again
     */
    default Runnable register(EndpointStatus endpoint) {
        return () -> {};
    }

    /** Returns the extensions of the node's transport, whose secret an endpoint shares. */
    default TransportExtensions transportExtensions() {
        return TransportExtensions.NONE;
    }

    /** Returns whether this node is no longer a member. Its clients should move to the {@link #leader}. */
    default boolean isRemoved() {
        return false;
    }

    /** Returns the library's own object. Throws an {@link IllegalArgumentException} for any other implementation. */
    static SessionGateway of(ClientGateway gateway) {
        return OwnTypes.require(SessionGateway.class, gateway, "clients()");
    }
}
