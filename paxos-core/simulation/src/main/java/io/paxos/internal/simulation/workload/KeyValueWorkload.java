// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.workload;

import io.paxos.Snapshot;
import io.paxos.StateMachine;
import io.paxos.internal.base.AllowedRange;
import io.paxos.internal.simulation.check.CasRegister;
import io.paxos.internal.simulation.check.KeyValue;
import io.paxos.model.Entry;
import io.paxos.simulation.Workload;
import io.paxos.simulation.check.Model;
import java.io.DataInput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Sends 50 % reads, 40 % writes and 10 % compare-and-sets to a map of a few keys. */
public final class KeyValueWorkload
        implements Workload<Optional<Long>, KeyValue.At<Integer, CasRegister.Input<Long>>, CasRegister.Output<Long>> {

    private static final byte READ = 1;
    private static final byte WRITE = 2;
    private static final byte SWAP = 3;
    private static final int COMMAND_BYTES = 1 + Integer.BYTES + 2 * Long.BYTES;

    /** Encodes an absent value. Written values are operation numbers, which start at 1. */
    private static final long ABSENT = 0;

    private final int keys;

    /**
     * Creates the workload.
     *
     * @param keys the number of keys, 1 to 1,000; fewer keys cause more conflicts
     * @throws IllegalArgumentException if it is out of range
     */
    public KeyValueWorkload(int keys) {
        AllowedRange.require("keys", keys, 1, 1_000);
        this.keys = keys;
    }

    @Override
    public StateMachine newStateMachine() {
        return new Machine();
    }

    private static final class Machine implements StateMachine {
        private TreeMap<Integer, Long> map = new TreeMap<>();

        @Override
        public void validate(byte[] command) {
            if (command.length != COMMAND_BYTES) {
                throw new IllegalArgumentException(
                        "a command needs " + COMMAND_BYTES + " bytes, not " + command.length);
            }
        }

        @Override
        public byte[] apply(Entry entry) {
            ByteBuffer in = ByteBuffer.wrap(entry.command());
            byte kind = in.get();
            int key = in.getInt();
            long value = in.getLong();
            long expected = in.getLong();
            long previousValue = map.getOrDefault(key, ABSENT);
            if (kind == WRITE || (kind == SWAP && previousValue == expected)) {
                map.put(key, value);
            }
            return ByteBuffer.allocate(Long.BYTES).putLong(previousValue).array();
        }

        @Override
        public byte[] query(byte[] query) {
            ByteBuffer in = ByteBuffer.wrap(query);
            in.get();
            long value = map.getOrDefault(in.getInt(), ABSENT);
            return ByteBuffer.allocate(Long.BYTES).putLong(value).array();
        }

        @Override
        public Snapshot snapshot() {
            TreeMap<Integer, Long> copy = new TreeMap<>(map);
            return out -> {
                out.writeInt(copy.size());
                for (Map.Entry<Integer, Long> each : copy.entrySet()) {
                    out.writeInt(each.getKey());
                    out.writeLong(each.getValue());
                }
            };
        }

        @Override
        public void restore(DataInput in) throws IOException {
            map.clear();
            for (int left = in.readInt(); left > 0; left--) {
                map.put(in.readInt(), in.readLong());
            }
        }

        @Override
        public Optional<Runnable> prepareRestore(DataInput in) throws IOException {
            Machine next = new Machine();
            next.restore(in);
            return Optional.of(() -> map = next.map);
        }
    }

    @Override
    public KeyValue.At<Integer, CasRegister.Input<Long>> nextInput(SplittableRandom random, long operation) {
        int key = random.nextInt(keys);
        int dice = random.nextInt(10);
        if (dice < 5) {
            return new KeyValue.At<>(key, new CasRegister.Read<>());
        }
        if (dice < 9) {
            return new KeyValue.At<>(key, new CasRegister.Write<>(operation));
        }
        long guess = Math.max(ABSENT, operation - random.nextInt(1, 3 * keys + 1));
        return new KeyValue.At<>(key, new CasRegister.CompareAndSet<>(valueOf(guess), operation));
    }

    private static Optional<Long> valueOf(long stored) {
        return stored == ABSENT ? Optional.empty() : Optional.of(stored);
    }

    @Override
    public byte[] encode(KeyValue.At<Integer, CasRegister.Input<Long>> input) {
        ByteBuffer out = ByteBuffer.allocate(COMMAND_BYTES);
        if (input.input() instanceof CasRegister.Write<Long> write) {
            out.put(WRITE).putInt(input.key()).putLong(write.value()).putLong(ABSENT);
        } else if (input.input() instanceof CasRegister.CompareAndSet<Long> swap) {
            out.put(SWAP).putInt(input.key()).putLong(swap.update());
            out.putLong(swap.expected().orElse(ABSENT));
        } else {
            out.put(READ).putInt(input.key());
        }
        return out.array();
    }

    @Override
    public boolean isRead(KeyValue.At<Integer, CasRegister.Input<Long>> input) {
        return input.input() instanceof CasRegister.Read<Long>;
    }

    @Override
    public CasRegister.@Nullable Output<Long> decode(
            KeyValue.At<Integer, CasRegister.Input<Long>> input, byte[] result) {
        long previousValue = ByteBuffer.wrap(result).getLong();
        if (input.input() instanceof CasRegister.Read<Long>) {
            return new CasRegister.Value<>(valueOf(previousValue));
        }
        if (input.input() instanceof CasRegister.CompareAndSet<Long> swap) {
            return new CasRegister.Swapped<>(previousValue == swap.expected().orElse(ABSENT));
        }
        return null;
    }

    @Override
    public Model<Optional<Long>, KeyValue.At<Integer, CasRegister.Input<Long>>, CasRegister.Output<Long>> model() {
        return new KeyValue<>(new CasRegister<>());
    }
}
