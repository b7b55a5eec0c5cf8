// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.internal.facade.node.StateMachineAdapter;
import io.paxos.internal.node.apply.Application;
import io.paxos.model.Entry;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * A sum in a store of one file. A command adds its length, and returns the new sum. Only a flush writes the file, so
 * closing loses the later commits, as a power loss does.
 */
public class SumStore implements DiskStateMachine {
    private static final String FILE = "sum";

    /** The names of the methods that fail. */
    public final Set<String> failing = ConcurrentHashMap.newKeySet();

    /** The names of the called methods, in order. */
    public final List<String> calls = new CopyOnWriteArrayList<>();

    /** Whether closing keeps all commits, as a kill does if the store has a write-ahead log. */
    public volatile boolean keepsCommits;

    private final TreeMap<Long, byte[]> metadata = new TreeMap<>();
    private Path directory;
    private long committedSum;
    private volatile long sum;

    public static long sumOf(byte[] result) {
        return ByteBuffer.wrap(result).getLong();
    }

    /** Returns this machine as a node without threads uses it. */
    public Application asApplicationIn(Path nodeDirectory) {
        return StateMachineAdapter.of(this, nodeDirectory);
    }

    public long sum() {
        return sum;
    }

    public synchronized int metadataCount() {
        return metadata.size();
    }

    private void call(String method) throws IOException {
        calls.add(method);
        if (failing.contains(method)) {
            throw new IOException("input/output error in " + method);
        }
    }

    @Override
    public synchronized void open(Path opened) throws IOException {
        call("open");
        directory = opened;
        metadata.clear();
        committedSum = 0;
        if (Files.exists(opened.resolve(FILE))) {
            DataInput in = new DataInputStream(new ByteArrayInputStream(Files.readAllBytes(opened.resolve(FILE))));
            committedSum = in.readLong();
            for (int left = in.readInt(); left > 0; left--) {
                long key = in.readLong();
                byte[] value = new byte[in.readInt()];
                in.readFully(value);
                metadata.put(key, value);
            }
        }
        sum = committedSum;
    }

    @Override
    public byte[] apply(Entry entry) {
        try {
            call("apply");
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
        long next = sum + entry.command().length;
        sum = next;
        return query(entry.command());
    }

    @Override
    public byte[] query(byte[] query) {
        return ByteBuffer.allocate(Long.BYTES).putLong(sum).array();
    }

    @Override
    public OptionalLong digest() {
        return OptionalLong.of(sum);
    }

    @Override
    public void restore(DataInput in) throws IOException {
        call("restore");
        sum = in.readLong();
    }

    @Override
    public synchronized void commit(Map<Long, byte[]> changes) throws IOException {
        call("commit");
        committedSum = sum;
        metadata.putAll(changes);
        metadata.values().removeIf(value -> value.length == 0);
    }

    @Override
    public synchronized byte[] metadata(long key) {
        return metadata.get(key);
    }

    @Override
    public synchronized void flush() throws IOException {
        call("flush");
        writeTo(directory);
    }

    @Override
    public synchronized void checkpoint(Path emptyDirectory) throws IOException {
        call("checkpoint");
        writeTo(emptyDirectory);
    }

    @Override
    public synchronized void close() throws IOException {
        call("close");
        if (keepsCommits) {
            writeTo(directory);
        }
    }

    private void writeTo(Path target) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeLong(committedSum);
        out.writeInt(metadata.size());
        for (Map.Entry<Long, byte[]> each : metadata.entrySet()) {
            out.writeLong(each.getKey());
            out.writeInt(each.getValue().length);
            out.write(each.getValue());
        }
        Files.write(target.resolve(FILE), bytes.toByteArray());
    }

    /** The same sum in memory, whose snapshots {@link #restore} imports. */
    public static final class InMemory implements StateMachine {
        private long sum;

        @Override
        public byte[] apply(Entry entry) {
            sum += entry.command().length;
            return query(entry.command());
        }

        @Override
        public byte[] query(byte[] query) {
            return ByteBuffer.allocate(Long.BYTES).putLong(sum).array();
        }

        @Override
        public OptionalLong digest() {
            return OptionalLong.of(sum);
        }

        @Override
        public Snapshot snapshot() {
            long captured = sum;
            return out -> out.writeLong(captured);
        }

        @Override
        public void restore(DataInput in) throws IOException {
            sum = in.readLong();
        }
    }
}
