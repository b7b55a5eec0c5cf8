// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.relay;

import io.paxos.internal.host.placement.GroupRecord;
import io.paxos.internal.host.relay.RelayMessage.Attach;
import io.paxos.internal.host.relay.RelayMessage.Attached;
import io.paxos.internal.host.relay.RelayMessage.Ended;
import io.paxos.internal.host.relay.RelayMessage.Gap;
import io.paxos.internal.host.relay.RelayMessage.Join;
import io.paxos.internal.host.relay.RelayMessage.Joined;
import io.paxos.internal.host.relay.RelayMessage.LeaderChanged;
import io.paxos.internal.host.relay.RelayMessage.Refused;
import io.paxos.internal.host.relay.RelayMessage.Rejected;
import io.paxos.internal.host.relay.RelayMessage.Results;
import io.paxos.internal.host.relay.RelayMessage.Submit;
import io.paxos.internal.model.Command;
import io.paxos.internal.node.client.ClientSession;
import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.internal.node.client.NodeLimits;
import io.paxos.internal.node.client.OutcomeQuery;
import io.paxos.internal.node.client.PendingCommand;
import io.paxos.internal.node.client.RetryBackoff;
import io.paxos.internal.node.client.RetryBudget;
import io.paxos.internal.node.client.SessionSettings;
import io.paxos.internal.session.SessionReceiver;
import io.paxos.model.FoundingId;
import io.paxos.model.NodeId;
import io.paxos.model.SessionId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * This host's session in one group. It links the {@link ClientSession} to one replica at a time, its <em>home</em>. A
 * move only changes the home, so commands take effect once across moves.
 * <pre>
 *   no home ── work to do ──▶ JOINING ── Joined, and this host's release is known ──▶ LINKED
 *   any ── ended, silent, moved away or restored ──▶ no home
 * </pre>
 *
 * <p>A home with an older release may take a new kind of command for an old one. So this host then states the release
 * that each command requires, and the home rejects those beyond its own.
 */
final class RelayedSession implements ClientSession.Port, CalledHosts.Listener {

    /** A longer message is split, so that no message can exceed the stream's limit. */
    private static final int SUBMIT_BYTES = 1 << 20;

    private final RelayParts parts;
    private final ReplicaChoice choice;
    private final ClientSession session;
    private final Runnable onChanged;

    private GroupRecord group;

    /** The log of the session. It stays set while the group is stopped. */
    private FoundingId founding = FoundingId.NONE;

    private NodeId home = NodeId.NONE;
    private long linkId;
    private long joinDeadlineMillis = Long.MAX_VALUE;
    private boolean hasJoined;
    private boolean isHomeOlder;

    /** Changes with the home and the attachment, which makes the results of earlier checks obsolete. */
    private long generation;

    private List<Command> unsent = new ArrayList<>();
    private long unsentBytes;
    private long nowMillis;

    /** @param onChanged asks for a {@link #flush} */
    RelayedSession(RelayParts parts, GroupRecord group, ReplicaChoice choice, Runnable onChanged, long nowMillis) {
        RelaySettings settings = parts.settings();
        this.parts = parts;
        this.group = group;
        this.choice = choice;
        this.onChanged = onChanged;
        this.session = new ClientSession(
                this,
                new SessionSettings(
                        settings.commandsMax(),
                        settings.bytesMax(),
                        settings.sessionTimeoutMillis(),
                        settings.answerMillis()),
                new RetryBudget(2.0 * settings.commandsMax(), 0.2, 100, nowMillis),
                new RetryBackoff(
                        2,
                        Math.max(2, settings.timeoutMillis() / 2),
                        parts.random().nextLong()),
                parts.random()::nextLong);
    }

    void submit(PendingCommand command) {
        session.submit(command);
    }

    void query(OutcomeQuery query) {
        session.query(query);
    }

    boolean isBusy() {
        return session.isBusy();
    }

    /** Returns whether the home has not yet accepted the link. */
    boolean isJoining() {
        return !home.isNone() && !hasJoined;
    }

    // ---- the placement ----

    /** Adopts the group's latest record. Call it before each {@link #flush}. */
    void follow(GroupRecord latest) {
        group = latest;
        GroupRecord.Log log = latest.log();
        if (log != null && !log.founding().id().equals(founding)) {
            dropHome();
            if (!founding.isNone()) {
                session.onClusterReplaced("group " + latest.number() + " was restored before the result arrived");
            }
            founding = log.founding().id();
        } else if (log == null || (!home.isNone() && !latest.replicas().containsKey(home))) {
            dropHome();
        }
    }

    /** Ends all commands, because the group was deleted or this host stops. */
    void end(CommandOutcome.Refused refusal) {
        dropHome();
        session.onClusterReplaced(refusal.detail());
        session.refuseQueued(refusal);
    }

    // ---- sending ----

    /** Moves an idle session to this host's own replica, if it has got one. Call it before a submission. */
    void preferOwnReplica(long atMillis) {
        if (!home.isNone()
                && !home.equals(parts.self())
                && group.replicas().containsKey(parts.self())
                && !session.isBusy()
                && choice.choose(group, atMillis).equals(parts.self())) {
            dropHome();
        }
    }

