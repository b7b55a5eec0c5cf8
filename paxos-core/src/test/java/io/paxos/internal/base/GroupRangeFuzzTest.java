// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.base;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.paxos.internal.model.CorruptValueException;
import io.paxos.model.HashSlotRange;
import java.util.Arrays;
import java.util.stream.Stream;
import org.junit.jupiter.params.provider.MethodSource;

/** Bytes are refused with the documented exception, or are a usable range that encodes to the same bytes. */
final class GroupRangeFuzzTest {

    static Stream<byte[]> samples() {
        var splitting = new GroupRange(5, new HashSlotRange(100, 200), 199, false);
        byte[] allPaused = splitting.encodeSection();
        allPaused[allPaused.length - 2]++;
        return Stream.of(splitting.encodeSection(), splitting.ofChild().encodeSection(), allPaused, new byte[0]);
    }

    @MethodSource("samples")
    @FuzzTest(maxDuration = "1m")
    void bytesAreDecodedOrRefused(byte[] bytes) {
        GroupRange range;
        try {
            range = GroupRange.ofTables(bytes);
        } catch (CorruptValueException refused) {
            return;
        }
        if (range != null) {
            assertArrayEquals(Arrays.copyOf(bytes, GroupRange.SECTION_BYTES), range.encodeSection());
            assertTrue(range.owned().encloses(range.served()));
            assertTrue(!range.isSplitting()
                    || range.owned().encloses(range.ofChild().owned()));
        }
    }
}
