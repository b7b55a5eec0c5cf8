// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.message.Message;
import io.paxos.internal.message.Message.Canvass;
import io.paxos.internal.message.Message.CatchUpPage;
import io.paxos.internal.model.Batch;
import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.model.DurableState;
import io.paxos.internal.model.FoundingPlan;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.protocol.Effects.Envelope;
import io.paxos.model.MemberId;
import io.paxos.model.QuorumSystem;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Replicas whose members change, on a network that a test controls. Writes are durable at once, unless a crash cuts
 * them off. Every value that a replica learns is checked against the votes of the slot's own voters.
 */
final class ChangingCluster {
    private static final long TICK_MILLIS = 25;
    private static final long DEADLINE_MILLIS = 30_000;

    record Packet(MemberId from, MemberId to, Message message) {}

    private final Membership founding;
    private final LeaseTerms leases;
    private final TreeMap<MemberId, Given.Memory> disks = new TreeMap<>();
    private final TreeMap<MemberId, Replica> running = new TreeMap<>();
    private final TreeMap<MemberId, List<Notice>> notices = new TreeMap<>();
    private final TreeMap<MemberId, Predicate<DurableRecord>> crashPoints = new TreeMap<>();
    private final ArrayDeque<Packet> network = new ArrayDeque<>();
    private final TreeSet<MemberId> paused = new TreeSet<>();
    private final TreeMap<MemberId, Long> pausedMillis = new TreeMap<>();
    private final ChosenLog log;
    private Predicate<Packet> lost = packet -> false;
    private long nowMillis;
    private long counter;

    /** Starts the voters, and waits until the first one leads. */
    ChangingCluster(Membership founding, LeaseTerms leases) {
        this.founding = founding;
        this.leases = leases;
        this.log = new ChosenLog(founding);
        for (MemberId voter : founding.voters()) {
            disks.put(voter, Given.memory(voter, founding));
            start(voter);
        }
        lose(packet -> packet.message() instanceof Canvass && !packet.from().equals(Given.A));
        await(() -> role(Given.A) == ReplicaStatus.Role.LEADING);
        heal();
    }

    static ChangingCluster of(int voters, int alpha) {
        return new ChangingCluster(Given.members(voters, Given.MAJORITY, alpha), LeaseTerms.OFF);
    }

    /** Starts or restarts members. A member without a disk gets an empty one, and joins. */
    void start(MemberId... members) {
        for (MemberId member : members) {
            DurableState state = disks.computeIfAbsent(
                            member, fresh -> Given.fresh(fresh).voteless())
                    .state();
            FoundingPlan plan = FoundingPlan.of(state.voteless() ? log.latest() : founding);
            notices.put(member, new ArrayList<>());
            running.put(
                    member,
                    new Replica(
                            state,
                            plan,
                            Given.FOUNDING,
                            Timing.DEFAULT,
                            ProtocolLimits.DEFAULT,
                            leases,
                            ++counter,
                            StartMode.of(state.voteless(), false)));
            tick(member);
        }
    }

    private void tick(MemberId member) {
        if (!paused.contains(member)) {
            step(member, new Event.TimeIsNow(nowMillis - pausedMillis.getOrDefault(member, 0L)));
        }
    }

    void stop(MemberId... members) {
        List.of(members).forEach(running::remove);
    }

    /** Stops the member's clock, and drops its incoming packets. A test can still pass it events with {@link #step}. */
    void pause(MemberId member) {
        paused.add(member);
    }

    void resume(MemberId member) {
        paused.remove(member);
    }

    /** Gives the member a snapshot of all slots that the source knows as chosen. */
    void installSnapshot(MemberId member, MemberId source) {
        Proposal last = log.read(Given.slot(knownChosen(source))).get(0);
        step(
                member,
                new Event.SnapshotInstalled(
                        last.slot(),
                        Batch.agreedTimeMillisOf(last.value()),
                        replica(source).history(),
                        false));
    }

    boolean isRunning(MemberId member) {
        return running.containsKey(member);
    }

    /** Stops the member right after it has written the next matching record. */
    void crashAfter(MemberId member, Predicate<DurableRecord> record) {
        crashPoints.put(member, record);
    }

    /** Drops the matching packets, and only these. */
    void lose(Predicate<Packet> packets) {
        lost = packets;
    }

    void heal() {
        lose(packet -> false);
        crashPoints.clear();
    }

    void step(MemberId member, Event event) {
        Replica replica = running.get(member);
        if (replica == null) {
            return;
        }
        Effects effects = replica.step(event);
        effects.chosen().forEach(log::learned);
        send(member, effects.sendNow());
        for (DurableRecord record : effects.writes()) {
            if (record instanceof DurableRecord.Trimmed trimmed) {
                disks.get(member).floor(trimmed.floor());
            } else {
                disks.get(member).after(List.of(record));
            }
            if (record instanceof DurableRecord.Accepted vote) {
                log.voted(member, vote.proposal());
            }
            if (crashPoints.getOrDefault(member, never -> false).test(record)) {
                crashPoints.remove(member);
                stop(member);
                return;
            }
        }
        send(member, effects.sendAfterWrites());
        for (Notice notice : effects.notices()) {
            assertFalse(notice instanceof Notice.MustStop, notice::toString);
            notices.get(member).add(notice);
            if (notice instanceof Notice.CatchUpRead read) {
                Message page = new CatchUpPage(
                        read.nonce(), read.slots().first(), log.read(read.slots()), 0, knownChosen(member));
                send(member, List.of(new Envelope(read.to(), page)));
            }
        }
    }

