// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.client;

import io.paxos.PaxosException;

/** Every node has refused the user and password of a {@link PaxosClient}, or a client that does not log in. */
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
