// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.paxos.model.Entry;
import io.paxos.model.Position;
import io.paxos.testing.TestCluster;
import java.io.DataInput;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;

/** Writes numbered commands, and reads them back. */
final class LogReaders {
    static final Duration TIMEOUT = Duration.ofSeconds(30);

    private LogReaders() {}

    /** Returns the numbers from {@code first} to {@code last} as texts. */
    static List<String> numbers(int first, int last) {
        return IntStream.rangeClosed(first, last).mapToObj(Integer::toString).toList();
    }

    /** Submits the numbers, each padded to 1,000 bytes. */
    static void write(PaxosNode node, int first, int last) {
        node.submitAll(
                        numbers(first, last).stream()
                                .map(number -> RecordingMachine.bytes(String.format("%-1000s", number)))
                                .toList(),
                        TIMEOUT)
                .forEach(CompletableFuture::join);
    }

    /** Writes rounds of 10 numbers, beginning with {@code first}. All nodes take a snapshot after each round. */
    static void writeWithSnapshots(TestCluster<?> cluster, int first, int last) {
        for (int number = first; number <= last; number += 10) {
            write(cluster.leader(), number, number + 9);
            for (PaxosNode node : cluster.nodes()) {
                node.reader().end().join();
                node.snapshot().join();
            }
        }
    }

    /** Reads up to the linearizable end. */
    static List<Entry> read(PaxosNode node, Position from) {
        node.reader().end().join();
        List<Entry> entries = new ArrayList<>();
        for (LogPage page = node.reader().read(from, Duration.ZERO).join();
                !page.entries().isEmpty();
                page = node.reader().read(page.next(), Duration.ZERO).join()) {
            entries.addAll(page.entries());
        }
        return entries;
    }

    /** Returns the numbers from the first readable position. */
    static List<String> readable(PaxosNode node) {
        node.reader().end().join();
        return texts(read(node, node.reader().first().join()));
    }

    static List<String> texts(List<Entry> entries) {
        return entries.stream()
                .map(entry -> RecordingMachine.text(entry.command()).strip())
                .toList();
    }

    static <T extends Throwable> T failureOf(Class<T> type, CompletableFuture<?> future) {
        return assertInstanceOf(
                type, assertThrows(CompletionException.class, future::join).getCause());
    }

    static double metric(PaxosNode node, String name) {
        return node.metrics().all().stream()
                .filter(metric -> metric.name().equals(name))
                .findFirst()
                .orElseThrow()
                .value();
    }

    /** Has no state, but unlike {@link StateMachine#NONE} it counts as a state machine. */
    static final class Forgetful implements StateMachine {
        @Override
        public byte[] apply(Entry entry) {
            return new byte[0];
        }

        @Override
        public Snapshot snapshot() {
            return out -> {};
        }

        @Override
        public void restore(DataInput in) {}
    }
}
