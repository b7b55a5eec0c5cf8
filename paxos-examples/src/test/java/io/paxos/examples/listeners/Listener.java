// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.listeners;

import java.util.List;

/** Each kind of port that the library and the server open for other machines. */
enum Listener {
    MEMBERS("MemberPort", 7101),
    CLIENTS("NettyClientEndpoint", 7401),
    REDIS("KvListener", 7001),
    ADMIN("HttpListener", 8001);

    /** These classes find a free port, or measure a socket. They have no setting for another address than loopback. */
    static final List<String> ON_LOOPBACK = List.of("DemoPorts", "FreePorts", "RawLimits");

    /** The class that creates the socket. */
    final String owner;

    final int port;

    Listener(String owner, int port) {
        this.owner = owner;
        this.port = port;
    }
}
