// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.client;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.paxos.ReadLevel;
import io.paxos.model.FoundingId;
import io.paxos.model.NodeId;
import io.paxos.session.client.ClientRefusals;
import io.paxos.session.client.ClientSession;
import io.paxos.session.client.CommandOutcome;
import io.paxos.session.client.OutcomeQuery;
import io.paxos.session.client.PendingCommand;
import io.paxos.transport.netty.client.wire.ClientMessage;
import io.paxos.transport.netty.client.wire.ClientMessage.LeaderHint;
import io.paxos.transport.netty.client.wire.ClientMessage.ReadAnswer;
import io.paxos.transport.netty.client.wire.ClientMessage.ReadRequest;
import io.paxos.transport.netty.client.wire.ClientMessage.ReadStatus;
import io.paxos.transport.netty.client.wire.FramePacker;
import io.paxos.transport.netty.client.wire.HandshakeExecutor;
import io.paxos.transport.netty.connect.Address;
import io.paxos.transport.netty.connect.EventLoops;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The event loop of a client, which owns its session, reads and connections. Each iteration handles received messages,
 * new requests and timers. It then flushes each connection once, and dispatches all completed futures together.
 */
final class ClientLoop implements NodeConnection.Owner, RemoteReads.Port {
    private static final Logger LOG = LoggerFactory.getLogger(ClientLoop.class);

    private static final long CLOSE_SECONDS_MAX = 5;

    private static final int NONE = NodeSelector.NONE;
    private static final int BUSY_TICK_MILLIS = 10;
    private static final int IDLE_TICK_MILLIS = 50;
    private static final int RESOLVERS_MAX = 4;

    private static final ReadAnswer CLOSED_ANSWER =
            new ReadAnswer(0, ReadStatus.CLOSED, 0, -1, "the client is closed".getBytes(StandardCharsets.US_ASCII));

    private final ClientSettings settings;
    private final EventLoopGroup group;
    private final EventLoop loop;
    private final ThreadPoolExecutor resolver;
    private final HandshakeExecutor handshakes;
    private final FutureCompleter completer;
    private final InFlightLimiter limiter;

    // Shared with other threads.
    private final Queue<Object> submittedRequests = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean wakeUpPending = new AtomicBoolean();
    private volatile Optional<NodeId> leader = Optional.empty();
    private volatile boolean ended;

    // Used only by the event loop.
    private final ClientSession session;
    private final RemoteReads reads;
    private final RemoteWatches watches;
    private final RemoteLog log;
    private final LeaderDiscovery discovery;
    private final ClusterChoice cluster = new ClusterChoice();
    private final NodeSelector selector;
    private final List<NodeConnection> links = new ArrayList<>();
    private final SessionRouter router;
    private final ClientAccess access;
    private final List<List<ReadRequest>> unsentReads = new ArrayList<>();
    private final List<ReadyWaiter> readyWaiters = new ArrayList<>();
    private long closeDeadlineMillis = Long.MAX_VALUE;
    private final CompletableFuture<Void> closed = new CompletableFuture<>();

    ClientLoop(ClientSettings settings) {
        this.settings = settings;
        this.group = EventLoops.newGroup(1, settings.name(), settings.sockets().ioHandlers());
        this.loop = group.next();
        this.resolver = new ThreadPoolExecutor(
                RESOLVERS_MAX,
                RESOLVERS_MAX,
                2,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                EventLoops.daemonThreadFactory(settings.name() + "-resolve"));
        resolver.allowCoreThreadTimeOut(true);
        this.completer = new FutureCompleter(settings.name(), settings.executor());
        this.limiter = new InFlightLimiter(settings);
        this.handshakes = new HandshakeExecutor(settings.name());
        this.reads = new RemoteReads(
                this,
                settings.newRetryBudget(2 * settings.readsMax()),
                settings.answerMillis(),
                settings.retryMillisMin());
        this.selector = new NodeSelector(settings.answerMillis(), ClientSettings::randomBelow);
        this.router = new SessionRouter(settings, links, selector);
        this.session = router.session();
        this.access = new ClientAccess(settings, links);
        this.watches = new RemoteWatches(links, selector, completer, settings.answerMillis());
        this.log = new RemoteLog(
                new LogLinks(links, settings.answerMillis(), this::loginRefusal),
                new LogCompleter(limiter, completer, router::describeAddresses));
        this.discovery = new LeaderDiscovery(settings, links, this::putLink);
    }

