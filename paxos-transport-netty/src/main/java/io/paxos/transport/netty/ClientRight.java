// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty;

import java.util.Locale;

/** What a client may do. Each right includes the ones before it. */
public enum ClientRight {
    /** Queries and watches. */
    READ,
    /** Also sessions and commands. */
    WRITE,
    /** Also reading and holding the log, which reveals the commands of all users. */
    ADMIN;

    /** Returns whether this right allows everything that the other one allows. */
    public boolean includes(ClientRight other) {
        return compareTo(other) >= 0;
    }

    /** Returns the name in lower case. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
