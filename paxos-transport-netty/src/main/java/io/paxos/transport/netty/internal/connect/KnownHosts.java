// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.connect;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Looks up the host names of one peer, and remembers the last answer for each. That answer replaces a lookup that fails
 * or takes long, so a connection can return while DNS is down. The handshake still checks who listens there.
 * Thread-safe.
 */
public final class KnownHosts {
    /** A name server that is down costs a lookup ten seconds or more. */
    private static final long WAIT_MILLIS_MAX = 1_000;

    /** More than the addresses that a peer has at one time. */
    private static final int HOSTS_MAX = 8;

    /** Looks up all IP addresses of a host. May block. */
    @FunctionalInterface
    public interface Resolver {
        InetAddress[] resolve(String host) throws UnknownHostException;
    }

    private final Resolver resolver;

    /** Guarded by itself. The least recently used host is first. */
    private final SequencedMap<String, Host> hosts = new LinkedHashMap<>();

    public KnownHosts(Resolver resolver) {
        this.resolver = resolver;
    }

    /**
     * Returns the IP addresses of the host. Blocks for one second at most. A slower lookup continues, and serves a
     * later call.
     *
     * @throws UnknownHostException if no lookup of this host has succeeded yet
     */
    public List<InetAddress> addressesOf(String name) throws UnknownHostException {
        if (NetUtil.createByteArrayFromIpAddressString(name) != null) {
            return List.of(resolver.resolve(name));
        }
        Host host = hostOf(name);
        try {
            return host.lookUp()
                    .copy()
                    .orTimeout(WAIT_MILLIS_MAX, TimeUnit.MILLISECONDS)
                    .join();
        } catch (CompletionException failed) {
            List<InetAddress> last = host.lastAnswer;
            if (!last.isEmpty()) {
                return last;
            }
            throw switch (failed.getCause()) {
                case UnknownHostException unknown -> unknown;
                case TimeoutException _ -> new UnknownHostException(name + ": no name server has answered yet");
                case null, default -> throw failed;
            };
        }
    }

    private Host hostOf(String name) {
        synchronized (hosts) {
            Host host = hosts.computeIfAbsent(name, Host::new);
            hosts.putLast(name, host);
            if (hosts.size() > HOSTS_MAX) {
                hosts.pollFirstEntry();
            }
            return host;
        }
    }

    private final class Host {
        private final String name;
        private volatile List<InetAddress> lastAnswer = List.of();
        private @Nullable CompletableFuture<List<InetAddress>> lookup;

        Host(String name) {
            this.name = name;
        }

        /** Starts a lookup, or returns the one in progress. */
        synchronized CompletableFuture<List<InetAddress>> lookUp() {
            if (lookup != null && !lookup.isDone()) {
                return lookup;
            }
            var next = new CompletableFuture<List<InetAddress>>();
            try {
                // A virtual thread would block its carrier, because a lookup is a native call.
                Thread.ofPlatform().daemon().name("paxos-lookup-" + name).start(() -> resolveInto(next));
            } catch (OutOfMemoryError noThread) {
                resolveInto(next);
            }
            lookup = next;
            return next;
        }

        private void resolveInto(CompletableFuture<List<InetAddress>> answer) {
            try {
                lastAnswer = List.of(resolver.resolve(name));
                answer.complete(lastAnswer);
            } catch (Throwable failed) {
                answer.completeExceptionally(failed);
            }
        }
    }
}
