// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.epaxos;

import io.paxos.internal.simulation.epaxos.EPaxosMessage.Accept;
import io.paxos.internal.simulation.epaxos.EPaxosMessage.Answer;
import io.paxos.internal.simulation.epaxos.EPaxosMessage.Commit;
import io.paxos.internal.simulation.epaxos.EPaxosMessage.FetchCommits;
import io.paxos.internal.simulation.epaxos.EPaxosMessage.PreAccept;
import io.paxos.internal.simulation.epaxos.EPaxosMessage.PreAccepted;
import io.paxos.internal.simulation.epaxos.EPaxosMessage.Recover;
import io.paxos.internal.simulation.epaxos.EPaxosMessage.Refused;
import io.paxos.internal.simulation.epaxos.EPaxosMessage.Request;
import io.paxos.internal.simulation.epaxos.EPaxosMessage.Validate;
import io.paxos.internal.simulation.epaxos.EPaxosMessage.WidelySupported;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** An EPaxos replica, from its start to its crash. It routes messages, and times the rounds of open instances. */
public final class EPaxosReplica {

    /** A round ends after this many timeouts. The other replicas wait longer before they recover its instance. */
    private static final int ROUND_TIMEOUTS = 3;

    private static final int BACKOFF_DOUBLINGS_MAX = 3;
    private static final int FETCHED_COMMITS_MAX = 1_024;

    private static final class OpenInstance {
        @Nullable
        Round round;

        long deadlineMicros;
        int timeouts;
        int recoveries;

        /** The command that this replica has submitted in the instance since its start, or 0. */
        long ownOperation;
    }

    private final int self;
    private final Quorums quorums;
    private final long timeoutMicros;
    private final EPaxosPorts ports;
    private final SplittableRandom random;
    private final InstanceTable table;
    private final InstanceAcceptor acceptor;
    private final ExecutionOrder order;
    private final Map<InstanceId, OpenInstance> open = new TreeMap<>();
    private final Set<InstanceId> widelySupported = new TreeSet<>();

    /** The dependencies of all commits. Each of them is open or committed. */
    private InstanceSet needed;

    private InstanceSet committedShared;
    private InstanceSet committedUnshared;
    private long nextFetchMicros;

    /**
     * Starts a replica, and executes the commands that its disk has as committed.
     *
     * @param self the replica's index, from 0
     * @param timeoutMicros how long a request waits for its answers
     */
    public EPaxosReplica(
            int self,
            Quorums quorums,
            long timeoutMicros,
            EPaxosPorts ports,
            SplittableRandom random,
            SortedMap<InstanceId, Instance> durable) {
        this.self = self;
        this.quorums = quorums;
        this.timeoutMicros = timeoutMicros;
        this.ports = ports;
        this.random = random;
        this.table = new InstanceTable(quorums.replicas(), ports, durable);
        this.acceptor = new InstanceAcceptor(table);
        this.order = new ExecutionOrder(table, quorums.replicas(), operation -> ports.execute(operation, true));
        this.needed = InstanceSet.empty(quorums.replicas());
        this.committedShared = needed;
        this.committedUnshared = needed;
        durable.forEach((id, instance) -> {
            if (instance.isCommitted()) {
                onCommitted(id, instance.proposal());
            } else {
                watch(id);
            }
        });
    }

    /** Begins an instance for a command. If a recovery drops the command, the replica submits it again. */
    public void submit(long operation, boolean isShared) {
        InstanceId id = table.known(isShared).next(isShared, self);
        Proposal proposal = new Proposal(operation, table.conflictsOf(id));
        table.put(id, Instance.preAccepted(proposal, proposal.dependencies()));
        OpenInstance instance = watch(id);
        instance.ownOperation = operation;
        begin(instance, new FirstRound(quorums, new PreAccept(id, 0, proposal)));
    }

    public void receive(int from, EPaxosMessage message) {
        switch (message) {
            case Request request -> onRequest(from, request);
            case Answer answer -> {
                Round round = roundOf(answer.id());
                if (round != null && round.request().ballot() == answer.ballot()) {
                    proceed(answer.id(), round.onAnswer(from, answer));
                }
            }
            case Refused refused -> {
                Instance instance = table.get(refused.id());
                table.put(refused.id(), instance.withPromise(Math.max(instance.promised(), refused.promised())));
            }
            case WidelySupported supported -> widelySupported.add(supported.id());
            case Commit commit -> commit(commit.id(), commit.proposal());
            default -> sendCommits(from, (FetchCommits) message);
        }
    }

    private void onRequest(int from, Request request) {
        EPaxosMessage answer = acceptor.answer(request);
        if (answer == null) {
            return;
        }
        ports.send(from, answer);
        if (answer instanceof Answer && roundOf(request.id()) == null) {
            postponeRecovery(watch(request.id()));
        }
        if (from != self && !(request instanceof Validate)) {
            boolean hasGrown = request instanceof PreAccept first
                    && answer instanceof PreAccepted reply
                    && !reply.proposal().equals(first.proposal());
            ports.countProposal(from, hasGrown || answer instanceof Refused);
        }
    }