    private void send(MemberId from, List<Envelope> envelopes) {
        for (Envelope envelope : envelopes) {
            for (MemberId to : running.keySet()) {
                if (to.node().equals(envelope.to())) {
                    network.add(new Packet(from, to, envelope.message()));
                }
            }
        }
    }

    /** Delivers one packet, or lets time pass if there is none. */
    private void advance() {
        Packet packet = network.poll();
        if (packet == null) {
            nowMillis += TICK_MILLIS;
            paused.forEach(member -> pausedMillis.merge(member, TICK_MILLIS, Long::sum));
            List.copyOf(running.keySet()).forEach(this::tick);
        } else if (!paused.contains(packet.to()) && (packet.from().equals(packet.to()) || !lost.test(packet))) {
            step(packet.to(), new Event.MessageArrived(packet.from(), packet.message()));
        }
    }

    /** Runs until the condition holds, and stops at that very step. */
    void await(BooleanSupplier condition) {
        long deadline = nowMillis + DEADLINE_MILLIS;
        for (int steps = 0; !condition.getAsBoolean(); steps++) {
            assertTrue(nowMillis < deadline && steps < 500_000, () -> "no progress: " + this);
            advance();
        }
    }

    void run(long millis) {
        await(after(millis));
    }

    BooleanSupplier after(long millis) {
        long end = nowMillis + millis;
        return () -> nowMillis >= end;
    }

    /** Repeats a request as the driver does, until the condition holds. */
    void request(MemberId at, Membership next, boolean force, BooleanSupplier until) {
        await(() -> {
            if (!until.getAsBoolean()) {
                step(at, new Event.ChangeRequested(next.version(), next, force));
                BooleanSupplier isDue = after(Timing.DEFAULT.heartbeatMillis());
                await(() -> until.getAsBoolean() || isDue.getAsBoolean());
            }
            return until.getAsBoolean();
        });
    }

    /** Requests a change, and waits until some replica knows that it is chosen. */
    void choose(MemberId at, Membership next) {
        request(at, next, false, () -> log.latest().equals(next));
    }

    /** Requests a change, and waits until some replica knows that it is complete. */
    void change(MemberId at, Membership next) {
        choose(at, next);
        await(log::isComplete);
    }

    /** Starts new directories, adds them as learners, and lets them catch up. */
    void addLearners(MemberId at, MemberId... members) {
        start(members);
        change(at, next(log.latest().voters(), List.of(members)));
        await(() -> Stream.of(members).allMatch(member -> role(member) == ReplicaStatus.Role.LEARNER));
    }

    Membership next(MemberId... voters) {
        return next(List.of(voters), List.of());
    }

    Membership next(List<MemberId> voters, List<MemberId> learners) {
        return next(voters, learners, Given.MAJORITY);
    }

    Membership next(List<MemberId> voters, List<MemberId> learners, QuorumSystem quorums) {
        return new Membership(
                log.latest().version() + 1,
                voters,
                learners.stream().map(MemberId::node).toList(),
                quorums,
                founding.alpha());
    }

    void submit(MemberId at) {
        step(at, new Event.CommandsSubmitted(List.of(Given.command(++counter, "x"))));
    }

    /** Waits until one of these members leads, gets a command chosen, and all of them know it. Returns the leader. */
    MemberId awaitService(MemberId... members) {
        run(2_000);
        Predicate<MemberId> leads = member -> role(member) == ReplicaStatus.Role.LEADING;
        await(() -> log.isComplete() && Stream.of(members).anyMatch(leads));
        MemberId leader = Stream.of(members).filter(leads).findFirst().orElseThrow();
        long before = log.length();
        submit(leader);
        await(() -> Stream.of(members).allMatch(member -> knownChosen(member) > before));
        return leader;
    }

    <N extends Notice> List<N> notices(MemberId member, Class<N> type) {
        return notices.get(member).stream()
                .filter(type::isInstance)
                .map(type::cast)
                .toList();
    }

    Replica replica(MemberId member) {
        return running.get(member);
    }

    ReplicaStatus.Role role(MemberId member) {
        return replica(member).status().role();
    }

    long knownChosen(MemberId member) {
        return replica(member).status().knownChosen();
    }

    ChosenLog log() {
        return log;
    }

    long nowMillis() {
        return nowMillis;
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        running.forEach((member, replica) -> text.append(
                String.format("%n%s %s at %d, %s", member, role(member), knownChosen(member), replica.history())));
        return text.toString();
    }
}
