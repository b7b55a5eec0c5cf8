// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty;

import java.nio.file.Path;
import java.util.Objects;

/**
 * The three PEM files that a member needs for TLS.
 *
 * @param certificate the node's certificate, followed by those of any intermediate CAs
 * @param privateKey the node's private key, in unencrypted PKCS #8
 * @param trustedCas the certificates of the CAs that may sign members
 */
public record TlsFiles(Path certificate, Path privateKey, Path trustedCas) {

    public TlsFiles {
        Objects.requireNonNull(certificate, "certificate");
        Objects.requireNonNull(privateKey, "privateKey");
        Objects.requireNonNull(trustedCas, "trustedCas");
    }
}
