// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import io.paxos.internal.message.Skip;
import io.paxos.internal.model.GroupName;
import io.paxos.internal.model.Membership;
import io.paxos.internal.node.driver.failure.FailureView;
import io.paxos.internal.node.driver.failure.SkipRequest;
import io.paxos.internal.node.driver.failure.SkipRequest.Scope;
import io.paxos.internal.node.failure.FailurePolicy;
import io.paxos.internal.protocol.ReplicaStatus;
import io.paxos.internal.simulation.FaultClass;
import io.paxos.internal.simulation.Simulator;
import io.paxos.internal.simulation.bank.KeyedCommand;
import io.paxos.internal.simulation.client.OperationPayload;
import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.internal.simulation.node.SimulatedProcess;
import io.paxos.internal.simulation.property.AppliesInOrder;
import io.paxos.internal.simulation.property.Property;
import io.paxos.internal.simulation.property.SessionsInOrder;
import io.paxos.internal.simulation.trace.TraceEvent;
import io.paxos.internal.simulation.world.FaultyCall;
import io.paxos.internal.simulation.world.FaultyCall.End;
import io.paxos.internal.simulation.world.SimulatedCluster;
import io.paxos.internal.simulation.world.Upgrades;
import io.paxos.model.Entry;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.Position;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Deploys builds that fail at some commands: they throw after they have changed the state, undo the command, or hang.
 * An operator skips those commands, with and without force, or deploys another build. Once the faults end, every build
 * is correct.
 *
 * <p>{@code SkippedNowhereApplied}: no replica applies a command that is skipped, before or after the decision. The
 * ordinary properties cover the rest: the refusal, equal states after a rebuild, readers, and all later commands.
 */
final class FaultyBuilds implements Upgrades {

    /** The skips in all runs of this JVM, which show that the runs reach them. */
    static final LongAdder SKIPS = new LongAdder();

    // How long the operator waits for a voter that cannot get a state, and then keeps it stopped, in election timeouts.
    private static final int WAIT_TIMEOUTS = 3;
    private static final int STOP_TIMEOUTS = 10;

    /** Where a command throws. */
    private enum Mistake {
        NONE,
        /** In every build but a corrected one. */
        EVERYWHERE,
        /** In one of two builds. */
        IN_ONE_BUILD,
        /** In some processes, whatever their build. */
        LOCAL
    }

    /** @param number counts the starts of the run */
    private record Build(int number, boolean isSecond, boolean isCorrected, FailurePolicy policy) {}

    /** Remembers when and why each node has last stopped. */
    private static final class LastStops implements Property {
        private final Map<NodeId, TraceEvent.Stopped> byNode = new HashMap<>();

        @Override
        public Set<TraceEvent.Kind> watches() {
            return Set.of(TraceEvent.Kind.STOPPED);
        }

        @Override
        public @Nullable String observe(TraceEvent event) {
            if (event instanceof TraceEvent.Stopped stop) {
                byNode.put(stop.node(), stop);
            }
            return null;
        }
    }

    private final SimulatedCluster log;
    private final SplittableRandom random;
    private final long endMicros;
    private final long salt;
    private final int mistakeOneIn;
    private final int correctedOneIn;
    private final int restartOneIn;
    private final FailurePolicy policy;

    /** Each mistake ends in one of these ways. */
    private final List<End> ends;

    private final Map<NodeId, Build> builds = new HashMap<>();

    /** When each node has last stopped at a command. */
    private final Map<NodeId, Long> failureMicros = new HashMap<>();

    private final Set<Position> applied = new HashSet<>();
    private final Set<Position> failed = new HashSet<>();
    private final Set<Position> forced = new HashSet<>();
    private final Set<Position> hung = new HashSet<>();

    /** The members that have stored each skip. */
    private final Map<Position, Set<MemberId>> skipped = new HashMap<>();

    /** For each skip, a slot that does not precede its decision. */
    private final Map<Position, Long> decidedBy = new HashMap<>();

    /** For each member, the skips that all others had stored before its first start. */
    private final Map<MemberId, Set<Position>> skippedBeforeStart = new HashMap<>();

    private int starts;

    /** When a build has last applied a command at which another one fails. */
    private long passedMicros = -1;

