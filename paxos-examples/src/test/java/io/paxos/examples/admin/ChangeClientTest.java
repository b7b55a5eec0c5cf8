// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.examples.login.ServerLogin;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ChangeClientTest {
    private final CommandPorts ports = new CommandPorts("HOST", List.of(), "", ServerLogin.NONE);
    private final ChangeClient client = new ChangeClient(ports, "add n4", ChangeClient.ChangeKind.GOAL);

    private String progressAt(int seconds, String line) {
        PortReply reply = PortReply.parse(line);
        return client.progressOf(reply, reply.text(), TimeUnit.SECONDS.toNanos(seconds));
    }

    @Test
    void adviceForAPendingGoalAppearsOnlyIfTheWaitLasts() {
        String starting = "-PENDING n4 is unreachable; check its address";

        assertEquals(
                List.of(
                        "n4 is unreachable",
                        "n4 is unreachable",
                        "n4 is unreachable; check its address",
                        "group 7 is moving",
                        "stopped: group 7; run group restore"),
                List.of(
                        progressAt(100, starting),
                        progressAt(109, starting),
                        progressAt(110, starting),
                        progressAt(111, "-PENDING group 7 is moving; if this lasts, check the health of the voters"),
                        progressAt(112, "-BLOCKED stopped: group 7; run group restore")));
    }
}
