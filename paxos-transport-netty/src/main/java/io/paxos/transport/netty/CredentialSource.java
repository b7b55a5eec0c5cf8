// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty;

import java.io.IOException;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Provides the certificate, the key and the CAs of one port, if they are no files. A thread of the library reads them
 * again at each reload.
 */
public interface CredentialSource {
    /**
     * What a source currently holds.
     *
     * @param certificates the port's certificate and those of any intermediate CAs, in any order
     * @param cas empty if the port does not check the certificate of the other end
     */
    record Content(List<X509Certificate> certificates, PrivateKey key, List<X509Certificate> cas) {}

    /**
     * Reads the current credentials.
     *
     * @throws IOException with a message that names the source and the reason
     */
    Content read() throws IOException;

    /** Names the origin of the certificate in messages. */
    String certificateName();

    /** Names the origin of the key in messages. */
    String keyName();

    /** Names the origin of the CAs in messages. Null if the source has none. */
    @Nullable
    String casName();
}
