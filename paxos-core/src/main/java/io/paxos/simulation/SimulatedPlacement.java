// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import io.paxos.Snapshot;
import io.paxos.StateMachine;
import io.paxos.host.PlacementMachine;
import io.paxos.model.Entry;
import io.paxos.placement.Placement;
import java.io.DataInput;
import java.io.IOException;

/** Runs the production {@link PlacementMachine} as the state machine of a simulated node. */
record SimulatedPlacement(PlacementMachine machine) implements StateMachine {

    SimulatedPlacement() {
        this(new PlacementMachine(() -> {}));
    }

    static Placement of(SimulatedProcess process) {
        return ((SimulatedPlacement) process.stateMachine()).machine.placement();
    }

    @Override
    public byte[] apply(Entry entry) {
        return machine.apply(entry);
    }

    @Override
    public Snapshot snapshot() {
        return machine.capture()::writeTo;
    }

    @Override
    public void restore(DataInput in) throws IOException {
        machine.restore(in);
    }
}
