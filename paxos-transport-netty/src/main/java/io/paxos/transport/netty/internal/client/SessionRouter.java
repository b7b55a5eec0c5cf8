// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.client;

import io.paxos.internal.base.admission.RefusalCause;
import io.paxos.internal.base.admission.RefusalTexts;
import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.model.Command;
import io.paxos.internal.node.client.ClientSession;
import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.internal.node.client.RetryBackoff;
import io.paxos.internal.session.SessionUser;
import io.paxos.model.NodeId;
import io.paxos.model.SessionId;
import io.paxos.transport.netty.internal.wire.ClientMessage;
import io.paxos.transport.netty.internal.wire.FramePacker;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Routes the messages of the {@link ClientSession} to and from its <em>home</em>: the node through which it currently
 * submits commands. Moves the session when {@link NodeSelector} chooses another node. Runs on the event loop.
 */
final class SessionRouter implements ClientSession.Port {
    private static final Logger LOG = Loggers.of(SessionRouter.class);

    private static final int NONE = NodeSelector.NONE;

    private final ClientSettings settings;
    private final List<? extends NodeLink> links;
    private final NodeSelector selector;
    private final Supplier<String> describeLinks;
    final ClientSession session;
    private List<Command> unsentCommands = new ArrayList<>();

    /** The index of the home in {@link #links}. */
    private int home = NONE;

    /** Whether the home knows the session. A host closes a connection that detaches a session outside any group. */
    private boolean isAttached;

    /** Why a host denies commands in this group, or null. It holds until that link closes or the leader changes. */
    private @Nullable String denial;

    private int denyingLink = NONE;

    /** Creates the session. The caller keeps the connections and the selector up to date. */
    SessionRouter(
            ClientSettings settings,
            List<? extends NodeLink> links,
            NodeSelector selector,
            Supplier<String> describeLinks) {
        this.describeLinks = describeLinks;
        this.settings = settings;
        this.links = links;
        this.selector = selector;
        SecureRandom random = new SecureRandom();
        this.session = new ClientSession(
                this,
                settings.sessionSettings(),
                settings.newRetryBudget(2 * settings.commandsMax()),
                new RetryBackoff(settings.retryMillisMin(), settings.retryMillisMax(), random.nextLong()),
                () -> nextUnreserved(random));
    }

    /** Returns random bits that every node accepts as the tag of a session. */
    private static long nextUnreserved(SecureRandom random) {
        long bits = random.nextLong();
        return SessionUser.isReserved(new SessionId(0, bits)) ? ~bits : bits;
    }

    /**
     * Selects the home node. Queues all commands that are ready to send on the connection to that node.
     *
     * @param isUsable whether the session may move to a link
     * @return false if the session waits, because the best link is not usable
     */
    boolean flush(IntPredicate isUsable, long nowMillis) {
        if (denial != null) {
            session.refuseQueued(new CommandOutcome.Refused(CommandOutcome.Reason.INVALID, denial));
        }
        int best = selector.choose(home, nowMillis);
        int next = best == home || best == NONE || isUsable.test(best) ? best : NONE;
        if (next != home) {
            LOG.debug("{}: the session moves to {}", settings.name(), next == NONE ? "no node" : links.get(next));
            disconnect();
            home = next;
            if (home != NONE) {
                links.get(home).onSessionArrived();
                session.onHomeConnected(links.get(home).limits(), nowMillis);
            }
        }
        session.flush(nowMillis);
        packCommands();
        return next == best;
    }

    /** Leaves the home, and begins a new session. Commands in flight end as unknown. */
    void replaceSession(String detail) {
        disconnect();
        session.onClusterReplaced(detail);
    }

    private void packCommands() {
        if (!unsentCommands.isEmpty()) {
            List<Command> commands = unsentCommands;
            unsentCommands = new ArrayList<>(commands.size());
            FramePacker.packCommands(commands, links.get(home).limits().frameBytesMax(), links.get(home)::send);
        }
    }

    private void disconnect() {
        if (home != NONE) {
            detach(session.id());
            onClosed(home);
        }
    }

    void onClosed(int link) {
        if (link == denyingLink) {
            denial = null;
        }
        if (link == home) {
            session.onHomeLost();
            unsentCommands.clear();
            home = NONE;
            isAttached = false;
        }
    }

    void onLeaderChanged(int link, NodeId leader, long nowMillis) {
        denial = null;
        // After a leader change, the session must resend its commands. If the client is connected to the new leader,
        // the session moves there and resends anyway. Resend here only if the session stays at its home.
        boolean willMove = !leader.equals(links.get(link).node()) && selector.isOpenTo(leader);
        if (link == home && !leader.isNone() && !willMove) {
            session.onLeaderChanged(nowMillis);
        }
    }

    void onMessage(int link, ClientMessage message, long nowMillis) {
        if (link != home) {
            return;
        }
        if (message instanceof ClientMessage.Results results) {
            session.onResults(results.session(), results.results(), nowMillis);
        } else if (message instanceof ClientMessage.Attached attached) {
            session.onAttached(attached.session(), attached.due(), attached.agreedTimeMillis(), nowMillis);
        } else if (message instanceof ClientMessage.Gap gap) {
            session.onGap(gap.session(), gap.due(), nowMillis);
        } else if (message instanceof ClientMessage.Refused refused) {
            session.onRefused(refused.session(), refused.first(), refused.why(), nowMillis);
        } else if (message instanceof ClientMessage.Rejected rejected) {
            session.onRejected(
                    rejected.session(), rejected.sequence(), rejected.neverForwarded(), rejected.text(), nowMillis);
        } else if (message instanceof ClientMessage.Ended ended) {
            session.onEnded(ended.session(), ended.text());
            if (RefusalTexts.causeOf(ended.text()) == RefusalCause.GROUP_DENIED) {
                denial = ended.text();
                denyingLink = link;
            }
        }
    }

    @Override
    public void attach(SessionId id, long boot) {
        packCommands();
        links.get(home).send(new ClientMessage.Attach(id, boot));
        isAttached = true;
    }

    @Override
    public void detach(SessionId id) {
        packCommands();
        if (isAttached) {
            isAttached = false;
            links.get(home).send(new ClientMessage.Detach(id));
        }
    }

    @Override
    public void send(Command command) {
        unsentCommands.add(command);
    }

    @Override
    public void leaveHome(String reason) {
        LOG.debug("{}: the session leaves {}: {}", settings.name(), links.get(home), reason);
        selector.avoid(home, settings.nowMillis());
        links.get(home).onSessionLeft(reason);
        disconnect();
    }

    @Override
    public String describeMissingHome() {
        String problem =
                links.stream().anyMatch(NodeLink::isOpen) ? "no node accepted the command" : "no node could be reached";
        return problem + " within its deadline: " + describeLinks.get();
    }
}
