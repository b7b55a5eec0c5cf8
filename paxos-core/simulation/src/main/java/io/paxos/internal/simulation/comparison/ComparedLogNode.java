// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.comparison;

import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.internal.simulation.check.Counter;
import io.paxos.internal.simulation.client.OperationPayload;
import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.internal.simulation.workload.CounterWorkload;
import java.util.function.LongConsumer;

/** A node of a {@link ProtocolComparison} that runs the production driver, protocol and journal. */
record ComparedLogNode(SimulatedNode node) implements ComparedNode {

    static final CounterWorkload WORKLOAD = new CounterWorkload();
    static final Counter.Input INCREMENT = new Counter.Add(1);

    @Override
    public void start() {
        node.tryToStart();
    }

    @Override
    public void crash(boolean powerLost) {
        node.crash(powerLost);
    }

    @Override
    public void submit(long operation, long timeoutMillis, LongConsumer completion) {
        byte[] payload = OperationPayload.of(operation, WORKLOAD.encode(INCREMENT));
        if (!node.submit(payload, timeoutMillis, outcome -> completion.accept(resultOf(outcome)))) {
            completion.accept(FAILED);
        }
    }

    private static long resultOf(CommandOutcome outcome) {
        return outcome instanceof CommandOutcome.Applied applied
                ? WORKLOAD.decode(INCREMENT, applied.result())
                : FAILED;
    }
}