    void start() {
        loop.execute(() -> {
            settings.addresses().forEach(address -> putLink(address, links.size()));
            tick();
        });
    }

    private void putLink(Address address, int index) {
        NodeConnection link = new NodeConnection(index, address, settings, loop, resolver, handshakes, this);
        if (index < links.size()) {
            links.set(index, link).close();
            return;
        }
        links.add(link);
        unsentReads.add(new ArrayList<>());
        selector.addNode();
        reads.addNode();
        log.addNode();
    }

    // ---- any thread -------------------------------------------------------------------------------------------------

    /** Returns the limiter. A caller reserves capacity before it submits a request, and the loop releases it. */
    InFlightLimiter limiter() {
        return limiter;
    }

    /**
     * Queues a {@link PendingCommand}, {@link OutcomeQuery}, {@link PendingRead}, {@link LogCall} or
     * {@link ReadyWaiter}. A {@link QueryWatch} is queued when it begins, and again when it ends.
     */
    void submit(Object request) {
        submittedRequests.add(request);
        if (wakeUpPending.compareAndSet(false, true)) {
            wake();
        }
        if (ended) {
            refuseSubmitted(); // the event loop no longer reads the queue
        }
    }

    /** Creates the callback for a command or outcome query, whose capacity the caller has reserved. */
    CommandCompletion newCompletion(int bytes) {
        return new CommandCompletion(limiter, completer, bytes);
    }

    /** Returns whether the client must refuse new requests, because too many application callbacks are blocked. */
    boolean isSaturated() {
        return completer.isSaturated();
    }

    private void wake() {
        try {
            loop.execute(() -> {
                drainSubmitted();
                runIteration();
            });
        } catch (RejectedExecutionException closing) {
            LOG.debug("{} is closed", settings.name());
        }
    }

    private void refuseSubmitted() {
        for (Object next = submittedRequests.poll(); next != null; next = submittedRequests.poll()) {
            if (next instanceof PendingCommand command) {
                command.complete(ClientRefusals.CLOSED);
            } else if (next instanceof OutcomeQuery query) {
                query.completeAsUnknown();
            } else if (next instanceof PendingRead read) {
                complete(read, CLOSED_ANSWER);
            } else if (next instanceof LogCall call) {
                log.refuse(call);
            } else if (next instanceof ReadyWaiter waiter) {
                waiter.onClosed();
            } else if (next instanceof QueryWatch watch && !watch.isClosed()) {
                completer.add(watch::close);
            }
        }
    }

    Optional<NodeId> leader() {
        return leader;
    }

    long nowMillis() {
        return settings.nowMillis();
    }

    /**
     * Waits up to the timeout for the outcomes of pending commands, and then stops. The future completes on the event
     * loop.
     */
    CompletableFuture<Void> close(Duration timeout) {
        try {
            loop.execute(() -> {
                drainSubmitted();
                session.close();
                closeDeadlineMillis = Math.min(closeDeadlineMillis, settings.nowMillis() + timeout.toMillis());
                runIteration();
            });
        } catch (RejectedExecutionException closing) {
            closed.complete(null);
        }
        return closed;
    }

    /** Returns whether the caller runs on the event loop, and therefore must not wait for it. */
    boolean isOnEventLoop() {
        return loop.inEventLoop();
    }

