// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.tls;

import static io.paxos.transport.netty.internal.tls.SampleCa.sample;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TlsCredentialsTest {
    private final SampleCa root = SampleCa.root("root", 900);
    private final SampleCa upper = root.intermediate("upper", 7);
    private final SampleCa lower = upper.intermediate("lower", 300);
    private final SampleCa.Issued node = lower.issue(60, "localhost");

    @TempDir
    private Path directory;

    TlsCredentialsTest() throws IOException {}

    @Test
    void orderOfTheFilePlaysNoPart() throws Exception {
        String unrelated = SampleCa.root("upper", 1).pem();
        List<String> blocks = new ArrayList<>(
                List.of(node.pem(), node.key(), lower.pem(), upper.pem(), lower.pem(), root.pem(), unrelated));
        List<X509Certificate> expected = decode(node.pem() + SampleCa.bundle(lower, upper, root));
        Random random = new Random(1);
        for (int i = 0; i < 12; i++) {
            Collections.shuffle(blocks, random);
            TlsCredentials loaded = load(String.join("", blocks), i % 2 == 0 ? root.pem() : null);
            assertEquals(expected, loaded.chain());
            assertEquals(upper.expiry(), loaded.expiry());
        }
    }

    @Test
    void pathEndsAtATrustedIntermediate() throws IOException {
        assertEquals(
                node.expiry(),
                load(node.key() + node.pem() + SampleCa.bundle(upper, lower), lower.pem())
                        .expiry());
    }

    @Test
    void renewedCaCountsWithItsLastCertificate() throws Exception {
        SampleCa renewed = root.certify("upper", upper.keys(), 20);
        SampleCa expiredRoot = root.certify("root", root.keys(), -1);
        TlsCredentials loaded = load(
                node.key() + SampleCa.bundle(upper, lower, renewed) + node.pem(), SampleCa.bundle(expiredRoot, root));
        assertEquals(renewed.expiry(), loaded.expiry());
        assertEquals(decode(node.pem() + SampleCa.bundle(lower, renewed, upper)), loaded.chain());
    }

    @Test
    void crossSignedCaIsValidUnderBothRoots() throws Exception {
        SampleCa otherRoot = SampleCa.root("other", 900);
        SampleCa crossed = otherRoot.certify("upper", upper.keys(), 30);
        String file = node.key() + node.pem() + SampleCa.bundle(crossed, upper, lower);
        for (SampleCa trusted : List.of(root, otherRoot)) {
            TlsCredentials loaded = load(file, trusted.pem());
            loaded.trust().checkServerTrusted(loaded.chain().toArray(X509Certificate[]::new), CaTrust.AUTH_TYPE);
            assertEquals(trusted.equals(root) ? upper.expiry() : crossed.expiry(), loaded.expiry());
        }
    }

    @Test
    void casThatSignEachOtherEndTheSearch() throws IOException {
        SampleCa loop = lower.certify("upper", upper.keys(), 500);
        assertEquals(
                node.expiry(),
                load(node.key() + node.pem() + SampleCa.bundle(lower, loop), root.pem())
                        .expiry());
    }

    @Test
    void newestCertificateOfTheKeyIsPresented() throws IOException {
        KeyPair keys = SampleCa.newKeys();
        SampleCa.Issued old = root.issue(keys, -1, "localhost");
        SampleCa.Issued renewed = root.issue(keys, 9, "localhost");
        assertEquals(
                decode(renewed.pem()),
                load(old.key() + old.pem() + renewed.pem(), root.pem()).chain());
    }

    @Test
    void certificateThatIsNotValidYetWaitsForItsTime() throws Exception {
        KeyPair keys = SampleCa.newKeys();
        SampleCa.Issued current = root.issue(keys, 9, "localhost");
        byte[] der = new CertificateEncoder(CertificateEncoder.nameOf(root.name()), root.keys())
                .encodeMember("node", List.of("localhost"), keys.getPublic(), current.expiry(), root.expiry());
        String next = "-----BEGIN CERTIFICATE-----\n" + Base64.getEncoder().encodeToString(der)
                + "\n-----END CERTIFICATE-----\n";
        assertEquals(
                decode(current.pem()),
                load(current.key() + next + current.pem(), root.pem()).chain());
    }

    @ParameterizedTest
    @CsvSource({"rsa-pkcs1, rsa-pkcs8", "rsa-pss, rsa-pkcs8", "p256-sec1, p521-sec1", "ed25519, ed448", "ed448, rsa-pss"
    })
    void keyOfAnotherCertificateIsRefused(String certificate, String key) {
        CredentialFiles files = new CredentialFiles(sample(certificate), sample(key), null);
        assertEquals(
                sample(certificate) + " and " + sample(key) + " do not belong together",
                assertThrows(IOException.class, () -> TlsCredentials.load(files, InstantSource.system()))
                        .getMessage());
    }

    @Test
    void encodedCertificatesHaveTheExtensionsThatStrictVerifiersRequire() throws IOException {
        List<X509Certificate> chain = decode(node.pem() + lower.pem());
        assertTrue(chain.get(0).getKeyUsage()[0], "digitalSignature");
        assertTrue(chain.get(1).getKeyUsage()[5], "keyCertSign");
        byte[] authority = Der.first(
                        Der.first(chain.get(0).getExtensionValue("2.5.29.35")).content())
                .children()
                .get(0)
                .content();
        byte[] subject = Der.first(
                        Der.first(chain.get(1).getExtensionValue("2.5.29.14")).content())
                .content();
        assertArrayEquals(subject, authority);
    }

    /** Loads one file that has both the key and the certificates. */
    private TlsCredentials load(String content, String cas) throws IOException {
        Path file = Files.writeString(directory.resolve("node.pem"), content);
        Path caFile = cas == null ? null : Files.writeString(directory.resolve("ca.crt"), cas);
        return TlsCredentials.load(new CredentialFiles(file, file, caFile), InstantSource.system());
    }

    private static List<X509Certificate> decode(String pem) throws IOException {
        return new PemFile("sample", pem.getBytes(StandardCharsets.US_ASCII)).certificates();
    }
}
