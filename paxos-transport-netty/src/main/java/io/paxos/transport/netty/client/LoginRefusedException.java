// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.client;

import io.paxos.PaxosException;

/**
 * A {@link PaxosClient} can log in to no node. Each one has refused its user and password, needs a login or TLS, or
 * lacks the secret that the client {@linkplain PaxosClientBuilder#trust trusts}.
 */
public final class LoginRefusedException extends PaxosException {

    private static final long serialVersionUID = 1L;

    /** Creates the exception with a human-readable message. */
    public LoginRefusedException(String message) {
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
