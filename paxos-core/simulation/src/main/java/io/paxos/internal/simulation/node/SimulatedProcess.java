// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.node;

import io.paxos.StateMachine;
import io.paxos.internal.base.GroupRange;
import io.paxos.internal.base.admission.Objection;
import io.paxos.internal.group.GroupRules;
import io.paxos.internal.group.RangeKeeper;
import io.paxos.internal.group.exchange.Exchange;
import io.paxos.internal.journal.Journal;
import io.paxos.internal.message.MessageFrame;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.DurableState;
import io.paxos.internal.model.HoldName;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.node.apply.Application;
import io.paxos.internal.node.apply.ApplyTask;
import io.paxos.internal.node.apply.LogApplier;
import io.paxos.internal.node.apply.NodeAddress;
import io.paxos.internal.node.apply.ReadFailure;
import io.paxos.internal.node.apply.ReadTask;
import io.paxos.internal.node.apply.SnapshotReadRequest;
import io.paxos.internal.node.apply.store.StoreFailedException;
import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.internal.node.driver.Driver;
import io.paxos.internal.node.driver.DriverOptions;
import io.paxos.internal.node.driver.DriverStatus;
import io.paxos.internal.node.driver.DropReason;
import io.paxos.internal.node.driver.JournalRead;
import io.paxos.internal.node.driver.command.NodeOutcomes;
import io.paxos.internal.node.driver.command.SubmissionLimiter;
import io.paxos.internal.node.driver.command.SubmittedCommand;
import io.paxos.internal.node.driver.failure.FailureView;
import io.paxos.internal.node.driver.member.ChangeOutcome;
import io.paxos.internal.node.driver.member.MemberReleases;
import io.paxos.internal.node.driver.member.MembersView;
import io.paxos.internal.node.driver.member.MembershipEdits;
import io.paxos.internal.node.event.EventLog;
import io.paxos.internal.node.work.DriverInput;
import io.paxos.internal.node.work.JournalWrite;
import io.paxos.internal.node.work.NodeCore;
import io.paxos.internal.node.work.NodeLoad;
import io.paxos.internal.node.work.NodeSeeds;
import io.paxos.internal.node.work.NodeTicks;
import io.paxos.internal.node.work.NodeWorkers;
import io.paxos.internal.node.work.ReportInbox;
import io.paxos.internal.node.work.SnapshotTask;
import io.paxos.internal.node.work.SnapshotTasks;
import io.paxos.internal.node.work.StateWrite;
import io.paxos.internal.node.work.VolumeShare;
import io.paxos.internal.node.work.WorkQueues;
import io.paxos.internal.protocol.Notice;
import io.paxos.internal.protocol.ReplicaStatus;
import io.paxos.internal.session.SessionReceiver;
import io.paxos.internal.simulation.FaultClass;
import io.paxos.internal.simulation.bank.KeyCounts;
import io.paxos.internal.simulation.bank.KeyedCommand;
import io.paxos.internal.simulation.client.ReadyNodesServe;
import io.paxos.internal.simulation.client.SimulatedReads;
import io.paxos.internal.simulation.client.WitnessChecks;
import io.paxos.internal.simulation.node.SimulatedRelease.UnmarkingReceiver;
import io.paxos.internal.simulation.trace.TraceEvent;
import io.paxos.internal.simulation.trace.TraceEvent.Loss;
import io.paxos.internal.simulation.world.RunConfig;
import io.paxos.internal.simulation.world.SimulatedCluster;
import io.paxos.internal.simulation.world.SimulatedTransport;
import io.paxos.internal.simulation.world.VirtualTimeScheduler;
import io.paxos.model.HashSlotRange;
import io.paxos.model.NodeId;
import io.paxos.model.SessionId;
import io.paxos.transport.Introduction;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One process of a node, from its start until it stops or crashes. It runs the production {@link NodeCore} and its
 * {@link NodeWorkers}, and replaces the threads of a real node with actions in virtual time. Each iteration passes all
 * pending inputs to the core. The workers proceed independently of the iterations.
 */
public final class SimulatedProcess implements WorkQueues, NodeLoad {

