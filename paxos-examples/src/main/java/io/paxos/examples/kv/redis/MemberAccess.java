// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.redis;

import io.paxos.examples.kv.resp.RespReply;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import org.jspecify.annotations.Nullable;

/** Which Redis clients may change the membership. It checks the client's address, besides any login. */
public enum MemberAccess {
    OFF,
    LOCAL,
    ANY;

    /** Returns whether a client may request changes, given the two addresses of its connection. */
    public boolean allows(@Nullable SocketAddress client, @Nullable SocketAddress server) {
        if (this != LOCAL) {
            return this == ANY;
        }
        return client instanceof InetSocketAddress from
                && server instanceof InetSocketAddress to
                && (from.getAddress().isLoopbackAddress() || from.getAddress().equals(to.getAddress()));
    }

    public byte[] refusal() {
        return RespReply.error(
                this == OFF
                        ? "NOPERM this node runs with --member-commands off"
                        : "NOPERM use the node's own machine, or start the node with --member-commands any");
    }
}
