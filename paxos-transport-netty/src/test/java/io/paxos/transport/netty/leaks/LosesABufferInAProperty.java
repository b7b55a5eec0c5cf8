// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.leaks;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import net.jqwik.api.Example;

/** Only {@link LeakGateTest} runs this class. Its name does not match the build's test patterns. */
class LosesABufferInAProperty {
    @Example
    void loses() {
        ByteBuf lost = PooledByteBufAllocator.DEFAULT.buffer(16);
        lost.writeLong(1);
    }
}
