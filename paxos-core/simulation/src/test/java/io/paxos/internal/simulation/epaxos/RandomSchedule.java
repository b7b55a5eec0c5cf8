// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.epaxos;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * Runs a few commands with arbitrary delays, losses, repetitions, timeouts and crashes. Recoveries then meet far more
 * often than in a comparison. Finally a minority stops, and the others must execute all committed commands.
 */
final class RandomSchedule {

    private static final long TIMEOUT_MICROS = 1_000;
    private static final int STEPS_PER_REPLICA = 120;
    private static final int CALM_TICKS_MAX = 2_000;

    private record Sent(int from, int to, EPaxosMessage message) {}

    private final class Machine implements EPaxosPorts {
        final int index;
        final SortedMap<InstanceId, Instance> disk = new TreeMap<>();
        final List<Runnable> unforced = new ArrayList<>();
        EPaxosReplica replica;
        long nowMicros;
        int executedShared;
        int executed;

        Machine(int index) {
            this.index = index;
            restart();
        }

        void restart() {
            unforced.clear();
            executedShared = 0;
            executed = 0;
            replica = new EPaxosReplica(index, quorums, TIMEOUT_MICROS, this, random, disk);
        }

        void force() {
            unforced.forEach(Runnable::run);
            unforced.clear();
        }

        void tick(long micros) {
            nowMicros += micros;
            replica.tick();
        }

        boolean isSettled() {
            return executed == safety.committedCommands()
                    && disk.values().stream().allMatch(Instance::isCommitted);
        }

        @Override
        public long nowMicros() {
            return nowMicros;
        }

        @Override
        public void write(InstanceId id, Instance instance) {
            unforced.add(() -> {
                disk.put(id, instance);
                if (instance.isCommitted()) {
                    safety.onCommit(id, instance.proposal());
                }
            });
        }

        @Override
        public void send(int to, EPaxosMessage message) {
            unforced.add(() -> inFlight.add(new Sent(index, to, message)));
        }

        @Override
        public void execute(long operation, boolean isShared) {
            unforced.add(() -> {
                executed++;
                if (isShared) {
                    safety.onExecute(index, executedShared++, operation);
                }
            });
        }

        @Override
        public void countProposal(int proposer, boolean isRefused) {}
    }

    private final long seed;
    private final SplittableRandom random;
    private final Quorums quorums;
    private final EPaxosSafety safety;
    private final List<Machine> machines;
    private final List<Sent> inFlight = new ArrayList<>();

    /** Lost commits force recoveries of instances that are already decided. */
    private final boolean losesCommits;

    /** Messages pass only within each side of a partition. One bit per replica. */
    private int sides;

    private long operations;

    RandomSchedule(long seed) {
        this.seed = seed;
        this.random = new SplittableRandom(seed);
        this.quorums = new Quorums(new int[] {3, 5, 5, 5, 4, 7}[random.nextInt(6)]);
        this.safety = new EPaxosSafety(text -> fail("seed " + seed + ": " + text));
        this.machines =
                IntStream.range(0, quorums.replicas()).mapToObj(Machine::new).toList();
        this.losesCommits = random.nextInt(4) > 0;
    }

    void run() {
        int commands = random.nextInt(2, 6);
        int steps = random.nextInt(1, STEPS_PER_REPLICA * machines.size());
        int stepsPerPartition = random.nextInt(10, 100);
        for (int step = 0; step < steps; step++) {
            if (random.nextInt(stepsPerPartition) == 0) {
                sides = random.nextInt(1 << machines.size());
            }
            Machine machine = machines.get(random.nextInt(machines.size()));
            if (operations < commands && random.nextInt(8) == 0) {
                machine.replica.submit(++operations, random.nextInt(8) > 0);
            } else if (inFlight.isEmpty() || random.nextInt(24) == 0) {
                machine.tick(random.nextLong(8 * TIMEOUT_MICROS));
            } else {
                machine = deliverOne();
            }
            if (random.nextInt(64) == 0) {
                machine.restart();
            }
            machine.force();
        }
        settle();
    }

    private Machine deliverOne() {
        int at = random.nextInt(inFlight.size());
        Sent sent = random.nextInt(16) == 0 ? inFlight.get(at) : inFlight.remove(at);
        boolean isLost = ((sides >> sent.from) & 1) != ((sides >> sent.to) & 1)
                || (losesCommits && sent.message instanceof EPaxosMessage.Commit);
        if (!isLost) {
            machines.get(sent.to).replica.receive(sent.from, sent.message);
        }
        return machines.get(sent.to);
    }

    /** A stopped coordinator may hold the only commit of a command, so the first phase only needs all decisions. */
    private void settle() {
        List<Machine> running = new ArrayList<>(machines);
        while (running.size() > quorums.majority()) {
            running.remove(random.nextInt(running.size()));
        }
        inFlight.removeIf(sent -> random.nextBoolean());
        runCalmly(
                running,
                () -> running.stream()
                        .flatMap(each -> each.disk.values().stream())
                        .allMatch(Instance::isCommitted));
        runCalmly(machines, () -> machines.stream().allMatch(Machine::isSettled));
    }

    private void runCalmly(List<Machine> running, BooleanSupplier isDone) {
        for (int tick = 0; !isDone.getAsBoolean(); tick++) {
            assertTrue(tick < CALM_TICKS_MAX, "seed " + seed + ": " + running.size() + " replicas make no progress");
            running.forEach(machine -> machine.tick(TIMEOUT_MICROS / 2));
            running.forEach(Machine::force);
            while (!inFlight.isEmpty()) {
                Sent sent = inFlight.remove(random.nextInt(inFlight.size()));
                Machine receiver = machines.get(sent.to);
                if (running.contains(receiver)) {
                    receiver.replica.receive(sent.from, sent.message);
                    receiver.force();
                }
            }
        }
    }
}
