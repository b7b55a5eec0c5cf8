// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.member;

import io.netty.channel.group.ChannelGroup;
import io.paxos.internal.base.InvalidSettingException;
import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.transport.TlsMark;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.NettyTransport;
import io.paxos.transport.netty.TlsMode;
import io.paxos.transport.netty.internal.connect.FailureText;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Ends plain TCP on a node of a plain cluster that has received the secret.
 * <pre>
 * WAITING --all members are connected with TLS at once--> CLOSED --the mark is durable--> DONE
 * </pre>
 *
 * <p>A port that a setting has closed takes the same steps, only for the mark.
 *
 * <p>An earlier connection does not count. Suppose that B gets the secret and is rolled back, and then C gets it. A has
 * seen both with TLS, but must still admit B.
 *
 * <p>The thread that reloads the secret takes the steps. Any thread may call {@link #problems}.
 */
public final class PortClosing {
    private static final Logger LOG = Loggers.of(NettyTransport.class);

    private final TransportContext local;
    private final MemberTls tls;
    private final PeerLinks links;
    private final ChannelGroup accepted;
    private final TlsMark mark;
    private volatile boolean haveAllMembersMet;
    private volatile @Nullable String markFailure;

    private PortClosing(TransportContext local, MemberTls tls, PeerLinks links, ChannelGroup accepted, TlsMark mark) {
        this.local = local;
        this.tls = tls;
        this.links = links;
        this.accepted = accepted;
        this.mark = mark;
    }

    /**
     * Returns whether the port demands TLS from its start. Records that at once only in a new directory. In any other,
     * the setting may be a mistake, and the node must remain able to meet plain members.
     *
     * @param mark null if no node has provided its directory. A port with a secret is then closed at once
     * @throws InvalidSettingException if the port has been closed, and the node has lost its credential
     */
    public static boolean isClosedFromStart(TransportSettings settings, @Nullable TlsMark mark) throws IOException {
        TlsSettings tls = settings.tls();
        boolean isClosed = tls != null
                && tls.chosenMode() != TlsMode.OPTIONAL
                && !(tls.insistsOnSecret() && mark != null && mark.mayHavePlainMembers());
        if (mark == null) {
            return isClosed;
        }
        if (isClosed && mark.isNewDirectory()) {
            mark.store();
        } else if (settings.chosenMode() == TlsMode.OFF) {
            mark.remove(); // A later return to the secret then needs no downtime.
        } else if (tls == null && mark.exists()) {
            throw new InvalidSettingException(
                    "secret: missing, but the members of this directory use TLS. Give the node its secret or its"
                            + " certificates again. To open the member port, set tlsMode to OFF",
                    null,
                    "secret",
                    "tlsMode");
        }
        return isClosed;
    }

    /** Returns null if a setting keeps the port open, or the directory has the mark. */
    static @Nullable PortClosing begin(
            TransportContext local, PeerLinks links, ChannelGroup accepted, @Nullable TlsMark mark) throws IOException {
        MemberTls tls = local.tls();
        if (tls == null || !(tls.isRequired() || tls.insistsOnSecret()) || mark == null || mark.exists()) {
            return null;
        }
        PortClosing closing = new PortClosing(local, tls, links, accepted, mark);
        tls.repeatUntil(closing::advance);
        return closing;
    }

    /** Takes the next step if it is due. Returns true at the end. May block. */
    private boolean advance() {
        try {
            if (!haveAllMembersMet && !hasEveryMemberTls()) {
                return false;
            }
            haveAllMembersMet = true;
            if (!tls.isRequired()) {
                close();
            }
            mark.store();
            markFailure = null;
            return true;
        } catch (IOException failed) {
            markFailure = FailureText.of(failed);
            return false;
        }
    }

    private boolean hasEveryMemberTls() {
        return local.directory().otherMembers() != null && awaitedMembers().isEmpty();
    }

    private void close() {
        tls.require();
        links.closePlainLinks();
        accepted.forEach(channel -> channel.pipeline().fireUserEventTriggered(InboundConnection.Evicted.PLAIN));
        LOG.info("{}: all members have the secret, so the member port refuses plain TCP from now on", local.nodeName());
    }

    private List<NodeId> awaitedMembers() {
        List<NodeId> members = local.directory().otherMembers();
        return members == null
                ? List.copyOf(local.directory().activePeers())
                : members.stream()
                        .filter(member -> links.security(member) != ConnectionSecurity.TLS)
                        .toList();
    }

    List<String> problems() {
        String failure = markFailure;
        if (failure != null) {
            return List.of(
                    "cannot record that the member port is closed, so a restart would open it briefly: " + failure);
        }
        List<NodeId> awaited = haveAllMembersMet || !tls.usesSecret() ? List.of() : awaitedMembers();
        String state = tls.isRequired()
                ? "only its TLS mode closes the member port"
                : "the member port still serves any process";
        return awaited.isEmpty()
                ? List.of()
                : List.of(state + ", until " + awaited
                        + " connect with the secret. Start each with the secret, or remove it from the cluster");
    }
}
