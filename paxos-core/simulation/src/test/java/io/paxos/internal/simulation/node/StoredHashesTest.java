// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.node.apply.StateDigest;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The hashes that a store keeps for comparisons after a restart. The rig compares after every fourth slot. */
class StoredHashesTest {
    private static final OptionalLong NONE = OptionalLong.empty();

    private static StoreRig withoutDigest(long baseSlot, long lastSlot) throws IOException {
        StoreRig rig = new StoreRig(1);
        rig.hasDigest = false;
        rig.release = 1;
        rig.start(0, 0);
        rig.applyUpTo(baseSlot);
        rig.flush();
        rig.applyUpTo(lastSlot);
        return rig;
    }

    /** Returns the hashes of the slots 4, 8 and 12 on a node that never restarts. */
    private static List<StateDigest> uninterrupted() throws IOException {
        StoreRig rig = withoutDigest(1, 1);
        return rig.applyUpTo(12);
    }

    @Test
    void restartReportsTheSameHashesWhereverTheBaseIs() throws IOException {
        for (long baseSlot = 8; baseSlot <= 10; baseSlot++) {
            StoreRig rig = withoutDigest(baseSlot, 10);
            rig.start(0, 10);
            assertEquals(
                    uninterrupted().stream().map(StateDigest::results).toList(),
                    rig.applyUpTo(12).stream().map(StateDigest::results).toList());
        }
    }

    @Test
    void resultsOfAnotherReleaseKeepThatRelease() throws IOException {
        StoreRig rig = withoutDigest(8, 10);
        rig.release = 2;
        rig.start(0, 10);
        List<StateDigest> before = uninterrupted();
        assertEquals(
                List.of(
                        before.get(0),
                        before.get(1),
                        new StateDigest(12, 2, before.get(2).log(), NONE, NONE)),
                rig.applyUpTo(12));
    }

    @Test
    void resultsOfAFetchedStoreAreInherited() throws IOException {
        StoreRig source = withoutDigest(10, 10);
        SnapshotId copy = source.pack(source.capture());
        StoreRig rig = withoutDigest(5, 5);
        rig.self = new MemberId(new NodeId(3), new Incarnation(33));
        rig.start(0, 5);
        rig.receive(source, copy);
        rig.state.install(copy, null);
        rig.applyUpTo(11);
        rig.start(10, 11);

        List<StateDigest> digests = rig.applyUpTo(16);
        assertEquals(new StateDigest(12, 1, NONE, uninterrupted().get(2).results(), NONE, true), digests.get(0));
        assertEquals(
                List.of(true, false),
                digests.stream().map(StateDigest::isInherited).toList());
    }

    @Test
    void hashesOfAReplacedStoreAreNotReported() throws IOException {
        StoreRig source = StoreRig.withSlots(2, 10, 10);
        SnapshotId copy = source.pack(source.capture());
        StoreRig rig = withoutDigest(5, 5);
        rig.start(0, 5);
        rig.receive(source, copy);
        rig.state.install(copy, null);
        assertEquals(List.of(), rig.applyUpTo(11));
    }

    @Test
    void hashesThatAnOlderVersionHasNotUpdatedAreIgnored() throws IOException {
        StoreRig rig = withoutDigest(8, 9);
        Map<Long, byte[]> outdated = new TreeMap<>(rig.sum.metadata.headMap(StoreRig.HASHES_KEY, true));
        rig.applyUpTo(10);
        rig.sum.commit(outdated);
        rig.start(0, 10);
        assertEquals(List.of(new StateDigest(12, 1, uninterrupted().get(2).log(), NONE, NONE)), rig.applyUpTo(12));
    }

    @Test
    void storeKeepsABoundedNumberOfComparisons() throws IOException {
        StoreRig rig = withoutDigest(400, 400);
        rig.start(0, 400);
        List<StateDigest> digests = rig.applyUpTo(401);
        assertEquals(
                List.of(64L, 148L),
                List.of((long) digests.size(), digests.get(0).slot()));
    }

    @Test
    void formatOfVersionOneDoesNotChange() throws IOException {
        assertEquals(
                List.of(
                        "000000000000000400000001033a7bdc356e341dd6df17f98d0a8eb38c02807021",
                        "0100000000000000060000000000000001000000000000000b0000000102eb13c27eee79a44cb6ba8e5e"),
                withoutDigest(1, 6).sum.metadata.headMap(StoreRig.HASHES_KEY, true).values().stream()
                        .map(HexFormat.of()::formatHex)
                        .toList());
    }
}
