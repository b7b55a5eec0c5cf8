// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.tls;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The PEM files of one port.
 *
 * @param trustedCas null if the port does not check the certificate of the other end
 */
public record CredentialFiles(
        Path certificate, Path privateKey, @Nullable Path trustedCas) {}
