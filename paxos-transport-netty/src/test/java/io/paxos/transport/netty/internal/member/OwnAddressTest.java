// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.transport.netty.internal.connect.Address;
import java.io.IOException;
import java.net.InetAddress;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class OwnAddressTest {
    private final InetAddress debian = InetAddress.getByAddress(new byte[] {127, 0, 1, 1});

    OwnAddressTest() throws IOException {}

    private static OwnAddress of(String host, String... others) {
        return new OwnAddress(
                new Address(host, 7101),
                Stream.of(others).map(other -> new Address(other, 7102)).toList());
    }

    @Test
    void aNameThatMeansLoopbackIsAProblemOnlyWithPeersElsewhere() {
        String problem = of("db1", "db2", "db3").problemOf(debian).orElseThrow();

        assertTrue(problem.startsWith("this node listens on 127.0.1.1, because its name db1 means loopback"), problem);
        assertEquals(Optional.empty(), of("db1", "db1", "localhost").problemOf(debian));
        assertEquals(Optional.empty(), of("db1").problemOf(debian));
        assertEquals(Optional.empty(), of("127.0.1.1", "db2").problemOf(debian));
    }

    @Test
    void aNameThatDnsLacksFallsBackToItsShortFormOnlyIfThatIsThisMachine() {
        assertEquals(new Address("localhost", 7101), of("localhost.invalid").select());
        assertEquals(new Address("203.0.113.9", 7101), of("203.0.113.9").select());
    }

    @Test
    void aNameWithASecondAddressListensThereIfItBelongsToThisMachine() throws IOException {
        InetAddress second = InetAddress.getByAddress(new byte[] {(byte) 203, 0, 113, 9});
        OwnAddress own = of("db1", "db2");

        assertEquals(new Address("203.0.113.9", 7101), own.select(any -> true, debian, second));
        assertEquals(new Address("db1", 7101), own.select(debian::equals, debian, second));
        assertEquals(new Address("db1", 7101), own.select(any -> true, second));
    }
}
