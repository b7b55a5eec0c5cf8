// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.power;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Three guests and their load. It prints each step with the time since its creation. */
final class GuestCluster {
    private static final Duration STEP_TIMEOUT = Duration.ofMinutes(20);
    private static final Duration STALL_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
    private static final int FURTHER_FLUSHES_MAX = 10;

    private final long startNanos = System.nanoTime();
    private final List<Guest> guests = new ArrayList<>();
    private final GuestLoad load = new GuestLoad(guests);
    private final Random random;

    /** A guest lacks keys whose writes were acknowledged. */
    static final class LostWritesException extends Exception {
        private static final long serialVersionUID = 1;

        LostWritesException(String message) {
            super(message);
        }
    }

    GuestCluster(Path image, Path home, String filesystem, Random random) throws IOException {
        this.random = random;
        Guest.createNetwork();
        for (int number = 1; number <= 3; number++) {
            guests.add(new Guest(number, image, home, filesystem));
        }
    }

    List<Guest> guests() {
        return List.copyOf(guests);
    }

    private static String idsOf(List<Guest> some) {
        return some.stream().map(Guest::id).collect(Collectors.joining(","));
    }

    void awaitInfo(List<Guest> some, String field, String value) {
        for (Guest guest : some) {
            await(
                    field + ":" + value + " on " + guest.id(),
                    () -> guest.info(field).equals(value));
        }
        report(idsOf(some) + " report " + field + ":" + value);
    }

    void startLoad() {
        load.start(random);
    }

    /** Waits until each writer has this number of further keys acknowledged. */
    void awaitWrites(int keys) {
        List<Integer> before = load.acknowledgedKeys();
        await(keys + " further keys of each writer", () -> {
            List<Integer> now = load.acknowledgedKeys();
            return IntStream.range(0, now.size()).allMatch(i -> now.get(i) >= before.get(i) + keys);
        });
    }

    /**
     * Cuts the power of these guests. Each disk stalls in one of its next flushes, because unflushed sectors exist at
     * that moment. The load stops when no guest is left.
     *
     * @param survivingShare the probability that an unflushed sector survives
     */
    void cut(List<Guest> victims, double survivingShare) throws IOException, InterruptedException {
        victims.forEach(victim -> victim.disk().stallAfter(random.nextInt(FURTHER_FLUSHES_MAX)));
        poll(
                STALL_TIMEOUT,
                () -> victims.stream().allMatch(victim -> victim.disk().isStalled()));
        for (Guest victim : victims) {
            victim.halt();
        }
        List<Integer> lostSectors = new ArrayList<>();
        for (Guest victim : victims) {
            lostSectors.add(victim.disk().losePower(survivingShare, random));
        }
        if (guests.stream().anyMatch(Guest::isOn)) {
            load.disconnect();
        } else {
            load.stop();
        }
        report("cut " + idsOf(victims) + ", lost sectors: " + lostSectors);
    }

    /** Waits until these guests are ready, and checks all writes through each of them. */
    void checkWrites(List<Guest> readers) throws LostWritesException {
        awaitInfo(readers, "ready", "yes");
        int acknowledged =
                load.acknowledgedKeys().stream().mapToInt(Integer::intValue).sum();
        for (Guest reader : readers) {
            int lost = load.countLostKeys(reader);
            if (lost > 0) {
                throw new LostWritesException(
                        reader.id() + " lacks " + lost + " of " + acknowledged + " acknowledged keys");
            }
        }
        report("all " + acknowledged + " acknowledged keys are there");
    }

    void report(String step) {
        System.out.printf("%5d s  %s%n", TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos), step);
    }

    void await(String goal, BooleanSupplier condition) {
        await(guests, goal, condition);
    }

    /** Waits for the condition. Fails at once if the server of one of these guests exits. */
    static void await(List<Guest> guests, String goal, BooleanSupplier condition) {
        boolean isReached = poll(STEP_TIMEOUT, () -> {
            guests.forEach(Guest::checkRunning);
            return condition.getAsBoolean();
        });
        if (!isReached) {
            throw new AssertionError("waited " + STEP_TIMEOUT.toMinutes() + " minutes for " + goal);
        }
    }

    private static boolean poll(Duration timeout, BooleanSupplier condition) {
        long start = System.nanoTime();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - start > timeout.toNanos()) {
                return false;
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
        return true;
    }
}
