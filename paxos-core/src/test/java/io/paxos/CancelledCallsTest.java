// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.model.Entry;
import io.paxos.model.NodeId;
import io.paxos.tables.Table;
import io.paxos.tables.TableMachine;
import io.paxos.testing.TestCluster;
import io.paxos.testing.TestHostCluster;
import io.paxos.typed.Codec;
import io.paxos.typed.Codecs;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A change that can still take effect never reports that it was cancelled. Isolated members keep the calls open. */
class CancelledCallsTest {
    private static final byte[] COMMAND = {1};
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private static StateMachine echo() {
        return new StateMachine() {
            @Override
            public byte[] apply(Entry entry) {
                return entry.command();
            }
        };
    }

    private static List<CompletableFuture<?>> commandsOn(ReplicatedLog log) {
        var typed = Codecs.of(Codec.STRING, Codec.STRING).on(log);
        return List.of(
                log.submit(COMMAND),
                log.submitAll(List.of(COMMAND)).get(0),
                log.execute(COMMAND),
                typed.submit("tea"),
                typed.execute("tea"));
    }

    private static void assertNoneCanBeCancelled(List<CompletableFuture<?>> calls) {
        assertEquals(List.of(), calls.stream().filter(call -> call.cancel(true)).toList());
    }

    @Test
    void onANode() {
        try (var cluster = TestCluster.of(3, CancelledCallsTest::echo)) {
            PaxosNode node = cluster.leader();
            cluster.isolate(node);

            assertNoneCanBeCancelled(commandsOn(node));
            var removal = MembershipChange.from(node.status().membership()).remove(new NodeId(3));
            assertNoneCanBeCancelled(List.of(node.changeMembership(removal, TIMEOUT)));
            assertTrue(node.submit(COMMAND).thenApply(result -> 1).cancel(true), "a caller's own stage");
        }
    }

    @Test
    void onAHost() {
        try (var cluster = TestHostCluster.of(3, 1, group -> echo())) {
            PaxosHost<?> host = cluster.host(1);
            cluster.isolate(host);
            var transaction = host.transaction().add(1, COMMAND);

            assertNoneCanBeCancelled(commandsOn(host.log(1)));
            assertNoneCanBeCancelled(commandsOn(host.forKey("tea")));
            assertNoneCanBeCancelled(List.of(transaction.commit(), transaction.commit()));
            assertNoneCanBeCancelled(List.of(
                    host.createGroupIfAbsent(7, TIMEOUT),
                    host.deleteGroup(7, TIMEOUT),
                    host.drainHost(new NodeId(3), TIMEOUT),
                    host.confirmRelease(2, TIMEOUT)));
        }
    }

    @Test
    void onTables() {
        Table<String, Long> stock = Table.of("stock", String.class, Codec.LONG);
        try (var cluster = TestCluster.of(3, TableMachine::new)) {
            PaxosNode node = cluster.leader();
            cluster.isolate(node);

            var update = cluster.machine(node).tables().updateAsync(rows -> {
                rows.put(stock, "tea", 1L);
                return true;
            });

            assertFalse(update.cancel(true));
        }
    }
}
