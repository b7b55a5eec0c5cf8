// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.paxos.build.Effort;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.provider.MethodSource;

/** Fuzzes the reader of secrets and their public parts. In {@code mvn verify}, Jazzer runs only the seeds. */
class SecretFuzzTest {

    static Stream<byte[]> seeds() throws IOException {
        Path samples = Path.of("src/test/resources/secret");
        return Stream.of(
                Files.readAllBytes(samples.resolve("sample.secret")),
                Files.readAllBytes(samples.resolve("sample.public")));
    }

    @MethodSource("seeds")
    @FuzzTest(maxDuration = "3m")
    void aTextIsReadOrRefusedByName(byte[] bytes) {
        String text = new String(bytes, StandardCharsets.UTF_8);
        try {
            ClusterSecret secret = ClusterSecret.parse("file", text);
            assertEquals(secret.cas(), ClusterSecret.parsePublicPart("its own", secret.publicPart()));
        } catch (IOException refused) {
            assertNamesTheFile(refused);
        }
        try {
            assertFalse(ClusterSecret.parsePublicPart("file", text).isEmpty());
        } catch (IOException refused) {
            assertNamesTheFile(refused);
        }
    }

    @Test
    void changedSeedsAreReadOrRefusedByName() throws IOException {
        Random random = new Random(1);
        for (byte[] seed : seeds().toList()) {
            for (int i = 0; i < Effort.of(100, 5_000); i++) {
                byte[] changed = seed.clone();
                changed[random.nextInt(changed.length)] = changed[random.nextInt(changed.length)];
                aTextIsReadOrRefusedByName(changed);
            }
        }
    }

    private static void assertNamesTheFile(IOException refused) {
        assertTrue(String.valueOf(refused.getMessage()).startsWith("file: "), refused::getMessage);
    }
}
