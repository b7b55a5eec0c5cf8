// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.backup;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.time.Instant;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.provider.MethodSource;

/** Bytes are refused, or are a manifest that encodes to the same lines. */
final class BackupManifestFuzzTest {
    private static final String SAMPLE = """
            paxos consistent backup 1
            time 2030-01-02T03:04:05.000006Z
            group 1 slot 120
            group 7 slot 3
            deleted 8
            crc32c 64fe777f
            """;

    static Stream<byte[]> samples() {
        return Stream.of(SAMPLE, SAMPLE.replace("\n", "\r\n"), SAMPLE.replace("120", "121"), "")
                .map(text -> text.getBytes(US_ASCII));
    }

    @Test
    void theFormatIsFixed() {
        var manifest = new BackupManifest(
                Instant.parse("2030-01-02T03:04:05.000006Z"),
                new TreeMap<>(Map.of(1, 120L, 7, 3L)),
                new TreeSet<>(Set.of(8)));

        assertEquals(SAMPLE, new String(manifest.encode(), US_ASCII));
        assertEquals(
                Arrays.asList(manifest, manifest, null, null),
                samples().map(BackupManifest::decode).toList());
    }

    @MethodSource("samples")
    @FuzzTest(maxDuration = "1m")
    void bytesAreDecodedOrRefused(byte[] bytes) {
        BackupManifest manifest = BackupManifest.decode(bytes);
        if (manifest != null) {
            assertEquals(CheckedText.textOf(bytes), new String(manifest.encode(), US_ASCII));
        }
    }
}
