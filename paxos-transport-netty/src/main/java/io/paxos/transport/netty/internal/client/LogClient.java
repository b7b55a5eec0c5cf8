// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.client;

import io.paxos.Outcome;
import io.paxos.ReadLevel;
import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.facade.SeenSlot;
import io.paxos.internal.model.CommitTimes;
import io.paxos.internal.node.client.ClientSession;
import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.internal.node.client.PendingCommand;
import io.paxos.model.HashSlotRange;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.client.PaxosClient;
import io.paxos.transport.netty.internal.client.route.CallTarget;
import io.paxos.transport.netty.internal.client.route.FollowedKey;
import io.paxos.transport.netty.internal.wire.ClientMessage;
import io.paxos.transport.netty.internal.wire.ClientMessage.ReadAnswer;
import io.paxos.transport.netty.internal.wire.ClientMessage.ReadRequest;
import io.paxos.transport.netty.internal.wire.ClientMessage.ReadStatus;
import io.paxos.transport.netty.internal.wire.FramePacker;
import io.paxos.transport.netty.internal.wire.ReportedRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A client's session, reads, watches and reader for one log. The owner supplies the links to the log's nodes, and
 * reports their events. Runs on the event loop.
 */
public final class LogClient implements RemoteReads.Port {
    private static final Logger LOG = Loggers.of(LogClient.class);

    private final ClientSettings settings;
    private final List<? extends NodeLink> links;
    private final InFlightLimiter limiter;
    private final FutureCompleter completer;
    private final Supplier<String> describeLinks;
    private final NodeSelector selector;
    private final SessionRouter router;
    private final ClientSession session;
    private final RemoteReads reads;
    final ReleaseGate releases;
    private final HistoryCheck history;
    private final IntPredicate isUsable;
    private final RemoteWatches watches;
    private final LogLinks logLinks;
    private final RemoteLog log;
    private final List<List<ReadRequest>> unsentReads = new ArrayList<>();
    private final List<ReadyWaiter> readyWaiters = new ArrayList<>();
    private @Nullable String denial;

    /** Why all calls fail since the last {@link #flush}, or null. */
    private @Nullable String loss;

    /** Whether the session waits for the {@link HistoryCheck}. */
    private boolean awaitsCheck;

    /** Whether the client avoids all requests to an idle log, which would wake it. */
    private boolean sparesIdleLog;

    /** The link whose answers are being handled. A late answer need not come from the node of the last attempt. */
    private int answeringLink = NodeSelector.NONE;

    private boolean isClosing;
    private ReportedRange reported = ReportedRange.ALL;
    private volatile Optional<NodeId> leader = Optional.empty();

    /** @param describeLinks describes the state of the links, for error messages */
    public LogClient(
            ClientSettings settings,
            List<? extends NodeLink> links,
            InFlightLimiter limiter,
            FutureCompleter completer,
            Supplier<String> describeLinks) {
        this.settings = settings;
        this.links = links;
        this.limiter = limiter;
        this.completer = completer;
        this.describeLinks = describeLinks;
        this.selector = new NodeSelector(settings.answerMillis(), ClientSettings::randomBelow);
        this.router = new SessionRouter(settings, links, selector, describeLinks);
        this.session = router.session;
        this.reads = new RemoteReads(
                this,
                settings.newRetryBudget(2 * settings.readsMax()),
                settings.answerMillis(),
                settings.retryMillisMin());
        this.releases = new ReleaseGate(reads);
        this.history = new HistoryCheck(reads, session, settings.timeoutMillis());
        this.isUsable = link -> loss == null && history.isChecked(link);
        this.watches = new RemoteWatches(links, selector, completer, history.seen);
        this.logLinks = new LogLinks(links, settings.answerMillis(), () -> denial);
        this.log = new RemoteLog(logLinks, new LogCompleter(limiter, completer, describeLinks));
    }

    /** Describes each link with its state or last failure. */
    public static String describe(List<? extends NodeLink> links) {
        return links.stream()
                .filter(link -> !link.isClosed())
                .map(NodeLink::describe)
                .collect(Collectors.joining(", "));
    }

    /** See {@link ClientSession#letExpireWhenIdle}. */
    public void letSessionExpireWhenIdle() {
        session.letExpireWhenIdle();
        sparesIdleLog = true;
    }

