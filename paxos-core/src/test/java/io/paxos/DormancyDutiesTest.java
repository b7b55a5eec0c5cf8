// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static io.paxos.DormantRestartsTest.GROUPS;
import static io.paxos.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.facade.RunningServers;
import io.paxos.model.Position;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A replica keeps running while the application waits for it. */
@Tag("slow")
@Timeout(180)
class DormancyDutiesTest {
    private static final int READ_GROUP = 3;
    private static final int LED_GROUP = 4;

    @TempDir
    Path directory;

    private HostBuilder<Accounts> builder() {
        return DormantRestartsTest.builder(directory, group -> new Accounts());
    }

    @Test
    void aWaitingReadAndALeaderTaskKeepTheirReplicasRunning() {
        try (PaxosHost<Accounts> host = DormantRestartsTest.start(builder().dormantAfter(Duration.ofSeconds(1)))) {
            PaxosNode led = RunningServers.of(host)
                    .wakeGroup(LED_GROUP)
                    .join()
                    .orElseThrow()
                    .node();
            Runnable removeTask = led.whileLeading(leadership -> () -> {});
            PaxosNode read = RunningServers.of(host)
                    .wakeGroup(READ_GROUP)
                    .join()
                    .orElseThrow()
                    .node();
            Position end = read.reader().end().join();
            CompletableFuture<LogPage> page = read.reader().read(end, Duration.ofMinutes(2));

            awaitInspection(host, 2);
            assertEquals(List.of(READ_GROUP, LED_GROUP), runningGroupsOf(host));

            page.cancel(false);
            removeTask.run();
            eventually("all are dormant", () -> Internals.dormantGroupsOf(host).size() == GROUPS);
        }
    }

    @Test
    void anAbandonedBackupKeepsNoReplicaRunning() {
        try (PaxosHost<Accounts> host = DormantRestartsTest.start(builder().dormantAfter(Duration.ofSeconds(1)))) {
            PaxosNode source = RunningServers.of(host)
                    .wakeGroup(READ_GROUP)
                    .join()
                    .orElseThrow()
                    .node();
            Internals.localOf(source)
                    .servedBackup
                    .prepare(1, Duration.ofMillis(100), Duration.ofSeconds(30))
                    .join();

            eventually("all are dormant", () -> Internals.dormantGroupsOf(host).size() == GROUPS);
        }
    }

    @Test
    void aMissingTimeIsNamed() {
        var refusal = assertThrows(NullPointerException.class, () -> builder().dormantAfter(null));
        assertEquals("dormantAfter", refusal.getMessage());
    }

    @Test
    void aSlowSnapshotKeepsItsReplicaRunning() {
        var mayWrite = new CompletableFuture<Boolean>();
        HostBuilder<Accounts> builder = DormantRestartsTest.builder(directory, number -> new Accounts() {
            @Override
            public Snapshot snapshot() {
                Snapshot captured = super.snapshot();
                return out -> {
                    mayWrite.join();
                    captured.writeTo(out);
                };
            }
        });
        try (PaxosHost<Accounts> host = DormantRestartsTest.start(builder.dormantAfter(Duration.ofSeconds(1)))) {
            int group = host.groupOf("ann");
            CompletableFuture<Long> slot;
            try {
                host.submit(Accounts.add("ann", 3)).join();
                slot = RunningServers.of(host)
                        .wakeGroup(group)
                        .join()
                        .orElseThrow()
                        .node()
                        .snapshot();
                awaitInspection(host, 1);
                assertEquals(List.of(group), runningGroupsOf(host));
            } finally {
                mayWrite.complete(true);
            }
            assertTrue(slot.join() > 0);
            eventually("all are dormant", () -> Internals.dormantGroupsOf(host).size() == GROUPS);
        }
    }

    /** Uses a further group, so that the host has inspected the running ones when that group becomes dormant. */
    private static void awaitInspection(PaxosHost<?> host, int runningGroups) {
        eventually("the others are dormant", () -> host.runningGroups().size() <= runningGroups);
        RunningServers.of(host).wakeGroup(GROUPS).join();
        eventually(
                "a later group is dormant",
                () -> Internals.dormantGroupsOf(host).contains(GROUPS));
    }

    private static List<Integer> runningGroupsOf(PaxosHost<?> host) {
        return host.runningGroups().stream().map(HostedGroup::number).toList();
    }
}
