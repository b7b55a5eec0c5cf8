// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty;

import io.paxos.transport.netty.internal.tls.CredentialFiles;
import java.nio.file.Path;
import java.util.Objects;

/**
 * The three PEM files that a member needs for TLS.
 *
 * @param certificate the node's certificate and those of any intermediate CAs, in any order
 * @param privateKey the node's unencrypted private key, in PKCS #8, PKCS #1 or SEC 1
 * @param trustedCas the certificates of the CAs that may sign members
 */
public record TlsFiles(Path certificate, Path privateKey, Path trustedCas) {

    public TlsFiles {
        Objects.requireNonNull(certificate, "certificate");
        Objects.requireNonNull(privateKey, "privateKey");
        Objects.requireNonNull(trustedCas, "trustedCas");
    }

    CredentialFiles asSource() {
        return new CredentialFiles(certificate, privateKey, trustedCas);
    }
}
