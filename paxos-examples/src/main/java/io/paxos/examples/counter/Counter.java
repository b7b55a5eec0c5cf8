// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.counter;

import io.paxos.Snapshot;
import io.paxos.StateMachine;
import io.paxos.model.Entry;
import io.paxos.testing.TestCluster;
import java.io.DataInput;
import java.io.IOException;
import java.math.BigInteger;

/** Three nodes in one JVM count together: every command adds one, on every node, in one order. */
public final class Counter implements StateMachine {
    private long total;

    @Override
    public byte[] apply(Entry entry) {
        return BigInteger.valueOf(++total).toByteArray();
    }

    @Override
    public Snapshot snapshot() {
        long now = total;
        return out -> out.writeLong(now);
    }

    @Override
    public void restore(DataInput in) throws IOException {
        total = in.readLong();
    }

    public static void main(String[] arguments) throws Exception {
        try (var cluster = TestCluster.of(3, Counter::new)) {
            for (int i = 0; i < 6; i++) {
                var total = new BigInteger(
                        cluster.node(i % 3 + 1).submit(new byte[0]).join());
                System.out.println("n" + (i % 3 + 1) + " counts " + total);
            }
        }
    }
}
