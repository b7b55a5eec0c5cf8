// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.connect;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.provider.MethodSource;

/** Fuzzes both forms of an address list. In {@code mvn verify}, Jazzer runs only the seeds. */
class AddressListFuzzTest {

    static Stream<byte[]> lists() {
        return Stream.of("a:1, [::1]:2,", "n1 = a:1 n2=[fe80::1%lo]:65535", ",", "n1=a:99999", "=")
                .map(text -> text.getBytes(StandardCharsets.UTF_8));
    }

    @MethodSource("lists")
    @FuzzTest(maxDuration = "1m")
    void listIsReadOrRefused(byte[] bytes) {
        String text = new String(bytes, StandardCharsets.UTF_8);
        Collection<Address> addresses;
        try {
            addresses = text.contains("=")
                    ? AddressList.parseByNode("list", text).values()
                    : AddressList.parse("list", text);
        } catch (IllegalArgumentException refused) {
            assertFalse(refused instanceof NumberFormatException, refused::toString);
            return;
        }
        String written = addresses.stream().map(Address::toString).collect(Collectors.joining(","));
        assertEquals(List.copyOf(addresses), AddressList.parse("list", written));
    }
}
