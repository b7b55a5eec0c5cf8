// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.tls;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.model.ClusterId;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.CredentialSource;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterSecretTest {
    private static final ClusterId CLUSTER = new ClusterId("orders");

    private final String first = ClusterSecret.generate();
    private final String second = ClusterSecret.generate();

    @TempDir
    private Path directory;

    ClusterSecretTest() throws IOException {}

    @Test
    void theSampleOfVersionOneKeepsItsMeaning() throws Exception {
        Path samples = Path.of("src/test/resources/secret");
        SecretSource source = SecretSource.ofFile(samples.resolve("sample.secret"));

        assertEquals(
                Files.readString(samples.resolve("sample.public")).strip(),
                source.read().publicPart());
        assertTrusts(member(source), member(source));
    }

    @Test
    void aFileAsPeopleSaveItGivesTheSameSecret() throws IOException {
        String expected = ClusterSecret.parse("text", first + "," + second).publicPart();
        for (String content : List.of(
                first + "\n" + second + "\n",
                "\ufeff" + first + "\r\n\r\n" + second + " \r\n",
                "\ufeff" + first + "\r\n\ufeff" + second,
                " " + first + ", " + second + ",")) {
            Path file = Files.writeString(directory.resolve("secret"), content);
            assertEquals(expected, SecretSource.ofFile(file).read().publicPart());
        }
    }

    @Test
    void eachMistakeGetsItsReasonAndNoPartOfTheText() throws IOException {
        String damaged = "x: the secret is incomplete or damaged; copy the whole line again";
        String noSecret = "x: holds text that does not begin with paxos-secret-. A secret is no password. Use the one"
                + " of the other nodes, or create one for a new cluster with `paxos-kv secret --out cluster.secret`";
        String surrounded = "x: holds other text besides the secret, such as quotes, a comment or a line break; keep"
                + " only the line that begins with paxos-secret-";
        String keyOfSecond = second.substring(second.indexOf('.'));

        assertEquals("x: is empty", refusalOf(" \n"));
        assertEquals(noSecret, refusalOf("correct-horse-battery-staple"));
        assertEquals(surrounded, refusalOf('"' + first + '"'));
        assertEquals(surrounded, refusalOf("# production\n" + first));
        assertEquals(
                "x: holds the secret in Base64, as Kubernetes shows it; decode it first",
                refusalOf(Base64.getEncoder().encodeToString(first.getBytes(StandardCharsets.US_ASCII))));
        assertEquals(damaged, refusalOf(first.substring(0, 80) + "\n" + first.substring(80)));
        assertEquals(damaged, refusalOf(first.substring(0, first.length() - 5)));
        assertEquals(damaged, refusalOf(first.substring(0, first.indexOf('.')) + keyOfSecond));
        assertEquals(damaged, refusalOf(first + "," + second.substring(0, 200)));
        assertEquals("x: has more than 16 entries", refusalOf((first + ",").repeat(17)));
        assertEquals(
                "x: holds the public part, which is for clients; a node needs the secret itself",
                refusalOf(ClusterSecret.parse("x", first).publicPart()));
    }

    @Test
    void aFileInUtf16IsNamedAsSuch() throws IOException {
        Path file = Files.writeString(directory.resolve("secret"), first, StandardCharsets.UTF_16);

        String message = String.valueOf(
                assertThrows(IOException.class, SecretSource.ofFile(file)::read).getMessage());

        assertTrue(message.startsWith(file + ": ") && message.contains("UTF-16"), message);
    }

    @Test
    void aClientGetsThePublicPartAndNeverTheSecret() throws IOException {
        ClusterSecret secret = ClusterSecret.parse("x", first + "\n" + second);

        assertEquals(secret.cas(), ClusterSecret.parsePublicPart("x", secret.publicPart() + "\n"));
        assertEquals(
                secret.cas(), new PemFile("x", secret.publicPem().getBytes(StandardCharsets.US_ASCII)).certificates());
        assertFalse(secret.publicPart().contains(first.substring(first.indexOf('.') + 1)));
        assertEquals(
                "x: holds the secret itself, with which a client could act as a member; print the public part with"
                        + " `paxos-kv secret --public cluster.secret`",
                assertThrows(IOException.class, () -> ClusterSecret.parsePublicPart("x", first))
                        .getMessage());
    }

    @Test
    void theFirstEntrySignsAndAllAreTrusted() throws Exception {
        TlsCredentials old = member(SecretSource.ofText("x", first));
        TlsCredentials prepared = member(SecretSource.ofText("x", first + "," + second));
        TlsCredentials switched = member(SecretSource.ofText("x", second + "," + first));

        assertTrusts(old, prepared);
        assertTrusts(prepared, switched);
        assertTrusts(switched, old);
        assertThrows(CertificateException.class, () -> assertTrusts(old, switched));
    }

    @Test
    void noClockMakesACertificateInvalid() throws Exception {
        CredentialSource source = SecretSource.ofText("x", first).forMember(CLUSTER, new NodeId(1));
        for (Instant now : List.of(Instant.EPOCH, Instant.parse("2400-01-01T00:00:00Z"))) {
            TlsCredentials credentials = TlsCredentials.load(source, InstantSource.fixed(now));
            assertDoesNotThrow(() -> credentials.trust().checkDates(credentials.certificate()));
        }
    }

    @Test
    void aReloadSignsAgainOnlyForAnotherFirstEntry() throws IOException {
        Path file = Files.writeString(directory.resolve("secret"), first);
        CredentialSource source = SecretSource.ofFile(file).forMember(CLUSTER, new NodeId(1));
        List<X509Certificate> issued = source.read().certificates();

        Files.writeString(file, first + "\n" + second);
        assertEquals(issued, source.read().certificates());
        Files.writeString(file, second + "\n" + first);
        assertNotEquals(issued, source.read().certificates());
    }

    @Test
    void theVariablesNameOneSource() throws IOException {
        Path file = Files.writeString(directory.resolve("secret"), first);
        String expected = ClusterSecret.parse("x", first).publicPart();

        assertTrue(SecretSource.ofEnvironment(Map.of()).isEmpty());
        for (Map<String, String> variables :
                List.of(Map.of("PAXOS_SECRET", first), Map.of("PAXOS_SECRET_FILE", file + "\n"))) {
            SecretSource source = SecretSource.ofEnvironment(variables).orElseThrow();
            assertEquals(expected, source.read().publicPart());
            assertFalse(source.toString().contains("paxos-secret-"));
        }
        assertThrows(
                IOException.class,
                () -> SecretSource.ofEnvironment(Map.of("PAXOS_SECRET", first, "PAXOS_SECRET_FILE", "f")));
    }

    private static String refusalOf(String text) {
        IOException refusal = assertThrows(IOException.class, () -> ClusterSecret.parse("x", text));
        assertNull(refusal.getCause());
        return String.valueOf(refusal.getMessage());
    }

    private static TlsCredentials member(SecretSource source) throws IOException {
        return TlsCredentials.load(source.forMember(CLUSTER, new NodeId(1)), InstantSource.system());
    }

    private static void assertTrusts(TlsCredentials judge, TlsCredentials other) throws CertificateException {
        judge.trust().checkClientTrusted(other.chain().toArray(X509Certificate[]::new), CaTrust.AUTH_TYPE);
    }
}
