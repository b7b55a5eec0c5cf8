// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.workload;

import io.paxos.StateMachine;
import io.paxos.internal.simulation.check.Counter;
import io.paxos.internal.simulation.client.NumberStateMachine;
import io.paxos.simulation.Workload;
import io.paxos.simulation.check.Model;
import java.nio.ByteBuffer;
import java.util.SplittableRandom;

/**
 * Adds to one counter and reads it. A command is a big-endian {@code long} to add, 0 for a read. The result is the sum
 * in the same encoding.
 *
 * <p>All operations conflict, so a lost or repeated one shows at once. For the same reason, the linearizability check
 * takes longer than for the other workloads.
 */
public final class CounterWorkload implements Workload<Long, Counter.Input, Long> {

    /**
     * The amounts that clients add. Each group of three digits in the sum counts the additions of one amount, up to
     * 999. With arbitrary amounts, the linearizability checker would have to try every subset of the unanswered
     * additions.
     */
    private static final long[] AMOUNTS = {1, 1_000, 1_000_000};

    /** Creates the workload. */
    public CounterWorkload() {}

    @Override
    public StateMachine newStateMachine() {
        return new NumberStateMachine(Long::sum);
    }

    @Override
    public Counter.Input nextInput(SplittableRandom random, long operation) {
        return random.nextInt(4) == 0 ? new Counter.Get() : new Counter.Add(AMOUNTS[random.nextInt(AMOUNTS.length)]);
    }

    @Override
    public byte[] encode(Counter.Input input) {
        long amount = input instanceof Counter.Add add ? add.amount() : 0;
        return ByteBuffer.allocate(Long.BYTES).putLong(amount).array();
    }

    @Override
    public boolean isRead(Counter.Input input) {
        return input instanceof Counter.Get;
    }

    @Override
    public Long decode(Counter.Input input, byte[] result) {
        return ByteBuffer.wrap(result).getLong();
    }

    @Override
    public Model<Long, Counter.Input, Long> model() {
        return new Counter();
    }
}
