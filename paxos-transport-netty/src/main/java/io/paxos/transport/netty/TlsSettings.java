// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty;

import io.paxos.transport.netty.tls.TlsCredentials;
import java.time.InstantSource;

/**
 * The settings of a transport whose mode is not {@link TlsMode#OFF}.
 *
 * @param credentials the content of the files when the transport was built
 * @param reloadMillis time between two reads of the files
 * @param clock source of the date for validity checks
 */
record TlsSettings(TlsMode mode, TlsFiles files, TlsCredentials credentials, int reloadMillis, InstantSource clock) {

    @Override
    public String toString() {
        return "TLS " + mode + " with " + files + ", reloaded every " + reloadMillis + " ms";
    }
}