    private static final Pattern LIBRARY_PACKAGE = Pattern.compile("io\\.paxos\\.([a-z]+\\.)*");
    private static final int HOLDS_DISK_CALLS_MAX = 12;

    /**
     * The interval at which nodes compare hashes of their state. It is shorter than in production, because runs are
     * short.
     */
    private static final long DIGEST_EVERY_SLOTS = 16;

    final SimulatedNode node;
    final SimulatedCluster cluster;
    private final VirtualTimeScheduler scheduler;
    private final SubmissionLimiter limiter;
    private final SimulatedJournalWriter journalWriter;
    private final SimulatedApplyWorker applyWorker;
    private final SimulatedSnapshots snapshots;
    private final SimulatedRelease release;
    private final SimulatedTransport transport;
    private final TracedApplication application;
    private final GroupRules rules;
    private final NodeWorkers workers;
    private final NodeCore core;
    private final Driver driver;
    private final long appliedBeforeStart;
    private final VolumeShare volume;

    private final Journal journal;
    private final ProcessParts parts;
    private final SimulatedInbox inbox;

    private final ReadyNodesServe readiness;

    private long fencingToken;
    private final LinkedHashSet<OnceCompletion> pendingCommands = new LinkedHashSet<>();
    private final Map<SessionId, UnmarkingReceiver> receivers = new LinkedHashMap<>();
    private final LinkedHashSet<SimulatedReads.Caller> readers = new LinkedHashSet<>();
    private final LinkedHashSet<Consumer<ChangeOutcome>> operators = new LinkedHashSet<>();
    private @Nullable SortedMap<HoldName, Long> unstoredHolds;
    private boolean dead;
    private Runnable statusListener = () -> {};
    private boolean needsOperator;

    /** @throws IOException if the snapshots of the directory cannot be read */
    SimulatedProcess(SimulatedNode node, SimulatedCluster cluster, Journal journal, ProcessParts parts)
            throws IOException {
        this.journal = journal;
        this.parts = parts;
        this.node = node;
        this.appliedBeforeStart = node.highestApplied;
        this.cluster = cluster;
        this.readiness = new ReadyNodesServe(cluster, node.id());
        this.inbox = new SimulatedInbox(this, parts);
        this.scheduler = cluster.scheduler();
        RunConfig config = cluster.config();
        DurableState recovered = journal.recovered();
        this.limiter = new SubmissionLimiter(config.submittedCommandsMax, config.submittedBytesMax);
        this.release = cluster.hasExchange() || cluster.upgrades().changesReleases()
                ? new SimulatedRelease(0) // It would take the replies of the exchange for marked results.
                : SimulatedRelease.draw(scheduler, node.id(), recovered.boot());
        this.application = new TracedApplication(node, cluster, release, recovered.boot());
        this.snapshots = new SimulatedSnapshots(this, parts.environment().limits());
        Application machine = machineOf(node, cluster, application);
        this.rules = rulesOf(machine, cluster);
        this.workers = assemble(node, cluster, journal, machine, rules, this::enqueue, snapshots);
        application.follow(workers.applier().log());
        if (workers.restored().slot() >= Math.max(1, recovered.floor())) {
            application.recordRestore(workers.restored());
        }
        boolean mayLackFork = cluster.keyHistories() != null && recovered.floor() == cluster.firstSlot() - 1;
        if (node.hasStore() && !mayLackFork) {
            cluster.storeChecks().checkStart(node, workers.restored().slot(), recovered.floor());
        }
        this.journalWriter = new SimulatedJournalWriter(this, workers.journal());
        this.applyWorker = new SimulatedApplyWorker(this, workers.applier(), application);
        this.transport = cluster.network().addresses().newTransport(node, recovered.activated());
        this.core = new NodeCore(
                workers,
                node.plan(),
                node.startMode(),
                optionsOf(node, cluster).with(cluster.upgrades().failurePolicy(node)),
                limiter,
                new SimulatedPorts(this, parts, recovered.boot()),
                NodeSeeds.draw(node.random()));
        this.driver = core.driver();
        if (cluster.config().isRecorded && !cluster.upgrades().hasFaultyBuilds()) {
            driver.attendance().keepAllIn();
        }
        core.enter(parts.environment());
        if (parts.environment().isAlone() || parts.environment().hasPlacementSwitched() != null) {
            driver.comparison().setPauseMillis(comparisonPauseOf(cluster));
        }
        VolumeShare.Usage usage = parts.environment().limits().volumeUsage();
        var threads = parts.threads();
        this.volume = threads == null ? new VolumeShare(0, OptionalLong::empty, usage) : threads.newVolumeShare(usage);
        driver.log().useVolume(volume);
        driver.advertise(new NodeAddress(transport.address(), ""));
        SimulatedHandshakes handshakes = cluster.network().handshakes();
        if (handshakes != null) {
            handshakes.onStart(this, recovered, driver);
        }
    }

