// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.node;

import io.paxos.Snapshot;
import io.paxos.StateMachine;
import io.paxos.model.Entry;
import java.io.DataInput;

/** The empty state of a witness. Its snapshots only let the node delete its log. */
public final class WitnessMachine implements StateMachine {

    @Override
    public byte[] apply(Entry entry) {
        throw new IllegalStateException("a witness applies no command");
    }

    @Override
    public Snapshot snapshot() {
        return out -> {};
    }

    @Override
    public void restore(DataInput in) {}
}
