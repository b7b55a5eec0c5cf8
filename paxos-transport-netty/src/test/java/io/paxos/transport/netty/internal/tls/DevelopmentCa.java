// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.tls;

import io.paxos.model.ClusterId;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.TlsFiles;
import io.paxos.transport.netty.internal.connect.FailureText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * A certificate authority for tests. Its key exists only in memory. Thread-safe.
 *
 * <pre>{@code
 * DevelopmentCa ca = DevelopmentCa.create();
 * builder.tls(ca.issue(directory, new ClusterId("orders"), new NodeId(1)));
 * }</pre>
 */
public final class DevelopmentCa {
    private static final Duration VALIDITY = Duration.ofDays(365);
    private static final Duration CA_VALIDITY = Duration.ofDays(3_650);
    private static final Duration CLOCK_SKEW = Duration.ofHours(1);

    private final CertificateEncoder encoder;
    private final byte[] certificate;

    private DevelopmentCa() throws GeneralSecurityException {
        KeyPair keys = CertificateEncoder.newKeys();
        String name = "Development CA " + Long.toHexString(new SecureRandom().nextLong());
        encoder = new CertificateEncoder(CertificateEncoder.nameOf(name), keys);
        Instant now = Instant.now();
        certificate = encoder.encodeCa(now.minus(CLOCK_SKEW), now.plus(CA_VALIDITY));
    }

    /**
     * Creates a CA with a new key.
     *
     * @throws IOException if the Java runtime lacks elliptic curve cryptography
     */
    public static DevelopmentCa create() throws IOException {
        try {
            return new DevelopmentCa();
        } catch (GeneralSecurityException failure) {
            throw new IOException("cannot create a CA: " + FailureText.of(failure), failure);
        }
    }

    /**
     * Issues a certificate for a member, valid for one year. For node n1, writes {@code n1.crt}, {@code n1.key} and
     * {@code ca.crt}, and replaces files of these names. On POSIX file systems, only the owner can read them.
     *
     * @param directory receives the files; created if it does not exist
     */
    public TlsFiles issue(Path directory, ClusterId cluster, NodeId node) throws IOException {
        Instant now = Instant.now();
        List<String> names = List.of(CertificateNames.uriOf(cluster, node));
        return issue(directory, node.toString(), names, now.minus(CLOCK_SKEW), now.plus(VALIDITY));
    }

    /**
     * Issues a certificate with any names and any period.
     *
     * @param names the certificate's subject alternative names: URIs, IP addresses and DNS names
     */
    public TlsFiles issue(Path directory, String subject, List<String> names, Instant from, Instant until)
            throws IOException {
        Files.createDirectories(directory);
        try {
            KeyPair memberKeys = CertificateEncoder.newKeys();
            byte[] memberCertificate = encoder.encodeMember(subject, names, memberKeys.getPublic(), from, until);
            return new TlsFiles(
                    write(directory, subject + ".crt", "CERTIFICATE", memberCertificate),
                    write(
                            directory,
                            subject + ".key",
                            "PRIVATE KEY",
                            memberKeys.getPrivate().getEncoded()),
                    write(directory, "ca.crt", "CERTIFICATE", certificate));
        } catch (GeneralSecurityException failure) {
            throw new IOException("cannot issue a certificate: " + FailureText.of(failure), failure);
        }
    }

    /** Writes through a temporary file, which the JDK creates with permissions for the owner only. */
    private static Path write(Path directory, String name, String label, byte[] der) throws IOException {
        Path temporary = Files.createTempFile(directory, name, ".new");
        try {
            Files.writeString(temporary, CertificateEncoder.pemOf(label, der));
            return Files.move(temporary, directory.resolve(name), StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(temporary);
        }
    }
}