    /** Half of the runs with snapshots compare their states. The pause is shorter than in production, as runs are. */
    private static long comparisonPauseOf(SimulatedCluster cluster) {
        var random = cluster.scheduler().independentRandom("comparison of states");
        long drawn =
                cluster.config().has(FaultClass.SNAPSHOTS) && random.nextBoolean() ? random.nextInt(120, 1_200) : 0;
        return cluster.conditions().comparisonPauseMillis().orElse(drawn);
    }

    private static DriverOptions optionsOf(SimulatedNode node, SimulatedCluster cluster) {
        DriverOptions options = cluster.driverOptions();
        return node.isWitness()
                ? options.with(options.leases(), cluster.config().witnessRetention(), options.preferredLeaders())
                : options;
    }

    private static Application machineOf(SimulatedNode node, SimulatedCluster cluster, TracedApplication traced) {
        return node.hasStore() ? new SimulatedStore(traced, node, cluster) : traced;
    }

    private static GroupRules rulesOf(Application machine, SimulatedCluster cluster) {
        return new GroupRules(machine, cluster.name(), cluster.config().exchangeLimits);
    }

    private static NodeWorkers assemble(
            SimulatedNode node,
            SimulatedCluster cluster,
            Journal journal,
            Application machine,
            GroupRules rules,
            ReportInbox inbox,
            SnapshotTasks.Owner snapshotOwner)
            throws IOException {
        DurableState recovered = journal.recovered();
        var applier = new LogApplier(
                machine, rules, SessionId.ofNode(recovered.self()), recovered.boot(), DIGEST_EVERY_SLOTS);
        if (cluster.config().isRecorded) {
            applier.state().omitEpochs();
        }
        return NodeWorkers.assemble(
                journal,
                node.disk(),
                optionsOf(node, cluster).retention(),
                applier,
                inbox,
                () -> node.clock().millisAt(cluster.nowMicros()),
                snapshotOwner,
                startup -> {});
    }

    /** Does the work of a start on the store, for a process that crashes before it runs. */
    static void openStoreOnly(SimulatedNode node, SimulatedCluster cluster, Journal journal) throws IOException {
        var application = new TracedApplication(
                node, cluster, new SimulatedRelease(0), journal.recovered().boot());
        Application machine = machineOf(node, cluster, application);
        assemble(node, cluster, journal, machine, rulesOf(machine, cluster), report -> {}, task -> {});
    }

    private long nowMillis() {
        return node.clock().millisAt(scheduler.nowMicros());
    }

    // ---- iterations ----------------------------------------------------------------------------------------

    void begin() throws IOException {
        ticks().begin(cluster.driverOptions(), this, 0);
        parts.environment().limits().join(this);
        var introduction = new Introduction(
                cluster.name(), node.member(), workers.recovered().boot());
        node.onIntroduced(introduction);
        if (parts.link() != null) {
            parts.link().start(introduction, inbox);
        }
        cluster.network().connections().onStarted(transport);
        journalWriter.begin();
        inbox.begin();
    }

    /** Schedules an iteration after a pause that ended early. */
    void resume() {
        inbox.scheduleIterationBy(scheduler.nowMicros());
    }

    /** Queues an input for the next iteration, which follows after a short delay. */
    public void enqueue(DriverInput input) {
        inbox.put(input);
    }

