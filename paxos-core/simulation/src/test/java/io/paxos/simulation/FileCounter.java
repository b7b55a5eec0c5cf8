// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import io.paxos.DiskStateMachine;
import io.paxos.model.Entry;
import io.paxos.typed.Codec;
import io.paxos.typed.Codecs;
import io.paxos.typed.TypedStateMachine;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;

/** A typed counter on disk. It buffers its commits until a flush, which would not survive a real crash. */
public class FileCounter extends TypedStateMachine<Long, Long, Long, Long> implements DiskStateMachine {
    public static final Codecs<Long, Long, Long, Long> CODECS = Codecs.of(Codec.LONG, Codec.LONG);

    static final String FILE = "counter";

    /** The content of one commit. */
    record Image(long sum, Map<Long, byte[]> metadata) {
        static Image read(Path file) throws IOException {
            if (Files.notExists(file)) {
                return new Image(0, Map.of());
            }
            DataInputStream in = new DataInputStream(new ByteArrayInputStream(Files.readAllBytes(file)));
            Image image = new Image(in.readLong(), new TreeMap<>());
            while (in.available() > 0) {
                image.metadata.put(in.readLong(), in.readNBytes(in.readInt()));
            }
            return image;
        }

        void write(Path file) throws IOException {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            DataOutputStream out = new DataOutputStream(bytes);
            out.writeLong(sum);
            for (Map.Entry<Long, byte[]> each : metadata.entrySet()) {
                out.writeLong(each.getKey());
                out.writeInt(each.getValue().length);
                out.write(each.getValue());
            }
            Files.deleteIfExists(file); // ext4 would wait for the disk before it replaces a file
            Files.write(file, bytes.toByteArray());
        }

        Image withSum(long other) {
            return new Image(other, metadata);
        }
    }

    long sum;
    volatile Image committed;
    volatile Path file;

    public FileCounter() {
        super(CODECS);
    }

    public long sum() {
        return sum;
    }

    @Override
    protected Long execute(Long amount, Entry entry) {
        sum += amount;
        return sum;
    }

    @Override
    protected Long answer(Long query) {
        return sum;
    }

    @Override
    public OptionalLong digest() {
        return OptionalLong.of(sum);
    }

    @Override
    public void open(Path directory) throws IOException {
        file = directory.resolve(FILE);
        committed = Image.read(file);
        sum = committed.sum;
    }

    @Override
    public void commit(Map<Long, byte[]> metadata) throws IOException {
        Map<Long, byte[]> next = new TreeMap<>(committed.metadata);
        next.putAll(metadata);
        next.values().removeIf(value -> value.length == 0);
        committed = new Image(sum, next);
    }

    @Override
    public byte[] metadata(long key) {
        return committed.metadata.get(key);
    }

    @Override
    public void flush() throws IOException {
        committed.write(file);
    }

    @Override
    public void checkpoint(Path emptyDirectory) throws IOException {
        committed.write(emptyDirectory.resolve(FILE));
    }

    @Override
    public void close() throws IOException {
        file = null;
        committed = null;
    }
}
