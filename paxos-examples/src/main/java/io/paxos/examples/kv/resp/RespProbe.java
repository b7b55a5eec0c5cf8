// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.resp;

import io.paxos.examples.login.ServerLogin;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/** Sends one command to a node, over a new connection. */
public final class RespProbe {

    private static final int TIMEOUT_MILLIS = 2_000;

    private RespProbe() {}

    /** Returns a local node's reply to an inline command, or an empty string if none arrives within two seconds. */
    public static String ask(int port, String command) {
        try {
            return ServerLogin.NONE.exchange(
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), port), command, TIMEOUT_MILLIS);
        } catch (IOException e) {
            return "";
        }
    }
}
