// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.tls;

import io.paxos.internal.storage.PortableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;

/** A root or intermediate CA for tests. Every certificate is valid from 1970 until the given day from now. */
public record SampleCa(String name, KeyPair keys, String pem, Instant expiry) {

    /** A certificate and its key, in PEM format. */
    public record Issued(String pem, String key, Instant expiry) {

        /** Replaces each file atomically. The certificates of the given CAs follow the issued one. */
        public void write(Path certificateFile, Path keyFile, SampleCa... issuers) throws IOException {
            replace(keyFile, key);
            replace(certificateFile, pem + bundle(issuers));
        }
    }

    public static SampleCa root(String name, int days) throws IOException {
        KeyPair keys = newKeys();
        return new SampleCa(name, keys, "", Instant.EPOCH).certify(name, keys, days);
    }

    public SampleCa intermediate(String subject, int days) throws IOException {
        return certify(subject, newKeys(), days);
    }

    /** Signs the key of a CA, which renews or cross-signs it. */
    SampleCa certify(String subject, KeyPair subjectKeys, int days) throws IOException {
        Instant until = inDays(days);
        try {
            byte[] der = new CertificateEncoder(CertificateEncoder.nameOf(name), keys)
                    .encodeCa(CertificateEncoder.nameOf(subject), subjectKeys.getPublic(), Instant.EPOCH, until);
            return new SampleCa(subject, subjectKeys, pem("CERTIFICATE", der), until);
        } catch (GeneralSecurityException failed) {
            throw new IOException(failed);
        }
    }

    public Issued issue(int days, String... names) throws IOException {
        return issue(newKeys(), days, names);
    }

    Issued issue(KeyPair own, int days, String... names) throws IOException {
        Instant until = inDays(days);
        try {
            byte[] der = new CertificateEncoder(CertificateEncoder.nameOf(name), keys)
                    .encodeMember("node", List.of(names), own.getPublic(), Instant.EPOCH, until);
            return new Issued(
                    pem("CERTIFICATE", der), pem("PRIVATE KEY", own.getPrivate().getEncoded()), until);
        } catch (GeneralSecurityException failed) {
            throw new IOException(failed);
        }
    }

    /** Returns the CA's own certificate and key. */
    public Issued own() {
        return new Issued(pem, pem("PRIVATE KEY", keys.getPrivate().getEncoded()), expiry);
    }

    public static String bundle(SampleCa... cas) {
        return String.join("", Stream.of(cas).map(SampleCa::pem).toList());
    }

    public static void replace(Path file, String content) throws IOException {
        Path temporary = Files.writeString(file.resolveSibling("next"), content);
        PortableFiles.rename(temporary, file);
    }

    /** Returns a file that OpenSSL wrote. See {@code write.sh} next to it. */
    public static Path sample(String name) {
        return Path.of("src/test/resources/tls", name + ".pem");
    }

    static KeyPair newKeys() throws IOException {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(256);
            return generator.generateKeyPair();
        } catch (GeneralSecurityException failed) {
            throw new IOException(failed);
        }
    }

    private static Instant inDays(int days) {
        return Instant.now().plus(Duration.ofDays(days)).truncatedTo(ChronoUnit.SECONDS);
    }

    private static String pem(String label, byte[] der) {
        return "-----BEGIN " + label + "-----\n" + Base64.getMimeEncoder().encodeToString(der) + "\n-----END " + label
                + "-----\n";
    }
}
