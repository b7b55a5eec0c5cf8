// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.demo;

import io.paxos.examples.kv.Main.OperatorException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.HashSet;
import java.util.Set;

/** Checks and selects the loopback ports of the demo before its nodes start. No port is used twice. */
final class DemoPorts {

    static final int PORT_MAX = 65_535;

    private final Set<Integer> used = new HashSet<>();

    /** Takes a port that the user has chosen with the option, or fails. */
    int require(String option, int port) throws OperatorException {
        if (!used.add(port)) {
            throw new OperatorException("the demo would use port " + port + " twice; choose others with " + option);
        }
        try {
            return bindAndClose(port);
        } catch (IOException e) {
            throw new OperatorException("port " + port + " on 127.0.0.1 cannot be used (" + e.getMessage()
                    + "); choose others with " + option);
        }
    }

    /** Takes the preferred port if it is available, and otherwise one that the operating system selects. */
    int prefer(int preferred) throws IOException {
        int port = preferred <= PORT_MAX && isFree(preferred) ? preferred : bindAndClose(0);
        while (!used.add(port)) {
            port = bindAndClose(0);
        }
        return port;
    }

    private static boolean isFree(int port) {
        try {
            return bindAndClose(port) == port;
        } catch (IOException taken) {
            return false;
        }
    }

    private static int bindAndClose(int port) throws IOException {
        try (ServerSocket socket = new ServerSocket()) {
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return socket.getLocalPort();
        }
    }
}
