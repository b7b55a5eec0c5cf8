// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.host;

import io.paxos.internal.host.placement.GroupRecord;
import io.paxos.internal.host.placement.Placement;
import io.paxos.internal.host.relay.CallLevel;
import io.paxos.internal.host.relay.QueryRun;
import io.paxos.internal.host.relay.RelayCall;
import io.paxos.internal.host.relay.RelayedExchange;
import io.paxos.internal.host.relay.ReplicaCall;
import io.paxos.internal.host.relay.ReplicaCall.QueryAnswer;
import io.paxos.internal.model.Command;
import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.internal.simulation.bank.KeyedCommand;
import io.paxos.internal.simulation.client.OperationPayload;
import io.paxos.internal.simulation.client.SimulatedReads;
import io.paxos.internal.simulation.node.SimulatedProcess;
import io.paxos.internal.simulation.trace.TraceEvent;
import io.paxos.internal.simulation.world.SimulatedCluster;
import io.paxos.message.MalformedFrameException;
import io.paxos.model.FoundingId;
import io.paxos.model.NodeId;
import io.paxos.model.SessionId;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Submits some operations of one group through the relay of any host, as {@code PaxosHost.forKey} does. The properties
 * of all clients check these operations too. It also relays the calls of queries and readers, and checks
 * {@code CallsAreAnswered}.
 */
public final class RelayedClients {

    private static final String CALLS = "CallsAreAnswered";
    private static final int QUERIES_ONE_IN = 4;
    private static final int REJECTIONS_ONE_IN = 8;
    private static final int OVERLOADS_ONE_IN = 50;
    private static final int LATE_COURIERS_ONE_IN = 6;

    private final HostCluster hosts;
    private final SimulatedCluster cluster;
    private final int group;
    private final FoundingId founding;
    private final boolean isRestored;
    private final SplittableRandom random;
    private final boolean hasRejections;

    /** For each session, the commands in the trace. After a refusal, one can be forwarded later than its successor. */
    private final Map<SessionId, Set<Long>> tracedSequences = new TreeMap<>();

    /** The highest slot of a result that each process of a host has relayed. */
    private final IdentityHashMap<SimulatedHostProcess, Long> returnedSlots = new IdentityHashMap<>();

    RelayedClients(HostCluster hosts, SimulatedCluster cluster, int group, FoundingId founding) {
        this.founding = founding;
        this.hosts = hosts;
        this.cluster = cluster;
        this.group = group;
        this.isRestored = hosts.checks().groups().stream().anyMatch(earlier -> earlier.group() == group);
        this.random = hosts.scheduler().independentRandom("relay of group " + group);
        this.hasRejections = random.nextInt(3) == 0;
    }

    /** Returns false, and submits nothing, if the operation should go to a replica directly. */
    public boolean trySubmit(byte[] payload, long timeoutMillis, Consumer<CommandOutcome> completion) {
        if (!hosts.usesRelays || isRestored || random.nextBoolean()) {
            return false;
        }
        SimulatedHostProcess process = drawHost(random);
        if (process == null) {
            return false;
        }
        process.relayThread().submit(group, payload, timeoutMillis, outcome -> {
            if (outcome instanceof CommandOutcome.Applied applied) {
                returnedSlots.merge(process, applied.position().slot(), Math::max);
            }
            completion.accept(outcome);
        });
        return true;
    }

    /** Returns any host, or null if that one is not {@linkplain #isUsable usable}. */
    public @Nullable SimulatedHostProcess drawHost(SplittableRandom draws) {
        SimulatedHostProcess process = hosts.drawHost(draws).process();
        return process != null && isUsable(process) ? process : null;
    }

    public boolean isUsable(SimulatedHostProcess process) {
        return !process.hasEnded() && (hosts.hasFaults() || knowsVoters(process));
    }

    public boolean hasUsableHost() {
        return hosts.processes().stream().anyMatch(this::isUsable);
    }

    public boolean hasFaults() {
        return hosts.hasFaults();
    }

    public @Nullable GroupRecord recordIn(Placement placement) {
        return placement.groups().get(group);
    }

    public boolean isOtherLog(GroupRecord.@Nullable Log log) {
        return log != null && !log.founding().id().equals(founding);
    }

    /** After the faults, a timeout on a host with an old placement would prove nothing about the group. */
    private boolean knowsVoters(SimulatedHostProcess process) {
        GroupRecord known = recordIn(process.appliedPlacement());
        return known != null && known.voters().equals(cluster.history().voterNodes());
    }

    /** Returns the host that relays the next query, or null if the query should go to a replica directly. */
    public @Nullable SimulatedHostProcess drawHostForQuery() {
        return hosts.usesRelays && random.nextInt(QUERIES_ONE_IN) == 0 ? drawHost(random) : null;
    }

    public long returnedSlotOf(SimulatedHostProcess process) {
        return returnedSlots.getOrDefault(process, 0L);
    }

