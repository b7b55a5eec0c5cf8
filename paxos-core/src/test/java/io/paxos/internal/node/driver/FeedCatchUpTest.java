// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.Value;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** A feed that reads the journal catches up, although further slots are chosen during each read. */
class FeedCatchUpTest {
    private static final Ballot BALLOT = new Ballot(1, new MemberId(new NodeId(1), new Incarnation(1)));
    private static final int VALUE_BYTES = 10;
    private static final int BACKLOG_SLOTS = 20;

    private final ApplyFeed feed = new ApplyFeed(0, 5, BACKLOG_SLOTS * VALUE_BYTES, 1 << 20, 1_024);
    private final List<Long> fedSlots = new ArrayList<>();

    private static List<Proposal> slots(long first, long last) {
        return LongStream.rangeClosed(first, last)
                .mapToObj(slot -> new Proposal(slot, BALLOT, Value.of(new byte[VALUE_BYTES])))
                .toList();
    }

    private void apply(List<Proposal> fed) {
        for (Proposal each : fed) {
            fedSlots.add(each.slot());
            feed.applied(each.slot(), VALUE_BYTES);
        }
    }

    private void runReads(int reads, int chosenPerRead) {
        for (int id = 1; id <= reads; id++) {
            JournalRead read = feed.nextRead(id, 0);
            apply(feed.onChosen(slots(feed.knownChosen() + 1, feed.knownChosen() + chosenPerRead)));
            if (read != null) {
                apply(feed.onPageRead(slots(read.slots().first(), read.slots().last()), 0));
            }
        }
    }

    private void assertHasFedEverythingOnce() {
        assertTrue(feed.isCaughtUp());
        assertEquals(LongStream.rangeClosed(1, feed.knownChosen()).boxed().toList(), fedSlots);
    }

    @Test
    void catchesUpUnderASteadyLoad() {
        runReads(ApplyFeed.READS_AT_END_MAX + 1, 3);

        assertHasFedEverythingOnce();
    }

    @Test
    void keepsAtMostHalfABacklogInMemory() {
        runReads(2 * ApplyFeed.READS_AT_END_MAX, BACKLOG_SLOTS / 2 + 1);
        assertFalse(feed.isCaughtUp());

        runReads(2, 3);
        assertHasFedEverythingOnce();
    }
}
