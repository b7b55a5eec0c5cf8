// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.operator;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.Test;

class MemberListingTest {

    @Test
    void aServerOfAnEarlierVersionIsNamedWithoutItsLibrary() {
        List<String> reply = List.of("version=1 seen_by=n1 confirmed=yes", "node=n1 vote=yes");

        assertEquals("as seen by n1", MemberListing.parse(reply).orElseThrow().source());
    }

    @Test
    void aLostVoteIsExplainedBelowTheTable() {
        List<String> reply = List.of("version=1 complete=yes", "node=n1 vote=yes", "node=n2 vote=lost");
        StringWriter out = new StringWriter();
        MemberListing.parse(reply).orElseThrow().print(new PrintWriter(out));
        assertEquals(
                List.of(
                        "NODE  VOTE",
                        "n1    yes",
                        "n2    lost",
                        "n2 has lost its vote, because it runs on a new directory: start it with --join or"
                                + " join(true), and run"
                                + " `member replace n2`"),
                out.toString().lines().skip(1).toList());
    }
}
