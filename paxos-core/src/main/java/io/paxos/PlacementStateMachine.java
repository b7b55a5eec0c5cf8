// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.host.PlacementMachine;

/** Declares the {@link PlacementMachine} as the state machine of a node. */
final class PlacementStateMachine extends PlacementMachine implements StateMachine {
    PlacementStateMachine(Runnable onChange) {
        super(onChange);
    }

    @Override
    public Snapshot snapshot() {
        return capture()::writeTo;
    }
}
