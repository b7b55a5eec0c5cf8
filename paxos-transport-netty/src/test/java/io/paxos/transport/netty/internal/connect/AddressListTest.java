// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.connect;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.paxos.model.NodeId;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class AddressListTest {
    private static final Address FIRST = new Address("b.example", 2);
    private static final Address SECOND = new Address("::1", 1);

    @Test
    void bothFormsIgnoreSpacesAndEmptyEntries() {
        for (String separator : List.of(",", ", ", " ,, ", " ", ",\r\n\t", ",\u00a0")) {
            assertEquals(
                    List.of(FIRST, SECOND),
                    AddressList.parse("list", String.join(separator, "", "b.example:2", "[::1]:1", "b.example:2", "")));
            assertEquals(
                    Map.of(new NodeId(2), FIRST, new NodeId(1), SECOND),
                    AddressList.parseByNode("list", String.join(separator, "", "n2 = b.example:2", "n1=[::1]:1", "")));
        }
    }

    @Test
    void emptyListAndMalformedEntryAreNamed() {
        assertEquals("list: ' ,' is not of the form host:port; the list is empty", refusalOf(" ,"));
        assertEquals(
                "list: 'b:0' is not of the form host:port or [IPv6 address]:port, with a port in 1..65535",
                refusalOf("a:1, b:0"));
    }

    private static String refusalOf(String list) {
        return assertThrows(IllegalArgumentException.class, () -> AddressList.parse("list", list))
                .getMessage();
    }
}
