// SPDX-License-Identifier: Apache-2.0
package io.paxos.tables;

import io.paxos.LogPage;
import io.paxos.PaxosNode;
import io.paxos.model.NodeId;
import io.paxos.model.Position;
import io.paxos.tables.ReleasedRows.Sample;
import io.paxos.transport.InProcessNetwork;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * One node that stores or checks each of the {@link ReleasedRows} as a row, a result and an event. It uses only the API
 * of version 0.6.0.
 */
public final class ReleasedRowsService implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    /** The keys of each table. A snapshot lies between their updates. */
    private static final List<String> KEYS = List.of("in-snapshot", "in-log");

    private final Map<String, String> differences = new TreeMap<>();
    private final PaxosNode node;
    private final Tables tables;

    private ReleasedRowsService(Path directory, boolean isNew) {
        var machine = new TableMachine().requestRetention(Duration.ofDays(365));
        node = PaxosNode.builder()
                .cluster("rows")
                .node("n1")
                .voters("n1")
                .directory(directory)
                .formatIfEmpty(isNew)
                .snapshotEveryBytes(1 << 30) // Turns the early snapshots off.
                .logRetainedBytes(1 << 20)
                .submitTimeout(TIMEOUT)
                .transport(new InProcessNetwork().transport(new NodeId(1)))
                .stateMachine(machine)
                .start();
        tables = machine.tables();
    }

    /** Writes a new directory. Takes its path, and then each major version of Jackson on the class path. */
    public static void main(String[] arguments) {
        List<Integer> jacksons =
                Stream.of(arguments).skip(1).map(Integer::valueOf).toList();
        try (var service = new ReleasedRowsService(Path.of(arguments[0]), true)) {
            ReleasedRows.samples(jacksons).forEach(sample -> service.store(sample, KEYS.get(0)));
            service.node.snapshot().join();
            ReleasedRows.samples(jacksons).forEach(sample -> service.store(sample, KEYS.get(1)));
        }
    }

    private <T> void store(Sample<T> sample, String key) {
        tables.updateOnce(sample.name() + " " + key, key, sample.type(), rows -> {
            rows.emit(Tables.json(sample.type()), sample.value());
            return rows.put(tableOf(sample), key, sample.value());
        });
    }

    /**
     * Reads each sample that both applications have, and updates its rows.
     *
     * @param writers the major versions of Jackson that were on the writer's class path
     * @param readers those on this class path
     * @return the first difference of each sample that has one, by its name
     */
    public static Map<String, String> differences(Path directory, List<Integer> writers, List<Integer> readers)
            throws InterruptedException {
        List<Sample<?>> samples = ReleasedRows.samples(writers);
        try (var service = new ReleasedRowsService(directory, false)) {
            List<byte[]> events = service.events();
            if (events.size() != KEYS.size() * samples.size()) {
                throw new AssertionError("the log has " + events.size() + " events");
            }
            for (int i = 0; i < events.size(); i++) {
                Sample<?> sample = samples.get(i % samples.size());
                if (sample.jackson() == 0 || readers.contains(sample.jackson())) {
                    service.check(sample, KEYS.get(i / samples.size()), events.get(i));
                }
            }
            return service.differences;
        }
    }

    private List<byte[]> events() throws InterruptedException {
        node.awaitReady(TIMEOUT);
        Position end = node.reader().end().join();
        List<byte[]> events = new ArrayList<>();
        for (Position next = Position.FIRST; next.compareTo(end) < 0; ) {
            LogPage page = node.reader().readAndWait(next, TIMEOUT);
            page.entries().forEach(entry -> events.addAll(entry.events()));
            next = page.next();
        }
        return events;
    }

    private <T> void check(Sample<T> sample, String key, byte[] event) {
        Supplier<T> row =
                () -> tables.read(rows -> rows.get(tableOf(sample), key).orElseThrow());
        compare(sample, "the row " + key, row);
        compare(sample, "the event " + key, () -> Tables.json(sample.type()).decode(event));
        compare(
                sample,
                "the result " + key,
                () -> tables.updateOnce(sample.name() + " " + key, key, sample.type(), rows -> {
                    throw new IllegalStateException("the request is not stored");
                }));
        compare(sample, "the updated row " + key, () -> {
            Table<String, T> table = tableOf(sample);
            tables.update(rows -> rows.put(table, key, rows.get(table, key).orElseThrow()));
            return row.get();
        });
    }

    /** Also compares the texts, because {@code equals} ignores the order of a set or a map. */
    private <T> void compare(Sample<T> sample, String place, Supplier<T> reader) {
        try {
            T found = reader.get();
            if (!Objects.deepEquals(sample.value(), found)
                    || !textOf(sample.value()).equals(textOf(found))) {
                differences.putIfAbsent(
                        sample.name(), place + " is " + textOf(found) + ", not " + textOf(sample.value()));
            }
        } catch (RuntimeException refused) {
            differences.putIfAbsent(sample.name(), place + " is refused: " + refused);
        }
    }

    private static String textOf(Object value) {
        return Arrays.deepToString(new Object[] {value});
    }

    private static <T> Table<String, T> tableOf(Sample<T> sample) {
        return Table.of(sample.name(), String.class, sample.type());
    }

    @Override
    public void close() {
        node.close();
    }
}
