// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static io.paxos.examples.kv.SecuredServer.PASSWORD;
import static io.paxos.examples.kv.SecuredServer.userLine;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Names in the settings of a host that have no effect are reported. */
@Timeout(120)
class IneffectiveNamesTest {

    @TempDir
    Path home;

    private static List<String> reasonsWith(KvHosts hosts, String part) {
        return hosts.host(1).health().reasons().stream()
                .filter(reason -> reason.contains(part))
                .toList();
    }

    @Test
    void aRightInAChildAndAnUnknownLocalReaderAreExplained() throws Exception {
        Path users = Files.writeString(home.resolve("users"), userLine("ann write:1-2") + userLine("bob write:2,9"));
        try (KvHosts hosts =
                new KvHosts(home, 1, "--groups=1", "--replicas=1", "--users=" + users, "--local-reads=n1,n22")) {
            hosts.embedAll();
            assertEquals(List.of(), reasonsWith(hosts, "grants nothing"));
            hosts.host(1).splitGroup(1, KvHosts.TIMEOUT);

            assertEquals(
                    "+OK | -NOPERM user 'bob' has the right write:2,9, but the key belongs to group 2, which was split"
                            + " from group 1 and needs the right there",
                    hosts.ask(1, "AUTH bob " + PASSWORD, "SET " + hosts.tagOf(2) + " v"));
            assertEquals(
                    List.of("placement: the right write:2,9 of user bob grants nothing in group 2, which a split has"
                            + " created; name its root in the users file"),
                    reasonsWith(hosts, "grants nothing"));
            assertEquals(
                    List.of("localReaders or --local-reads names [n22], which the cluster does not have;"
                            + " correct the list"),
                    reasonsWith(hosts, "localReaders"));
        }
    }
}
