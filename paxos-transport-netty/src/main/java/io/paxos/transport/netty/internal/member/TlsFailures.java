// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.member;

import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Remembers where TLS currently keeps members apart, for the node's health. A failure that does not recur is forgotten,
 * because its peer may have stopped. Thread-safe.
 */
public final class TlsFailures {
    private record Failure(String text, long nanos) {}

    private final long memoryNanos;
    private final LongSupplier nanoTime;
    private final Map<NodeId, Failure> byPeer = new ConcurrentSkipListMap<>();
    private volatile @Nullable Failure unexpectedTls;

    public TlsFailures(TransportLimits limits, LongSupplier nanoTime) {
        int roundMillis = limits.reconnectMillisMax() + limits.connectTimeoutMillis() + limits.helloTimeoutMillis();
        this.memoryNanos = TimeUnit.MILLISECONDS.toNanos(2L * roundMillis);
        this.nanoTime = nanoTime;
    }

    /** Records that a connection to the peer failed because of TLS. The reason includes the remedy. */
    public void onFailure(NodeId peer, String reason) {
        byPeer.values().removeIf(failure -> !isRecent(failure));
        byPeer.put(peer, new Failure(reason, nanoTime.getAsLong()));
    }

    void onConnected(NodeId peer) {
        byPeer.remove(peer);
    }

    /** Records that a host began a TLS handshake, although this node has TLS turned off. */
    public void onUnexpectedTls(String host) {
        unexpectedTls = new Failure(host, nanoTime.getAsLong());
    }

    public boolean failsWith(NodeId peer) {
        Failure failure = byPeer.get(peer);
        return failure != null && isRecent(failure);
    }

    /**
     * Returns the problems with TLS that an operator should know.
     *
     * @param unreachable the peers to which this node should have a connection, but has none
     */
    public List<String> problems(List<NodeId> unreachable) {
        List<String> problems = new ArrayList<>();
        for (NodeId peer : unreachable) {
            Failure failure = byPeer.get(peer);
            if (failure != null && isRecent(failure)) {
                problems.add("TLS with " + peer + " fails: " + failure.text());
            }
        }
        Failure unexpected = unexpectedTls;
        if (!unreachable.isEmpty() && unexpected != null && isRecent(unexpected)) {
            problems.add("TLS is off on this node, but " + unexpected.text() + " connects with TLS; if " + unreachable
                    + " require TLS, give this node their secret or a certificate");
        }
        return problems;
    }

    private boolean isRecent(Failure failure) {
        return nanoTime.getAsLong() - failure.nanos() < memoryNanos;
    }
}
