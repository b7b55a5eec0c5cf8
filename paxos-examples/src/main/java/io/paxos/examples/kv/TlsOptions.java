// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import io.paxos.examples.cli.BadFlagException;
import io.paxos.transport.netty.NettyTransport;
import io.paxos.transport.netty.NettyTransportBuilder;
import io.paxos.transport.netty.TlsMode;
import io.paxos.transport.netty.internal.tls.CredentialFiles;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Option;

/** The options of {@code server} for TLS between members. */
final class TlsOptions {

    @Option(names = "--tls-certificate", paramLabel = "FILE")
    private @Nullable Path certificate;

    @Option(names = "--tls-key", paramLabel = "FILE")
    private @Nullable Path key;

    @Option(names = "--tls-ca", paramLabel = "FILE", descriptionKey = "tls.tls-ca")
    private @Nullable Path ca;

    @Option(names = "--member-tls", paramLabel = "MODE", descriptionKey = "tls.member-tls")
    private @Nullable TlsMode mode;

    /** Checks that the three files are given together, and that a mode with TLS has them. */
    void validate() {
        boolean needsFiles = mode == null ? certificate != null || key != null || ca != null : mode != TlsMode.OFF;
        String missing =
                certificate == null ? "--tls-certificate" : key == null ? "--tls-key" : ca == null ? "--tls-ca" : null;
        if (needsFiles && missing != null) {
            throw new BadFlagException(
                    missing + ": missing; TLS between members needs --tls-certificate, --tls-key and --tls-ca");
        }
    }

    /** Builds the transport with these options. This step reads the TLS files. */
    NettyTransport build(NettyTransportBuilder builder) {
        if (certificate != null && key != null && ca != null) {
            builder.tls(certificate, key, ca);
        }
        if (mode != null) {
            builder.tlsMode(mode);
        }
        return builder.build();
    }

    /** If the port is unprotected, logs which options to set. The transport's own warning names only Java methods. */
    void adviseIfUnprotected(NettyTransport transport) {
        InetSocketAddress address = transport.localAddress();
        if (mode == null
                && certificate == null
                && address != null
                && !address.getAddress().isLoopbackAddress()) {
            LoggerFactory.getLogger(TlsOptions.class)
                    .warn("to authenticate members, set --tls-certificate, --tls-key and --tls-ca; on a trusted"
                            + " network, set --member-tls off");
        }
    }

    /** Returns the node's certificate and key without the CAs, or null if they are not set. */
    @Nullable
    CredentialFiles ownFiles() {
        return certificate == null || key == null ? null : new CredentialFiles(certificate, key, null);
    }
}
