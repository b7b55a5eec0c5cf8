// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty;

import io.paxos.InvalidCommandException;
import io.paxos.transport.netty.client.PaxosClient;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/**
 * Measures what commands that throw cost while a member is absent. Three members run in processes with the defaults, on
 * the ports from 7201 and 7301. A remote client sends the commands. Arguments: {@code NEW_DIR ROUNDS [OTHER_JAR]}.
 *
 * <p>With the server jar of another build, it compares only the catch-up of a returning member. The members of both
 * builds then run from their source.
 */
public final class MinorityBenchmark implements AutoCloseable {

    private static final String CLASS_PATH = System.getProperty("java.class.path");
    private static final Path MEMBER_SOURCE = Path.of(
            System.getProperty("repository.root", "."),
            "paxos-transport-netty/src/test/java/io/paxos/transport/netty/MinorityMember.java");
    private static final int IN_FLIGHT = 1_000;

    private final Path directory;
    private final String classPath;
    private final String program;
    private final Process[] members = new Process[4];
    private final PaxosClient client;
    private final Semaphore permits = new Semaphore(IN_FLIGHT);
    private final AtomicLong goodFailed = new AtomicLong();
    private final AtomicLong badUnanswered = new AtomicLong();
    private final AtomicLong longestNanos = new AtomicLong();

    private MinorityBenchmark(Path parent, String classPath, String program) throws IOException {
        this.directory = Files.createTempDirectory(parent, "minority");
        this.classPath = classPath;
        this.program = program;
        for (int number = 1; number <= 3; number++) {
            start(number);
        }
        for (int number = 1; number <= 3; number++) {
            awaitReady(number);
        }
        var builder = PaxosClient.builder();
        IntStream.rangeClosed(1, 3).forEach(number -> builder.address("127.0.0.1", 7300 + number));
        this.client = builder.connect();
    }

    public static void main(String[] arguments) throws IOException, InterruptedException {
        Path parent = Files.createDirectories(Path.of(arguments[0]));
        int rounds = Integer.parseInt(arguments[1]);
        if (arguments.length > 2) {
            for (int round = 1; round <= rounds; round++) {
                for (String first : List.of("", arguments[2] + File.pathSeparator)) {
                    try (var cluster = new MinorityBenchmark(parent, first + CLASS_PATH, MEMBER_SOURCE.toString())) {
                        cluster.catchUp(first.isEmpty() ? "this build" : "other build");
                    }
                }
            }
            return;
        }
        try (var cluster = new MinorityBenchmark(parent, CLASS_PATH, MinorityMember.class.getName())) {
            cluster.underLoad("warm-up", 25, () -> Thread.sleep(10_000));
            cluster.underLoad("25 throwing and 200 good per second", 25, () -> Thread.sleep(20_000));
            for (int round = 1; round <= rounds; round++) {
                cluster.underLoad("rolling restart, none throwing", 0, cluster::restartInTurn);
                cluster.underLoad("the first throwing commands, 10 per second", 10, () -> Thread.sleep(3_000));
                cluster.underLoad("rolling restart, 10 throwing per second", 10, cluster::restartInTurn);
            }
            cluster.withDeadMember();
        }
    }

    private interface Step {
        void run() throws IOException, InterruptedException;
    }

    private void underLoad(String name, int badPerSecond, Step step) throws IOException, InterruptedException {
        long beganNanos = System.nanoTime();
        try (var timer = Executors.newSingleThreadScheduledExecutor()) {
            var _ = timer.scheduleAtFixedRate(() -> send(1), 0, 5, TimeUnit.MILLISECONDS);
            if (badPerSecond > 0) {
                var _ = timer.scheduleAtFixedRate(() -> send(0), 0, 1_000 / badPerSecond, TimeUnit.MILLISECONDS);
            }
            step.run();
        }
        report(name, beganNanos);
    }

    private void restartInTurn() throws IOException, InterruptedException {
        for (int number = 1; number <= 3; number++) {
            stop(number);
            start(number);
            awaitReady(number);
            Thread.sleep(1_000);
        }
    }

    private void withDeadMember() throws InterruptedException {
        members[3].destroyForcibly().waitFor();
        Thread.sleep(1_000);
        long beganNanos = System.nanoTime();
        IntStream.range(0, 101_000).forEach(i -> send(i % 101 == 0 ? 0 : 1));
        report("one member dead, 1,000 throwing and 100,000 good", beganNanos);
    }

    private void catchUp(String name) throws IOException, InterruptedException {
        send(1);
        stop(3);
        IntStream.range(0, 500_000).forEach(_ -> send(1));
        awaitAnswers();
        start(3);
        System.out.println(name + ": ready after " + awaitReady(3) + " ms, with 500,000 missed commands");
    }

    private void send(long divisor) {
        permits.acquireUninterruptibly();
        long beganNanos = System.nanoTime();
        var _ = MinorityMember.NUMBERS.on(client).submit(divisor).whenComplete((_, failure) -> {
            if (divisor != 0) {
                goodFailed.addAndGet(failure == null ? 0 : 1);
                longestNanos.accumulateAndGet(System.nanoTime() - beganNanos, Math::max);
            } else if (failure == null
                    || !(failure.getCause() instanceof InvalidCommandException
                            || failure instanceof InvalidCommandException)) {
                badUnanswered.incrementAndGet();
            }
            permits.release();
        });
    }

    private void awaitAnswers() {
        permits.acquireUninterruptibly(IN_FLIGHT);
        permits.release(IN_FLIGHT);
    }

    private void report(String name, long beganNanos) {
        awaitAnswers();
        System.out.printf(
                Locale.ROOT,
                "%-50s %5.1f s, %d good ones failed, %d throwing ones without their error, longest wait %d ms%n",
                name,
                (System.nanoTime() - beganNanos) / 1e9,
                goodFailed.getAndSet(0),
                badUnanswered.getAndSet(0),
                longestNanos.getAndSet(0) / 1_000_000);
    }

    private void start(int number) throws IOException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        members[number] = new ProcessBuilder(
                        java, "-Xmx512m", "-cp", classPath, program, directory.toString(), String.valueOf(number))
                .redirectError(ProcessBuilder.Redirect.appendTo(
                        directory.resolve("n" + number + ".log").toFile()))
                .start();
    }

    /** Returns how long the member has needed, in milliseconds. */
    private String awaitReady(int number) throws IOException {
        String millis = members[number].inputReader().readLine();
        if (millis == null) {
            throw new IOException("n" + number + " has ended; see its log in " + directory);
        }
        return millis;
    }

    private void stop(int number) throws IOException, InterruptedException {
        members[number].getOutputStream().close();
        members[number].waitFor();
    }

    @Override
    public void close() {
        client.close(Duration.ZERO);
        for (int number = 1; number <= 3; number++) {
            var _ = members[number].destroyForcibly().onExit().join();
        }
    }
}
