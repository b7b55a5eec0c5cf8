// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade;

import io.paxos.PaxosHost;
import io.paxos.PaxosNode;
import io.paxos.PaxosServer;
import io.paxos.StateMachine;
import io.paxos.internal.facade.host.HostClientGateway;
import io.paxos.internal.facade.host.RunningHost;
import io.paxos.internal.facade.node.NodeClientGateway;
import io.paxos.internal.facade.node.RunningNode;

/**
 * Finds the library's own object behind a node or host. It lies behind {@code clients()}, so the search passes through
 * any wrapper that forwards this method. Each method starts a prepared server, and throws an
 * {@link IllegalArgumentException} for a fake.
 */
public final class RunningServers {
    private RunningServers() {}

    public static RunningNode of(PaxosNode node) {
        if (node.clients() instanceof NodeClientGateway gateway) {
            return gateway.owner();
        }
        throw refusalOf(node);
    }

    @SuppressWarnings("unchecked") // A wrapper has the type of the state machines that its host has.
    public static <M extends StateMachine> RunningHost<M> of(PaxosHost<M> host) {
        if (host.clients() instanceof HostClientGateway gateway) {
            return (RunningHost<M>) gateway.host();
        }
        throw refusalOf(host);
    }

    public static RunningServer of(PaxosServer server) {
        if (server instanceof PaxosNode node) {
            return of(node);
        }
        if (server instanceof PaxosHost<?> host) {
            return of(host);
        }
        throw refusalOf(server);
    }

    private static IllegalArgumentException refusalOf(PaxosServer server) {
        return new IllegalArgumentException(server.getClass().getName() + " leads to no server of this library. Pass a"
                + " PaxosNode or PaxosHost from its builder, or a wrapper of one that forwards clients()");
    }
}
