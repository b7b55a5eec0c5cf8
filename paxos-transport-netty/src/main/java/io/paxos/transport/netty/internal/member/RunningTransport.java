// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.member;

import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.concurrent.ImmediateEventExecutor;
import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.transport.TlsMark;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.NettyTransport;
import io.paxos.transport.netty.internal.connect.Address;
import io.paxos.transport.netty.internal.connect.EventLoops;
import io.paxos.transport.netty.internal.connect.SharedLoops;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Owns the port, the connections and the threads of a started transport. Thread-safe. */
@SuppressWarnings("FutureReturnValueIgnored") // close waits for the event loops, or for the sockets
public final class RunningTransport {
    private static final Logger LOG = Loggers.of(NettyTransport.class);

    private static final long CLOSE_SECONDS_MAX = 3;

    private final TransportSettings settings;
    private final TransportContext local;
    private final TlsFailures tlsFailures;
    private final EventLoopGroup group;
    private final PeerLinks links;
    private final ChannelGroup accepted = new DefaultChannelGroup(ImmediateEventExecutor.INSTANCE, true);
    private final Channel server;
    private final Optional<String> addressProblem;
    private final @Nullable PortClosing closing;
    private final EventLoopGroup publicGroup;

    /** Binds the port, which accepts nothing before {@link #accept}. A failure leaves no thread behind. */
    public RunningTransport(
            TransportSettings settings, TransportContext local, TlsFailures tlsFailures, @Nullable TlsMark mark)
            throws IOException {
        NodeId node = local.greeting().self().node();
        int threads = settings.limits().ioThreads();
        EventLoopGroup shared = settings.eventLoopGroup();
        this.settings = settings;
        this.local = local;
        this.tlsFailures = tlsFailures;
        this.group = shared != null
                ? shared
                : EventLoops.newGroup(
                        threads, "paxos-" + node + "-io", settings.sockets().ioHandlers());
        this.links = new PeerLinks(local, group);
        if (local.ages() != null) {
            local.ages().setOnRaised(links::announceAge);
        }
        OwnAddress own;
        try {
            if (local.tls() != null) {
                local.tls().start();
            }
            own = settings.ownAddress(node);
            this.server = MemberPort.bind(own.select(), local, group, accepted, links, tlsFailures);
            requireClosed(settings, server);
            this.closing = PortClosing.begin(local, links, accepted, mark);
        } catch (Throwable failed) {
            shutDown(settings, local, group, links);
            throw failed;
        }
        InetSocketAddress bound = (InetSocketAddress) server.localAddress();
        local.directory().advertise(settings.advertisedAddress(node, bound.getPort()));
        this.addressProblem = own.problemOf(bound.getAddress());
        this.publicGroup = settings.selectedEpoll()
                ? new SharedLoops(group, threads, "paxos-" + node + "-nio")
                : Objects.requireNonNullElse(settings.givenGroup(), group);
        reportAddress(node, bound, addressProblem);
    }

    /** Decides by the bound address, because a name can change its meaning. */
    private static void requireClosed(TransportSettings settings, Channel server) {
        try {
            settings.requireClosed(((InetSocketAddress) server.localAddress()).getAddress());
        } catch (IllegalArgumentException open) {
            server.close();
            throw open;
        }
    }

    private static void reportAddress(NodeId node, InetSocketAddress bound, Optional<String> addressProblem) {
        LOG.info("{}: listening for members on {}", node, Address.describe(bound));
        addressProblem.ifPresent(problem -> LOG.warn("{}: {}", node, problem));
    }

    public void accept() {
        server.config().setAutoRead(true);
    }

    public TransportContext local() {
        return local;
    }

    public PeerLinks links() {
        return links;
    }

    /** Returns the event loops that the application may share. */
    public EventLoopGroup publicGroup() {
        return publicGroup;
    }

    public @Nullable InetSocketAddress address() {
        return (InetSocketAddress) server.localAddress();
    }

    /** Returns a sentence for each problem that an operator should fix. */
    public List<String> problems() {
        MemberTls tls = local.tls();
        List<String> problems = new ArrayList<>(tls == null ? List.of() : tls.problems());
        problems.addAll(tlsFailures.problems(local.directory().activePeers().stream()
                .filter(peer -> !Optional.ofNullable(links.get(peer))
                        .map(OutboundLink::isOpen)
                        .orElse(false))
                .toList()));
        if (accepted.isEmpty()) { // A connection shows that the peers run on this machine.
            addressProblem.ifPresent(problems::add);
        }
        problems.addAll(links.sizeProblems());
        problems.addAll(local.duplicates().problems());
        problems.addAll(local.foundings().problems());
        problems.addAll(closing == null ? List.of() : closing.problems());
        return problems;
    }

    public void close() {
        server.close();
        accepted.close();
        shutDown(settings, local, group, links);
        if (publicGroup instanceof SharedLoops nioLoops && settings.selectedEpoll()) {
            EventLoops.shutDown(nioLoops, CLOSE_SECONDS_MAX);
        }
        if (settings.eventLoopGroup() != null && !EventLoops.isOnLoopOf(group)) {
            // The application's event loops continue, so wait for the sockets themselves.
            EventLoops.awaitClosed(List.of(server), CLOSE_SECONDS_MAX);
            EventLoops.awaitClosed(accepted, CLOSE_SECONDS_MAX);
            EventLoops.awaitSelect(server, CLOSE_SECONDS_MAX);
        }
    }

    /** Stops the transport's own threads. Waits for its event loops to end, unless the caller runs on one of them. */
    private static void shutDown(
            TransportSettings settings, TransportContext local, EventLoopGroup group, PeerLinks links) {
        links.close();
        if (local.tls() != null) {
            local.tls().close();
        }
        if (settings.eventLoopGroup() == null) {
            EventLoops.shutDown(group, CLOSE_SECONDS_MAX);
        }
    }
}
