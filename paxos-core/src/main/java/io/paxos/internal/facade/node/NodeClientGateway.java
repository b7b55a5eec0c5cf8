// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.node;

import io.paxos.InvalidCommandException;
import io.paxos.LogReader;
import io.paxos.ReadLevel;
import io.paxos.internal.base.AllowedRange;
import io.paxos.internal.base.admission.CommandRules;
import io.paxos.internal.base.admission.Objection;
import io.paxos.internal.facade.EndpointStatus;
import io.paxos.internal.facade.ReadReceiver;
import io.paxos.internal.facade.SessionGateway;
import io.paxos.internal.group.exchange.Exchange;
import io.paxos.internal.group.exchange.ExchangeCommand.Submission;
import io.paxos.internal.group.exchange.ExchangeTables;
import io.paxos.internal.group.exchange.ExchangeValidator;
import io.paxos.internal.host.relay.RelayedExchange;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.EpochList;
import io.paxos.internal.node.apply.NodeAddress;
import io.paxos.internal.node.runtime.request.ClientSessions;
import io.paxos.internal.session.SessionCensus;
import io.paxos.internal.session.SessionReceiver;
import io.paxos.internal.transport.RestartHazard;
import io.paxos.internal.transport.TransportExtensions;
import io.paxos.model.ClusterId;
import io.paxos.model.FoundingId;
import io.paxos.model.NodeId;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Implements {@code PaxosNode.clients}. Checks the requests of remote clients and passes them to the runtime. */
public final class NodeClientGateway implements SessionGateway {

    /**
     * The boot number (count of starts) of every client. A client that restarts uses a new session instead of a higher
     * number.
     */
    private static final long CLIENT_BOOT = 1;

    private final RunningNode node;
    private final CheckedConfiguration configuration;
    private final ClientSessions sessions;
    private final Set<Runnable> watchers = ConcurrentHashMap.newKeySet();
    private final Exchange exchange;
    private final List<EndpointStatus> endpoints = new CopyOnWriteArrayList<>();

    /** Null unless a host runs this node. */
    private volatile @Nullable HostTransactions hostTransactions;

    /** @param areEnabled reads {@code GroupGateways.hasTransactions} */
    private record HostTransactions(BooleanSupplier areEnabled, RelayedExchange exchange) {}

    NodeClientGateway(RunningNode node) {
        this.node = node;
        this.configuration = node.configuration();
        this.sessions = node.runtime().clients();
        this.exchange = node.rules().exchange();
    }

    public RunningNode owner() {
        return node;
    }

    public void admitTransactionsIf(BooleanSupplier condition, RelayedExchange ofHost) {
        hostTransactions = new HostTransactions(condition, ofHost);
    }

    @Override
    public long presentMicros() {
        return node.runtime().commitClock().presentMicros();
    }

    @Override
    public void observeTime(long micros) {
        node.runtime().commitClock().observeFromClient(micros);
    }

    @Override
    public ClusterId cluster() {
        return configuration.cluster();
    }

    @Override
    public FoundingId founding() {
        return node.runtime().status().replica().founding();
    }

    @Override
    public EpochList epochs() {
        return node.runtime().epochs();
    }

    @Override
    public NodeId node() {
        return configuration.node();
    }

    @Override
    public int commandBytesMax() {
        return configuration.commandBytesMax();
    }

    @Override
    public void attach(SessionId session, long boot, SessionReceiver receiver) {
        configuration.requireState();
        requireClient(session, boot);
        sessions.attach(session, boot, receiver);
    }

    @Override
    public void detach(SessionId session, SessionReceiver receiver) {
        sessions.detach(session, receiver);
    }