    private FaultyBuilds(SimulatedCluster log) {
        this.log = log;
        this.random = log.scheduler().independentRandom("mistakes of " + log.name());
        this.endMicros = log.config().faultPhaseMicros();
        this.salt = random.nextLong();
        this.mistakeOneIn = 4 << random.nextInt(4);
        this.correctedOneIn = 2 << random.nextInt(4);
        this.restartOneIn = 4 << random.nextInt(4);
        this.policy = List.of(FailurePolicy.values()).get(random.nextInt(FailurePolicy.values().length));
        this.ends = List.of(
                        List.of(End.THROWS),
                        List.of(End.UNDOES),
                        List.of(End.UNDOES, End.UNDOES, End.THROWS),
                        List.of(End.UNDOES, End.THROWS, End.HANGS, End.HANGS))
                .get(random.nextInt(4));
        scheduleOperator();
    }

    static Simulator<?, ?, ?> ofOneLog(Simulator<?, ?, ?> simulation) {
        return judged(simulation).withUpgrades(FaultyBuilds::of);
    }

    /** Adds the property that the builds of one log need. */
    static Simulator<?, ?, ?> judged(Simulator<?, ?, ?> simulation) {
        return simulation.alsoJudging(() -> List.of(new LastStops()));
    }

    /** A restored cluster runs a corrected build. */
    static Upgrades of(SimulatedCluster log) {
        return log.name().equals(SimulatedCluster.NAME) ? new FaultyBuilds(log) : NONE;
    }

    static Simulator<?, ?, ?> ofGroups(Simulator<?, ?, ?> simulation) {
        return simulation.withUpgrades(
                log -> GroupName.parse(log.name()).map(GroupName::group).orElse(0) > 0 ? new FaultyBuilds(log) : NONE);
    }

    private boolean hasEnded() {
        return log.nowMicros() >= endMicros;
    }

    // ---- builds ---------------------------------------------------------------------------------------------

    @Override
    public int install(SimulatedNode node) {
        boolean followsAdvice = policy == FailurePolicy.STOP && failureMicros.containsKey(node.id());
        builds.put(
                node.id(),
                new Build(
                        ++starts,
                        random.nextBoolean(),
                        random.nextInt(correctedOneIn) == 0,
                        followsAdvice ? FailurePolicy.WAIT : policy));
        skippedBeforeStart.computeIfAbsent(node.member(), member -> skipsOfAllOthers(member));
        return 0;
    }

    private Set<Position> skipsOfAllOthers(MemberId self) {
        List<MemberId> others = log.nodes().stream()
                .map(SimulatedNode::member)
                .filter(member -> !member.equals(self) && skippedBeforeStart.containsKey(member))
                .toList();
        Set<Position> positions = new HashSet<>(skipped.keySet());
        positions.removeIf(position -> !skipped.get(position).containsAll(others));
        return positions;
    }

    /** Any value above 0 lets the members exchange their states. */
    @Override
    public boolean changesReleases() {
        return automaticReleaseMax() > 0;
    }

    @Override
    public int automaticReleaseMax() {
        return 1;
    }

    @Override
    public FailurePolicy failurePolicy(SimulatedNode node) {
        return builds.get(node.id()).policy();
    }

    @Override
    public boolean hasFaultyBuilds() {
        return true;
    }

    @Override
    public void onEntry(SimulatedNode node, int release, Entry entry) {
        SimulatedProcess process = node.process();
        if (process == null || KeyedCommand.in(entry.command()) != null) {
            return;
        }
        long operation = OperationPayload.operationOf(entry.command());
        if (throwsFor(node, operation, entry.position())) {
            End end = endOf(operation);
            if (end == End.THROWS) {
                byte[] command = OperationPayload.commandOf(entry.command());
                process.stateMachine()
                        .apply(new Entry(entry.position(), entry.agreedTimeMillis(), entry.session(), command));
            } else if (end == End.HANGS) {
                hang(node, process, entry.position());
            }
            failed.add(entry.position());
            excuseSequenceNumber(log, node, operation, entry.position());
            throw new FaultyCall("a mistake in operation " + operation, end);
        }
        passedMicros = mistakeOf(operation) == Mistake.NONE ? passedMicros : log.nowMicros();
        applied.add(entry.position());
        checkNotBoth(node, entry.position());
    }

    /**
     * A process that hangs never reveals the earlier commands of its batch, so they may still be skipped. The
     * properties would count them as applied, so such a call throws instead.
     */
    private End endOf(long operation) {
        End end = ends.get(new SplittableRandom(~salt + operation).nextInt(ends.size()));
        return end == End.HANGS && (hasEnded() || passedMicros == log.nowMicros()) ? End.THROWS : end;
    }

