// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.work;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.paxos.internal.base.admission.ReleaseMemory;
import io.paxos.internal.base.admission.ReleaseMemory.Seen;
import io.paxos.model.NodeId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class ReleaseFileTest {
    /** Version 1 of the format. Every later library must read it. */
    static final String SAMPLE = "5041584f5352454c" + "01" + "0000000473686f70" + "00000002"
            + "0000000200000002000000030000000101" + "0000000300000002000000020000000000" + "5c82f385";

    private static final NodeId N2 = new NodeId(2);
    private static final List<Seen> REPORTS = List.of(new Seen(N2, 2, 3, 1), new Seen(new NodeId(3), 2, 2, 0));

    private final AtomicInteger changes = new AtomicInteger();

    private static Seen report(int ownRelease, int release) {
        return new Seen(N2, ownRelease, release, 0);
    }

    private ReleaseMemory restored(Seen... stored) {
        var memory = new ReleaseMemory();
        memory.restore(List.of(stored), changes::incrementAndGet);
        return memory;
    }

    @Test
    void theSampleIsReadOnlyByItsCluster() throws IOException {
        String written =
                HexFormat.of().formatHex(ReleaseFile.encode(REPORTS, "shop").array());
        String upToLastFlag = SAMPLE.substring(0, SAMPLE.length() - "00".length() - 2 * Integer.BYTES);
        assertEquals(upToLastFlag + "01", written.substring(0, written.length() - 2 * Integer.BYTES));
        assertEquals(REPORTS, ReleaseFile.decode(ByteBuffer.wrap(HexFormat.of().parseHex(written)), "shop"));
        ByteBuffer file = ByteBuffer.wrap(HexFormat.of().parseHex(SAMPLE));

        assertEquals(REPORTS, ReleaseFile.decode(file, "shop"));
        assertEquals(List.of(), ReleaseFile.decode(file, "bank"));
    }

    @Test
    void aReportServesLaterReleasesButNoStateMachineWithALowerOne() {
        ReleaseMemory memory = restored(report(3, 3));

        assertEquals(report(3, 3), memory.recall(N2, 4));
        assertNull(memory.recall(N2, 2));
    }

    @Test
    void anUnchangedReportNeedsNoWriteAndKeepsThoseOfOtherStateMachines() {
        ReleaseMemory memory = restored(report(2, 2), report(5, 5));

        memory.remember(report(5, 5));

        assertEquals(0, changes.get());
        assertEquals(report(2, 2), memory.recall(N2, 2));
    }

    @Test
    void aRollbackOfAllMembersOutdatesTheReportsToTheLaterRelease() {
        ReleaseMemory memory = restored(report(2, 2));

        memory.remember(report(1, 1));

        assertEquals(1, changes.get());
        assertEquals(report(1, 1), memory.recall(N2, 2));
    }
}
