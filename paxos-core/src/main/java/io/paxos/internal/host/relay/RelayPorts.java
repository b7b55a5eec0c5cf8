// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.relay;

import io.paxos.internal.host.placement.Placement;
import io.paxos.internal.message.Message;
import io.paxos.model.NodeId;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** What a {@link Relay} gets from its host. No method blocks, or calls the relay before it returns. */
public interface RelayPorts {

    /** Runs the input, and later {@link Relay#run}, on the relay's thread. Any thread may call this method. */
    void execute(Runnable input);

    Placement placement();

    /** Reports, on any thread, whether {@link #placement} now has all changes that were complete before this call. */
    void confirmPlacement(Consumer<Boolean> result);

    /** Returns this host's running replica of the group, or null. */
    @Nullable
    RelayTarget replica(int group);

    /** Returns whether the group's replica is dormant, or has not finished its start after that. */
    boolean isDormant(int group);

    /** Returns whether the cluster is large enough for dormant replicas, and this host's settings allow them. */
    boolean hasDormancy();

    /** Passes the input to {@link #execute} once, when the group's dormant replica has started or the time is up. */
    void afterStart(int group, long millisMax, Runnable input);

    RelayMachine machine(int group);

    boolean isReachable(NodeId host);

    /** Returns whether new transactions and messages use version 2 of the exchange. */
    boolean writesExchange2();

    void send(NodeId to, Message.Relayed message);

    void flush();

    /** Asks the placement to enable messages and transactions. */
    void enableExchange();
}