    /** A probe soon ends the process. The frozen disk keeps the unwinding of the call from recording a failure. */
    private void hang(SimulatedNode node, SimulatedProcess process, Position position) {
        hung.add(position);
        node.disk().setFrozen(true);
        log.scheduler().after(1 + random.nextLong(timeoutMicros() / 8), () -> {
            if (process.isDead()) {
                return;
            }
            if (node.isReplica()) {
                process.fail("the state machine hangs", true);
            } else if (random.nextBoolean()) {
                node.crash(false);
                node.start();
            } else {
                node.close();
                node.start();
            }
        });
    }

    private Mistake mistakeOf(long operation) {
        SplittableRandom ofOperation = new SplittableRandom(salt + operation);
        return ofOperation.nextInt(mistakeOneIn) > 0
                ? Mistake.NONE
                : List.of(Mistake.EVERYWHERE, Mistake.EVERYWHERE, Mistake.IN_ONE_BUILD, Mistake.LOCAL)
                        .get(ofOperation.nextInt(4));
    }

    private boolean throwsFor(SimulatedNode node, long operation, Position position) {
        Mistake mistake = mistakeOf(operation);
        if (mistake == Mistake.NONE) {
            return false;
        }
        if (!applied.contains(position) && isUnprotected(node, position)) {
            return !hasEnded() || failed.contains(position);
        }
        Build build = builds.get(node.id());
        return !hasEnded()
                && switch (mistake) {
                    case EVERYWHERE -> !build.isCorrected();
                    case IN_ONE_BUILD -> build.isSecond();
                    default -> new SplittableRandom(salt + operation + 7_919L * build.number()).nextInt(3) == 0;
                };
    }

    /**
     * Returns whether the node could apply the command although the voters skip it. The library only detects that
     * afterwards, so such a node runs the faulty build.
     */
    private boolean isUnprotected(SimulatedNode node, Position position) {
        Membership members = log.recorder().historyAsOf(position.slot() - 1).current();
        boolean isMember = members.isVoter(node.member()) || members.learners().contains(node.id());
        boolean isOfMember = isMember
                || (members.voters().stream().anyMatch(voter -> voter.node().equals(node.id()))
                        && node.process().isAttendanceKnown());
        boolean isRemoved = node.process().status().replica().role() == ReplicaStatus.Role.REMOVED;
        boolean isAsked = (isOfMember || isRemoved) && !node.isDamaged() && !isCoveredByForce(position);
        return !isAsked && !skippedBeforeStart.get(node.member()).contains(position);
    }

    /** A force also covers the later commands that were in the log at its decision. */
    private boolean isCoveredByForce(Position position) {
        return forced.stream()
                .anyMatch(each -> each.equals(position)
                        || (each.compareTo(position) < 0
                                && position.slot() < decidedBy.getOrDefault(each, Long.MAX_VALUE)));
    }

    /** Prepares a property for a state that goes back, or that skips slots which were recorded before a failure. */
    @Override
    public void beforeRestore(SimulatedNode node) {
        observe(log, AppliesInOrder.class, new TraceEvent.Restored(log.nowMicros(), node.id(), 0, 0, 0));
    }

    /** Prepares a property for a sequence number without an effect. */
    static void excuseSequenceNumber(SimulatedCluster log, SimulatedNode node, long operation, Position position) {
        observe(
                log,
                SessionsInOrder.class,
                new TraceEvent.Executed(log.nowMicros(), node.id(), 0, operation, position, 0));
    }

    private static void observe(SimulatedCluster log, Class<? extends Property> type, TraceEvent event) {
        log.recorder().judges().properties().stream().filter(type::isInstance).forEach(each -> each.observe(event));
    }

    @Override
    public void onSkipped(SimulatedNode node, Skip skip) {
        decidedBy.putIfAbsent(skip.position(), node.process().status().replica().knownChosen());
        SKIPS.add(skipped.containsKey(skip.position()) ? 0 : 1);
        skipped.computeIfAbsent(skip.position(), position -> new HashSet<>()).add(node.member());
        if (hasEnded() && node.isDamaged() && log.config().has(FaultClass.DAMAGED_SNAPSHOTS)) {
            // The rebuild stops the node if its snapshot is damaged. Only a start fetches another one.
            long skipMicros = log.nowMicros();
            log.scheduler().after(timeoutMicros(), () -> startAfterRebuild(node, skipMicros));
        }
        checkNotBoth(node, skip.position());
    }

