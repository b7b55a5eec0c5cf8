// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.seats;

import io.paxos.Snapshot;
import io.paxos.StateMachine;
import io.paxos.internal.store.CapturableMap;
import io.paxos.model.Entry;
import io.paxos.typed.Codec;
import java.io.DataInput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** The divisor of {@link TablesBenchmark}: deterministic transfers on the tree that tables use. */
final class TransferMachine implements StateMachine {
    private final CapturableMap accounts = new CapturableMap();

    static byte[] transfer(int from, int to) {
        return ByteBuffer.allocate(2 * Integer.BYTES).putInt(from).putInt(to).array();
    }

    @Override
    public byte[] apply(Entry entry) {
        add(Arrays.copyOfRange(entry.command(), Integer.BYTES, 2 * Integer.BYTES), 1);
        return add(Arrays.copyOf(entry.command(), Integer.BYTES), -1);
    }

    private byte[] add(byte[] key, long amount) {
        byte[] before = accounts.get(key);
        byte[] after = Codec.LONG.encode((before == null ? 0 : Codec.LONG.decode(before)) + amount);
        accounts.put(key, after);
        return after.clone();
    }

    @Override
    public Snapshot snapshot() {
        CapturableMap.Contents contents = accounts.capture();
        return out -> {
            out.writeInt(contents.size());
            contents.forEach((key, value) -> {
                out.write(key);
                out.write(value);
            });
        };
    }

    @Override
    public void restore(DataInput in) throws IOException {
        accounts.clear();
        for (int left = in.readInt(); left > 0; left--) {
            byte[] key = new byte[Integer.BYTES];
            in.readFully(key);
            accounts.put(key, Codec.LONG.encode(in.readLong()));
        }
    }
}