    /** Returns what the client has seen of this log. */
    public SeenSlot seen() {
        return history.seen;
    }

    /** Returns how this log has lost what the client has seen, or null. */
    public @Nullable String loss() {
        return history.loss();
    }

    /** Returns whether a connected node has shown what the client has seen. Otherwise begins that check. */
    public boolean confirmHistory(long nowMillis) {
        boolean isConfirmed = history.loss() == null
                && IntStream.range(0, links.size())
                        .anyMatch(link ->
                                links.get(link).isOpen() && !links.get(link).isIncoming() && history.isChecked(link));
        if (!isConfirmed) {
            history.probe(nowMillis);
        }
        return isConfirmed;
    }

    /** Records that the list of links has grown by one. */
    public void addNode() {
        unsentReads.add(new ArrayList<>());
        selector.addNode();
        reads.addNode();
        logLinks.addNode();
        history.epochs.addLink();
    }

    /** Returns the connected node that reports itself as leader. Any thread may call this. */
    public Optional<NodeId> leader() {
        return leader;
    }

    public boolean isLeaderKnown() {
        return selector.isLeaderKnown();
    }

    /** Returns false if a fence has shown that the log has given up the hash slot. */
    public boolean mayOwn(int hashSlot) {
        return reported.owned().contains(hashSlot);
    }

    public boolean isBusy() {
        return session.isBusy() || reads.isBusy();
    }

    // ---- calls ------------------------------------------------------------------------------------------------------

    /** Accepts a call whose capacity may have been reserved before its log was known. */
    public void offer(RoutedCall call) {
        if (call.limiter() != limiter && call.isRead()) {
            limiter.takeOverRead(call.limiter());
        }
        offer(call.request());
    }

    public void offer(Call request) {
        switch (request) {
            case Call.Submission command -> submit(command);
            case Call.Lookup lookup -> session.query(lookup.query());
            case PendingRead read -> history.offer(read);
            case LogCall call -> log.offer(call);
            case ReadyWaiter waiter -> readyWaiters.add(waiter);
            default -> watches.update(((Call.WatchUpdate) request).watch());
        }
    }

    public void submit(PendingCommand command) {
        if (command.condition() instanceof ReleaseGate.Requirement required) {
            required.bindTo(this);
        }
        session.submit(command);
    }

    /** Refuses the commands that wait to be sent. */
    public void refuseQueued(CommandOutcome.Refused refusal) {
        session.refuseQueued(refusal);
    }

    /** Removes and returns the reads and watches whose keys a split has given to another group. */
    public List<RoutedCall> takeOutside(HashSlotRange owned) {
        List<RoutedCall> taken = new ArrayList<>();
        reads.takeOutside(owned, settings.nowMillis()).forEach(read -> taken.add(routed(read.key(), read)));
        watches.takeOutside(owned).forEach(watch -> taken.add(routed(watch.key(), new Call.WatchUpdate(watch))));
        return taken;
    }

    private RoutedCall routed(@Nullable FollowedKey key, Call call) {
        return new RoutedCall(
                new CallTarget.HashSlot(Objects.requireNonNull(key).hashSlot()), limiter, call);
    }

    public void tick(long nowMillis) {
        session.tick(nowMillis);
        reads.tick(nowMillis);
    }

    /**
     * Fails the calls that are denied, and passes the due messages to the links. Denied commands in flight stay,
     * because they may have taken effect.
     */
    public void flush(Denials denials, long nowMillis) {
        denial = denials.ofAll();
        if (denial != null && (reads.isBusy() || !watches.isEmpty())) {
            reads.abandon(PendingRead.denial(denial));
            watches.failAll(ReadFailures.denied(denial));
        }
        String ofCommands = denial != null ? denial : denials.ofCommands();
        if (ofCommands != null) {
            session.refuseQueued(new CommandOutcome.Refused(CommandOutcome.Reason.INVALID, ofCommands));
        }
        failCallsIfLost(denials);
        awaitsCheck = !router.flush(isUsable, nowMillis);
        if (denial == null && denials.ofLoss() == null && needsProbe(nowMillis)) {
            history.probe(nowMillis);
        }
        reads.flush(nowMillis);
        watches.flush(nowMillis);
        log.flush(nowMillis);
        for (int link = 0; link < links.size(); link++) {
            packReads(link);
        }
    }