    /** Returns false if the process has ended. */
    boolean runIteration(List<DriverInput> inputs, long droppedFrames) {
        try {
            boolean mayBeBrief = ticks().allowsBriefIteration();
            if (!mayBeBrief) {
                ticks().beforeIteration(driver);
            }
            if (dead || !core.runIteration(nowMillis(), inputs, mayBeBrief, this::isDead) || dead) {
                return false;
            }
            if (droppedFrames > 0) {
                driver.onFramesDropped(DropReason.INBOX_FULL, droppedFrames);
            }
            core.dispatchOutput(this);
            checkFencingToken();
            if (node.isWitness()) {
                WitnessChecks.check(cluster, node, driver);
            }
            if (core.wasBrief()) {
                return !dead;
            }
            readiness.check(driver.isReady());
            statusListener.run();
            cluster.logObserver().onFirstSlot(node, driver.log().firstSlot());
            if (ticks().prepareSleep(driver, inputs.size())
                    && driver.replicaStatus().inFlightSlots() > 0) {
                fail("it sleeps with an open slot", false);
            }
            ticks().afterIteration(driver);
        } catch (RuntimeException | AssertionError | StackOverflowError thrown) {
            fail("the core threw " + thrown, false);
        }
        return !dead;
    }

    private void checkFencingToken() {
        long token = driver.fencingToken();
        if (token != fencingToken && token != 0) {
            MembersView members =
                    Objects.requireNonNull(driver.status().cluster().members());
            cluster.recorder()
                    .fencingTokens()
                    .onLeadership(
                            driver.replicaStatus().leader(), members.history().forSlot(token), token, appliedSlot());
        }
        fencingToken = token;
    }

    @Nullable
    Loss receive(MessageFrame frame, int bytes) {
        return inbox.admit(frame, bytes);
    }

    /** Records a frame as sent. It leaves when the result runs. */
    public Runnable prepareSend(NodeId to, MessageFrame frame) {
        return cluster.network().prepareSend(transport, to, frame);
    }

    public NodeTicks ticks() {
        return parts.environment().ticks();
    }

    @Override
    public long valueBytes() {
        return inbox.frameBytes() + driver.backlogBytes();
    }

    @Override
    public long commandBytes() {
        return limiter.bytes() + (driver.isLeading() ? driver.replicaStatus().pendingBytes() : 0);
    }

    @Override
    public boolean hasInputs() {
        return !inbox.isEmpty();
    }

    /** Samples the sizes of the node's queues. */
    public TraceEvent.Measured measure() {
        ReplicaStatus replica = driver.replicaStatus();
        return new TraceEvent.Measured(
                scheduler.nowMicros(),
                node.id(),
                replica.inFlightSlots(),
                replica.pendingBytes(),
                limiter.commands(),
                limiter.bytes(),
                inbox.frameBytes(),
                Math.max(driver.snapshotReceiver().bufferedBytes(), snapshots.queuedBytes()));
    }

    /** Sets the action that runs after each iteration. */
    public void setStatusListener(Runnable listener) {
        statusListener = listener;
    }

    public DriverStatus status() {
        return driver.status();
    }

    public Ballot leader() {
        return driver.replicaStatus().leader();
    }

    /** Returns whether this process leads, and takes commands. */
    public boolean isReady() {
        return !dead && driver.isReady();
    }

    public boolean isLeading() {
        return driver.isLeading();
    }

    public SimulatedTransport transport() {
        return transport;
    }

    public StateMachine stateMachine() {
        return application.machine();
    }

    public void transferLeadership(NodeId successor) {
        enqueue(target -> target.transferLeadership(successor));
    }

    public long appliedSlot() {
        return workers.applier().log().applied();
    }

    public long lastCommandSlot() {
        return workers.applier().log().state().lastCommandSlot();
    }

    public EventLog events() {
        return workers.snapshots().events();
    }

    public void stallStateMachine(long micros) {
        applyWorker.stall(micros);
    }

    public long applyStalledMillis() {
        return applyWorker.stalledMillis();
    }

