// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.leaks;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import org.junit.jupiter.api.Test;

/** Only {@link LeakGateTest} runs this class. Its name does not match the build's test patterns. */
class ReleasesItsBuffer {
    @Test
    void releases() {
        ByteBuf kept = PooledByteBufAllocator.DEFAULT.buffer(16);
        kept.writeLong(1);
        kept.release();
    }
}
