// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.tls;

import static io.paxos.transport.netty.internal.tls.SampleCa.sample;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.paxos.build.Effort;
import io.paxos.model.ClusterId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.provider.MethodSource;

/** Fuzzes the reader of certificates and keys. In {@code mvn verify}, Jazzer runs only the seeds. */
class PemFuzzTest {
    private static final List<String> SAMPLES = List.of("rsa-pkcs1", "p256-sec1", "p384-pkcs8", "ed25519");

    static Stream<byte[]> seeds() throws IOException, GeneralSecurityException {
        List<byte[]> seeds = new ArrayList<>();
        for (String name : SAMPLES) {
            PemFile file = PemFile.read(sample(name));
            seeds.add(Files.readAllBytes(sample(name)));
            seeds.add(file.privateKey().getEncoded());
            seeds.add(file.certificates().get(0).getEncoded());
        }
        return seeds.stream();
    }

    /** Reads the input as a file, and as the content of each kind of block. */
    @MethodSource("seeds")
    @FuzzTest(maxDuration = "3m")
    void aFileIsReadOrRefusedByName(byte[] bytes) {
        read(bytes);
        for (String label : List.of("PRIVATE KEY", "TRUSTED CERTIFICATE")) {
            String base64 = Base64.getEncoder().encodeToString(bytes);
            read(("-----BEGIN " + label + "-----" + base64 + "-----END " + label + "-----")
                    .getBytes(StandardCharsets.US_ASCII));
        }
    }

    @Test
    void changedSeedsAreReadOrRefusedByName() throws Exception {
        Random random = new Random(1);
        for (byte[] seed : seeds().toList()) {
            for (int i = 0; i < Effort.of(20, 2_000); i++) {
                byte[] changed = seed.clone();
                changed[random.nextInt(changed.length)] = (byte) random.nextInt();
                aFileIsReadOrRefusedByName(changed);
            }
        }
    }

    private static void read(byte[] bytes) {
        try {
            assertFalse(new PemFile("file", bytes).privateKey().getAlgorithm().isEmpty());
        } catch (IOException refused) {
            assertTrue(refused.getMessage().startsWith("file: "), refused::getMessage);
        }
        try {
            for (X509Certificate certificate : new PemFile("file", bytes).certificates()) {
                assertFalse(CertificateNames.of(certificate)
                        .describe(new ClusterId("fixtures"))
                        .isEmpty());
            }
        } catch (IOException refused) {
            assertTrue(refused.getMessage().startsWith("file: "), refused::getMessage);
        } catch (CertificateParsingException refused) {
            assertEquals("the subject alternative names are damaged", refused.getMessage());
        }
    }
}
