// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.store;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Stores keep their digests on disk, so these values must never change. */
final class RowHashTest {

    @ParameterizedTest
    @CsvSource({
        "0, 7960286522194355700",
        "1, 8650208297881586258",
        "7, -2637825923486196217",
        "8, -572635303818028430",
        "9, 2043286384535845248",
        "16, -8638788898502865144",
        "23, -462953022002030187",
    })
    void bytesAroundTheEndOfAWordKeepTheirHash(int length, long hash) {
        byte[] bytes = new byte[length];
        for (int i = 0; i < length; i++) {
            bytes[i] = (byte) (0xf0 - 37 * i);
        }

        assertEquals(hash, new RowHash().add(bytes).value());
    }
}
