// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty;

import io.paxos.internal.session.SessionUser;
import java.net.SocketAddress;
import java.security.cert.X509Certificate;
import java.util.List;

/**
 * What a client presents to a {@link ClientGuard}. The string form omits user and password, because people mix them up.
 *
 * @param user the name that the client claims: 1 to 64 printable ASCII characters without a space. A client that does
 *     not log in has the name {@code default}
 * @param password empty if the client does not log in
 * @param address the address of the client
 * @param certificates the client's verified certificate and its issuers; empty unless the endpoint requires one
 */
public record ClientLogin(String user, String password, SocketAddress address, List<X509Certificate> certificates) {

    /** Copies the list. */
    public ClientLogin {
        certificates = List.copyOf(certificates);
    }

    /** Returns whether the client has sent no name and no password. */
    public boolean isAnonymous() {
        return user.equals(SessionUser.DEFAULT_NAME) && password.isEmpty();
    }

    @Override
    public String toString() {
        return "login from " + address;
    }
}
