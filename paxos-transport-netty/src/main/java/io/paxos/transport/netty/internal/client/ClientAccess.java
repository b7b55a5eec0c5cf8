// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.client;

import io.paxos.internal.session.SessionUser;
import io.paxos.transport.netty.ClientRight;
import io.paxos.transport.netty.internal.wire.ClientMessage;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Derives from the connections what the cluster denies a client, so that such calls fail at once. The client keeps
 * waiting while any node could still allow a call. Runs on the event loop.
 */
record ClientAccess(ClientSettings settings, List<NodeConnection> links) {

    Denials denials() {
        if (isEveryNode(NodeConnection::hasOtherSecret)) {
            return new Denials(
                    "no node has the secret that this client trusts: " + LogClient.describe(links), null, null);
        }
        if (isEveryNode(link -> link.isLoginRefused() || link.hasOtherSecret())) {
            return new Denials("every node refuses the login: " + LogClient.describe(links), null, null);
        }
        String ofCommands = denialOfCommands();
        return ofCommands == null ? Denials.NONE : new Denials(null, null, ofCommands);
    }

    /** Returns whether every configured node has this failure, and no other node is connected. */
    private boolean isEveryNode(Predicate<NodeConnection> failure) {
        for (int i = 0; i < links.size(); i++) {
            NodeConnection link = links.get(i);
            if (i < settings.addresses().size() ? !failure.test(link) : link.isOpen()) {
                return false;
            }
        }
        return !links.isEmpty();
    }

    /** Returns why no connected node accepts commands of this user, or null. */
    private @Nullable String denialOfCommands() {
        boolean isDenied = false;
        for (int i = 0; i < links.size(); i++) {
            NodeConnection link = links.get(i);
            if (link.isOpen() ? link.right().includes(ClientRight.WRITE) : link.isInFirstAttempt()) {
                return null;
            }
            isDenied |= link.isOpen();
        }
        if (!isDenied) {
            return null;
        }
        ClientMessage.Login login = settings.login();
        String user = login == null ? SessionUser.DEFAULT_NAME : login.user();
        return ClientMessage.LoggedIn.denial(user, ClientRight.READ, "a command", ClientRight.WRITE);
    }
}
