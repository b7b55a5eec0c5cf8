// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.member;

import io.paxos.transport.netty.TlsMode;
import io.paxos.transport.netty.internal.tls.TlsCredentials;
import java.time.InstantSource;

/**
 * The settings of a transport whose mode is not {@link TlsMode#OFF}.
 *
 * @param credentials the content of the files when the transport was built
 * @param reloadMillis time between two reads of the files
 * @param clock source of the date for validity checks
 */
public record TlsSettings(TlsMode mode, TlsCredentials credentials, int reloadMillis, InstantSource clock) {

    @Override
    public String toString() {
        return "TLS " + mode + " with " + credentials.source() + ", reloaded every " + reloadMillis + " ms";
    }
}
