// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.build.Effort;
import io.paxos.internal.facade.LogMark;
import io.paxos.model.Position;
import io.paxos.transport.netty.client.PaxosClient;
import io.paxos.transport.netty.client.PaxosClientBuilder;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills every node and the process of {@code log copy}, while clients write and the nodes trim their logs. The property
 * {@code copy.entries} sets the number of commands, rounded down to a multiple of 20.
 */
@Tag("slow")
class LogCopyIT {

    private static final int WRITERS = 2;

    /** Commands are written before each of four kills, before each restart, and twice at the end. */
    private static final int PHASES = 10;

    private static final int ENTRIES = Integer.getInteger("copy.entries", Effort.of(10_000, 1_000_000));
    private static final int ROUNDS_PER_PHASE = ENTRIES / WRITERS / PHASES;

    /** A command has more than 20 bytes, so each phase spans several snapshot intervals. */
    private static final int SNAPSHOT_BYTES = ENTRIES / PHASES * 5;

    private static final Pattern STORED_POSITION = Pattern.compile("# next (\\S+) log \\w{32} crc32c \\w{8}\n\\z");

    private final List<NumberedWriter> writers = new ArrayList<>();
    private KvCluster cluster;
    private PaxosClient observer;
    private Process consumer;

    @TempDir
    Path home;

    @AfterEach
    void stopAll() {
        if (consumer != null) {
            KvCluster.kill(consumer);
        }
        writers.forEach(NumberedWriter::close);
        if (observer != null) {
            observer.close();
        }
        cluster.close();
    }

    @Test
    void theCopyHoldsEachAppliedCommandOnceAndInOrder() throws Exception {
        startAll();
        killAndRestartNode(cluster.awaitLeader());
        // The consumer stays with one follower until a read fails. So one of these kills hits its node.
        int leader = cluster.awaitLeader();
        killAndRestartNode((leader + 1) % KvCluster.NODES);
        killAndRestartNode((leader + 2) % KvCluster.NODES);
        killAndRestartConsumer();
        writePhase();
        writePhase();
        for (NumberedWriter writer : writers) {
            writer.finish();
        }
        awaitCopy();
        CommandRun.of(copyArguments().toArray(String[]::new)).assertFailed(1, "is open in another process");
        KvCluster.kill(consumer);

        checkCopy();
        for (int node = 0; node < KvCluster.NODES; node++) {
            assertTrue(Long.parseLong(cluster.info(node, "floor_slot")) > 0, "n" + (node + 1) + " never trimmed");
        }
    }

    private void startAll() throws IOException {
        cluster = new KvCluster(home);
        IntStream.range(0, KvCluster.NODES).forEach(this::startNode);
        IntStream.range(0, KvCluster.NODES).forEach(cluster::awaitReady);
        startConsumer();
        observer = connect();
        for (int i = 0; i < WRITERS; i++) {
            writers.add(new NumberedWriter("w" + i, ROUNDS_PER_PHASE * PHASES, connect()));
        }
        awaitCopy(); // The hold exists before the first command.
    }

    private void killAndRestartNode(int node) throws InterruptedException {
        writePhase();
        cluster.kill(node);
        writePhase();
        awaitCopy();
        startNode(node);
        cluster.awaitReady(node);
        awaitCopy();
    }

    /** While the consumer is down, only its hold keeps the entries of one phase. */
    private void killAndRestartConsumer() throws IOException, InterruptedException {
        writePhase();
        assertTrue(consumer.isAlive(), this::consumerLog);
        KvCluster.kill(consumer);
        // SIGKILL rarely interrupts a write, so the test adds the torn tail.
        Files.writeString(copy(), "9:0 ADD \"w0\" 1\n# next 9", StandardOpenOption.APPEND);
        writePhase();
        startConsumer();
    }

    /** Returns while the last commands are in flight. */
    private void writePhase() throws InterruptedException {
        for (int round = 0; round < ROUNDS_PER_PHASE; round++) {
            for (NumberedWriter writer : writers) {
                writer.submitNext();
            }
        }
    }

    private void checkCopy() throws IOException {
        Position previous = null;
        try (BufferedReader lines = Files.newBufferedReader(copy())) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                if (!line.startsWith("#")) {
                    String[] words = line.split(" ", -1);
                    assertEquals(4, words.length, line);
                    Position position = Position.parse(words[0]);
                    assertTrue(previous == null || previous.compareTo(position) < 0, line);
                    writers.get(Integer.parseInt(words[2].replaceAll("\\D", "")))
                            .checkNext(position, line);
                    previous = position;
                }
            }
        }
        writers.forEach(NumberedWriter::assertAllChecked);
    }

    /** Waits until the copy holds all acknowledged commands. */
    private void awaitCopy() {
        Position end = observer.reader().end().join();
        KvCluster.await("copy up to " + end, () -> {
            assertTrue(consumer.isAlive(), this::consumerLog);
            Matcher stored = STORED_POSITION.matcher(endOfCopy());
            return stored.find()
                    && LogMark.decode(Position.parse(stored.group(1))).next().compareTo(end) >= 0;
        });
    }

    private String endOfCopy() {
        if (!Files.exists(copy())) {
            return "";
        }
        try (RandomAccessFile file = new RandomAccessFile(copy().toFile(), "r")) {
            byte[] bytes = new byte[128];
            file.seek(Math.max(0, file.length() - bytes.length));
            return new String(bytes, 0, Math.max(0, file.read(bytes)), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void startNode(int node) {
        List<String> options = new ArrayList<>(cluster.remoteOption(node));
        options.addAll(List.of("--log-reads", "--snapshot-every", Integer.toString(SNAPSHOT_BYTES)));
        cluster.start(node, options);
    }

    private void startConsumer() throws IOException {
        consumer = new ProcessBuilder(KvCluster.java(copyArguments()))
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        home.resolve("copy.log").toFile()))
                .start();
    }

    private List<String> copyArguments() {
        String servers = IntStream.range(0, KvCluster.NODES)
                .mapToObj(node -> "127.0.0.1:" + cluster.remotePort(node))
                .collect(Collectors.joining(","));
        return List.of("log", "copy", copy().toString(), "--hold", "copy", "--follow", "--servers", servers);
    }

    private PaxosClient connect() {
        PaxosClientBuilder builder = PaxosClient.builder().timeout(Duration.ofMinutes(1));
        IntStream.range(0, KvCluster.NODES).forEach(node -> builder.address("127.0.0.1", cluster.remotePort(node)));
        return builder.connect();
    }

    private Path copy() {
        return home.resolve("copy");
    }

    private String consumerLog() {
        try {
            return "the consumer ended:\n" + Files.readString(home.resolve("copy.log"));
        } catch (IOException e) {
            return e.toString();
        }
    }
}
