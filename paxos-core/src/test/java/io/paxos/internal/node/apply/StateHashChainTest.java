// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.paxos.internal.session.SessionTable;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/**
 * The expected values follow from {@code docs/reference/snapshot-format.md} and {@code docs/reference/wire-format.md}.
 * Never change them.
 */
class StateHashChainTest {
    private static StateDigest digestOfEvents(byte[]... events) {
        StateHashChain chain = new StateHashChain(0, true);
        chain.addEvents(List.of(events));
        chain.endSlot(1, 0);
        return chain.digest(1, 1, OptionalLong.empty());
    }

    @Test
    void theHashOfTheResultsShowsWhereEachEventEnds() {
        assertNotEquals(digestOfEvents(new byte[2], new byte[1]), digestOfEvents(new byte[1], new byte[2]));
    }

    @Test
    void hashesFollowTheDocumentedFormulas() {
        StateHashChain chain = new StateHashChain(0, true);
        chain.addVerdict(SessionTable.Verdict.APPLY);
        chain.addResult(new byte[] {7, 8});
        chain.addVerdict(SessionTable.Verdict.DUPLICATE);
        chain.endSlot(1, 0x89abcdef);
        chain.endSlot(2, 5);

        assertEquals(0x9a702a2df14cc33cL, chain.value());
        assertEquals(
                new StateDigest(
                        2,
                        0,
                        OptionalLong.of(0xf5851e0e1d33f8e4L),
                        OptionalLong.of(0xa86b2166c10a869bL),
                        OptionalLong.empty()),
                chain.digest(2, 0, OptionalLong.empty()));
    }
}