    /**
     * Returns the commit index that this process found in its journal. A node that was out or removed may be unable to
     * apply that far without a leader. It need not pass its earlier processes then.
     */
    public long slotToLoad() {
        long knownChosen = workers.recovered().knownChosen();
        MembershipHistory stored = workers.recovered().history();
        boolean wasRemoved = stored != null && !stored.hasNode(node.id());
        return wasRemoved || driver.attendance().ofAll().isMarked(node.id())
                ? Math.min(knownChosen, appliedBeforeStart)
                : knownChosen;
    }

    /** Returns whether the slot that is being applied knows which directories of this node may apply it. */
    public boolean isAttendanceKnown() {
        return workers.applier().log().state().attendance().isMarked(node.id());
    }

    public boolean isDead() {
        return dead;
    }

    // ---- callers --------------------------------------------------------------------------------------------

    /**
     * Completes a submitted command exactly once: with the driver's outcome, or with a failure when the process ends.
     */
    private static final class OnceCompletion implements SubmittedCommand.Completion {
        private final SimulatedProcess process;
        private final SubmittedCommand.Completion caller;
        private boolean completed;

        OnceCompletion(SimulatedProcess process, SubmittedCommand.Completion caller) {
            this.process = process;
            this.caller = caller;
        }

        @Override
        public void complete(CommandOutcome outcome) {
            if (!completed) {
                completed = true;
                process.pendingCommands.remove(this);
                caller.complete(process.release.unmark(outcome));
            }
        }
    }

    boolean submit(byte[] payload, long timeoutMillis, SubmittedCommand.Completion completion) {
        if (parts.environment().limits().refusesCommands() || !limiter.tryReserve(payload.length)) {
            return false;
        }
        boolean isJudged = readiness.onSubmitted();
        OnceCompletion pending = new OnceCompletion(this, outcome -> {
            if (isJudged) {
                readiness.onOutcome(outcome);
            }
            completion.complete(outcome);
        });
        pendingCommands.add(pending);
        int required = cluster.upgrades().requiredRelease(payload);
        var submission = new SubmittedCommand(payload, timeoutMillis, required, pending);
        enqueueCommands(target -> target.submit(submission), 1, payload.length);
        return true;
    }

    private void enqueueCommands(DriverInput input, int commands, long bytes) {
        if (!ticks().commands().tryHold(input, commands, bytes, this::enqueue)) {
            enqueue(input);
        }
    }

    /** Looks up a command whose outcome was unknown. The lookup completes once, even if the process ends. */
    public void lookUpOutcome(
            CommandOutcome.Unknown command, long timeoutMillis, SubmittedCommand.Completion completion) {
        OnceCompletion pending = new OnceCompletion(this, completion);
        pendingCommands.add(pending);
        enqueue(target ->
                target.lookUpOutcome(command.session(), command.boot(), command.sequence(), timeoutMillis, pending));
    }

    /** Attaches a client's session to this process. */
    public void attach(SessionId session, SessionReceiver receiver) {
        if (!dead) {
            UnmarkingReceiver attached = new UnmarkingReceiver(release, receiver);
            receivers.put(session, attached);
            applyWorker.add(new ApplyTask.Attach(session, 1, attached));
        }
    }

    public void detach(SessionId session, SessionReceiver receiver) {
        UnmarkingReceiver attached = receivers.get(session);
        if (!dead && attached != null && attached.client().equals(receiver)) {
            receivers.remove(session);
            applyWorker.add(new ApplyTask.Detach(session, attached));
        }
    }

    void onCommandsRefused(Notice.CommandsRefused refused) {
        SessionReceiver receiver = receivers.get(refused.session());
        if (receiver != null) {
            receiver.refused(refused.firstSequence(), NodeOutcomes.refusalOf(refused.reason()));
        }
    }

    public void submitForClients(List<Command> commands) {
        if (!dead) {
            long bytes = commands.stream().mapToLong(Command::encodedLength).sum();
            enqueueCommands(target -> target.submitForClients(commands), commands.size(), bytes);
        }
    }

    public long agreedTimeMillis() {
        return workers.applier().log().agreedTimeMillis();
    }

