// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.client;

import io.paxos.StateMachine;
import io.paxos.internal.base.jvm.UsedMachines;
import io.paxos.internal.simulation.machine.CheckedWorkload;
import io.paxos.simulation.Workload;
import io.paxos.simulation.check.Model;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/** The workload of one simulated run. Its machines on disk have stores that end with the run. */
public record AdaptedWorkload<S, I, O>(Workload<S, I, O> workload, TemporaryStores stores)
        implements Workload<S, I, O> {

    @Override
    public StateMachine newStateMachine() {
        if (workload instanceof CheckedWorkload<?, ?, ?> checked) {
            return checked.newStateMachine(stores);
        }
        StateMachine machine = workload.newStateMachine();
        UsedMachines.claimForTest(machine, "a simulated node");
        return stores.adapt(machine);
    }

    @Override
    public I nextInput(SplittableRandom random, long operation) {
        return workload.nextInput(random, operation);
    }

    @Override
    public I nextInput(SplittableRandom random, long operation, @Nullable O lastAnswer) {
        return workload.nextInput(random, operation, lastAnswer);
    }

    @Override
    public byte[] encode(I input) {
        return workload.encode(input);
    }

    @Override
    public boolean isRead(I input) {
        return workload.isRead(input);
    }

    @Override
    public @Nullable O decode(I input, byte[] result) {
        return workload.decode(input, result);
    }

    @Override
    public Model<S, I, O> model() {
        return workload.model();
    }
}
