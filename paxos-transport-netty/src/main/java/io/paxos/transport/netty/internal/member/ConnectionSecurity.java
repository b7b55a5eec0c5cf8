// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.member;

/** The protection of the open connections between this node and one peer. Each direction has its own connection. */
public enum ConnectionSecurity {
    /** No connection is open. */
    NOT_CONNECTED,

    /** At least one open connection uses plain TCP. */
    PLAIN,

    /** Every open connection uses TLS, and the peer's certificate names the peer. */
    TLS;

    /** Combines the states of the two directions. */
    public ConnectionSecurity combineWith(ConnectionSecurity other) {
        return this == NOT_CONNECTED || other == PLAIN ? other : this;
    }
}
