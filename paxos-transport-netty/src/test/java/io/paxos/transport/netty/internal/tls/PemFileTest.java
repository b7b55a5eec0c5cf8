// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.tls;

import static io.paxos.transport.netty.internal.tls.SampleCa.sample;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.security.KeyStore;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PemFileTest {

    @ParameterizedTest
    @CsvSource({
        "secp256k1, its curve secp256k1",
        "brainpool, its curve brainpoolP256r1",
        "dsa, its type DSA cannot sign",
        "encrypted-pkcs8, the key is encrypted;",
        "encrypted-pkcs1, the key is encrypted;",
        "trusted, contains no private key in PEM format; it has only TRUSTED CERTIFICATE"
    })
    void unusableKeyIsRefusedWithItsReason(String name, String reason) {
        String message = assertThrows(
                        IOException.class, () -> PemFile.read(sample(name)).privateKey())
                .getMessage();
        assertTrue(message.startsWith(sample(name) + ": ") && message.contains(reason), message);
    }

    @ParameterizedTest
    @CsvSource({"rsa-pkcs1, RSA PRIVATE, PRIVATE", "p256-sec1, EC PRIVATE, PRIVATE", "rsa-pkcs8, PRIVATE, RSA PRIVATE"})
    void structureOfAKeyCountsAndNotItsLabel(String name, String label, String otherLabel) throws IOException {
        String relabelled = Files.readString(sample(name)).replace(label, otherLabel);
        assertEquals(PemFile.read(sample(name)).privateKey(), parse(relabelled).privateKey());
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16", "UTF-16LE", "UTF-16BE"})
    void utf16IsNamed(String charset) throws IOException {
        var saved = new PemFile("file", Files.readString(sample("p256-sec1")).getBytes(Charset.forName(charset)));

        String message = assertThrows(IOException.class, saved::certificates).getMessage();

        assertTrue(message.contains("it is in UTF-16; save the file as UTF-8"), message);
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "windows-1252"})
    void textFromWindowsIsRead(String charset) throws IOException {
        PemFile original = PemFile.read(sample("p256-sec1"));
        String text = Files.readString(sample("p256-sec1")).replace("\n", " \r\n");
        for (String start : List.of("", "\uFEFF", "\uFEFFBag Attributes\r\n")) {
            PemFile saved = new PemFile("file", (start + text).getBytes(Charset.forName(charset)));
            assertEquals(original.certificates(), saved.certificates());
            assertEquals(original.privateKey(), saved.privateKey());
        }
    }

    @Test
    void trustedCertificateCountsUnlessItHasRejectedUses() throws IOException {
        PemFile both = parse(Files.readString(sample("rejected")) + Files.readString(sample("trusted")));
        assertEquals(PemFile.read(sample("ed25519")).certificates(), both.certificates());
        assertNamed("it has only TRUSTED CERTIFICATE with rejected uses", Files.readAllBytes(sample("rejected")));
    }

    @Test
    void certificateThatIsTrustedOnlyForMailIsIgnored() throws IOException {
        PemFile both = parse(Files.readString(sample("mail-only")) + Files.readString(sample("trusted")));
        assertEquals(PemFile.read(sample("ed25519")).certificates(), both.certificates());
    }

    @Test
    void otherFormatsAreNamed() throws Exception {
        PemFile pem = PemFile.read(sample("ed25519"));
        assertNamed("it is in DER format", pem.certificates().get(0).getEncoded());
        assertNamed("it is in DER format", pem.privateKey().getEncoded());
        assertNamed("it is a PKCS #12 key store", emptyStore("PKCS12"));
        assertNamed("it is a Java key store", emptyStore("JKS"));
        assertNamed(
                "it is encoded in Base64 a second time",
                Base64.getEncoder().encode(Files.readAllBytes(sample("ed25519"))));
        assertNamed("it is empty", ascii("\n"));
        assertNamed("it has no line -----BEGIN", ascii("<html>404</html>"));
        for (String label : List.of("CERTIFICATE REQUEST", "PKCS7", "OPENSSH PRIVATE KEY", "PUBLIC KEY")) {
            assertNamed(
                    "it has only " + label, ascii("-----BEGIN " + label + "-----\nAA==\n-----END " + label + "-----"));
        }
    }

    @Test
    void escapedLineBreaksAreNamed() throws IOException {
        PemFile escaped = parse(Files.readString(sample("ed25519")).replace("\n", "\\n"));
        assertEquals(
                "file: a CERTIFICATE block is not valid Base64; replace each \\n by a line break",
                assertThrows(IOException.class, escaped::certificates).getMessage());
    }

    private static byte[] emptyStore(String type) throws Exception {
        KeyStore store = KeyStore.getInstance(type);
        store.load(null, null);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        store.store(out, "sample".toCharArray());
        return out.toByteArray();
    }

    private static void assertNamed(String format, byte[] bytes) {
        String message = assertThrows(IOException.class, () -> new PemFile("file", bytes).certificates())
                .getMessage();
        assertTrue(message.startsWith("file: contains no certificate in PEM format; " + format), message);
    }

    private static PemFile parse(String text) throws IOException {
        return new PemFile("file", ascii(text));
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
