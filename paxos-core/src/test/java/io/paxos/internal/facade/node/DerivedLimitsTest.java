// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.Internals;
import io.paxos.StateMachine;
import io.paxos.internal.protocol.ProtocolLimits;
import io.paxos.model.Entry;
import io.paxos.testing.TestCluster;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class DerivedLimitsTest {
    private static final int MIB = 1 << 20;

    /** Returns the page, the leader's queue, the submitted commands, the inbox, and the two backlogs. */
    private static List<Long> mebibytesOf(int batchBytes, long heapBytes) {
        var limits = new DerivedLimits(batchBytes, 1_024, heapBytes);
        return LongStream.of(
                        limits.pageBytesMax(),
                        limits.leaderPendingBytesMax(),
                        limits.submittedBytesMax(),
                        limits.inboxBytesMax(limits.pageBytesMax()),
                        limits.journalBacklogBytesMax(),
                        limits.applyBacklogBytesMax())
                .mapToObj(bytes -> bytes / MIB)
                .toList();
    }

    @Test
    void aHeapOfOneGibibyteKeepsTheDefaultsOfVersion06() {
        assertEquals(List.of(2L, 32L, 16L, 64L, 64L, 16L), mebibytesOf(MIB, 1_024 * MIB));
        // Some garbage collectors report less than -Xmx.
        assertEquals(List.of(2L, 32L, 16L, 64L, 64L, 16L), mebibytesOf(MIB, 910 * MIB));
    }

    @Test
    void theQueuesShrinkWithTheHeap() {
        assertEquals(List.of(2L, 32L, 16L, 16L, 16L, 4L), mebibytesOf(MIB, 128 * MIB));
        assertEquals(List.of(2L, 32L, 16L, 4L, 4L, 2L), mebibytesOf(MIB, 16 * MIB));
    }

    @Test
    void theVotesOfAMemberThatCatchesUpShrinkWithTheHeap() {
        assertEquals(
                List.of(16L, 16L, 64L, 128L, 128L),
                LongStream.of(64, 128, 512, 1_024, 8_192)
                        .map(heap -> new DerivedLimits(MIB, 1_024, heap * MIB).openVotesBytesMax())
                        .mapToObj(bytes -> new ProtocolLimits(64, MIB, 1, MIB, MIB, 1, 64, bytes))
                        .map(limits -> limits.openVotesBytesMax() / MIB)
                        .toList());
    }

    @Test
    void aNodeTakesTheLimitOfItsVotesFromItsHeap() {
        long shareBytes = Runtime.getRuntime().maxMemory() / 8;
        int batchBytes = (int) Math.min(64 * MIB, shareBytes / 100); // The share then lies within the allowed range.
        try (TestCluster<?> cluster = TestCluster.builder(() -> (StateMachine) Entry::command)
                .voters(1)
                .configure(node -> node.batchBytesMax(batchBytes))
                .start()) {
            var options = Internals.localOf(cluster.node(1))
                    .configuration()
                    .settings()
                    .options();

            assertEquals(
                    Math.min(shareBytes, 128L * batchBytes), options.limits().openVotesBytesMax());
        }
    }

    @Test
    void eachQueueHoldsTwoOfTheLargestBatches() {
        assertEquals(List.of(64L, 128L, 128L, 128L, 128L, 128L), mebibytesOf(64 * MIB, 1_024 * MIB));
    }

    @Test
    void slotsAndVotesFollowALargeAlpha() {
        assertEquals(List.of(64, 8_192), slotsAndVotesOf(128));
        assertEquals(List.of(64, 8_192), slotsAndVotesOf(1_024));
        assertEquals(List.of(4_096, 524_288), slotsAndVotesOf(65_536));
    }

    private static List<Integer> slotsAndVotesOf(int alpha) {
        var limits = new DerivedLimits(MIB, alpha, 1_024 * MIB);
        return List.of(limits.inFlightSlotsMax(), limits.openVotesMax(limits.inFlightSlotsMax()));
    }
}
