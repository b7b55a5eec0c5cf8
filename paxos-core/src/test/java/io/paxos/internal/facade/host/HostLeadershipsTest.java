// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.host;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.PaxosHost;
import io.paxos.StateMachine;
import io.paxos.internal.facade.RunningServers;
import io.paxos.model.Entry;
import io.paxos.model.NodeId;
import io.paxos.testing.TestHostCluster;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A host prepares to close, as a Spring application does while it finishes its requests. */
@Tag("slow")
class HostLeadershipsTest {
    private static final int GROUPS = 6;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final NodeId CLOSING = new NodeId(1);

    private record Task(NodeId host, int group) {}

    private final Set<Task> running = ConcurrentHashMap.newKeySet();

    @Test
    void itEndsItsTasksAndLeavesAllGroupsToTheOthersButStillServes() {
        try (TestHostCluster<StateMachine> cluster = TestHostCluster.<StateMachine>builder(_ -> Entry::command)
                .hosts(3)
                .timeout(TIMEOUT)
                .groups(GROUPS)
                .configure(builder -> builder.whileLeading((host, group) -> _ -> {
                    Task task = new Task(host.node(), group);
                    running.add(task);
                    return () -> running.remove(task);
                }))
                .start()) {
            PaxosHost<StateMachine> closing = cluster.host(CLOSING.number());
            cluster.await("the host has tasks", () -> tasksOfTheClosingHost() > 0);

            RunningServers.of(closing).prepareToClose();

            assertEquals(0, tasksOfTheClosingHost());
            cluster.await("the others run all tasks", () -> haveTasks(1, GROUPS));
            for (int tenant = GROUPS + 1; tenant <= GROUPS + 3; tenant++) { // The plan lets each host lead one.
                closing.createGroupIfAbsent(tenant, TIMEOUT).join();
                assertEquals(1, closing.log(tenant).submitAndWait(new byte[1], TIMEOUT).length);
            }
            cluster.await("the others lead the new groups", () -> haveTasks(GROUPS + 1, GROUPS + 3));
            assertEquals(0, tasksOfTheClosingHost());
        }
    }

    private long tasksOfTheClosingHost() {
        return running.stream().filter(task -> task.host.equals(CLOSING)).count();
    }

    private boolean haveTasks(int firstGroup, int lastGroup) {
        return IntStream.rangeClosed(firstGroup, lastGroup)
                .allMatch(group -> running.stream().anyMatch(task -> task.group == group));
    }
}
