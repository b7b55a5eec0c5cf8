// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static io.paxos.examples.cli.BadFlagException.checkFlag;

import io.paxos.examples.cli.BadFlagException;
import io.paxos.examples.cli.OptionHost;
import io.paxos.transport.netty.NettyTransport;
import io.paxos.transport.netty.NettyTransportBuilder;
import io.paxos.transport.netty.TlsMode;
import io.paxos.transport.netty.internal.connect.Address;
import io.paxos.transport.netty.internal.tls.ClusterSecret;
import io.paxos.transport.netty.internal.tls.CredentialFiles;
import io.paxos.transport.netty.internal.tls.SecretSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options for the cluster's secret, and for TLS between members. */
public final class TlsOptions {

    /** The end of each message that asks for the secret. */
    static final String SECRET_ADVICE = "create the cluster's secret with `" + ClusterSecret.COMMAND
            + "`, and give the same file to each node with --cluster-secret-file";

    @Option(names = "--cluster-secret-file", paramLabel = "FILE")
    private @Nullable Path secretFile;

    @Option(names = "--tls-certificate", paramLabel = "FILE")
    private @Nullable Path certificate;

    @Option(names = "--tls-key", paramLabel = "FILE")
    private @Nullable Path key;

    @Option(names = "--tls-ca", paramLabel = "FILE", descriptionKey = "tls.tls-ca")
    private @Nullable Path ca;

    @Option(names = "--member-tls", paramLabel = "MODE", descriptionKey = "tls.member-tls")
    private @Nullable TlsMode mode;

    /** Checks that the three files are given together. */
    public void validate() {
        boolean hasFile = certificate != null || key != null || ca != null;
        String missing =
                certificate == null ? "--tls-certificate" : key == null ? "--tls-key" : ca == null ? "--tls-ca" : null;
        checkFlag(
                !hasFile || secretFile == null,
                "--cluster-secret-file and --tls-certificate exclude each other; a node has the secret or own"
                        + " certificates");
        if (hasFile && mode != TlsMode.OFF && missing != null) {
            throw new BadFlagException(
                    missing + ": missing; own certificates need --tls-certificate, --tls-key and --tls-ca");
        }
    }

    /**
     * Returns the secret of the option, or else of the transport's variables. Returns null if the node has none.
     *
     * @throws LastingFailure if the secret is unusable
     */
    @Nullable
    SecretSource loadSecret() throws LastingFailure {
        try {
            SecretSource source = secretFile != null
                    ? SecretSource.ofFile(secretFile)
                    : certificate != null
                            ? null
                            : SecretSource.ofEnvironment(System.getenv()).orElse(null);
            if (source != null) {
                var _ = source.read();
            }
            return source;
        } catch (IOException unusable) {
            boolean isAbsent = secretFile != null && Files.notExists(secretFile);
            throw new LastingFailure((secretFile == null ? "" : "--cluster-secret-file: ")
                    + unusable.getMessage()
                    + (isAbsent ? "; copy it from another node. If none has it, " + SECRET_ADVICE : ""));
        }
    }

    /**
     * Refuses a member port that lacks its credential. The transport has the same rule, but it names Java methods, and
     * a store may have written to the directory by then.
     */
    public void requireCredential(Address bound) throws IOException, LastingFailure {
        if (loadSecret() != null || certificate != null || mode == TlsMode.OFF) {
            return;
        }
        if (mode != null) {
            throw new BadFlagException(
                    "--member-tls " + mode.name().toLowerCase(Locale.ROOT) + " needs a secret; " + SECRET_ADVICE);
        }
        if (OptionHost.isReachableByOthers(bound.host())) {
            OptionHost.requireKnown("the member port", bound.host());
            throw new LastingFailure("other machines can reach the member port " + bound + ", so it needs a secret; "
                    + SECRET_ADVICE + ". To leave the port open, as in a service mesh, set --member-tls off");
        }
    }

    /** Builds the transport with these options. This step reads the TLS files. */
    public NettyTransport build(NettyTransportBuilder builder) {
        if (secretFile != null) {
            builder.secretFile(secretFile);
        }
        if (certificate != null && key != null && ca != null) {
            builder.tls(certificate, key, ca);
        }
        if (mode != null) {
            builder.tlsMode(mode);
        }
        return builder.build();
    }

    /** Returns the node's certificate and key without the CAs, or null if they are not set. */
    @Nullable
    CredentialFiles ownFiles() {
        return certificate == null || key == null ? null : new CredentialFiles(certificate, key, null);
    }
}
