// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.paxos.model.NodeId;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterOptionTest {

    @Test
    void membersAreReadAndWrittenInTheOrderOfTheirIds() {
        ClusterOption cluster = ClusterOption.parse("n2=b.example:2, n1=127.0.0.1:7101,n10=[::1]:65535,");
        assertEquals("n1=127.0.0.1:7101,n2=b.example:2,n10=[::1]:65535", cluster.toString());
        assertEquals(List.of(new NodeId(1), new NodeId(2), new NodeId(10)), cluster.voters());
    }

    @Test
    void learnersStandBesideTheVoters() {
        ClusterOption voters = ClusterOption.parse("n1=a:1,n2=b:2");
        ClusterOption all = voters.withLearners(ClusterOption.parse("n4=d:4"));
        assertEquals(voters.voters(), all.voters());
        assertEquals(Set.of(new NodeId(4)), all.learners());
        assertEquals("n1=a:1,n2=b:2,n4=d:4", all.toString());
        assertEquals(voters, voters.withLearners(null));
        ClusterOption twice = ClusterOption.parse("n2=c:3");
        assertEquals(
                "learners: n2 is one of the cluster's [n1, n2]",
                assertThrows(IllegalArgumentException.class, () -> voters.withLearners(twice))
                        .getMessage());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            n1            | cluster: 'n1' is not of the form n1=host:port or n1=[IPv6 address]:port
            , ,           | cluster: ', ,' is not of the form n1=host:port; the list is empty
            n1=a:1;n2=b:2 | cluster: 'n1=a:1;n2=b:2' is not of the form n1=host:port or n1=[IPv6 address]:port
            n1=a          | cluster: 'n1=a' is not of the form n1=host:port or n1=[IPv6 address]:port
            n1=:1         | cluster: 'n1=:1' is not of the form n1=host:port or n1=[IPv6 address]:port
            n1=a:0        | cluster n1 port: 0 is outside the allowed range 1..65535
            n1=a:65536    | cluster n1 port: 65536 is outside the allowed range 1..65535
            n1=a:-1       | cluster: 'n1=a:-1' is not of the form n1=host:port or n1=[IPv6 address]:port
            x=a:1         | node id: 'x' is not of the form n1, n2, … with a number in 1..1000000
            n1=a:1,n1=a:2 | cluster: n1 appears twice
            n1=a:1,n2=a:1 | cluster: two nodes have the address a:1
            """)
    void whatIsWrongIsQuoted(String text, String problem) {
        assertEquals(
                problem,
                assertThrows(IllegalArgumentException.class, () -> ClusterOption.parse(text))
                        .getMessage());
    }
}
