// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.paxos.model.Entry;
import io.paxos.model.Position;
import java.io.DataInput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * Counts its commands, and emits each word of a command as an event. It refuses the command "invalid" and the query
 * "throw". The answer to any other query is the count.
 */
public final class Echo implements StateMachine {

    private long count;

    static List<String> eventsOf(List<Entry> entries) {
        return entries.stream()
                .flatMap(entry -> entry.events().stream())
                .map(event -> new String(event, UTF_8))
                .toList();
    }

    /** Returns the events from the position to the end of the log. */
    public static List<String> eventsFrom(Position first, LogReader reader) {
        List<String> events = new ArrayList<>();
        Position end = reader.end().join();
        for (Position from = first; from.compareTo(end) < 0; ) {
            LogPage page = reader.read(from, Duration.ofMillis(50)).join();
            events.addAll(eventsOf(page.entries()));
            from = page.next();
        }
        return events;
    }

    static void emitWords(Entry entry) {
        Stream.of(new String(entry.command(), UTF_8).split(" ", -1))
                .filter(word -> !word.isEmpty())
                .forEach(word -> entry.emit(word.getBytes(UTF_8)));
    }

    public static long countOf(byte[] result) {
        return ByteBuffer.wrap(result).getLong();
    }

    @Override
    public byte[] apply(Entry entry) {
        emitWords(entry);
        count++;
        return query(new byte[0]);
    }

    @Override
    public void validate(byte[] command) {
        if (Arrays.equals(command, "invalid".getBytes(UTF_8))) {
            throw new IllegalArgumentException("that word is not allowed");
        }
    }

    @Override
    public byte[] query(byte[] query) {
        if (Arrays.equals(query, "throw".getBytes(UTF_8))) {
            throw new IllegalStateException("no such query");
        }
        return ByteBuffer.allocate(Long.BYTES).putLong(count).array();
    }

    @Override
    public Snapshot snapshot() {
        long captured = count;
        return out -> out.writeLong(captured);
    }

    @Override
    public void restore(DataInput in) throws IOException {
        count = in.readLong();
    }
}
