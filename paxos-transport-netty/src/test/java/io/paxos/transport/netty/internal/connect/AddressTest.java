// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.connect;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.InetAddress;
import org.junit.jupiter.api.Test;

class AddressTest {
    @Test
    void bindSkipsAddressesOfOtherMachines() throws IOException {
        // 203.0.113.0/24 is reserved for documentation. The check binds locally and sends nothing.
        InetAddress foreign = InetAddress.getByAddress(new byte[] {(byte) 203, 0, 113, 9});
        InetAddress loopback = InetAddress.getLoopbackAddress();
        assertEquals(loopback, Address.firstLocal(foreign, loopback));
        assertEquals(foreign, Address.firstLocal(foreign, foreign));
    }
}