    @Override
    public boolean submit(List<Command> commands) {
        List<Command> accepted = new ArrayList<>(commands.size());
        for (Command command : commands) {
            requireClient(command.session(), command.boot());
            if (!CommandRules.of(command.kind()).mayComeFrom(CommandRules.Sender.CLIENT)) {
                throw new IllegalArgumentException("kind: a client cannot send " + command);
            }
            AllowedRange.require("command", command.payload().length, "bytes", 0, commandBytesMax());
            Command checked =
                    command.predecessor() != 0 && !allReplicasKnowPredecessors() ? null : checkAndMark(command);
            if (checked == null) {
                return false;
            }
            accepted.add(checked);
        }
        return accepted.isEmpty() || sessions.submit(accepted);
    }

    /** Returns the command for the log, or null if the client must send it again. Throws if it is refused. */
    private @Nullable Command checkAndMark(Command command) {
        return switch (CommandRules.of(command.kind()).content()) {
            case NOTHING -> command;
            case ONE_COMMAND -> {
                String refusal = node.machineServices().refusalOfClient(command.payload());
                // A node that catches up may not have applied the switch of formats yet.
                if (refusal != null && node.status().isReady()) {
                    throw new IllegalArgumentException(refusal);
                }
                yield refusal == null && passes(node.validator.admit(command.payload())) ? command : null;
            }
            case CARRIED_COMMANDS -> {
                List<Submission> decoded = new ArrayList<>(1);
                Objection objection = objectionToTransaction(command, true, decoded::add);
                yield passes(new CommandValidator.Verdict(objection, 0, null)) ? mark(command, decoded.get(0)) : null;
            }
        };
    }

    /** Only version 2 of the exchange has commands with a predecessor. */
    private boolean allReplicasKnowPredecessors() {
        ExchangeTables tables = exchange.tables();
        return tables != null && tables.isUpgraded();
    }

    private Command mark(Command command, Submission decoded) {
        HostTransactions host = Objects.requireNonNull(hostTransactions);
        return command.with(command.session(), host.exchange.marks().encode(decoded));
    }

    private static boolean passes(CommandValidator.Verdict verdict) {
        InvalidCommandException refusal = verdict.refusal();
        if (refusal != null) {
            throw new IllegalArgumentException(refusal.getMessage(), refusal);
        }
        return verdict.objection() == null;
    }

    @Override
    public Optional<String> validate(byte[] command) {
        return Optional.ofNullable(node.machineServices().refusalOfClient(command))
                .filter(_ -> node.status().isReady()) // Otherwise, submit makes the client repeat the command.
                .or(() -> reasonOf(node.validator.check(command).objection()));
    }

    @Override
    public Optional<String> validateTransaction(Command transaction) {
        return reasonOf(objectionToTransaction(transaction, false, decoded -> {}));
    }

    /** {@link #submit} makes the client repeat an undecided command. */
    private static Optional<String> reasonOf(@Nullable Objection objection) {
        return Optional.ofNullable(objection)
                .filter(each -> !each.isUndecided())
                .map(Objection::reason);
    }

    /** @param demands whether the parts may raise the agreed release of their groups */
    private @Nullable Objection objectionToTransaction(
            Command transaction, boolean demands, Consumer<Submission> onDecoded) {
        HostTransactions host = hostTransactions;
        if (host == null) {
            return Objection.invalid("a transaction needs groups, but this cluster has one log");
        }
        if (!host.areEnabled.getAsBoolean()) {
            return Objection.invalid("the cluster has not enabled transactions yet");
        }
        var rules = new ExchangeValidator(
                command -> (demands ? node.validator.admit(command) : node.validator.check(command)).objection(),
                exchange.isTransactional(),
                commandBytesMax());
        return rules.objectionTo(transaction, decoded -> {
            if (!(decoded instanceof Submission submission)) {
                return null;
            }
            onDecoded.accept(submission);
            host.exchange.wakeGroupsOf(submission.parts());
            return host.exchange.releases().objectionTo(submission.parts(), demands);
        });
    }

    @Override
    public Runnable awaitTransaction(Position id, BiConsumer<List<Integer>, byte[]> receiver) {
        return exchange.await(id, outcome -> receiver.accept(outcome.participants(), outcome.encode()));
    }

    @Override
    public List<byte[]> keys(byte[] command) {
        return node.validator.keysOf(command);
    }

