// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.member;

import io.paxos.internal.message.Message;
import io.paxos.internal.message.Message.WitnessLevel;
import io.paxos.internal.message.Message.WitnessState;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.node.apply.LogIndex;
import io.paxos.internal.node.driver.ApplyFeed;
import io.paxos.internal.node.driver.DriverOptions;
import io.paxos.internal.node.driver.DriverPorts;
import io.paxos.internal.node.driver.EffectExecutor;
import io.paxos.internal.node.driver.FrameSender;
import io.paxos.internal.node.driver.PauseAwareClock;
import io.paxos.internal.node.driver.TickPort;
import io.paxos.internal.node.driver.command.NodeSession;
import io.paxos.internal.node.driver.read.LogRetention;
import io.paxos.internal.node.driver.read.RetainedLog;
import io.paxos.internal.node.driver.read.VolumeLimits;
import io.paxos.internal.protocol.Event;
import io.paxos.internal.protocol.Notice;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * In a cluster with a witness, keeps a slot until each quorum contains a full voter that has forced it as chosen.
 * Suppose B is down, and A continues with the witness W. If A is then lost, only the log of W lets B catch up. A keeps
 * that log too. Otherwise B would need a snapshot that only A has. With four full voters, any three are enough, because
 * the fourth can fetch a snapshot in every quorum.
 *
 * <p>At its limit, a witness asks the leader to refuse commands. It still votes, because B needs it for an election,
 * and an operator for the removal of a lost voter. A witness that drops its log instead reports the risk.
 *
 * <p>Used only by the driver's thread, except for {@link #problems} and {@link #isFull}.
 */
public final class WitnessLog {

    private static final int WARNING_PERCENT = 80;

    /** A report counts for this number of polls. A witness that has failed must not pause the writes. */
    private static final int REPORT_POLLS = 4;

    /** The state is never left on a single disk, even if the quorums would allow that. */
    private static final int COPIES_MIN = 2;

    private record Report(NodeId witness, WitnessState state, long atMillis) {}

    private final MemberId self;
    private final EffectExecutor core;
    private final PauseAwareClock clock;
    private final FrameSender outbox;
    private final ApplyFeed feed;
    private final NodeSession session;
    private final DriverPorts ports;
    private final RetainedLog log;
    private final LogRetention retention;
    private final long intervalMillis;

    /** The latest durable commit index of each other full voter, or -1 before its first answer. */
    private final TreeMap<MemberId, Long> prefixes = new TreeMap<>();

    private final TreeMap<MemberId, Report> reports = new TreeMap<>();
    private List<Membership> memberships = List.of();
    private List<MemberId> witnesses = List.of();
    private long pollAtMillis = Long.MIN_VALUE;

    /** The commit index at the last poll, or -1 if a full voter has advanced since. */
    private long polledSlot = -1;

    private volatile boolean isFull;
    private volatile List<String> problems = List.of();

    public WitnessLog(
            MemberId self,
            EffectExecutor core,
            PauseAwareClock clock,
            FrameSender outbox,
            ApplyFeed feed,
            NodeSession session,
            DriverPorts ports,
            RetainedLog log,
            DriverOptions options) {
        this.self = self;
        this.core = core;
        this.clock = clock;
        this.outbox = outbox;
        this.feed = feed;
        this.session = session;
        this.ports = ports;
        this.log = log;
        this.retention = options.retention();
        this.intervalMillis = options.timing().electionTimeoutMinMillis();
    }

    /** The voters of a change in progress count too. */
    void onHistory(MembershipHistory history) {
        memberships = Stream.concat(Stream.of(history.current()), Stream.ofNullable(history.previous()))
                .toList();
        List<MemberId> voters = memberships.stream()
                .flatMap(membership -> membership.voters().stream())
                .distinct()
                .toList();
        witnesses = voters.stream().filter(MemberId::isWitness).toList();
        List<MemberId> awaited = voters.stream()
                .filter(voter -> !witnesses.isEmpty() && !voter.isWitness() && !voter.equals(self))
                .toList();
        prefixes.keySet().retainAll(awaited);
        polledSlot = -1;
        awaited.forEach(voter -> prefixes.putIfAbsent(voter, -1L));
        reports.keySet().retainAll(witnesses);
    }