    public void query(
            SimulatedHostProcess process,
            CallLevel level,
            byte[] query,
            long timeoutMillis,
            SimulatedReads.Caller.ReadCallback callback) {
        var port = new QueryRun.Port() {
            @Override
            public long nowMillis() {
                return process.relayThread().nowMillis();
            }

            @Override
            public void call(ReplicaCall<QueryAnswer> call, long leftMillis, Consumer<QueryAnswer> onAnswer) {
                RelayedClients.this.call(
                        process, NodeId.NONE, call, leftMillis, onAnswer, thrown -> callback.onCompleted(null, 0));
            }

            @Override
            public void complete(QueryAnswer answer) {
                returnedSlots.merge(process, answer.slot(), Math::max);
                callback.onCompleted(answer.value(), answer.slot());
            }
        };
        QueryRun.start(port, level, query, returnedSlotOf(process), false, timeoutMillis);
    }

    /** Calls a replica of this log, and returns the action that cancels the call. */
    public <T> Runnable call(
            SimulatedHostProcess process,
            NodeId replica,
            ReplicaCall<T> call,
            long timeoutMillis,
            Consumer<T> onAnswer,
            Consumer<Throwable> onFailure) {
        SimulatedRelayThread thread = process.relayThread();
        long id = hosts.nextCallId();
        int[] results = {0};
        long deadlineMillis = thread.nowMillis() + call.waitMillis() + timeoutMillis;
        var relayed = new RelayCall(
                id, group, founding, replica, call.request(), call.waitMillis(), deadlineMillis, result -> {
                    thread.endCall(id);
                    if (++results[0] == 1) {
                        hosts.scheduler().after(1, () -> complete(call, result, onAnswer, onFailure));
                    } else {
                        reportCall("a second result");
                    }
                });
        thread.call(relayed);
        return () -> thread.cancel(relayed);
    }

    /** The simulated callers make only valid calls, so no replica may refuse one. */
    private <T> void complete(
            ReplicaCall<T> call, RelayCall.Result result, Consumer<T> onAnswer, Consumer<Throwable> onFailure) {
        if (!(result instanceof RelayCall.Answered answered)) {
            onFailure.accept(new SimulatedCallException("no answer", result instanceof RelayCall.Unanswered));
            return;
        }
        T value;
        try {
            value = call.decode(answered, (status, reason, text) -> new IllegalArgumentException(status + ": " + text));
        } catch (ReplicaCall.TrimmedException trimmed) {
            onFailure.accept(trimmed);
            return;
        } catch (IllegalArgumentException | MalformedFrameException wrong) {
            reportCall("a wrong result from " + answered.host() + ": " + wrong.getMessage());
            return;
        }
        onAnswer.accept(value);
    }

    private void reportCall(String result) {
        cluster.reportViolation(CALLS, "a call to group " + group + " gets " + result);
    }

    /**
     * Replicas disagree about some commands, like different releases. A restored group rejects all, because commands
     * that were queued for its earlier log belong to no operation of its own history.
     */
    boolean rejects(NodeId replica, byte[] command) {
        return (isRestored && KeyedCommand.in(command) == null)
                || (hasRejections
                        && hosts.hasFaults()
                        && (OperationPayload.operationOf(command) + replica.number()) % REJECTIONS_ONE_IN == 0);
    }

    boolean drawsOverload() {
        return hosts.hasFaults() && random.nextInt(OVERLOADS_ONE_IN) == 0;
    }

    /** Lets copies of commands arrive after their split has ended, as a delayed message to the leader can. */
    void maybeCopyLate(SimulatedProcess replica, List<Command> commands) {
        GroupRecord known = hosts.checks().latest().groups().get(group);
        if (hosts.hasFaults() && known != null && known.lineage().isSplitting()) {
            long delayMicros = random.nextLong(1, 4_000 * hosts.config().electionTimeoutMaxMillis());
            hosts.scheduler().after(delayMicros, () -> replica.submitForClients(commands));
        }
    }

    /** Lets the courier of any host repeat an {@code EXCHANGE} command later, as that of a deposed leader can. */
    void maybeRepeatLate(Command command) {
        if (command.kind() == Command.Kind.EXCHANGE && hosts.hasFaults() && random.nextInt(LATE_COURIERS_ONE_IN) == 0) {
            long timeoutMillis = hosts.config().electionTimeoutMaxMillis();
            SimulatedHost host = hosts.drawHost(random);
            hosts.scheduler().after(random.nextLong(1, (1_000 * timeoutMillis) << random.nextInt(5)), () -> {
                SimulatedHostProcess process = host.process();
                if (process != null && process.appliedPlacement().groups().containsKey(group)) {
                    RelayedExchange exchange = process.core().relay().exchange();
                    process.relayThread()
                            .executeInExchange(
                                    () -> exchange.submit(group, command.payload(), timeoutMillis, outcome -> {}));
                }
            });
        }
    }

    /** Records that the command may reach the log. */
    void onForwarded(Command command) {
        if (command.kind() == Command.Kind.COMMAND
                && tracedSequences
                        .computeIfAbsent(command.session(), session -> new TreeSet<>())
                        .add(command.sequence())) {
            cluster.record(new TraceEvent.SessionCommanded(
                    cluster.nowMicros(),
                    command.session(),
                    command.sequence(),
                    OperationPayload.operationOf(command.payload())));
        }
    }
}
