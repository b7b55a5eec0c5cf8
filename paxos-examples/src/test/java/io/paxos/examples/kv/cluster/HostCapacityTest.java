// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.paxos.examples.kv.GroupOptions;
import io.paxos.examples.kv.LastingFailure;
import io.paxos.transport.netty.internal.connect.Address;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class HostCapacityTest {

    @Test
    void shortageNamesTheNeededLimit() {
        HostCapacity capacity = new HostCapacity(1_024, 1 << 30);
        assertEquals(Optional.empty(), new HostCapacity(4_096, 1 << 30).shortage(10_000, 3, false));
        assertEquals(Optional.empty(), capacity.shortage(120, 1, false));
        assertEquals(
                Optional.of("120 replicas on this host need 2269 open files, but the limit is 1024; raise it with"
                        + " ulimit -n or LimitNOFILE"),
                capacity.shortage(120, 1, true));
        assertEquals(
                Optional.of("4096 replicas on this host need a heap of 272 MiB besides the keys, but it has 64 MiB;"
                        + " raise it with -Xmx"),
                new HostCapacity(Long.MAX_VALUE, 64 << 20).shortage(4_096, 1, false));
    }

    @Test
    void onlyAFoundingIsRefused() throws LastingFailure {
        var settings = new GroupOptions.Settings(80, 1, Map.of(), false, 80, new Address("a", 1), false, false, null);
        HostCapacity capacity = new HostCapacity(256, 1 << 30);
        settings.check(capacity, 1, false, false);
        assertEquals(
                "--groups: 80 replicas on this host need 624 open files, but the limit is 256; raise it with ulimit -n"
                        + " or LimitNOFILE, or choose fewer groups",
                assertThrows(LastingFailure.class, () -> settings.check(capacity, 1, false, true))
                        .getMessage());
    }
}
