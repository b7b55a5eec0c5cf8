// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty;

import java.util.Optional;

/**
 * Decides which clients an endpoint serves, and with which right. Each user name has sessions of its own. The right
 * covers all groups of a host, unless a {@link GroupGuard} limits it.
 * <pre>{@code
 * builder.guard(login -> accounts.matches(login.user(), login.password())
 *         ? Optional.of(ClientRight.WRITE)
 *         : Optional.empty());
 * }</pre>
 */
@FunctionalInterface
public interface ClientGuard {

    /**
     * Checks a client when it connects, and again on each {@code recheckLogins()} of the endpoint. Up to four threads
     * of the endpoint call this method at once. It may block, but the wait counts towards the timeouts for connecting.
     *
     * <p>Verify the exact user name, even if the password is a token. The name selects the sessions and the quota.
     *
     * <p>If it throws, the endpoint logs the exception and closes the connection. The client then tries again.
     *
     * @return the client's right, or empty to refuse the client
     */
    Optional<ClientRight> check(ClientLogin login);
}