    void onProgress(MemberId from, Message.DurableProgress progress) {
        Long earlier = prefixes.replace(from, progress.knownChosen());
        if (earlier != null && earlier != progress.knownChosen()) {
            polledSlot = -1;
        }
    }

    void onState(MemberId from, WitnessState state) {
        if (witnesses.contains(from)) {
            reports.put(from, new Report(from.node(), state, clock.iterationMillis()));
            evaluateReports();
        }
    }

    /** Lowers a floor that the snapshots allow to the one that the full voters allow. */
    public long limit(long allowed) {
        return prefixes.isEmpty() ? allowed : Math.min(allowed, Math.max(prefixOf(awaitedVoter()), abandonedSlot()));
    }

    /** Returns the full voter whose progress decides how much log is kept. */
    private MemberId awaitedVoter() {
        return memberships.stream()
                .map(this::awaitedVoterOf)
                .min(Comparator.comparingLong(this::prefixOf))
                .orElseThrow();
    }

    /** Starts with all voters, and sets the most advanced full voters aside until the others cannot elect a leader. */
    private MemberId awaitedVoterOf(Membership membership) {
        List<MemberId> advancedFirst = membership.fullVoters().stream()
                .sorted(Comparator.comparingLong(this::prefixOf).reversed())
                .toList();
        List<MemberId> others = new ArrayList<>(membership.voters());
        int copies = 0;
        do {
            others.remove(advancedFirst.get(copies++));
        } while (copies < advancedFirst.size()
                && (copies < COPIES_MIN || membership.isPhase1Quorum(membership.votersAmong(others))));
        return advancedFirst.get(copies - 1);
    }

    /** This member has every slot that it could delete. */
    private long prefixOf(MemberId fullVoter) {
        return prefixes.getOrDefault(fullVoter, Long.MAX_VALUE);
    }

    /** Returns the slot up to which this member gives the log up, although a full voter may need it. */
    private long abandonedSlot() {
        boolean isDiskShort = log.shortage() == VolumeLimits.Shortage.SEVERE;
        if (!self.isWitness()) {
            return isDiskShort
                    ? Long.MAX_VALUE
                    : reports.values().stream()
                            .mapToLong(report -> report.state.floor())
                            .max()
                            .orElse(0);
        }
        if (!retention.dropsWitnessLog()) {
            return 0;
        }
        LogIndex index = log.index();
        return index.samples().stream()
                .filter(sample -> !isDiskShort && index.newestSample().bytes() - sample.bytes() < bytesMax())
                .mapToLong(LogIndex.Sample::slot)
                .findFirst()
                .orElse(Long.MAX_VALUE);
    }

    /** Returns whether a poll is due. The caller then trims the log, and calls {@link #poll}. */
    public boolean isDue() {
        return clock.iterationMillis() >= dueMillis();
    }

    /** See {@link TickPort.Timed}. */
    public long dueMillis() {
        return isIdle() ? Long.MAX_VALUE : pollAtMillis;
    }

    /** Polls end once the last one is current, and all reachable full voters have the log. A group then sleeps. */
    private boolean isIdle() {
        if (!problems.isEmpty() || witnesses.isEmpty()) {
            return problems.isEmpty();
        }
        long knownChosen = feed.knownChosen();
        return polledSlot == knownChosen
                && prefixes.entrySet().stream()
                        .noneMatch(voter -> voter.getValue() < knownChosen
                                && ports.isReachable(voter.getKey().node()));
    }

