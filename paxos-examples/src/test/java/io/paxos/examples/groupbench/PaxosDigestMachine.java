// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.groupbench;

import io.paxos.Snapshot;
import io.paxos.StateMachine;
import io.paxos.model.Entry;
import java.io.DataInput;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Keeps the {@link CommandDigest} of its commands, and answers each with their number. */
final class PaxosDigestMachine implements StateMachine {
    private CommandDigest digest = CommandDigest.EMPTY;

    CommandDigest commands() {
        return digest;
    }

    @Override
    public byte[] apply(Entry entry) {
        digest = digest.plus(ByteBuffer.wrap(entry.command()).getLong());
        return ByteBuffer.allocate(Long.BYTES).putLong(digest.count()).array();
    }

    @Override
    public Snapshot snapshot() {
        CommandDigest captured = digest;
        return out -> {
            out.writeLong(captured.count());
            out.writeLong(captured.sum());
            out.writeLong(captured.order());
        };
    }

    @Override
    public void restore(DataInput in) throws IOException {
        digest = new CommandDigest(in.readLong(), in.readLong(), in.readLong());
    }
}
