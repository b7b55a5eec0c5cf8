// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import io.netty.channel.embedded.EmbeddedChannel;
import io.paxos.examples.kv.resp.RespLimits;
import io.paxos.transport.netty.guard.MemoryBudget;

/** Creates server connections without sockets. */
final class EmbeddedKv {

    private EmbeddedKv() {}

    static KvConnection.Port port(KvLog log, MemoryBudget memory) {
        return new KvConnection.Port(
                RespLimits.DEFAULT,
                InProcessKvNode.table(),
                log,
                memory,
                new Refusals(System::nanoTime),
                RedisGate.OPEN);
    }

    static EmbeddedChannel connect(KvLog log) {
        EmbeddedChannel channel = new EmbeddedChannel();
        KvConnection.serve(channel, port(log, new MemoryBudget(1L << 30)));
        return channel;
    }
}