    /** Starts a read. It completes once, even if the process ends. */
    public void read(ReadTask read, SimulatedReads.Caller caller) {
        read(read, caller, List.of(), application::query);
    }

    private void read(ReadTask read, SimulatedReads.Caller caller, List<byte[]> keys, UnaryOperator<byte[]> method) {
        readers.removeIf(SimulatedReads.Caller::isCompleted);
        readers.add(caller);
        caller.bindTo(query -> {
            exchange().reads().name(keys);
            workers.applier().log().inFlight().dependOn(keys);
            if (ranges().refusalOf(keys) != null) {
                throw new IllegalStateException("a split has taken a key");
            }
            return method.apply(query);
        });
        enqueue(target -> target.read(read));
    }

    /**
     * Starts a linearizable read of the counts of {@link KeyedCommand}s. The receiver gets only an answer.
     *
     * @param keys none for all keys of the group
     * @param atFounding the group's hash slots until its first split
     */
    public void readKeys(
            List<Integer> keys,
            HashSlotRange atFounding,
            long timeoutMillis,
            Consumer<Map<Integer, Integer>> receiver) {
        Map<Integer, Integer> counts = new TreeMap<>();
        var caller = new SimulatedReads.Caller(new byte[0], (result, slot) -> {
            if (result != null) {
                receiver.accept(counts);
            }
        });
        boolean isLeased = cluster.config().has(FaultClass.LOCAL_READERS);
        read(
                new ReadTask(isLeased ? ReadTask.Kind.LEASED : ReadTask.Kind.LINEARIZABLE, 0, 0, timeoutMillis, caller),
                caller,
                keys.stream().map(KeyedCommand::bytesOf).toList(),
                query -> {
                    GroupRange range = ranges().range();
                    HashSlotRange owned = range == null ? atFounding : range.owned();
                    counts.clear();
                    IntStream.range(0, KeyedCommand.KEYS)
                            .filter(key ->
                                    keys.isEmpty() ? owned.contains(KeyedCommand.hashSlotOf(key)) : keys.contains(key))
                            .forEach(key -> counts.put(key, keyCounts().countOf(key)));
                    return query;
                });
    }

    public KeyCounts keyCounts() {
        return application.counts();
    }

    /** Returns why the command's release keeps it out of the log, or null. Demands that release. */
    public @Nullable Objection objectionToRelease(byte[] command) {
        int required = cluster.upgrades().requiredRelease(command);
        MembersView members = required == 0 ? null : status().cluster().members();
        MemberReleases releases = members == null ? MemberReleases.NONE : members.releases();
        if (releases.risesFor(required)) {
            enqueue(target -> target.agreement().demand(required));
        }
        return releases.objectionTo(required);
    }

    public @Nullable FailureView failure() {
        return driver.failures().view();
    }

    public boolean isWitnessFull() {
        return driver.snapshots().witnessLog().isFull();
    }

    public GroupRules rules() {
        return rules;
    }

    public Exchange exchange() {
        return rules.exchange();
    }

    public boolean usesNewFormats() {
        return workers.applier().log().state().usesNewFormats();
    }

    public RangeKeeper ranges() {
        return rules.ranges();
    }

    /** Requests a membership change. It completes once, even if the process ends. */
    public void changeMembership(MembershipEdits request, long timeoutMillis, Consumer<ChangeOutcome> operator) {
        operators.add(operator);
        MembershipEdits addressed =
                cluster.network().addresses().withCurrentAddresses(WitnessChecks.withRoles(request, cluster));
        enqueue(target -> target.changeMembership(addressed, timeoutMillis, outcome -> answer(operator, outcome)));
    }

    private void answer(Consumer<ChangeOutcome> operator, ChangeOutcome outcome) {
        if (operators.remove(operator)) {
            operator.accept(outcome);
        }
    }

    private void failPendingReads() {
        ReadFailure failure = new ReadFailure(ReadFailure.Kind.FAILED, "the process has ended", null);
        List.copyOf(readers).forEach(caller -> caller.failed(failure));
        readers.clear();
    }