    private void failCallsIfLost(Denials denials) {
        String text = denials.ofLoss() != null ? denials.ofLoss() : history.loss();
        if (text != null && loss == null) {
            router.replaceSession(text + ". The command may have taken effect");
            releases.onLogReplaced();
            if (denials.ofLoss() == null) {
                LOG.error("{}: all calls to one log fail, because {}", settings.name(), text);
            }
        }
        loss = text;
        if (text != null) {
            ReadAnswer failure = PendingRead.loss(text);
            session.refuseQueued(new CommandOutcome.Refused(CommandOutcome.Reason.NO_LEADER, text));
            reads.abandon(read -> denials.ofLoss() != null || !history.isProbe(read), failure);
            if (!watches.isEmpty()) {
                watches.failAll(PendingRead.failureOf(failure));
            }
        }
    }

    private boolean needsProbe(long nowMillis) {
        return watches.takeOldAnswer()
                || loss != null
                || (awaitsCheck && isInUse())
                || history.lacksPosition(nowMillis);
    }

    private boolean isInUse() {
        return !sparesIdleLog || isBusy() || isClosing || !readyWaiters.isEmpty();
    }

    private void packReads(int link) {
        List<ReadRequest> requests = unsentReads.get(link);
        if (requests.isEmpty()) {
            return;
        }
        unsentReads.set(link, new ArrayList<>());
        FramePacker.packReads(requests, links.get(link).limits().frameBytesMax(), links.get(link)::send);
    }

    public boolean hasReadyWaiters() {
        return !readyWaiters.isEmpty();
    }

    /** Ends the waits of {@link PaxosClient#awaitReady} whose result is known. A loss may end before the deadline. */
    public void completeReadyWaiters(Denials denials, BooleanSupplier isReady, long nowMillis) {
        if (readyWaiters.isEmpty()) {
            return;
        }
        String lost = denials.ofLoss() != null || denial != null ? denials.ofLoss() : loss;
        for (ReadyWaiter waiter : readyWaiters) {
            if (denials.ofLogin() != null) {
                waiter.onLoginRefused(denials.ofLogin());
            } else if (lost == null && (denial != null || !awaitsCheck) && isReady.getAsBoolean()) {
                waiter.onReady();
            } else if (nowMillis >= waiter.deadlineMillis()) {
                waiter.fail(
                        Outcome.Reason.NO_LEADER,
                        lost != null ? lost : "no reachable node knows a leader: " + describeLinks.get());
            }
        }
        readyWaiters.removeIf(waiter -> waiter.failure().isDone());
    }

    // ---- the end ----------------------------------------------------------------------------------------------------

    /** Starts a new session in another log. Commands in flight end as unknown, and are never sent there. */
    public void onLogReplaced(String change) {
        session.onClusterReplaced(change + " before the result arrived; the command may have taken effect");
        reported = ReportedRange.ALL;
        releases.onLogReplaced();
        history.onLogReplaced();
    }

    /** Fails all calls, because the log no longer exists. The links must be closed. */
    public void onLogDeleted(String text, long nowMillis) {
        session.onClusterReplaced(text + "; the command may have taken effect before");
        flush(new Denials(null, text, null), nowMillis);
        readyWaiters.forEach(waiter -> waiter.fail(Outcome.Reason.INVALID, text));
        abandon();
    }

    /** Refuses further commands, and closes the session after the submitted ones. */
    public void close() {
        isClosing = true;
        session.close();
    }

    public boolean isClosed() {
        return session.isClosed();
    }

    /** Ends all calls at once. */
    public void abandon() {
        session.abandon();
        reads.abandon(PendingRead.refusal(ReadStatus.CLOSED, Call.CLOSED_TEXT));
        watches.abandon();
        log.abandon();
        readyWaiters.forEach(waiter -> waiter.fail(Outcome.Reason.CLOSED, Call.CLOSED_TEXT));
    }

    // ---- events of the links ----------------------------------------------------------------------------------------

    /** Call it again when an incoming replica has become a voter. */
    public void onOpened(int index) {
        NodeLink link = links.get(index);
        log.onOpened(index);
        if (link.isIncoming()) {
            return;
        }
        history.onOpened(index);
        selector.onOpened(index, link.node(), link.reportedLeader().node());
        reads.opened(
                index,
                link.limits().readsMax(),
                FramePacker.queryBytesMax(link.limits().frameBytesMax()));
        updateLeader();
    }

