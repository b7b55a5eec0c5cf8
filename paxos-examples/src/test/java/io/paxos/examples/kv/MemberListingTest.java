// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.Test;

class MemberListingTest {

    @Test
    void aLostVoteIsExplainedBelowTheTable() {
        String reply = "*3\r\n+version=1 complete=yes\r\n+node=n1 vote=yes\r\n+node=n2 vote=lost\r\n";
        StringWriter out = new StringWriter();
        MemberListing.decode(reply).orElseThrow().print(new PrintWriter(out));
        assertEquals(
                List.of(
                        "NODE  VOTE",
                        "n1    yes",
                        "n2    lost",
                        "n2 has lost its vote, because it runs on a new directory: start it with --rejoin, and run"
                                + " `member replace n2`"),
                out.toString().lines().skip(1).toList());
    }
}