    private void notifyCallers(CommandOutcome outcome) {
        failPendingReads();
        ChangeOutcome unreachable = new ChangeOutcome.Open(ChangeOutcome.Reason.UNREACHABLE, "the process has ended");
        List.copyOf(operators).forEach(operator -> answer(operator, unreachable));
        List.copyOf(pendingCommands).forEach(pending -> pending.complete(outcome));
    }

    // ---- stopping -------------------------------------------------------------------------------------------

    /** Kills the process. The outcome of its pending commands stays unknown. */
    void die() {
        markDead();
        snapshots.interruptCurrentTask();
        applyWorker.interruptInstall();
        interruptHolds();
        journalWriter.die();
        notifyCallers(new CommandOutcome.Failed("the process was killed", null));
    }

    void close() {
        markDead();
        driver.close();
        applyWorker.close();
        journalWriter.close(journal);
        notifyCallers(NodeOutcomes.CLOSED);
    }

    /** Stops the process after a fatal error. The trace omits the library's packages, so it survives a refactoring. */
    public void fail(String error, boolean explainedByFault) {
        if (!dead) {
            String reason = LIBRARY_PACKAGE.matcher(error).replaceAll("");
            markDead();
            node.onProcessStopped(this, reason, explainedByFault);
            notifyCallers(new CommandOutcome.Failed(reason, null));
        }
    }

    /** Injects a failure after which a host does not restart the replica. */
    public void failPermanently(String reason) {
        needsOperator = true;
        fail(reason, true);
    }

    public boolean needsOperator() {
        return needsOperator || isMarkedAsCopy();
    }

    public void stopAsCopy(String reason) {
        journal.markAsCopy();
        fail(reason, true);
    }

    public boolean isMarkedAsCopy() {
        return workers.journal().isMarkedAsCopy();
    }

    private void markDead() {
        dead = true;
        ticks().end();
        snapshots.onProcessEnded();
        volume.close();
        parts.environment().limits().leave();
        if (parts.link() != null) {
            parts.link().close();
        }
        cluster.network().connections().onStopped(transport);
    }

    // ---- workers --------------------------------------------------------------------------------------------

    @Override
    public void queueWrites(List<JournalWrite> writes) {
        journalWriter.add(writes);
    }

    @Override
    public void flushFrames() {
        if (parts.link() != null) {
            parts.link().flush();
        }
    }

    @Override
    public void queueApplyTasks(List<ApplyTask> tasks) {
        tasks.forEach(applyWorker::add);
    }

    @Override
    public void queueSnapshotTask(SnapshotTask task) {
        snapshots.queue(task);
    }

    @Nullable
    StateWrite writeOf(SnapshotTask task) {
        return workers.snapshots().writeOf(task);
    }

    void runSnapshotTask(SnapshotTask task) {
        if (task instanceof SnapshotTask.Finish finish) {
            cluster.logObserver().onSnapshotReceived(node, finish.id().slot());
        }
        try {
            workers.snapshots().run(task, applyWorker::add);
        } catch (StoreFailedException failed) {
            if (!node.disk().isLosingPower()) {
                fail(failed.toString(), node.disk().hasFailed());
            }
        }
    }

    @Override
    public void queueLogRead(JournalRead read) {
        scheduleRead(() -> journalWriter.read(read));
    }

    @Override
    public void queueHolds(SortedMap<HoldName, Long> holds) {
        unstoredHolds = holds;
        scheduleRead(() -> {
            unstoredHolds = null;
            workers.snapshots().storeHolds(holds);
        });
    }

    /** Performs a random part of a pending write of the holds, as a killed process would. */
    private void interruptHolds() {
        if (unstoredHolds != null) {
            node.disk().losePowerAtCall(1 + node.crashRandom.nextInt(HOLDS_DISK_CALLS_MAX));
            workers.snapshots().storeHolds(unstoredHolds);
        }
    }

    @Override
    public void queueSnapshotRead(SnapshotReadRequest read) {
        scheduleRead(() -> workers.snapshots().serve(read));
    }

    private void scheduleRead(Runnable read) {
        scheduler.after(node.random().nextLong(1, cluster.conditions().forceMicrosMax() + 1), () -> {
            if (!dead) {
                read.run();
            }
        });
    }
}
