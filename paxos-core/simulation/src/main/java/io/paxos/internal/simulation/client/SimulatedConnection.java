// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.client;

import io.paxos.internal.base.admission.Objection;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Command;
import io.paxos.internal.node.client.ClientSession;
import io.paxos.internal.node.client.SessionAdmission;
import io.paxos.internal.session.SessionReceiver;
import io.paxos.internal.session.SessionResult;
import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.internal.simulation.node.SimulatedProcess;
import io.paxos.internal.simulation.trace.TraceEvent;
import io.paxos.internal.simulation.world.SimulatedCluster;
import io.paxos.internal.simulation.world.VirtualTimeScheduler;
import io.paxos.model.SessionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The connection between a {@link SimulatedSession} and one process, including the node's endpoint. Messages arrive in
 * order, after a random delay. After the client has closed the connection, its requests still arrive, but the answers
 * are lost.
 */
final class SimulatedConnection {

    private static final long DELAY_MICROS_MAX = 3_000;

    private final SimulatedSession client;
    private final ClientSession session;
    private final SimulatedCluster cluster;
    private final VirtualTimeScheduler scheduler;
    final SimulatedNode node;
    private final SimulatedProcess process;
    private final SplittableRandom random;

    /** The commands that the client is sending at this moment. They travel as one frame. */
    private @Nullable List<Command> frame;

    private long frameMicros;
    private long lastRequestArrivalMicros;
    private long lastAnswerArrivalMicros;
    private @Nullable Attachment attachment;
    private Ballot reportedLeader;
    private boolean closed;

    SimulatedConnection(SimulatedSession client, SimulatedNode node, SimulatedProcess process) {
        this.client = client;
        this.session = client.session;
        this.cluster = client.cluster;
        this.scheduler = cluster.scheduler();
        this.node = node;
        this.process = process;
        this.random = client.random;
        this.reportedLeader = process.leader();
    }

    boolean isBroken() {
        return process.isDead();
    }

    void attach(SessionId id) {
        sendToNode(() -> {
            attachment = new Attachment(id);
            process.attach(id, attachment);
        });
    }

    void detach() {
        sendToNode(() -> {
            if (attachment != null) {
                process.detach(attachment.id, attachment);
                attachment = null;
            }
        });
    }

    void send(Command command) {
        if (frame == null || frameMicros != scheduler.nowMicros()) {
            List<Command> commands = new ArrayList<>();
            sendToNode(() -> Objects.requireNonNull(attachment).submit(commands));
            frame = commands;
            frameMicros = scheduler.nowMicros();
        }
        frame.add(command);
    }

    /** Closes the client's end. In half of the cases, the node never notices. */
    void close() {
        closed = true;
        if (random.nextBoolean()) {
            detach();
        }
    }

    /** Notifies the client if the node follows another leader than at the previous call. */
    void reportLeaderChange() {
        Ballot leader = process.leader();
        if (!leader.isNone() && !leader.equals(reportedLeader)) {
            sendToClient(session::onLeaderChanged);
        }
        reportedLeader = leader;
    }

    private void sendToNode(Runnable request) {
        frame = null;
        lastRequestArrivalMicros =
                Math.max(lastRequestArrivalMicros, scheduler.nowMicros() + random.nextLong(1, DELAY_MICROS_MAX));
        scheduler.at(lastRequestArrivalMicros, request);
    }

    /** Runs the callback at the client after a network delay, and passes it the time of arrival in milliseconds. */
    private void sendToClient(LongConsumer answer) {
        lastAnswerArrivalMicros =
                Math.max(lastAnswerArrivalMicros, scheduler.nowMicros() + random.nextLong(1, DELAY_MICROS_MAX));
        scheduler.at(lastAnswerArrivalMicros, () -> {
            if (!closed && !process.isDead()) {
                long nowMillis = scheduler.nowMicros() / 1_000;
                answer.accept(nowMillis);
                session.flush(nowMillis);
            }
        });
    }

    /** Represents the client's session at the node. It submits the session's commands and sends their results back. */
    private final class Attachment implements SessionReceiver {
        private final SessionId id;
        private final SessionAdmission admission = new SessionAdmission(this::sendRejection);

        /** Later commands wait until the client has repeated this one, because the trace needs them in order. */
        private long deferred = Long.MAX_VALUE;

        Attachment(SessionId id) {
            this.id = id;
        }

        void submit(List<Command> commands) {
            List<Command> accepted = new ArrayList<>();
            for (Command command : commands) {
                if (command.sequence() > deferred) {
                    break;
                }
                SessionAdmission.Decision decision = admission.decide(command, this::objectionTo);
                deferred = decision == SessionAdmission.Decision.DEFER ? command.sequence() : Long.MAX_VALUE;
                if (decision == SessionAdmission.Decision.FORWARD) {
                    client.onForwarded(command);
                    accepted.add(command);
                }
            }
            if (!accepted.isEmpty()) {
                process.submitForClients(accepted);
            }
        }

        private @Nullable Objection objectionTo(Command command) {
            return client.isRejectedBy(node, command)
                    ? Objection.invalid("a simulated rejection")
                    : command.kind() == Command.Kind.COMMAND ? process.objectionToRelease(command.payload()) : null;
        }

        private void sendRejection(long sequence, boolean neverForwarded, String reason) {
            answer(now -> session.onRejected(id, sequence, neverForwarded, reason, now));
        }

        private void answer(LongConsumer answer) {
            if (attachment == this) {
                sendToClient(answer);
            }
        }

        @Override
        public void attached(long nextSequence, List<SessionResult> cached) {
            results(cached);
            long agreedTimeMillis = process.agreedTimeMillis();
            answer(now -> session.onAttached(id, nextSequence, agreedTimeMillis, now));
        }

        @Override
        public void results(List<SessionResult> results) {
            if (!results.isEmpty()) {
                results.forEach(this::trace);
                answer(now -> session.onResults(id, results, now));
            }
        }

        /**
         * Records a result in the trace. Skips command 1, which opens the session, because each retry of it is answered
         * with a different log position.
         */
        private void trace(SessionResult result) {
            boolean applied = result.status() == SessionResult.Status.APPLIED;
            if (result.sequence() > 1 && (applied || result.status() == SessionResult.Status.RESULT_GONE)) {
                Integer checksum = applied ? OperationPayload.checksumOf(result.result()) : null;
                cluster.record(new TraceEvent.SessionAnswered(
                        scheduler.nowMicros(), node.id(), id, result.sequence(), result.position(), checksum));
            }
        }

        @Override
        public void gap(long nextSequence) {
            answer(now -> session.onGap(id, nextSequence, now));
        }

        @Override
        public void refused(long firstSequence, Refusal reason) {
            Refusal reported = reportedLeader.isNone() ? Refusal.NO_LEADER : reason;
            answer(now -> session.onRefused(id, firstSequence, reported, now));
        }

        @Override
        public void ended(String reason) {
            answer(now -> session.onEnded(id, reason));
        }
    }
}
