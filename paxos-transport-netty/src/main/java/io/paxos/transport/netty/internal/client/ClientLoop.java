// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.client;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.paxos.LogOrigin;
import io.paxos.ReadRefusal;
import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.node.callback.CallbackDispatcher;
import io.paxos.internal.node.callback.HeapBudget;
import io.paxos.model.FoundingId;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.client.RemoteReadException;
import io.paxos.transport.netty.internal.client.route.CallRouter;
import io.paxos.transport.netty.internal.client.route.CallTarget;
import io.paxos.transport.netty.internal.client.route.ClientTransactions;
import io.paxos.transport.netty.internal.client.route.HostConnections;
import io.paxos.transport.netty.internal.connect.Address;
import io.paxos.transport.netty.internal.connect.EventLoops;
import io.paxos.transport.netty.internal.wire.ClientMessage;
import io.paxos.transport.netty.internal.wire.ClientMessage.LeaderHint;
import io.paxos.transport.netty.internal.wire.GroupRoute;
import io.paxos.transport.netty.internal.wire.HandshakeExecutor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The event loop of a client, which owns its connections and its {@link CallRouter}. Each iteration handles received
 * messages, new requests and timers. It then flushes each connection once, and dispatches all completed futures
 * together.
 */
public final class ClientLoop {
    private static final Logger LOG = Loggers.of(ClientLoop.class);

    private static final String SATURATED_MESSAGE =
            "too many callbacks of this client are blocked; do not wait in callbacks";

    private static final long CLOSE_SECONDS_MAX = 5;

    private static final int BUSY_TICK_MILLIS = 10;
    private static final int IDLE_TICK_MILLIS = 50;
    private static final int RESOLVERS_MAX = 4;

    final ClientSettings settings;
    private final EventLoopGroup group;
    final EventLoop loop;
    final ThreadPoolExecutor resolver;
    final HandshakeExecutor handshakes;
    private final FutureCompleter completer;
    private final OutcomeCounters outcomes = new OutcomeCounters();
    private final ClientTransactions transactions;

    // Shared with other threads.
    private final Queue<QueuedCall> submittedRequests = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean wakeUpPending = new AtomicBoolean();
    private final AtomicLong connectionCount = new AtomicLong();
    private volatile boolean ended;

    // Used only by the event loop.
    private final List<NodeConnection> links = new ArrayList<>();
    private final CallRouter calls;
    private final LogClient root;
    private final LeaderDiscovery discovery;
    private final ClusterChoice cluster;
    private final ClientAccess access;
    private long closeDeadlineMillis = Long.MAX_VALUE;
    private final CompletableFuture<Void> closed = new CompletableFuture<>();

    public ClientLoop(ClientSettings settings) {
        this(
                settings,
                EventLoops.newGroup(1, settings.name(), settings.sockets().ioHandlers()));
    }

    /** Runs on one loop of the group. {@link #shutDown} ends the group. */
    public ClientLoop(ClientSettings settings, EventLoopGroup group) {
        this.settings = settings;
        this.group = group;
        this.cluster = new ClusterChoice(settings.leaderlessMillisMin());
        this.loop = group.next();
        this.resolver = EventLoops.daemonPool(settings.name() + "-resolve", RESOLVERS_MAX, 2);
        this.completer = new FutureCompleter(settings.name(), settings.executor());
        this.handshakes = new HandshakeExecutor(settings.name());
        this.calls = new CallRouter(settings, links, new HostConnections(settings, links, this::putLink), completer);
        this.root = calls.root();
        this.transactions = new ClientTransactions(settings, calls, completer, loop, this::requestIteration);
        this.access = new ClientAccess(settings, links);
        this.discovery = new LeaderDiscovery(settings, links, this::putLink);
    }

    public void start() {
        loop.execute(() -> {
            settings.addresses().forEach(address -> putLink(address, links.size()));
            tick();
        });
    }

    private void putLink(Address address, int index) {
        NodeConnection link = new NodeConnection(index, address, this);
        if (index < links.size()) {
            links.set(index, link).close();
            return;
        }
        links.add(link);
        root.addNode();
    }

    // ---- any thread -------------------------------------------------------------------------------------------------

    /** Returns the limiter. A caller reserves capacity before it submits a request, and the loop releases it. */
    public InFlightLimiter limiter(CallTarget target) {
        return calls.limiter(target);
    }

    /** Queues a call for the event loop. */
    public void submit(CallTarget target, InFlightLimiter limiter, Call request) {
        submittedRequests.add(
                target instanceof CallTarget.OnlyLog ? request : new RoutedCall(target, limiter, request));
        requestIteration();
        if (ended) {
            refuseSubmitted(); // the event loop no longer reads the queue
        }
    }

