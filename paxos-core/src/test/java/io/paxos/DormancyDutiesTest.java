// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static io.paxos.DormantRestartsTest.GROUPS;
import static io.paxos.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.paxos.model.Position;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A replica keeps running while the application waits for it. */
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
            PaxosNode led = host.wakeGroup(LED_GROUP).join().orElseThrow().node();
            Runnable removeTask = led.whileLeading(leadership -> () -> {});
            PaxosNode read = host.wakeGroup(READ_GROUP).join().orElseThrow().node();
            Position end = read.reader().end().join();
            CompletableFuture<LogPage> page = read.reader().read(end, Duration.ofMinutes(2));

            eventually("the others are dormant", () -> host.runningGroups().size() <= 2);
            // This group is used last, so the host has inspected the other two when it becomes dormant.
            host.wakeGroup(GROUPS).join();
            eventually("a later group is dormant", () -> Internals.dormantGroupsOf(host)
                    .contains(GROUPS));
            assertEquals(
                    List.of(READ_GROUP, LED_GROUP),
                    host.runningGroups().stream().map(HostedGroup::number).toList());

            page.cancel(false);
            removeTask.run();
            eventually("all are dormant", () -> Internals.dormantGroupsOf(host).size() == GROUPS);
        }
    }

    @Test
    void aMissingTimeIsNamed() {
        var refusal = assertThrows(NullPointerException.class, () -> builder().dormantAfter(null));
        assertEquals("dormantAfter", refusal.getMessage());
    }
}
