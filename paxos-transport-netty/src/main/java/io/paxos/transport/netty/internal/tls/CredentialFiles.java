// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.tls;

import io.paxos.transport.netty.CredentialSource;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The PEM files of one port.
 *
 * @param trustedCas null if the port does not check the certificate of the other end
 */
public record CredentialFiles(
        Path certificate, Path privateKey, @Nullable Path trustedCas) implements CredentialSource {
    @Override
    public Content read() throws IOException {
        return new Content(
                PemFile.read(certificate).certificates(),
                PemFile.read(privateKey).privateKey(),
                trustedCas == null ? List.of() : PemFile.read(trustedCas).certificates());
    }

    @Override
    public String certificateName() {
        return certificate.toString();
    }

    @Override
    public String keyName() {
        return privateKey.toString();
    }

    @Override
    public @Nullable String casName() {
        return trustedCas == null ? null : trustedCas.toString();
    }
}
