// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.redis;

import io.netty.channel.embedded.EmbeddedChannel;
import io.paxos.examples.kv.node.InProcessKvNode;
import io.paxos.examples.kv.resp.RespLimits;
import io.paxos.transport.netty.TlsMode;
import io.paxos.transport.netty.internal.guard.MemoryBudget;
import java.io.IOException;
import java.net.InetSocketAddress;

/** Creates server connections without sockets. */
public final class EmbeddedKv {

    /** Has no users and no TLS. */
    private static final RedisGate OPEN_GATE = new RedisGate(null, null, TlsMode.OFF);

    private EmbeddedKv() {}

    public static KvConnection.Port port(KvLog log, MemoryBudget memory) {
        return new KvConnection.Port(
                RespLimits.DEFAULT,
                InProcessKvNode.table(),
                log,
                null,
                memory,
                new Refusals(System::nanoTime),
                OPEN_GATE);
    }

    public static EmbeddedChannel connect(KvLog log) {
        EmbeddedChannel channel = new EmbeddedChannel();
        KvConnection.serve(channel, port(log, new MemoryBudget(1L << 30)));
        return channel;
    }

    /** Binds a port without users and TLS, with the default memory budget. */
    public static KvListener listen(InetSocketAddress address, RespLimits limits, CommandTable table, KvLog log)
            throws IOException {
        var port = new KvConnection.Port(
                limits, table, log, null, new MemoryBudget(0), new Refusals(System::nanoTime), OPEN_GATE);
        return KvListener.open(address, ClientLimit.ofThisProcess(0), port);
    }
}
