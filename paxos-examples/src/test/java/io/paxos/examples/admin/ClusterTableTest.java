// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.transport.netty.internal.connect.Address;
import io.paxos.transport.netty.internal.report.InfoFields;
import io.paxos.transport.netty.internal.report.Voters;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterTableTest {
    private static final ServerAddress ADDRESS = new ServerAddress(new Address("localhost", 7003), "");
    private static final String DEFAULTS = "cluster:a role:follower leader:n1 ready:yes applied_slot:90"
            + " peer_n1:reachable peer_n2:reachable peer_n3:unreachable ";

    private static InfoAnswer answer(String fields) {
        return new InfoAnswer(ADDRESS, InfoFields.parse((DEFAULTS + fields).replace(' ', '\n')), "");
    }

    @Test
    void theTableShowsLagTlsAndTheMissingMember() {
        ClusterTable table = new ClusterTable(List.of(
                answer("node:n1 role:leading known_chosen_slot:100 applied_slot:100 member_tls:required tls_n2:yes"),
                answer("node:n2 member_tls:optional tls_n1:yes tls_n3:no reasons:a\bb"),
                InfoAnswer.failed(ADDRESS, "refused")));

        assertEquals(
                List.of(
                        "node  role      ready  applied  lag  tls     reasons",
                        "n1    leader    yes        100    0  yes",
                        "n2    follower  yes         90   10  partly  a?b",
                        "n3    -         no           -    -  -       no answer from localhost:7003: refused"),
                table.lines());
        assertEquals(3, table.exitCode());
    }

    @Test
    void aReadyHostWithAWithheldReplicaFails() {
        assertEquals(3, new ClusterTable(List.of(answer("node:n2 reason_codes:disk,state_withheld"))).exitCode());
        assertEquals(0, new ClusterTable(List.of(answer("node:n2 reason_codes:bytes_differ"))).exitCode());
    }

    @Test
    void membersThatWereNotAskedAreListedAndDoNotAffectTheExitCode() {
        ClusterTable table = new ClusterTable(List.of(answer("node:n2")));

        assertEquals(
                "other members, as n2 sees them: n1 reachable, n3 unreachable",
                table.lines().get(2));
        assertEquals(0, table.exitCode());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "role:follower_without_vote | n2 has no vote: run `member replace n2`",
                "member_n1:role=voter,vote=lost | n1 has no vote: run `member replace n1`",
                "membership_complete:no | a membership change is not complete",
                "member_n1:role=voter peer_n1:unreachable | n2 cannot reach the voter n1"
            })
    void readyNodesWithLessFaultToleranceHaveTheirOwnExitCode(String fields, String obstacle) {
        ClusterTable table = new ClusterTable(List.of(answer("node:n1"), answer("node:n2 " + fields)));

        assertEquals(5, table.exitCode());
        assertEquals("restart no node now: " + obstacle, table.lines().get(4));
    }

    @Test
    void theFieldOfHazardsPreventsARestartWhateverTheReasonsSay() {
        InfoFields node = InfoFields.parse(
                "node:n3\nreasons:kept the old users: x\nrestart_hazards:tls_refused=yes,users_rejected=no");

        assertEquals(
                List.of("n3 expects TLS to fail after a restart: correct the secret, the certificates or CA files"),
                new Voters(node).restartObstacles(voter -> true));
    }

    @Test
    void unreachableLearnersAndUnlistedVotersPreventNoRestart() {
        InfoAnswer second = answer("node:n2 member_n1:role=learner peer_n1:unreachable member_n3:role=voter");

        assertEquals(0, new ClusterTable(List.of(answer("node:n1"), second)).exitCode());
    }

    @Test
    void anotherNameOrFoundingMeansAnotherCluster() {
        InfoAnswer first = answer("founding:1");

        assertTrue(new ClusterTable(List.of(first, answer("founding:1 cluster:b"))).mixesClusters());
        assertTrue(new ClusterTable(List.of(first, answer("founding:2"))).mixesClusters());
        assertFalse(new ClusterTable(List.of(first, answer("founding:none ready:no"))).mixesClusters());
        assertFalse(new ClusterTable(List.of(first, answer("cluster:none role:starting"))).mixesClusters());
        assertFalse(new ClusterTable(List.of(first, answer("ready:no"))).mixesClusters());
    }

    @Test
    void rivalsThatAreNotReadyAreDifferentClustersAndHaveNoLag() {
        ClusterTable table = new ClusterTable(List.of(
                answer("node:n1 founding:1 ready:no"), answer("node:n2 founding:2 ready:no known_chosen_slot:5000")));

        assertTrue(table.mixesClusters());
        assertEquals("n1    follower  no          90    -  no", table.lines().get(1));
    }
}
