// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.member;

import io.netty.channel.group.ChannelGroup;
import io.paxos.internal.transport.TlsMark;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.NettyTransport;
import io.paxos.transport.netty.internal.connect.FailureText;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends plain TCP on a node of a plain cluster that has received the secret.
 * <pre>
 * WAITING --all members are connected with TLS at once--> CLOSED --the mark is durable--> DONE
 * </pre>
 *
 * <p>An earlier connection does not count. Suppose that B gets the secret and is rolled back, and then C gets it. A has
 * seen both with TLS, but must still admit B.
 *
 * <p>One thread calls {@link #advance}. Any thread may call {@link #problems}.
 */
public final class PortClosing {
    private static final Logger LOG = LoggerFactory.getLogger(NettyTransport.class);

    private final TransportContext local;
    private final MemberTls tls;
    private final PeerLinks links;
    private final ChannelGroup accepted;
    private final TlsMark mark;
    private volatile @Nullable String markFailure;

    public PortClosing(TransportContext local, PeerLinks links, ChannelGroup accepted, TlsMark mark) {
        this.local = local;
        this.tls = Objects.requireNonNull(local.tls());
        this.links = links;
        this.accepted = accepted;
        this.mark = mark;
    }

    /** Takes the next step if it is due. Returns true at the end. May block. */
    public boolean advance() {
        if (!tls.isRequired()) {
            if (local.directory().otherMembers() == null || !awaitedMembers().isEmpty()) {
                return false;
            }
            tls.require();
            links.closePlainLinks();
            accepted.forEach(channel -> channel.pipeline().fireUserEventTriggered(InboundConnection.Evicted.PLAIN));
            LOG.info(
                    "{}: all members have the secret, so the member port refuses plain TCP from now on",
                    local.nodeName());
        }
        try {
            mark.store();
            markFailure = null;
            return true;
        } catch (IOException failed) {
            markFailure = FailureText.of(failed);
            return false;
        }
    }

    private List<NodeId> awaitedMembers() {
        List<NodeId> members = local.directory().otherMembers();
        return members == null
                ? List.copyOf(local.directory().activePeers())
                : members.stream()
                        .filter(member -> links.security(member) != ConnectionSecurity.TLS)
                        .toList();
    }

    public List<String> problems() {
        String failure = markFailure;
        if (failure != null) {
            return List.of(
                    "cannot record that the member port is closed, so a restart would open it briefly: " + failure);
        }
        List<NodeId> awaited = tls.isRequired() ? List.of() : awaitedMembers();
        return awaited.isEmpty()
                ? List.of()
                : List.of("the member port still serves any process, until " + awaited
                        + " connect with the secret. Start each with the secret, or remove it from the cluster");
    }
}