    /** Ends the threads. Call it after {@link #close} has completed. */
    void shutDown() {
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
        for (Object next = submittedRequests.poll(); next != null; next = submittedRequests.poll()) {
            if (next instanceof PendingCommand command) {
                session.submit(command);
            } else if (next instanceof OutcomeQuery query) {
                session.query(query);
            } else if (next instanceof PendingRead read) {
                reads.offer(read);
            } else if (next instanceof LogCall call) {
                log.offer(call);
            } else if (next instanceof ReadyWaiter waiter) {
                readyWaiters.add(waiter);
            } else if (next instanceof QueryWatch watch) {
                watches.update(watch);
            }
        }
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
            discovery.tick(now);
            recordLeaderSeen();
            session.tick(now);
            reads.tick(now);
            drainSubmitted(); // a failed iteration may have left requests in the queue
            runIteration();
        } catch (Throwable thrown) { // even after an OutOfMemoryError, deadlines must still be checked
            LOG.warn("{}: unexpected error in the event loop; continuing", settings.name(), thrown);
        }
        if (!ended) {
            int millis = session.isBusy() || reads.isBusy() ? BUSY_TICK_MILLIS : IDLE_TICK_MILLIS;
            Future<?> unused = loop.schedule(this::tick, millis, TimeUnit.MILLISECONDS);
        }
    }

    /** Sends all pending messages, and dispatches the completed futures. */
    private void runIteration() {
        if (ended) {
            refuseSubmitted();
            return;
        }
        long now = settings.nowMillis();
        refuseDenied();
        router.flush(now);
        reads.flush(now);
        watches.flush(now);
        log.flush(now);
        if (!readyWaiters.isEmpty()) {
            completeReadyWaiters(now);
        }
        for (int i = 0; i < links.size(); i++) {
            packReads(i);
            links.get(i).flush();
        }
        completer.flush();
        if (closeDeadlineMillis != Long.MAX_VALUE && (session.isClosed() || now >= closeDeadlineMillis)) {
            end();
        }
    }

    /** Fails the calls that no node allows. Commands in flight stay, because they may have taken effect. */
    private void refuseDenied() {
        String text = loginRefusal();
        if (text != null) {
            reads.abandon(PendingRead.denial(text));
            watches.failAll(RemoteReadException.permanent(text));
            readyWaiters.forEach(waiter -> waiter.onLoginRefused(text));
        }
        String denial = text != null ? text : access.denialOfCommands();
        if (denial != null) {
            session.refuseQueued(new CommandOutcome.Refused(CommandOutcome.Reason.INVALID, denial));
        }
    }

    private @Nullable String loginRefusal() {
        return access.isLoginRefused() ? "every node refuses the login: " + router.describeAddresses() : null;
    }

    private void end() {
        session.abandon();
        reads.abandon(CLOSED_ANSWER);
        watches.abandon();
        log.abandon();
        readyWaiters.forEach(ReadyWaiter::onClosed);
        completer.close();
        ended = true; // from here on, other threads use the completer too
        refuseSubmitted();
        links.forEach(NodeConnection::close);
        closed.complete(null);
    }

    private void completeReadyWaiters(long now) {
        for (ReadyWaiter waiter : readyWaiters) {
            if (selector.isLeaderKnown()) {
                waiter.onReady();
            } else if (now >= waiter.deadlineMillis()) {
                waiter.onTimeout(router.describeAddresses());
            }
        }
        readyWaiters.removeIf(waiter -> waiter.failure().isDone());
    }

    private void packReads(int link) {
        List<ReadRequest> requests = unsentReads.get(link);
        if (requests.isEmpty()) {
            return;
        }
        unsentReads.set(link, new ArrayList<>());
        FramePacker.packReads(requests, links.get(link).limits().frameBytesMax(), links.get(link)::send);
    }

    // ---- events of the connections ----------------------------------------------------------------------------------

    @Override
    public @Nullable String admit(int link, ClientMessage.Welcome welcome, FoundingId founding) {
        String name = welcome.cluster();
        if (cluster.current().isEmpty()) {
            cluster.changeTo(name);
        }
        boolean canReplace =
                link < settings.addresses().size() && !welcome.leader().node().isNone();
        if (!name.equals(cluster.current())) {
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
        }
        cluster.onAdmitted(link, founding);
        return null;
    }

    private void changeCluster(String name, String change) {
        LOG.warn("{}: starting a new session, because {}", settings.name(), change);
        cluster.changeTo(name);
        links.forEach(other -> other.disconnect(change));
        session.onClusterReplaced(change + " before the result arrived; the command may have taken effect");
        watches.onClusterReplaced();
    }

    @Override
    public void onRedirected(LeaderHint hint) {
        discovery.follow(hint);
    }

    @Override
    public void onOpened(int link, ClientMessage.Welcome welcome) {
        selector.onOpened(link, welcome.node(), welcome.leader().node());
        reads.opened(link, welcome.readsMax(), FramePacker.queryBytesMax(welcome.frameBytesMax()));
        log.onOpened(link);
        updateLeader();
        discovery.follow(welcome.leader());
    }

    @Override
    public void onClosed(int link) {
        cluster.onClosed(link);
        selector.onClosed(link);
        reads.closed(link, settings.nowMillis());
        unsentReads.get(link).clear();
        router.onClosed(link);
        watches.onClosed(link);
        log.onClosed(link, settings.nowMillis());
        updateLeader();
    }

    @Override
    public void onMessage(int link, ClientMessage message) {
        long now = settings.nowMillis();
        if (message instanceof ClientMessage.Answers answers) {
            for (ReadAnswer answer : answers.answers()) {
                if (RemoteWatches.isForWatch(answer)) {
                    watches.onAnswer(answer, now);
                } else {
                    reads.answered(answer, now);
                }
            }
        } else if (message instanceof ClientMessage.Page page) {
            log.onAnswer(link, page, now);
        } else if (message instanceof ClientMessage.Leader report) {
            selector.onLeaderReported(link, report.leader().node());
            updateLeader();
            discovery.follow(report.leader());
            router.onLeaderChanged(link, report.leader().node(), now);
        } else {
            router.onMessage(link, message, now);
        }
    }

    @Override
    public void onReadComplete() {
        // Complete the futures first, because callbacks that run on this thread may submit new requests. This iteration
        // sends those too. Setting the flag keeps submit() from scheduling another iteration for them.
        wakeUpPending.set(true);
        completer.flush();
        drainSubmitted();
        runIteration();
    }

    private void recordLeaderSeen() {
        if (selector.isLeaderKnown()) {
            cluster.onLeaderKnown(settings.nowMillis());
        }
    }

    private void updateLeader() {
        recordLeaderSeen();
        int leaderIndex = selector.leader();
        reads.leader(leaderIndex);
        leader = leaderIndex == NONE
                ? Optional.empty()
                : Optional.of(links.get(leaderIndex).node());
    }

    // ---- requests of the reads --------------------------------------------------------------------------------------

    @Override
    public void send(int node, ReadRequest read) {
        // Nodes too old for watches also lack ReadLevel.notOlderThan. Send them a linearizable read, which is at least
        // as fresh.
        boolean unsupported =
                read.level().ageMillisMax() > 0 && !links.get(node).supportsWatches();
        unsentReads
                .get(node)
                .add(
                        unsupported
                                ? new ReadRequest(read.id(), ReadLevel.LINEARIZABLE, read.timeoutMillis(), read.query())
                                : read);
    }

    @Override
    public void complete(PendingRead read, ReadAnswer answer) {
        limiter.releaseRead();
        completer.add(read.withAnswer(answer.equals(PendingRead.UNANSWERED) ? timeoutAnswer() : answer));
    }

    private ReadAnswer timeoutAnswer() {
        String text = "no node answered in time: " + router.describeAddresses();
        return new ReadAnswer(0, ReadStatus.NO_LEADER, 0, -1, text.getBytes(StandardCharsets.US_ASCII));
    }
}
