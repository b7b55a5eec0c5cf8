// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.redis;

import io.netty.channel.embedded.EmbeddedChannel;
import io.paxos.examples.kv.node.InProcessKvNode;
import io.paxos.examples.kv.resp.RespLimits;
import io.paxos.transport.netty.internal.guard.MemoryBudget;

/** Creates server connections without sockets. */
public final class EmbeddedKv {

    private EmbeddedKv() {}

    public static KvConnection.Port port(KvLog log, MemoryBudget memory) {
        return new KvConnection.Port(
                RespLimits.DEFAULT,
                InProcessKvNode.table(),
                log,
                memory,
                new Refusals(System::nanoTime),
                RedisGate.OPEN);
    }

    public static EmbeddedChannel connect(KvLog log) {
        EmbeddedChannel channel = new EmbeddedChannel();
        KvConnection.serve(channel, port(log, new MemoryBudget(1L << 30)));
        return channel;
    }
}
