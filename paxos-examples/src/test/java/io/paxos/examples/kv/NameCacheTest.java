// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.security.Security;
import org.junit.jupiter.api.Test;

class NameCacheTest {

    @Test
    void defaultsAreShortenedAndTheOperatorsValuesStay() {
        Security.setProperty("paxos.test.default", "10");
        Security.setProperty("paxos.test.set", "60");
        for (String name : new String[] {"paxos.test.default", "paxos.test.set", "paxos.test.absent"}) {
            NameCache.shorten(name, "10", "paxos.test.unset");
        }
        NameCache.shorten("paxos.test.fallback", null, "java.specification.version");

        assertEquals("1", Security.getProperty("paxos.test.default"));
        assertEquals("60", Security.getProperty("paxos.test.set"));
        assertEquals("1", Security.getProperty("paxos.test.absent"));
        assertEquals(System.getProperty("java.specification.version"), Security.getProperty("paxos.test.fallback"));
    }
}
