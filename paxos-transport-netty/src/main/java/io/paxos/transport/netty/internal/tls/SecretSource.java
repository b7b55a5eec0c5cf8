// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.tls;

import static io.paxos.internal.base.Checks.checkIo;

import io.netty.util.NetUtil;
import io.paxos.internal.base.PlainText;
import io.paxos.model.ClusterId;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.CredentialSource;
import io.paxos.transport.netty.internal.connect.SmallFiles;
import java.io.IOException;
import java.net.NetworkInterface;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The place of a {@link ClusterSecret}, which provides the credentials of each port of a node. Thread-safe. */
public final class SecretSource {
    public static final String VARIABLE = "PAXOS_SECRET";
    public static final String FILE_VARIABLE = "PAXOS_SECRET_FILE";

    private static final int FILE_BYTES_MAX = 65_536;

    @FunctionalInterface
    private interface Text {
        String read() throws IOException;
    }

    private final String name;
    private final Text text;

    private SecretSource(String name, Text text) {
        this.name = name;
        this.text = text;
    }

    /** Returns a fixed source. Messages show the name in place of the value. */
    public static SecretSource ofText(String name, String value) {
        return new SecretSource(name, () -> value);
    }

    /** Returns a source that reads the file at each use. */
    public static SecretSource ofFile(Path file) {
        return new SecretSource(file.toString(), () -> readText(file));
    }

    /** Returns the source that the variables name, if any. An empty variable is a mistake, and not an absent one. */
    public static Optional<SecretSource> ofEnvironment(Map<String, String> variables) throws IOException {
        String value = variables.get(VARIABLE);
        String file = variables.get(FILE_VARIABLE);
        if (file == null) {
            return Optional.ofNullable(value).map(given -> ofText(VARIABLE, given));
        }
        checkIo(value == null, VARIABLE + " and " + FILE_VARIABLE + " are both set; remove one");
        checkIo(!PlainText.trim(file).isEmpty(), FILE_VARIABLE + ": is empty");
        Path path = Path.of(PlainText.trim(file));
        return Optional.of(new SecretSource(path.toString(), () -> {
            try {
                return readText(path);
            } catch (IOException unreadable) {
                throw new IOException(FILE_VARIABLE + ": " + unreadable.getMessage(), unreadable);
            }
        }));
    }

    /** Reads a file with a secret or its public part. */
    public static String readText(Path file) throws IOException {
        try {
            return PlainText.decode(SmallFiles.read(file, FILE_BYTES_MAX));
        } catch (IllegalArgumentException otherEncoding) {
            throw new IOException(file + ": " + otherEncoding.getMessage(), otherEncoding);
        }
    }

    /** Reads the secret. The message of a failure names the source and the reason. */
    public ClusterSecret read() throws IOException {
        return ClusterSecret.parse(name, text.read());
    }

    /** Returns the credentials of the member port, which trust each entry of the secret. */
    public CredentialSource forMember(ClusterId cluster, NodeId node) {
        return new Issuer(List.of(CertificateNames.uriOf(cluster, node)), true);
    }

    /**
     * Returns the credentials of a port for clients or operators. Our clients check no name, because only a node has
     * the secret. For other programs, the certificate names the given hosts and each address of this machine.
     */
    public CredentialSource forPort(List<String> hosts) throws IOException {
        Set<String> names = new LinkedHashSet<>(hosts);
        names.add("localhost");
        for (NetworkInterface device : Collections.list(NetworkInterface.getNetworkInterfaces())) {
            device.inetAddresses().map(NetUtil::toAddressString).forEach(names::add);
        }
        return new Issuer(List.copyOf(names), false);
    }

    /** Names the secrets in use, so that an operator can follow a replacement. Null for any other credentials. */
    static @Nullable String describe(TlsCredentials credentials) {
        if (!(credentials.source() instanceof Issuer issuer)) {
            return null;
        }
        String trusted = credentials.cas().stream()
                .map(ca -> ClusterSecret.idOf(ca.getSubjectX500Principal()))
                .collect(Collectors.joining(", "));
        return issuer + "; signs with "
                + ClusterSecret.idOf(credentials.certificate().getIssuerX500Principal())
                + (trusted.isEmpty() ? "" : ", and trusts " + trusted);
    }

    @Override
    public String toString() {
        return name;
    }

    /** Signs a new certificate only if the first entry has changed, so that a reload finds the same content. */
    private final class Issuer implements CredentialSource {
        private final List<String> names;
        private final boolean checksPeers;
        private @Nullable X509Certificate signer;
        private @Nullable Content issued;

        Issuer(List<String> names, boolean checksPeers) {
            this.names = names;
            this.checksPeers = checksPeers;
        }

        @Override
        public synchronized Content read() throws IOException {
            ClusterSecret secret = SecretSource.this.read();
            if (issued == null || !secret.cas().get(0).equals(signer)) {
                issued = secret.issue(names);
                signer = secret.cas().get(0);
            }
            return new Content(issued.certificates(), issued.key(), checksPeers ? secret.cas() : List.of());
        }

        @Override
        public String certificateName() {
            return name;
        }

        @Override
        public String keyName() {
            return name;
        }

        @Override
        public @Nullable String casName() {
            return checksPeers ? name : null;
        }

        @Override
        public String toString() {
            return name;
        }
    }
}