    // ---- rounds ----

    /** Returns null after a higher promise. The coordinator must then stay off the fast path, as recoveries assume. */
    private @Nullable Round roundOf(InstanceId id) {
        OpenInstance instance = open.get(id);
        Round round = instance == null ? null : instance.round;
        return round != null && round.request().ballot() == table.get(id).promised() ? round : null;
    }

    private void begin(OpenInstance instance, Round round) {
        instance.round = round;
        instance.timeouts = 0;
        instance.deadlineMicros = ports.nowMicros() + timeoutMicros;
        broadcast(round.request());
    }

    private void proceed(InstanceId id, @Nullable EPaxosMessage next) {
        if (next instanceof Accept accept && !(roundOf(id) instanceof AcceptRound)) {
            begin(watch(id), new AcceptRound(quorums, accept));
        } else if (next != null) {
            if (next instanceof Commit commit) {
                commit(id, commit.proposal());
            }
            broadcast(next);
        }
    }

    private void broadcast(EPaxosMessage message) {
        for (int to = 0; to < quorums.replicas(); to++) {
            ports.send(to, message);
        }
    }

    // ---- timeouts ----

    private OpenInstance watch(InstanceId id) {
        return open.computeIfAbsent(id, _ -> {
            OpenInstance instance = new OpenInstance();
            postponeRecovery(instance);
            return instance;
        });
    }

    private void postponeRecovery(OpenInstance instance) {
        long spreadMicros = (ROUND_TIMEOUTS * timeoutMicros) << Math.min(instance.recoveries, BACKOFF_DOUBLINGS_MAX);
        instance.round = null;
        instance.deadlineMicros = ports.nowMicros() + ROUND_TIMEOUTS * timeoutMicros + random.nextLong(spreadMicros);
    }

    /** Repeats requests, begins recoveries, and fetches missed commits. Call it several times per timeout. */
    public void tick() {
        for (InstanceId id : List.copyOf(open.keySet())) {
            OpenInstance instance = watch(id);
            Round round = roundOf(id);
            if (ports.nowMicros() < instance.deadlineMicros) {
                proceed(id, round == null ? null : round.poll());
            } else if (round != null && ++instance.timeouts < ROUND_TIMEOUTS) {
                instance.deadlineMicros = ports.nowMicros() + timeoutMicros;
                proceed(id, round.onTimeout());
            } else if (instance.round != null) {
                postponeRecovery(instance);
            } else {
                recover(id, instance);
            }
        }
        if (ports.nowMicros() >= nextFetchMicros) {
            nextFetchMicros = ports.nowMicros() + timeoutMicros;
            committedShared = table.extendCommitted(committedShared, true);
            committedUnshared = table.extendCommitted(committedUnshared, false);
            int peer = random.nextInt(quorums.replicas());
            ports.send(peer, new FetchCommits(true, committedShared));
            ports.send(peer, new FetchCommits(false, committedUnshared));
        }
    }

    private void recover(InstanceId id, OpenInstance instance) {
        int ballot = (table.get(id).promised() / quorums.replicas() + 1) * quorums.replicas() + self;
        table.put(id, table.get(id).withPromise(ballot)); // A restart must not use the ballot again.
        instance.recoveries++;
        begin(instance, new RecoveryRound(quorums, table, widelySupported, new Recover(id, ballot)));
    }

    // ---- commits ----

    private void commit(InstanceId id, Proposal proposal) {
        if (!table.get(id).isCommitted()) {
            table.put(id, table.get(id).committed(proposal));
            onCommitted(id, proposal);
        }
    }

    private void onCommitted(InstanceId id, Proposal proposal) {
        OpenInstance instance = open.remove(id);
        // Only a failed coordinator may know a dependency, so this replica must be ready to recover it.
        proposal.dependencies().without(needed, true).stream()
                .filter(dependency -> !table.get(dependency).isCommitted())
                .forEach(this::watch);
        needed = needed.union(proposal.dependencies());
        if (id.isShared()) {
            order.advance();
        } else if (!proposal.isNoOp()) {
            ports.execute(proposal.operation(), false);
        }
        if (proposal.isNoOp() && instance != null && instance.ownOperation != 0) {
            submit(instance.ownOperation, id.isShared());
        }
    }

    private void sendCommits(int to, FetchCommits request) {
        table.known(request.isShared()).without(request.committed(), request.isShared()).stream()
                .filter(id -> to != self && table.get(id).isCommitted())
                .limit(FETCHED_COMMITS_MAX)
                .forEach(id -> ports.send(to, new Commit(id, table.get(id).proposal())));
    }
}
