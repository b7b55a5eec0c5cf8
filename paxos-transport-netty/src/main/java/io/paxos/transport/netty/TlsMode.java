// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty;

/**
 * Determines whether connections between members use TLS. A node needs no mode, unless you open its port on purpose or
 * change the kind of its credentials. See {@code docs/one-log/security.md}.
 */
public enum TlsMode {
    /** Uses plain TCP only. Any process that reaches the port can act as a member. */
    OFF,

    /**
     * Accepts TLS and plain TCP. Connects with TLS, and uses plain TCP if the peer does not accept TLS. This mode lets
     * a running cluster move between {@link #OFF} and {@link #REQUIRED}. It gives no protection.
     */
    OPTIONAL,

    /** Uses TLS 1.3 only. Both ends must present a certificate that names them. */
    REQUIRED
}
