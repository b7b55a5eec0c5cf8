// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.client;

import io.paxos.internal.model.Command;
import io.paxos.internal.node.client.ClientSession;
import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.internal.node.client.NodeLimits;
import io.paxos.internal.node.client.PendingCommand;
import io.paxos.internal.node.client.RetryBackoff;
import io.paxos.internal.node.client.RetryBudget;
import io.paxos.internal.node.client.SessionSettings;
import io.paxos.internal.session.SessionOpening;
import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.internal.simulation.node.SimulatedProcess;
import io.paxos.internal.simulation.trace.TraceEvent;
import io.paxos.internal.simulation.world.SimulatedCluster;
import io.paxos.internal.simulation.world.VirtualTimeScheduler;
import io.paxos.model.SessionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A remote client in the simulator. It runs the same {@link ClientSession} as {@code PaxosClient}, over a
 * {@link SimulatedConnection} to a random node.
 *
 * <p>Besides the faults of the cluster, the client has faults of its own:
 *
 * <ul>
 *   <li>Its connection breaks, with or without the node noticing.
 *   <li>It goes offline with a command in flight, for longer than its session timeout.
 *   <li>Delayed copies of its commands reach any node, including commands of expired sessions.
 *   <li>Nodes reject some of its commands, and disagree about which ones, like different releases of a state machine.
 * </ul>
 */
final class SimulatedSession implements ClientSession.Port {

    private static final int TICKS_PER_ELECTION_TIMEOUT = 8;
    private static final int LATE_COPIES_ONE_IN = 20;
    private static final int DISCONNECTS_ONE_IN = 30;
    private static final int OUTAGES_ONE_IN = 5;
    private static final int REJECTIONS_ONE_IN = 8;
    private static final int FORWARDED_MAX = 2_000;
    private static final int WINDOW_MAX = 64;
    private static final int BYTES_MAX = 1 << 20;
    private static final NodeLimits NODE_LIMITS = new NodeLimits(WINDOW_MAX, BYTES_MAX, 1, BYTES_MAX, BYTES_MAX);

    final SimulatedCluster cluster;
    private final VirtualTimeScheduler scheduler;
    final SplittableRandom random;
    final ClientSession session;
    private final long sessionTimeoutMillis;
    private final boolean hasRejections;

    /** Commands that nodes have forwarded to the leader. Some are submitted again later, as delayed duplicates. */
    private final List<Command> forwardedCommands = new ArrayList<>();

    /** For each session, the sequence number of the last command that was recorded as a {@link TraceEvent}. */
    private final Map<SessionId, Long> lastTracedSequences = new TreeMap<>();

    private @Nullable SimulatedConnection connection;
    private long offlineUntilMillis;
    private boolean outagePlanned;
    private boolean faultsEnded;
    private boolean stopped;

    SimulatedSession(SimulatedCluster cluster, SplittableRandom random) {
        this.cluster = cluster;
        this.scheduler = cluster.scheduler();
        this.random = random;
        this.outagePlanned = random.nextInt(3) == 0;
        this.sessionTimeoutMillis = random.nextLong(SessionOpening.TIMEOUT_MILLIS_MIN, outagePlanned ? 1_100 : 4_000);
        this.hasRejections = random.nextInt(3) == 0;
        int electionMillis = Math.toIntExact(cluster.config().electionTimeoutMaxMillis());
        int answerTimeoutMillis = random.nextInt(electionMillis / 2, electionMillis + 1);
        this.session = new ClientSession(
                this,
                new SessionSettings(
                        random.nextInt(4, WINDOW_MAX + 1), BYTES_MAX, sessionTimeoutMillis, answerTimeoutMillis),
                new RetryBudget(2 * WINDOW_MAX, 0.2, 100, nowMillis()),
                new RetryBackoff(2, electionMillis / 2, random.nextLong()),
                random::nextLong);
        if (!cluster.name().equals(SimulatedCluster.NAME) && !outagePlanned) {
            session.letExpireWhenIdle(); // as in a cluster with many groups
        }
        scheduler.after(1, this::tick);
    }

    void submit(byte[] payload, long timeoutMillis, Consumer<CommandOutcome> callback) {
        // Extend the deadline beyond a planned outage. Otherwise the command would time out before the client
        // reconnects, and the run would not test how an expired session affects pending commands.
        long outageMillis = outagePlanned ? 2 * sessionTimeoutMillis : 0;
        session.submit(new PendingCommand(payload, nowMillis() + timeoutMillis + outageMillis, callback));
        session.flush(nowMillis());
    }

