// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty;

import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;

/** The protection of the open connections between this node and one peer. Each direction has its own connection. */
public enum ConnectionSecurity {
    /** No connection is open. */
    NOT_CONNECTED,

    /** At least one open connection uses plain TCP. */
    PLAIN,

    /** Every open connection uses TLS, and the peer's certificate names the peer. */
    TLS;

    static ConnectionSecurity of(Channel channel) {
        return channel.pipeline().get(SslHandler.class) == null ? PLAIN : TLS;
    }

    /** Combines the states of the two directions. */
    ConnectionSecurity combineWith(ConnectionSecurity other) {
        return this == NOT_CONNECTED || other == PLAIN ? other : this;
    }
}