    public void onClosed(int link) {
        selector.onClosed(link);
        history.epochs.onClosed(link);
        reads.closed(link, settings.nowMillis());
        unsentReads.get(link).clear();
        router.onClosed(link);
        watches.onClosed(link);
        logLinks.onClosed(link, settings.nowMillis());
        updateLeader();
    }

    public void onMessage(int link, ClientMessage message) {
        long now = settings.nowMillis();
        switch (message) {
            case ClientMessage.Epochs report -> history.onReport(link, report);
            case ClientMessage.Results results -> {
                if (history.admit(link, results)) {
                    reported = reported.after(results.results()); // an earlier home relies on it too
                    router.onMessage(link, results, now);
                }
            }
            case ClientMessage.Attached attached -> {
                if (history.loss() == null) {
                    history.onAttached(attached);
                    router.onMessage(link, attached, now);
                }
            }
            case ClientMessage.Answers answers -> {
                answeringLink = link;
                for (ReadAnswer received : answers.answers()) {
                    ReadAnswer answer = history.screen(link, links.get(link).log(), received);
                    boolean isAdmitted = answer.status() != ReadStatus.ANSWERED || history.admit(link, answer.slot());
                    if (!RemoteWatches.isForWatch(answer)) {
                        reads.answered(answer, now);
                    } else if (isAdmitted) {
                        watches.onAnswer(answer, now);
                    }
                }
            }
            case ClientMessage.Page page -> logLinks.onAnswer(link, page, now);
            case ClientMessage.Leader report -> {
                selector.onLeaderReported(link, report.leader().node());
                updateLeader();
                router.onLeaderChanged(link, report.leader().node(), now);
            }
            default -> router.onMessage(link, message, now);
        }
    }

    private void updateLeader() {
        int index = selector.leader();
        reads.leader(index);
        leader = index == NodeSelector.NONE
                ? Optional.empty()
                : Optional.of(links.get(index).node());
    }

    // ---- requests of the reads --------------------------------------------------------------------------------------

    @Override
    public void send(int node, ReadRequest read) {
        unsentReads.get(node).add(read);
    }

    @Override
    public void send(int node, ClientMessage.Await request) {
        links.get(node).send(request);
    }

    @Override
    public void complete(PendingRead read, ReadAnswer answer) {
        if (releases.take(read, answer)) {
            return;
        }
        if (answer.status() != ReadStatus.ANSWERED) {
            history.onFailed(read, answer);
        }
        if (history.isProbe(read)) {
            history.onProbed(read, answer, answeringLink, settings.nowMillis());
            return;
        }
        limiter.releaseRead();
        ReadAnswer last = answer.equals(PendingRead.UNANSWERED) ? timeoutAnswer(read.level()) : answer;
        if (answer.status() == ReadStatus.ANSWERED) {
            history.onAnswer(read, answer);
            String lost = history.loss();
            last = lost == null ? answer : PendingRead.loss(lost);
        }
        if (read.transaction() != null) {
            read.withAnswer(last).run();
        } else if (completer.tryKeep(last.bytes().length)) {
            completer.add(read.withAnswer(last), last.bytes().length);
        } else {
            completer.add(read.withAnswer(PendingRead.NO_SPACE));
        }
    }

    @Override
    public long millisUntil(ReadLevel level) {
        long presentMicros = level.timeMicros() == 0 ? 0 : settings.time().presentMicros();
        return presentMicros == 0 ? 0 : Math.max(0, (level.timeMicros() - presentMicros) / 1_000);
    }

    private ReadAnswer timeoutAnswer(ReadLevel level) {
        long aheadMillis = millisUntil(level);
        if (aheadMillis > 0) {
            return PendingRead.refusal(
                    ReadStatus.TIMED_OUT,
                    "the time " + CommitTimes.toInstant(level.timeMicros()) + " lies " + aheadMillis
                            + " ms after the deadline; choose an earlier time, or a longer timeout");
        }
        String hint = isLeaderKnown()
                ? "; a leader is known, so look for a locked key, a slow state machine, or too many large answers"
                : "";
        return PendingRead.refusal(ReadStatus.NO_LEADER, "no node answered in time: " + describeLinks.get() + hint);
    }
}
