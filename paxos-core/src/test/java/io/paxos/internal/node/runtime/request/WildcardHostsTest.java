// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime.request;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.internal.node.apply.NodeAddress;
import org.junit.jupiter.api.Test;

class WildcardHostsTest {

    private static String resolve(String member, String client) {
        return WildcardHosts.resolve(new NodeAddress(member, client)).client();
    }

    @Test
    void onlyAWildcardTakesTheHostOfTheMemberAddress() {
        assertEquals("db1:7001", resolve("db1:7101", "0.0.0.0:7001"));
        assertEquals("[fd00::1]:7001", resolve("[fd00::1]:7101", "[::]:7001"));
        assertEquals("public:7001", resolve("db1:7101", "public:7001"));
        assertEquals("", resolve("", "0.0.0.0:7001"));
    }
}
