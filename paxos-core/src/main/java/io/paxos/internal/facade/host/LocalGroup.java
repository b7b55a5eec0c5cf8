// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.host;

import io.paxos.HostedGroup;
import io.paxos.StateMachine;
import io.paxos.internal.facade.node.LocalNode;
import io.paxos.internal.facade.node.MachineKeys;
import io.paxos.model.HashSlotRange;
import java.util.List;

/** One start of a replica with a state on this host. */
record LocalGroup<M extends StateMachine>(int number, LocalNode node, M stateMachine) implements HostedGroup<M> {
    @Override
    public void requireKeys(List<byte[]> keys) {
        keys().requireServed(keys);
    }

    @Override
    public HashSlotRange servedHashSlots() {
        return keys().served();
    }

    @Override
    public boolean hasLocks() {
        return keys().hasLocks();
    }

    private MachineKeys keys() {
        return node.deferredStart().get().keys;
    }
}
