// SPDX-License-Identifier: Apache-2.0
/**
 * Internal: reads, checks and reloads the certificates and keys of the member port, the client endpoint and the client.
 * <pre>
 * files --> PemFile --> TlsCredentials --> CertificateReloader --> new connections, log, health
 * </pre>
 *
 * <p>No other package reads such a file. Every failure names the file and the reason, and never contains a key.
 */
@NullMarked
package io.paxos.transport.netty.internal.tls;

import org.jspecify.annotations.NullMarked;
