// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.state;

import io.paxos.internal.message.Message.SnapshotPiece;
import io.paxos.internal.message.Message.SnapshotRequest;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.model.Value;
import io.paxos.internal.node.apply.ApplyTask;
import io.paxos.internal.node.apply.MemberTable;
import io.paxos.internal.node.apply.SnapshotReadRequest;
import io.paxos.internal.node.apply.WitnessSnapshot;
import java.util.ArrayList;
import java.util.List;

/** Records the driver's snapshot requests as text. The test supplies the responses. */
final class AskedOfSnapshots implements SnapshotPorts {

    final List<String> asked = new ArrayList<>();
    final List<SnapshotReadRequest> reads = new ArrayList<>();

    List<String> take() {
        List<String> all = List.copyOf(asked);
        asked.clear();
        return all;
    }

    @Override
    public StateKind stateKind() {
        return StateKind.MEMORY;
    }

    @Override
    public void flush(ApplyTask.Flush flush) {
        throw new AssertionError("a node without a store flushes");
    }

    @Override
    public void deleteObsolete() {
        throw new AssertionError("a node without a store deletes copies");
    }

    @Override
    public void thinOut(long floor, long bytesMax, boolean isVolumeShort) {
        throw new AssertionError("a fetch deletes no older snapshot");
    }

    @Override
    public void cancelWrite(String reason) {
        throw new AssertionError(reason);
    }

    @Override
    public void resumeWrite() {
        throw new AssertionError("a fetch writes no snapshot of its own");
    }

    @Override
    public void take(ApplyTask.Take take) {
        asked.add(take.early() == null ? "take" : "take early");
    }

    @Override
    public void readPiece(SnapshotReadRequest read) {
        asked.add("read " + read.wanted() + " from " + read.offset() + ", " + read.length());
        reads.add(read);
    }

    @Override
    public void hold(SnapshotId id) {
        asked.add("hold " + id);
    }

    @Override
    public void stopReceiving(boolean hasCaughtUp) {
        asked.add(hasCaughtUp ? "stop after catching up" : "stop receiving");
    }

    @Override
    public void receive(SnapshotId id) {
        asked.add("receive " + id);
    }

    @Override
    public void store(SnapshotId id, long offset, Value piece) {
        asked.add("store " + id + " at " + offset + ", " + piece.buffer().remaining());
    }

    @Override
    public void install(SnapshotId id) {
        asked.add("install " + id);
    }

    @Override
    public SnapshotPiece readWitnessPiece(Founding founding, long slot, MemberTable members, SnapshotRequest request) {
        return WitnessSnapshot.read(founding, slot, members, request);
    }
}