    /**
     * Does the periodic work for the witnesses.
     *
     * @param coveredSlot the slot up to which this member's snapshots make the log unnecessary
     */
    public void poll(long coveredSlot) {
        pollAtMillis = clock.iterationMillis() + intervalMillis;
        long knownChosen = feed.knownChosen();
        polledSlot = knownChosen;
        prefixes.forEach((voter, prefix) -> {
            if (prefix < knownChosen) {
                outbox.send(voter.node(), new Message.ProgressRequest(knownChosen));
            }
        });
        if (witnesses.contains(self)) {
            MemberId awaited = awaitedVoter();
            var state = new WitnessState(log.floor(), ownLevel(coveredSlot, prefixOf(awaited)), awaited.node());
            prefixes.keySet().forEach(voter -> outbox.send(voter.node(), state));
            if (state.level() == WitnessLevel.FULL) { // A learner takes commands too.
                memberships.get(0).learners().forEach(learner -> outbox.send(learner, state));
            }
            reports.put(self, new Report(self.node(), state, clock.iterationMillis()));
        }
        evaluateReports();
    }

    private WitnessLevel ownLevel(long coveredSlot, long stored) {
        long bytes = log.status().bytesFrom(log.floor() + 1);
        boolean isHeld = stored < coveredSlot;
        if (isHeld
                && !retention.dropsWitnessLog()
                && (bytes >= bytesMax() || log.shortage() == VolumeLimits.Shortage.SEVERE)) {
            return WitnessLevel.FULL;
        }
        // After a restart, the witness does not remember what it has dropped while a voter was silent.
        if (log.floor() > Math.max(0, stored) && (stored >= 0 || retention.dropsWitnessLog())) {
            return WitnessLevel.INCOMPLETE;
        }
        return isHeld && (bytes >= bytesMax() / 100 * WARNING_PERCENT || log.shortage() != VolumeLimits.Shortage.NONE)
                ? WitnessLevel.NEARLY_FULL
                : WitnessLevel.HEALTHY;
    }

    /** The replicas of a host share the limit. */
    private long bytesMax() {
        return log.availableOf(retention.bytesMax());
    }

    private void evaluateReports() {
        long oldestMillis = clock.iterationMillis() - REPORT_POLLS * intervalMillis;
        List<Report> troubled = reports.values().stream()
                .filter(report -> report.atMillis >= oldestMillis && report.state.level() != WitnessLevel.HEALTHY)
                .toList();
        List<String> earlier = problems;
        problems = troubled.stream()
                .map(report -> describe(report.witness, report.state))
                .toList();
        problems.stream()
                .filter(problem -> !earlier.contains(problem))
                .forEach(problem -> ports.onNotice(new Notice.WitnessProblem(problem)));
        boolean isFullNow = troubled.stream().anyMatch(report -> report.state.level() == WitnessLevel.FULL);
        if (isFullNow != isFull) {
            isFull = isFullNow;
            session.setWitnessFull(isFullNow);
            core.stepAndDrain(new Event.WitnessFull(isFullNow));
        }
    }

    private String describe(NodeId witness, WitnessState state) {
        String remedy = state.awaited().equals(self.node())
                ? ". This node must catch up; start the other full voters"
                : ". Start " + state.awaited() + ", or replace or remove it";
        return "the witness " + witness
                + switch (state.level()) {
                    case HEALTHY, NEARLY_FULL -> " nears the limit of the log that it keeps for " + state.awaited();
                    case FULL -> " is full, so writes are refused until " + state.awaited() + " has caught up";
                    case INCOMPLETE ->
                        " lacks log that " + state.awaited() + " needs, so one more loss could lose writes";
                }
                + remedy;
    }

    /** Returns whether a witness has recently reported that it is full. Any thread may call this method. */
    public boolean isFull() {
        return isFull;
    }

    /** Returns what an operator should know about the witnesses. Any thread may call this method. */
    public List<String> problems() {
        return problems;
    }

    /** Returns whether the node votes as a witness, also in a change in progress. */
    boolean votesAsWitness(NodeId node) {
        return witnesses.stream().anyMatch(witness -> witness.node().equals(node));
    }
}
