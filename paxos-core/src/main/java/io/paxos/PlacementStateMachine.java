// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.host.PlacementMachine;
import io.paxos.model.Entry;
import java.io.DataInput;
import java.io.IOException;

/** Presents the {@link PlacementMachine} as the state machine of a node. */
record PlacementStateMachine(PlacementMachine machine) implements StateMachine {
    @Override
    public void validate(byte[] command) {
        machine.validate(command);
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
