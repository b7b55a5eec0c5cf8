// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.backup;

import io.paxos.internal.journal.RestoreDirectory;
import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.MembershipCommands;
import io.paxos.internal.model.Value;
import io.paxos.internal.snapshot.SnapshotSource.LogTarget;
import java.io.IOException;
import java.util.List;

/**
 * Writes the retained slots of a {@link PlainLog} into the journal of the restored cluster, right after its first
 * snapshot. Readers, new members and the retention then treat them like any other slots.
 *
 * <p>All slots move by the same distance, and each command keeps its index, its session and its times. The snapshot has
 * the sessions from before the first slot, so the nodes discard the same duplicates as the old cluster. No state
 * depends on the old positions.
 */
record MovedEntries(RestoreDirectory directory, RestoreTiming timing) implements LogTarget {

    @Override
    public void append(long oldSlot, Value value) throws IOException {
        Batch old = Batch.decode(value);
        // The old members mean nothing here, and a skip names an old position.
        List<Command> commands = old.commands().stream()
                .map(command -> command.kind() == Command.Kind.SKIP ? Command.noOp() : command)
                .toList();
        Batch moved = MembershipCommands.find(value) != null
                ? Batch.noOp(old.agreedTimeMillis())
                : new Batch(
                        old.group(),
                        old.agreedTimeMillis(),
                        old.featureLevel(),
                        commands,
                        timing.afterReset(old.timestampMicros()));
        directory.appendChosen(moved.encode());
    }
}
