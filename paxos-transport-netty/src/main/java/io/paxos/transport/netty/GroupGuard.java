// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty;

import java.util.Optional;

/**
 * Decides what a client may do in each group of a host. The {@link ClientGuard} has accepted the login before.
 *
 * <pre>{@code
 * builder.guard(
 *         login -> accounts.rightOf(login.user(), login.password()),
 *         (login, group) -> tenants.groupOf(login.user()) == group
 *                 ? Optional.of(ClientRight.WRITE)
 *                 : Optional.empty());
 * }</pre>
 */
@FunctionalInterface
public interface GroupGuard {
    /**
     * Checks a connection before its first request to a replica, and again on each {@code recheckLogins()} of the
     * endpoint. The result covers commands, reads, watches, log reads and holds. The threads of the {@link ClientGuard}
     * call this method. It may block, but the requests to the group wait meanwhile.
     *
     * <p>If it throws, the endpoint logs the exception and closes the connection. The client then tries again.
     *
     * @param group never the child of a split. A child has the rights of its parent, so a split changes no user's keys
     * @return the right in the group, or empty for none. The client gets at most the right of its login
     */
    Optional<ClientRight> check(ClientLogin login, int group);
}
