// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.base.jvm;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

class PrivilegedPortExceptionTest {

    @Test
    void onlyAReservedPortWithoutTheCapabilityIsDenied() {
        List<String> ordinary = List.of("CapPrm:\t0000000000000400", "CapEff:\t0000000000000000");
        assertTrue(PrivilegedPortException.isDenied(1_023, 1_024, ordinary));
        assertFalse(PrivilegedPortException.isDenied(1_024, 1_024, ordinary));
        assertFalse(PrivilegedPortException.isDenied(0, 1_024, ordinary));
        assertFalse(PrivilegedPortException.isDenied(80, 1_024, List.of("CapEff:\t0000000000000400")));
        assertFalse(PrivilegedPortException.isDenied(80, 1_024, List.of()));
    }
}