    /** Ends the client's own faults. */
    void endFaults() {
        faultsEnded = true;
        outagePlanned = false;
        offlineUntilMillis = 0;
    }

    /** Stops all activity. Pending commands get no outcome. */
    void stop() {
        stopped = true;
        disconnect();
    }

    private long nowMillis() {
        return scheduler.nowMicros() / 1_000;
    }

    private void tick() {
        if (stopped) {
            return;
        }
        // Inject no faults during an outage, because delayed copies of commands would keep the session from expiring.
        if (!faultsEnded && nowMillis() >= offlineUntilMillis) {
            injectFaults();
        }
        maintainConnection();
        // After the faults, an idle session gets no ticks and so sends no keep-alives. Keep-alives would keep extending
        // the log, and the run cannot end until all nodes have applied the same entries.
        if (!faultsEnded || session.isBusy()) {
            session.tick(nowMillis());
        }
        session.flush(nowMillis());
        long meanMicros = 1_000 * cluster.config().electionTimeoutMaxMillis() / TICKS_PER_ELECTION_TIMEOUT;
        scheduler.after(meanMicros / 2 + random.nextLong(meanMicros), this::tick);
    }

    private void injectFaults() {
        if (!forwardedCommands.isEmpty() && random.nextInt(LATE_COPIES_ONE_IN) == 0) {
            int from = random.nextInt(forwardedCommands.size());
            int to = Math.min(forwardedCommands.size(), from + random.nextInt(1, 5));
            SimulatedProcess process = cluster.drawNode(random).process();
            if (process != null) {
                process.submitForClients(List.copyOf(forwardedCommands.subList(from, to)));
            }
        }
        if (connection != null && random.nextInt(DISCONNECTS_ONE_IN) == 0) {
            disconnect();
        }
    }

    private void maintainConnection() {
        if (connection != null && (connection.isBroken() || mustAvoid(connection.node))) {
            disconnect();
        }
        if (connection != null) {
            connection.reportLeaderChange();
        } else if (nowMillis() >= offlineUntilMillis) {
            SimulatedNode node = cluster.drawNode(random);
            SimulatedProcess process = node.process();
            if (process != null && !mustAvoid(node)) {
                connection = new SimulatedConnection(this, node, process);
                session.onHomeConnected(NODE_LIMITS, nowMillis());
            }
        }
    }

    /**
     * Returns whether the client must avoid the node. After the faults, waiting at a lost or removed node would be
     * mistaken for a cluster that makes no progress.
     */
    private boolean mustAvoid(SimulatedNode node) {
        return faultsEnded && !node.mustServeClients();
    }

    private void disconnect() {
        if (connection != null) {
            connection.close();
            connection = null;
        }
        session.onHomeLost();
    }

    // ---- called by the node's end of the connection ----------------------------------------------------------

    /** Returns whether the node rejects the command as invalid. */
    boolean isRejectedBy(SimulatedNode node, Command command) {
        return hasRejections
                && !faultsEnded
                && command.kind() == Command.Kind.COMMAND
                && (OperationPayload.operationOf(command.payload()) + node.id().number()) % REJECTIONS_ONE_IN == 0;
    }

    /**
     * Records that a node forwarded the command, which may therefore reach the log. The client may begin its planned
     * outage here, while the command is in flight.
     */
    void onForwarded(Command command) {
        if (forwardedCommands.size() < FORWARDED_MAX) {
            forwardedCommands.add(command);
        }
        if (command.kind() == Command.Kind.COMMAND
                && command.sequence() > lastTracedSequences.getOrDefault(command.session(), 0L)) {
            lastTracedSequences.put(command.session(), command.sequence());
            cluster.record(new TraceEvent.SessionCommanded(
                    scheduler.nowMicros(),
                    command.session(),
                    command.sequence(),
                    OperationPayload.operationOf(command.payload())));
            if (outagePlanned && random.nextInt(OUTAGES_ONE_IN) == 0) {
                outagePlanned = false;
                offlineUntilMillis = nowMillis() + random.nextLong(sessionTimeoutMillis, sessionTimeoutMillis * 3 / 2);
                disconnect();
            }
        }
    }

    // ---- called by the session -------------------------------------------------------------------------------

    @Override
    public void attach(SessionId id, long boot) {
        Objects.requireNonNull(connection).attach(id);
    }

    @Override
    public void detach(SessionId id) {
        Objects.requireNonNull(connection).detach();
    }

    @Override
    public void send(Command command) {
        Objects.requireNonNull(connection).send(command);
    }

    @Override
    public void leaveHome(String reason) {
        disconnect();
    }

    @Override
    public String describeMissingHome() {
        return "the client is not connected to any node";
    }
}