    /** {@code StopsOnlyForCause} excuses many stops of a damaged node, and this start must not hide them. */
    private void startAfterRebuild(SimulatedNode node, long skipMicros) {
        for (Property property : log.recorder().judges().properties()) {
            TraceEvent.Stopped stop = property instanceof LastStops stops ? stops.byNode.get(node.id()) : null;
            if (stop != null && stop.atMicros() >= skipMicros && !isExpected(stop)) {
                log.reportViolation("StopsOnlyForCause", node.id() + " stopped after a skip: " + stop.reason());
            }
        }
        node.start();
    }

    private boolean isExpected(TraceEvent.Stopped stop) {
        return stop.reason().startsWith("a snapshot cannot be restored")
                || stop.reason().equals("closed") // Only the run itself closes a node.
                || stop.atMicros() == failureMicros.getOrDefault(stop.node(), -1L);
    }

    private void checkNotBoth(SimulatedNode node, Position position) {
        if (applied.contains(position) && skipped.containsKey(position)) {
            log.recorder()
                    .reportViolation(
                            "SkippedNowhereApplied",
                            "the command at " + position + " is both applied and skipped, last by " + node.id());
        }
    }

    // ---- the operator ---------------------------------------------------------------------------------------

    @Override
    public boolean onApplyFailed(SimulatedNode node) {
        failureMicros.put(node.id(), log.nowMicros());
        log.scheduler().after(1 + random.nextLong(timeoutMicros() / 4), node::start);
        return true;
    }

    private long timeoutMicros() {
        return 1_000 * log.config().electionTimeoutMaxMillis();
    }

    private void scheduleOperator() {
        log.scheduler().after(1 + random.nextLong(timeoutMicros() / 2), () -> {
            for (SimulatedNode node : log.nodes()) {
                SimulatedProcess process = node.process();
                FailureView view = process == null ? null : process.failure();
                if (view != null && !process.isDead()) {
                    repair(node, process, view);
                }
            }
            scheduleOperator();
        });
    }

    private void repair(SimulatedNode node, SimulatedProcess process, FailureView view) {
        Position position = view.failure().position();
        boolean throwsAgain = isCoveredByForce(position)
                || (log.history().current().isVoter(node.member()) && isUnprotected(node, position));
        boolean mustForce = hasEnded() && throwsAgain && !applied.contains(position);
        if (hasEnded() && skipped.containsKey(position)) {
            return; // The node must get past the command by itself.
        }
        if (hasEnded() ? !mustForce : random.nextInt(restartOneIn) == 0) {
            restart(node, process);
        } else if (mustForce || policy != FailurePolicy.SKIP || hung.contains(position) || random.nextInt(4) == 0) {
            int forceOneIn = hung.contains(position) ? 2 : 8;
            boolean force = mustForce || (!applied.contains(position) && random.nextInt(forceOneIn) == 0);
            Scope scope = force ? Scope.FORCED : random.nextInt(4) == 0 ? Scope.SERIES : Scope.ONE;
            if (force) {
                forced.add(position);
            }
            if (mustForce && log.nowMicros() > endMicros + WAIT_TIMEOUTS * timeoutMicros()) {
                stopVotersWithoutState();
            }
            long timeoutMillis = timeoutMicros() / 1_000 * (mustForce ? 5 : 1 + random.nextInt(5));
            process.enqueue(driver -> driver.failures()
                    .skip(new SkipRequest(
                            position, view.failure().checksumText(), scope, timeoutMillis, outcome -> {})));
        }
    }

    /** The refusal's advice for a voter that has lost its state while it was in. Waiting members cannot copy their stores for it. */
    private void stopVotersWithoutState() {
        for (SimulatedNode node : log.nodes()) {
            SimulatedProcess process = node.process();
            if (process != null
                    && !node.isReplica()
                    && node.hasStore()
                    && process.appliedSlot() < process.status().floor()) {
                node.crash(false);
                log.scheduler().after(STOP_TIMEOUTS * timeoutMicros(), node::start);
            }
        }
    }

    /** A host starts its replica again by itself. */
    private void restart(SimulatedNode node, SimulatedProcess process) {
        if (node.isReplica()) {
            process.fail("the operator deploys another build", true);
        } else if (random.nextInt(3) == 0) {
            node.leaveAndClose(node::start);
        } else {
            node.crash(random.nextBoolean());
            node.start();
        }
    }
}
