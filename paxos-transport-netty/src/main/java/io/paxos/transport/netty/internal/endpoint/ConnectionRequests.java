// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.endpoint;

import io.paxos.transport.netty.internal.wire.ClientMessage;

/** The requests of one connection, to a node or to the groups of a host. Runs on the event loop. */
interface ConnectionRequests {
    /** Called once, before the first request. */
    default void onWelcome() {}

    void serve(ClientMessage message);

    /** Called after the received frames are served. */
    void onDecoded();

    /** Converts an entry of the {@link UpdateQueue} into answers. */
    void pack(Object update, ResponsePacker answers);

    /** Continues the deferred reads, watches and fetches, if the client can receive their answers. */
    void resume();

    /** Queues a report for each log whose epochs have changed, so that an idle client can follow them. */
    void pollEpochs();

    /** Called before the endpoint sends the client away. */
    default void beforeClosing() {}

    /** Drops all requests, after the connection has closed. */
    void clear();

    /** Returns whether the connection may accept more requests. */
    boolean isWithinLimits();

    /** Returns whether commands wait because the node is overloaded. */
    boolean isRefused();

    /** See {@link MemoryAccount.Connection#isBusy}. */
    boolean isBusy();

    /** See {@link MemoryAccount.Connection#heldBytes}. */
    long heldBytes();

    /** See {@link MemoryAccount.Connection#keptBytes}. */
    long keptBytes();
}
