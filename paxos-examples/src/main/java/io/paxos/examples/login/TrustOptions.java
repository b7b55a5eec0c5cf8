// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.login;

import static io.paxos.internal.base.Checks.checkArgument;

import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** The options with which a command uses TLS. */
public final class TrustOptions {

    @Option(names = "--trust", scope = ScopeType.INHERIT, paramLabel = "FILE")
    private @Nullable Path publicPart;

    @Option(names = "--tls-ca", scope = ScopeType.INHERIT, paramLabel = "FILE", descriptionKey = "trust.tls-ca")
    private @Nullable Path ca;

    /**
     * Reads the file, and returns a login without a user.
     *
     * @throws IllegalArgumentException if the file is unusable
     */
    public ServerLogin read() {
        checkArgument(publicPart == null || ca == null, "--trust and --tls-ca exclude each other");
        try {
            return ServerLogin.anonymous(
                    publicPart != null
                            ? ServerTrust.ofPublicPart(publicPart)
                            : ca != null ? ServerTrust.ofCaFile(ca) : null);
        } catch (IOException unusable) {
            throw new IllegalArgumentException(
                    (publicPart != null ? "--trust: " : "--tls-ca: ") + unusable.getMessage(), unusable);
        }
    }
}
