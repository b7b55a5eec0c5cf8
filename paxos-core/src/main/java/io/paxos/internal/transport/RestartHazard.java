// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.transport;

/** A problem that a running node tolerates, but that would take effect at its next start. */
public enum RestartHazard {
    /** TLS with a member works only on the open connection. A new handshake would fail. */
    TLS_REFUSED,
    /** The node has rejected its file of users, and keeps the earlier users. */
    USERS_REJECTED,
    /** The node has rejected the TLS files of a port, and keeps the earlier certificate. */
    TLS_FILES_REJECTED
}