    private void requestIteration() {
        if (wakeUpPending.compareAndSet(false, true)) {
            wake();
        }
    }

    public ClientTransactions transactions() {
        return transactions;
    }

    /** Creates the callback for a command or outcome query, whose capacity the caller has reserved. */
    public CommandCompletion newCompletion(InFlightLimiter limiter, int bytes) {
        return new CommandCompletion(limiter, completer, bytes, outcomes::count);
    }

    /** Like {@link #newCompletion}, for the lookup of a command that was already counted. */
    public CommandCompletion newLookup(InFlightLimiter limiter) {
        return new CommandCompletion(limiter, completer, 0, UnaryOperator.identity());
    }

    public OutcomeCounters outcomes() {
        return outcomes;
    }

    /** Returns whether the client must refuse new requests, because callbacks block or results wait for them. */
    public boolean isSaturated() {
        return completer.isSaturated();
    }

    public String describeSaturation() {
        return completer.lacksSpace() ? HeapBudget.RESULTS.describeRefusal() : SATURATED_MESSAGE;
    }

    /** Counts a query until its future completes. Returns false if it does not fit into the heap. */
    public boolean tryHoldQuery(int bytes, CompletableFuture<?> answer) {
        return completer.tryHoldQuery(bytes, answer);
    }

    private void wake() {
        EventLoops.executeUnlessShutDown(loop, () -> {
            drainSubmitted();
            runIteration();
        });
    }

    private void refuseSubmitted() {
        for (QueuedCall next = submittedRequests.poll(); next != null; next = submittedRequests.poll()) {
            calls.refuseAsClosed(next);
        }
    }

    /** Returns the target's group, or 0 if it has none or it is unknown. */
    int groupOf(CallTarget target) {
        return calls.groupOf(target);
    }

    /** Returns how many connections the client has opened so far. */
    long connectionCount() {
        return connectionCount.get();
    }

    Optional<LogOrigin> originOf(int group) {
        return Optional.ofNullable(calls.table())
                .map(table -> table.group(group))
                .map(GroupRoute::origin);
    }

    public Optional<NodeId> leader(CallTarget target) {
        return calls.leader(target);
    }

    /**
     * Waits up to the timeout for the outcomes of pending commands, and then stops. The future completes on the event
     * loop.
     */
    public CompletableFuture<Void> close(Duration timeout) {
        try {
            loop.execute(() -> {
                drainSubmitted();
                calls.close();
                closeDeadlineMillis = Math.min(closeDeadlineMillis, settings.nowMillis() + timeout.toMillis());
                runIteration();
            });
        } catch (RejectedExecutionException closing) {
            closed.complete(null);
        }
        return closed;
    }

    /** Returns whether the caller runs on the event loop, and therefore must not wait for it. */
    public boolean isOnEventLoop() {
        return loop.inEventLoop();
    }

    public void prepareToWait() {
        if (isOnEventLoop()) {
            throw new IllegalStateException(
                    "a callback cannot wait on the client's I/O thread; use the asynchronous method,"
                            + " or remove completeInline()");
        }
        CallbackDispatcher.beforeBlocking();
    }

    public RemoteReadException tooManyReads() {
        return ReadFailures.failed(
                ReadRefusal.OVERLOADED,
                isSaturated()
                        ? describeSaturation()
                        : "the client has reached inFlightReadsMax; wait for earlier reads");
    }

    /** Ends the threads. Call it after {@link #close} has completed. */
    public void shutDown() {
        EventLoops.shutDown(group, CLOSE_SECONDS_MAX);
        resolver.shutdown();
        handshakes.shutDown();
    }

    // ---- the event loop ---------------------------------------------------------------------------------------------

    private void drainSubmitted() {
        wakeUpPending.set(false);
        if (ended) {
            return;
        }
        for (QueuedCall next = submittedRequests.poll(); next != null; next = submittedRequests.poll()) {
            calls.offer(next);
        }
        transactions.runReady();
    }

    private void tick() {
        if (ended) {
            return;
        }
        try {
            long now = settings.nowMillis();
            for (int i = 0; i < links.size(); i++) {
                links.get(i).tick(now);
            }
            if (!calls.hasGroups()) {
                discovery.tick(now);
            }
            recordLeaderSeen();
            calls.tick(now);
            drainSubmitted(); // a failed iteration may have left requests in the queue
            runIteration();
        } catch (Throwable thrown) { // even after an OutOfMemoryError, deadlines must still be checked
            LOG.warn("{}: unexpected error in the event loop; continuing", settings.name(), thrown);
        }
        if (!ended) {
            int millis = calls.isBusy() ? BUSY_TICK_MILLIS : IDLE_TICK_MILLIS;
            Future<?> _ = loop.schedule(this::tick, millis, TimeUnit.MILLISECONDS);
        }
    }

