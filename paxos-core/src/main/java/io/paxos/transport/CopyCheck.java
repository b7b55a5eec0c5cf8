// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport;

import io.paxos.message.Frame;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.Optional;

/**
 * Recognizes that a node runs on an old copy of its directory, before that node can vote. The node provides the check,
 * and its transport carries the evidence.
 *
 * <p>The <em>age</em> of a directory rises while its node votes, and each peer stores the latest one. An age is an
 * opaque value of at most 64 bytes. An empty one stands for none. For each connection from A to B, do this:
 * <ol>
 *   <li>B answers the handshake of A with its {@link #lastSeenOf} A. If B runs version 0.6.0, use an empty value.
 *   <li>A passes that value to {@link #refusalOf}. It sends no frame and no age on the connection before that.
 *   <li>After a refusal, A closes the connection, and calls {@link Transport.Receiver#refusedAsCopy}.
 *   <li>Otherwise A sends its {@link #age}, and again after each {@link #setOnNewAge rise}. B calls {@link #onAge}.
 * </ol>
 *
 * <p>Keep a connection to every member, also between followers. Pass each outgoing frame to {@link #onSending}. Any
 * thread may call the methods, which never block.
 */
public interface CopyCheck {

    /** Inspects a frame that was passed to {@link Transport#send}. */
    void onSending(Frame frame);

    /** Returns the present age of this node's directory. */
    byte[] age();

    /**
     * Sets the action that runs after the age has risen, on a thread of the node. It must not block or throw. Call this
     * method before {@link Transport#start} returns. Otherwise the node warns that its transport ignores the check.
     */
    void setOnNewAge(Runnable action);

    /**
     * Stores the age that a peer has sent.
     *
     * @param peer the {@link Introduction#self} of the sender
     * @throws IllegalArgumentException if the bytes are no age
     */
    void onAge(MemberId peer, byte[] age);

    /** Returns the latest age that this node has seen of a peer's directory. */
    byte[] lastSeenOf(MemberId peer);

    /**
     * Returns the reason to stop if this node's directory has never had an age, and otherwise an empty optional.
     *
     * @param seen the result of {@link #lastSeenOf} on the peer
     * @throws IllegalArgumentException if the bytes are no age
     */
    Optional<CopyRefusal> refusalOf(NodeId peer, byte[] seen);
}
