// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.endpoint;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class EndpointLimitsTest {
    @Test
    void framesFollowALargeCommandUpToAnExplicitLimitOfAnswers() {
        assertTrue(EndpointLimits.defaultFrameBytesMax(16 << 20, null) > 16 << 20);
        assertEquals(8 << 20, EndpointLimits.defaultFrameBytesMax(16 << 20, 8 << 20));
    }
}