    /** Sends all pending messages, and dispatches the completed futures. */
    private void runIteration() {
        if (ended) {
            refuseSubmitted();
            return;
        }
        long now = settings.nowMillis();
        calls.flush(access.denials(), now);
        for (int i = 0; i < links.size(); i++) {
            links.get(i).flush();
        }
        completer.flush();
        if (closeDeadlineMillis != Long.MAX_VALUE
                && ((calls.isClosed() && transactions.isIdle()) || now >= closeDeadlineMillis)) {
            end();
        }
    }

    private void end() {
        calls.abandon();
        completer.close();
        ended = true; // from here on, other threads use the completer too
        refuseSubmitted();
        transactions.end();
        links.forEach(NodeConnection::close);
        closed.complete(null);
    }

    // ---- events of the connections ----------------------------------------------------------------------------------

    /** Returns null if the client may use the node, or else the reason. The founding is none if it is unknown. */
    @Nullable
    String admit(int link, ClientMessage.Welcome welcome, FoundingId founding, boolean hasGroups) {
        String name = welcome.cluster();
        if (cluster.current().isEmpty()) {
            cluster.changeTo(name);
        }
        boolean canReplace =
                link < settings.addresses().size() && !welcome.leader().node().isNone();
        if (calls.isReturnOf(founding)) {
            changeCluster(name, "the earlier cluster " + name + " has returned");
        } else if (!name.equals(cluster.current())) {
            if (!canReplace || !cluster.mayChangeTo(name, settings.nowMillis())) {
                return "it belongs to cluster " + name + ", but this client uses cluster " + cluster.current();
            }
            changeCluster(name, "cluster " + name + " has replaced cluster " + cluster.current());
        } else if (cluster.isOtherFounding(founding)) {
            if (!cluster.onOtherFounding(
                    founding, canReplace && settings.cluster().isEmpty(), settings.nowMillis())) {
                return "it belongs to another cluster named " + name + ", which was restored or founded separately";
            }
            changeCluster(name, "another cluster named " + name + " has replaced the previous one");
        } else if (founding.isNone() && cluster.hasFounding()) {
            return "it has no data of cluster " + name + "; it is new, or has lost its volume";
        } else if (!calls.fits(hasGroups)) {
            return "it belongs to another cluster named " + name + ", which has " + (hasGroups ? "groups" : "one log");
        }
        calls.onAdmitted(founding, hasGroups);
        cluster.onAdmitted(link, founding);
        return null;
    }

    private void changeCluster(String name, String change) {
        LOG.warn("{}: starting a new session, because {}", settings.name(), change);
        cluster.changeTo(name);
        links.forEach(other -> other.disconnect(change));
        settings.time().forget();
        calls.onClusterReplaced(change);
    }

    /** Called when a node that was removed from the cluster names the leader instead of welcoming the client. */
    void onRedirected(LeaderHint hint) {
        discovery.follow(hint);
    }

    void onOpened(int link, ClientMessage.Welcome welcome) {
        connectionCount.incrementAndGet();
        root.onOpened(link);
        onLeaderReported(welcome.leader());
    }

    private void onLeaderReported(LeaderHint leader) {
        recordLeaderSeen();
        if (!calls.hasGroups()) {
            discovery.follow(leader);
        }
    }

    void onClosed(int link) {
        cluster.onClosed(link);
        root.onClosed(link);
        calls.onClosed(links.get(link));
        recordLeaderSeen();
    }

    void onMessage(int link, ClientMessage message) {
        if (message instanceof ClientMessage.Routes routes && calls.hasGroups()) {
            calls.onRoutes(routes);
            return;
        }
        root.onMessage(link, message);
        if (message instanceof ClientMessage.Leader report) {
            onLeaderReported(report.leader());
        }
    }

    void onGroupMessage(int link, int group, ClientMessage message) {
        calls.onGroupMessage(links.get(link), group, message);
    }

    /** Called after each batch of received messages. */
    public void onReadComplete() {
        // Complete the futures first, because callbacks that run on this thread may submit new requests. This iteration
        // sends those too. Setting the flag keeps submit() from scheduling another iteration for them.
        wakeUpPending.set(true);
        completer.flush();
        drainSubmitted();
        runIteration();
    }

    private void recordLeaderSeen() {
        if (calls.isAnyLeaderKnown()) {
            cluster.onLeaderKnown(settings.nowMillis());
        }
    }
}
