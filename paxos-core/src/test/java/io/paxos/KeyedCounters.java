// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.paxos.model.Entry;
import io.paxos.model.HashSlotRange;
import io.paxos.model.HashSlots;
import java.io.DataInput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** A command counts up the keys that it lists, separated by spaces. The empty query returns the number of keys. */
public class KeyedCounters implements KeyedStateMachine {

    private TreeMap<String, Long> counts = new TreeMap<>();

    static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }

    static long numberOf(byte[] result) {
        return ByteBuffer.wrap(result).getLong();
    }

    /** Returns a key with a hash slot in the range. */
    static String keyIn(int first, int end) {
        return IntStream.iterate(0, number -> number + 1)
                .mapToObj(number -> "key" + number)
                .filter(key -> HashSlots.of(key) >= first && HashSlots.of(key) < end)
                .findFirst()
                .orElseThrow();
    }

    private static List<String> namesIn(byte[] command) {
        return command.length == 0 ? List.of() : List.of(new String(command, UTF_8).split(" ", -1));
    }

    @Override
    public List<byte[]> keys(byte[] command) {
        return namesIn(command).stream().map(KeyedCounters::bytes).toList();
    }

    @Override
    public byte[] apply(Entry entry) {
        namesIn(entry.command()).forEach(key -> counts.merge(key, 1L, Long::sum));
        return query(entry.command());
    }

    @Override
    public byte[] query(byte[] query) {
        long number = query.length == 0
                ? counts.size()
                : counts.getOrDefault(namesIn(query).get(0), 0L);
        return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    }

    @Override
    public void retain(HashSlotRange range) {
        counts.keySet().removeIf(key -> !range.containsKey(bytes(key)));
    }

    @Override
    public OptionalLong digest() {
        return OptionalLong.of(counts.hashCode());
    }

    @Override
    public Snapshot snapshot() {
        TreeMap<String, Long> captured = new TreeMap<>(counts);
        return out -> {
            out.writeInt(captured.size());
            for (Map.Entry<String, Long> each : captured.entrySet()) {
                out.writeUTF(each.getKey());
                out.writeLong(each.getValue());
            }
        };
    }

    @Override
    public void restore(DataInput in) throws IOException {
        counts = new TreeMap<>();
        for (int left = in.readInt(); left > 0; left--) {
            counts.put(in.readUTF(), in.readLong());
        }
    }
}