    private static void requireClient(SessionId session, long boot) {
        if (session.owner() != 0 || session.isNone() || boot != CLIENT_BOOT) {
            throw new IllegalArgumentException(
                    "session: " + session + " at boot " + boot + " is invalid; a client needs owner 0 and boot 1");
        }
    }

    @Override
    public int readsMax() {
        return configuration.settings().readsMax();
    }

    @Override
    public void read(ReadLevel level, List<byte[]> queries, long timeoutMillis, ReadReceiver receiver) {
        AllowedRange.require("queries", queries.size(), 1, readsMax());
        var batch = new QueryBatch(node.keys, List.copyOf(queries), receiver, node.outcomeMapper);
        List<Integer> pausedHashSlots = node.keys.hashSlotsToPause(level, queries);
        node.runtime().read(LocalRead.taskOf(level, pausedHashSlots, timeoutMillis, batch), false);
    }

    @Override
    public Optional<NodeId> leader() {
        return optional(sessions.leader());
    }

    @Override
    public Runnable watchLeader(Consumer<Optional<NodeId>> watcher) {
        Runnable stop = sessions.watchLeader(leader -> watcher.accept(optional(leader)));
        watchers.add(stop);
        return () -> {
            watchers.remove(stop);
            stop.run();
        };
    }

    /** Returns whether a remote client uses this node. After the node's end, that client would ask for it again. */
    public boolean hasRemoteClients() {
        return !watchers.isEmpty();
    }

    private static Optional<NodeId> optional(NodeId leader) {
        return leader.isNone() ? Optional.empty() : Optional.of(leader);
    }

    @Override
    public int sessionCount() {
        return node.runtime().applyWorker().sessionCount();
    }

    @Override
    public SessionCensus sessionCensus() {
        return node.runtime().applyWorker().sessionCensus();
    }

    @Override
    public long agreedTimeMillis() {
        return sessions.agreedTimeMillis();
    }

    @Override
    public Optional<Runnable> watchApplied(LongConsumer watcher) {
        return Optional.of(node.runtime().applyWorker().watchApplied(watcher));
    }

    @Override
    public Optional<LogReader> logReader() {
        // A witness has no sessions, so it would deliver repeated commands twice.
        return configuration.isWitness() ? Optional.empty() : Optional.of(node.logReader);
    }

    @Override
    public Optional<String> clientAddress(NodeId node) {
        return MembershipViews.ifKnown(sessions.addressOf(node).client());
    }

    @Override
    public void advertiseClientAddress(String address) {
        NodeAddress update = new NodeAddress("", address);
        if (configuration.clientAddress().isEmpty()) {
            sessions.advertise(update);
        }
    }

    @Override
    public Runnable register(EndpointStatus endpoint) {
        endpoints.add(endpoint);
        return () -> endpoints.remove(endpoint);
    }

    /** Returns the problems of all registered endpoints. */
    List<String> endpointProblems() {
        return endpoints.stream()
                .flatMap(endpoint -> endpoint.problems().stream())
                .toList();
    }

    List<String> openEndpoints() {
        return endpoints.stream()
                .flatMap(endpoint -> endpoint.openPorts().stream())
                .toList();
    }

    Stream<RestartHazard> endpointHazards() {
        return endpoints.stream().flatMap(endpoint -> endpoint.restartHazards().stream());
    }

    /** Returns the first expiry among the certificates of the transport and of all registered endpoints. */
    Optional<Instant> firstCertificateExpiry() {
        return Stream.concat(
                        Stream.of(TransportExtensions.of(configuration.transport())
                                .certificateExpiry()),
                        endpoints.stream().map(EndpointStatus::certificateExpiry))
                .flatMap(Optional::stream)
                .min(Instant::compareTo);
    }

    @Override
    public TransportExtensions transportExtensions() {
        return TransportExtensions.of(configuration.transport());
    }

    @Override
    public boolean isRemoved() {
        return sessions.isRemoved();
    }
}
