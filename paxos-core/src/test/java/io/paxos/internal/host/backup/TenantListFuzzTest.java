// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.backup;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.paxos.model.ClusterId;
import java.util.Arrays;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.provider.MethodSource;

/** Bytes are refused, or are a list that encodes to the same lines. */
final class TenantListFuzzTest {
    private static final String SAMPLE = """
            paxos tenants 1
            cluster shop
            group 101
            group 103
            deleted 102
            crc32c 85380bc8
            """;

    static Stream<byte[]> samples() {
        return Stream.of(SAMPLE, SAMPLE.replace("\n", "\r\n"), SAMPLE.replace("103", "104"), "")
                .map(text -> text.getBytes(US_ASCII));
    }

    @Test
    void theFormatIsFixed() {
        var list = new TenantList(new ClusterId("shop"), new TreeSet<>(Set.of(101, 103)), new TreeSet<>(Set.of(102)));

        assertEquals(SAMPLE, new String(list.encode(), US_ASCII));
        assertEquals(
                Arrays.asList(list, list, null, null),
                samples().map(TenantList::decode).toList());
    }

    @MethodSource("samples")
    @FuzzTest(maxDuration = "1m")
    void bytesAreDecodedOrRefused(byte[] bytes) {
        TenantList list = TenantList.decode(bytes);
        if (list != null) {
            assertEquals(CheckedText.textOf(bytes), new String(list.encode(), US_ASCII));
        }
    }
}