    void tick(long atMillis) {
        nowMillis = atMillis;
        session.tick(atMillis);
        if (atMillis >= joinDeadlineMillis) {
            leaveHome(
                    hasJoined
                            ? "it waits for the state machine on " + parts.self() + " to report its release"
                            : "it does not answer");
        }
    }

    void flush(long atMillis) {
        nowMillis = atMillis;
        if (home.isNone() && session.isBusy()) {
            join(choice.choose(group, atMillis));
        }
        session.flush(atMillis);
        sendCommands();
    }

    private void join(NodeId host) {
        if (!host.isNone()) {
            home = host;
            linkId = parts.hosts().register(host, this, nowMillis);
            joinDeadlineMillis = nowMillis + parts.settings().answerMillis();
            parts.hosts().send(host, new Join(linkId, group.number(), founding));
        }
    }

    private void dropHome() {
        if (!home.isNone()) {
            parts.hosts().leave(home, linkId);
            home = NodeId.NONE;
            joinDeadlineMillis = Long.MAX_VALUE;
            hasJoined = false;
            generation++;
            unsent.clear();
            unsentBytes = 0;
            session.onHomeLost();
        }
    }

    private void onJoined(Joined joined) {
        hasJoined = true;
        if (home.equals(parts.self())) {
            onLinked(joined, joined.release());
            return;
        }
        check(0, machine -> {
            try {
                int release = machine.release();
                return () -> onLinked(joined, release);
            } catch (RuntimeException failed) {
                return () -> onMachineFailed("this host cannot check commands: " + failed.getMessage());
            }
        });
    }

    private void onLinked(Joined joined, int ownRelease) {
        joinDeadlineMillis = Long.MAX_VALUE;
        isHomeOlder = joined.release() < ownRelease;
        RelaySettings settings = parts.settings();
        session.onHomeConnected(
                new NodeLimits(settings.commandsMax(), settings.bytesMax(), 0, joined.commandBytesMax(), 0), nowMillis);
    }

    private void onMachineFailed(String reason) {
        session.refuseQueued(new CommandOutcome.Refused(CommandOutcome.Reason.INVALID, reason));
        leaveHome(reason);
    }

    /**
     * Runs a check on another thread, and then the action that it returns on the relay's thread. A check that finds no
     * space is lost like a message, so a timeout repeats it.
     */
    private void check(long bytes, Function<RelayMachine, Runnable> check) {
        RelayMachine machine = parts.ports().machine(group.number());
        long checkedGeneration = generation;
        machine.checks().tryExecute(bytes, () -> {
            Runnable action = check.apply(machine);
            parts.ports().execute(() -> {
                if (generation == checkedGeneration) {
                    action.run();
                    onChanged.run();
                }
            });
        });
    }

    private void sendCommands() {
        if (unsent.isEmpty()) {
            return;
        }
        List<Command> commands = unsent;
        if (isHomeOlder) {
            check(unsentBytes, machine -> {
                List<Integer> required = commands.stream()
                        .map(each -> RelayAdmission.requiredRelease(machine, each))
                        .toList();
                return () -> parts.hosts().send(home, new Submit(linkId, commands, required));
            });
        } else {
            parts.hosts().send(home, new Submit(linkId, commands, List.of()));
        }
        unsent = new ArrayList<>();
        unsentBytes = 0;
    }

    @Override
    public void attach(SessionId id, long boot) {
        sendCommands();
        generation++;
        parts.hosts().send(home, new Attach(linkId, id));
    }

    /** The next attachment, or the end of the link, ends the subscription. */
    @Override
    public void detach(SessionId id) {
        sendCommands();
    }

    @Override
    public void send(Command command) {
        unsent.add(command);
        unsentBytes += command.encodedLength();
        if (unsentBytes >= SUBMIT_BYTES) {
            sendCommands();
        }
    }

    @Override
    public void leaveHome(String reason) {
        choice.onFailed(home, reason, nowMillis);
        dropHome();
    }

    @Override
    public String describeMissingHome() {
        return "no replica accepted the command within its deadline: " + choice.describe(group);
    }

    // ---- answers ----

    @Override
    public void onAnswer(RelayMessage answer, long atMillis) {
        nowMillis = atMillis;
        switch (answer) {
            case Results results -> session.onResults(results.session(), results.results(), atMillis);
            case Joined joined -> onJoined(joined);
            case Attached attached ->
                session.onAttached(attached.session(), attached.nextSequence(), attached.agreedTimeMillis(), atMillis);
            case Gap gap -> session.onGap(gap.session(), gap.nextSequence(), atMillis);
            case Refused refused -> {
                var reason =
                        refused.hasLeader() ? SessionReceiver.Refusal.OVERLOADED : SessionReceiver.Refusal.NO_LEADER;
                session.onRefused(refused.session(), refused.firstSequence(), reason, atMillis);
            }
            case Rejected rejected ->
                session.onRejected(
                        rejected.session(),
                        rejected.sequence(),
                        rejected.neverForwarded(),
                        rejected.reason(),
                        atMillis);
            case LeaderChanged _ -> session.onLeaderChanged(atMillis);
            default -> leaveHome(answer instanceof Ended ended ? ended.reason() : "it sends an unexpected answer");
        }
        onChanged.run();
    }
}
