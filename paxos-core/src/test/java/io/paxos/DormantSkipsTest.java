// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static io.paxos.CommandCounter.MEMORY;
import static io.paxos.Eventually.TIMEOUT;
import static io.paxos.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.paxos.testing.TestHostCluster;
import io.paxos.typed.Codec;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A command fails in a group whose replicas become dormant before and after the skip. */
@Tag("thorough")
@Timeout(240)
class DormantSkipsTest {
    private static final byte[] BAD = Codec.STRING.encode("bad");
    private static final byte[] GOOD = Codec.STRING.encode("good");
    private static final int GROUPS = 32;
    private static final int FAILING_GROUP = 7;

    private static TestHostCluster<StateMachine> dormantHosts() {
        var hosts = TestHostCluster.<StateMachine>builder(group -> MEMORY.faulty())
                .groups(GROUPS)
                .timeout(Duration.ofMinutes(2))
                .configure(host -> host.dormantAfter(Duration.ofMillis(500)))
                .start();
        awaitDormant(hosts, GROUPS);
        return hosts;
    }

    private static void awaitDormant(TestHostCluster<?> hosts, int groups) {
        eventually(
                groups + " groups are dormant",
                () -> hosts.hosts().stream()
                        .allMatch(host -> Internals.dormantGroupsOf(host).size() == groups));
    }

    /** Returns the outcome of a bad command, which is open while all running replicas wait. */
    private static CompletableFuture<Outcome> fail(TestHostCluster<?> hosts) {
        CompletableFuture<Outcome> outcome = hosts.host(1).log(FAILING_GROUP).execute(BAD, Duration.ofMinutes(2));
        eventually(
                "all replicas wait",
                () -> hosts.hosts().stream()
                        .allMatch(host -> host.waitingGroups().containsKey(FAILING_GROUP)));
        return outcome;
    }

    private static PaxosNode waitingReplicaOf(PaxosHost<?> host) {
        return host.waitingGroups().get(FAILING_GROUP);
    }

    /** Returns the number of applied commands, including this one. */
    private static long submitThrough(PaxosHost<?> host) {
        return Codec.LONG.decode(host.log(FAILING_GROUP).submitAndWait(GOOD, TIMEOUT));
    }

    @Test
    void aWaitingReplicaKeepsRunningAndItsSkipOutlastsDormancy() {
        try (var hosts = dormantHosts()) {
            CompletableFuture<Outcome> outcome = fail(hosts);
            hosts.host(1).log(GROUPS).submitAndWait(GOOD, TIMEOUT);
            awaitDormant(hosts, GROUPS - 1); // The hosts have inspected the waiting replicas meanwhile.
            assertEquals(Set.of(FAILING_GROUP), hosts.host(2).waitingGroups().keySet());

            PaxosNode replica = waitingReplicaOf(hosts.host(2));
            FailedCommand failed = replica.failedCommand().orElseThrow();
            replica.skipCommand(failed.position(), failed.checksum()).join();
            assertInstanceOf(Outcome.Refused.class, outcome.join());

            awaitDormant(hosts, GROUPS);
            assertEquals(1, submitThrough(hosts.host(3)));
            awaitDormant(hosts, GROUPS);
            hosts.hosts().forEach(hosts::stop);
            hosts.startAll();
            assertEquals(2, submitThrough(hosts.host(2)));
            hosts.hosts().forEach(host -> assertEquals(Map.of(), host.failedGroups()));
        }
    }

    @Test
    void aDormantReplicaThatHasMissedTheSkipLearnsItAfterItsReturn() {
        try (var hosts = dormantHosts()) {
            hosts.kill(hosts.host(3));
            CompletableFuture<Outcome> outcome = fail(hosts);
            PaxosNode replica = waitingReplicaOf(hosts.host(1));
            FailedCommand failed = replica.failedCommand().orElseThrow();
            replica.forceSkipCommand(failed.position(), failed.checksum()).join();
            assertInstanceOf(Outcome.Refused.class, outcome.join());
            assertEquals(1, submitThrough(hosts.host(1)));
            awaitDormant(hosts, GROUPS);

            hosts.start(3);
            hosts.kill(hosts.host(1));

            assertEquals(2, submitThrough(hosts.host(3)));
            awaitDormant(hosts, GROUPS);
            assertEquals(Map.of(), hosts.host(3).failedGroups());
        }
    }
}
