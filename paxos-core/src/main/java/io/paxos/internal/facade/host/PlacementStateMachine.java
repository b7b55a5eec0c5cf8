// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.host;

import io.paxos.Snapshot;
import io.paxos.StateMachine;
import io.paxos.internal.host.agent.PlacementMachine;

/** Declares the {@link PlacementMachine} as the state machine of a node. */
public final class PlacementStateMachine extends PlacementMachine implements StateMachine {
    public PlacementStateMachine(Runnable onChange) {
        super(onChange);
    }

    @Override
    public Snapshot snapshot() {
        return capture()::writeTo;
    }
}
