// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.member;

import io.paxos.transport.Introduction;
import io.paxos.transport.netty.TlsMode;
import io.paxos.transport.netty.internal.tls.SecretSource;
import io.paxos.transport.netty.internal.tls.TlsCredentials;
import java.io.IOException;
import java.time.InstantSource;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a transport that has a secret or its own certificate, and whose mode is not {@link TlsMode#OFF}.
 *
 * @param chosenMode null if the application has set no mode
 * @param ownCredentials the content of the files when the transport was built; null with a secret
 * @param reloadMillis time between two reads of the files
 * @param clock source of the date for validity checks
 */
public record TlsSettings(
        @Nullable TlsMode chosenMode,
        @Nullable TlsCredentials ownCredentials,
        @Nullable SecretSource secret,
        int reloadMillis,
        InstantSource clock) {

    /** Returns whether plain TCP is accepted only from the members of a plain cluster, until all have the secret. */
    public boolean insistsOnSecret() {
        return secret != null && chosenMode == null;
    }

    TlsCredentials credentialsOf(Introduction self) throws IOException {
        return secret == null
                ? Objects.requireNonNull(ownCredentials)
                : TlsCredentials.load(
                        secret.forMember(self.cluster(), self.self().node()), clock);
    }

    @Override
    public String toString() {
        return "TLS " + Objects.requireNonNullElse(chosenMode, TlsMode.REQUIRED) + " with "
                + (ownCredentials == null ? secret : ownCredentials.source()) + ", reloaded every " + reloadMillis
                + " ms";
    }
}
