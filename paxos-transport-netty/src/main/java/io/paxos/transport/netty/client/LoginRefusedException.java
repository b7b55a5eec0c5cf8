// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.client;

import io.paxos.PaxosException;
import io.paxos.transport.netty.internal.client.ClientFailures;

/** Every node has refused the user and password of a {@link PaxosClient}, or a client that does not log in. */
public final class LoginRefusedException extends PaxosException {

    private static final long serialVersionUID = 1L;

    static {
        ClientFailures.FOR_LOGINS.install(LoginRefusedException::new);
    }

    private LoginRefusedException(String message) {
        super(message);
    }

    @Override
    public boolean mayHaveBeenApplied() {
        return false;
    }

    @Override
    public boolean isTransient() {
        return false;
    }
}
