// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.fault;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.message.Message;
import io.paxos.internal.message.MessageFrame;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.model.Value;
import io.paxos.model.FoundingId;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.HashSet;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class PieceCorruptionTest {
    @Test
    void aSubstitutedPieceEndsWithItsSnapshot() {
        PieceCorruption corruption = new PieceCorruption(new SplittableRandom(1));
        Set<Value> sent = new HashSet<>();
        for (int i = 0; i < 30; i++) {
            corruption.maybeCorrupt(wholeSnapshot(new byte[] {7, 7, 7, 7}), 0);
            MessageFrame corrupted = corruption.maybeCorrupt(wholeSnapshot(new byte[2]), 1_000);
            sent.add(((Message.SnapshotPiece) corrupted.message()).piece());
        }
        assertTrue(sent.contains(Value.of(new byte[] {7, 7})), sent::toString);
    }

    private static MessageFrame wholeSnapshot(byte[] bytes) {
        Message piece = new Message.SnapshotPiece(1, new SnapshotId(bytes.length, bytes.length, 1), 0, Value.of(bytes));
        return new MessageFrame(new FoundingId(1, 1), 0, new MemberId(new NodeId(1), new Incarnation(1)), 1, piece);
    }
}
