// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.MembershipChange;
import io.paxos.Outcome;
import io.paxos.ReadLevel;
import io.paxos.ResultGoneException;
import io.paxos.examples.kv.KvCluster;
import io.paxos.examples.kv.redis.OptionParser;
import io.paxos.examples.kv.store.KvCommand;
import io.paxos.examples.kv.store.KvCommand.Operation;
import io.paxos.examples.kv.store.KvStateMachine;
import io.paxos.examples.kv.store.StoreBound;
import io.paxos.internal.facade.SessionGateway;
import io.paxos.model.NodeId;
import io.paxos.transport.InProcessNetwork;
import io.paxos.transport.Transport;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Expiry, upgrades and error codes on clusters in this JVM. */
@Tag("slow")
class NodeLogTest {

    private static final NodeId THIRD = new NodeId(3);

    @TempDir
    Path home;

    private final InProcessNetwork network = new InProcessNetwork();
    private final List<InProcessKvNode> nodes = new ArrayList<>();

    private InProcessKvNode start(int id, Duration timeout) throws IOException {
        Transport transport = network.transport(new NodeId(id));
        InProcessKvNode node = new InProcessKvNode(home, id, 3, transport, timeout);
        nodes.add(node);
        return node;
    }

    private void startAll() throws IOException {
        for (int id = 1; id <= 3; id++) {
            start(id, InProcessKvNode.TIMEOUT);
        }
        nodes.forEach(each -> each.node.awaitReady(InProcessKvNode.TIMEOUT));
    }

    @AfterEach
    void stopAll() {
        nodes.forEach(InProcessKvNode::close);
        nodes.clear();
    }

    /** All writes of the pipeline arrive in one packet, so they share a slot. Expiry or a session may add another. */
    @Test
    void theWritesOfAPipelineShareASlot() throws IOException {
        InProcessKvNode single = InProcessKvNode.single(home);
        nodes.add(single);
        assertEquals("+OK", single.ask("SET first v"));
        long before = appliedSlot(single);
        int rounds = 20;

        for (int round = 0; round < rounds; round++) {
            single.ask(Collections.nCopies(100, "INCR n").toArray(String[]::new));
        }

        long slots = appliedSlot(single) - before;
        assertTrue(slots <= 2L * rounds, slots + " slots");
    }

    /** The large replies exceed the connection's budget, so a part of the run is repeated. */
    @Test
    void eachReadOfARunIsCountedOnce() throws IOException {
        InProcessKvNode single = InProcessKvNode.single(home);
        nodes.add(single);
        String value = "v".repeat(60_000);
        assertEquals("+OK", single.ask("SET k " + value));

        String replies = single.ask(Collections.nCopies(200, "GET k").toArray(String[]::new));

        assertEquals(String.join(" | ", Collections.nCopies(200, "$60000 V")), replies.replace(value, "V"));
        assertEquals(200, single.log.readCounts.linearizable.sum());
    }

    @Test
    void eachReadOfAFailedRunIsCounted() throws IOException {
        InProcessKvNode alone = start(1, Duration.ofMillis(50));

        assertTrue(alone.ask("GET a", "GET b", "TTL c").matches("(-TRYAGAIN [^|]*\\| ){2}-TRYAGAIN [^|]*"));
        assertEquals(3, alone.log.readCounts.failed.sum());
    }

    private static long appliedSlot(InProcessKvNode member) {
        return member.node.read(ReadLevel.LINEARIZABLE, () -> "").join().slot();
    }

    @Test
    void keysExpireOnAnIdleClusterAfterARestart() throws IOException {
        startAll();
        assertEquals("+OK | +OK", nodes.get(0).ask("SET lasting v EX 9000", "SET in-snapshot v PX 1200"));
        nodes.get(0).node.snapshot().join();
        assertEquals("+OK", nodes.get(1).ask("SET in-log v PX 1200"));
        stopAll();
        startAll();
        for (InProcessKvNode each : nodes) {
            KvCluster.await("expiry", () -> each.ask("KEYS *").equals("*1 $7 lasting"));
            long secondsLeft = Long.parseLong(each.ask("TTL lasting").substring(1));
            assertTrue(secondsLeft > 8_000 && secondsLeft < 9_000, secondsLeft + " s");
            assertFalse(each.log.isLoading());
        }
    }

    @Test
    void readWithAMaximumAgeNeedsNoQuorumUntilItsStateIsTooOld() throws IOException {
        InProcessKvNode first = start(1, Duration.ofMillis(300));
        start(2, InProcessKvNode.TIMEOUT);
        assertEquals("+OK", start(3, InProcessKvNode.TIMEOUT).ask("SET k v"));
        KvCluster.await("read", () -> first.ask("READONLY MAXAGE 1", "GET k").equals("+OK | $1 v"));
        nodes.remove(2).close();
        nodes.remove(1).close();
        assertEquals("+OK | $1 v", first.ask("readonly maxage 600000", "GET k"));
        assertTrue(first.ask("READONLY MAXAGE 1", "GET k").startsWith("+OK | -TRYAGAIN"));
        assertTrue(first.ask("READONLY MAXAGE 0").startsWith("-ERR MAXAGE is outside"));
        assertEquals(0, first.log.readCounts.linearizable.sum() + first.log.readCounts.local.sum());
    }

    @Test
    void errorsBeginWithTryAgainWithoutALeader() throws IOException {
        InProcessKvNode alone = start(1, Duration.ofMillis(50));
        for (String command : List.of("GET k", "SET k v", "SETEX k 9 v")) {
            String reply = alone.ask(command);
            assertTrue(reply.startsWith("-TRYAGAIN "), reply);
        }
        assertTrue(alone.ask("ONCE me 1 APPEND k v").startsWith("-UNKNOWN "));
    }

    @Test
    void localReadsAnswerLoadingUntilANewNodeHasCaughtUp() throws IOException {
        InProcessKvNode first = start(1, InProcessKvNode.TIMEOUT);
        for (String read : List.of("GET k", "MULTI,DBSIZE,EXEC")) {
            String reply = first.ask(("READONLY," + read).split(","));
            assertTrue(reply.contains("| -LOADING this node did not load its state"), reply);
        }
        assertTrue(first.log.isLoading());
        start(2, InProcessKvNode.TIMEOUT);
        start(3, InProcessKvNode.TIMEOUT);
        assertEquals("+OK | +OK | $1 v", first.ask("SET k v", "READONLY", "GET k"));
    }

    @Test
    void aRemovedNodeNamesItsRemoval() throws IOException {
        startAll();
        InProcessKvNode third = nodes.get(2);
        assertEquals(":1", third.ask("ONCE me 1 INCR k"));
        MembershipChange removal =
                MembershipChange.from(third.node.status().membership()).remove(THIRD);
        nodes.get(0).node.changeMembership(removal, InProcessKvNode.TIMEOUT).join();
        KvCluster.await("removal", () -> SessionGateway.of(third.node.clients()).isRemoved());
        for (String command : List.of("GET k", "SET k v", "SETEX k 9 v")) {
            String reply = third.ask(command);
            assertTrue(reply.startsWith("-CLOSING this node was removed from the cluster"), reply);
        }
        assertTrue(third.ask("ONCE me 2 INCR k").startsWith("-UNKNOWN this node was removed from the cluster"));
        assertEquals("+OK | $1 1", third.ask("READONLY", "GET k"));
    }

    @Test
    void errorsBeginWithLoadingBeforeTheNodeRuns() {
        try (NodeLog log = new NodeLog(new KvStateMachine(), new StoreBound(1))) {
            assertTrue(log.isLoading());
            for (CompletableFuture<byte[]> reply : List.of(
                    log.submit(KvCommand.add(new byte[0], 1)),
                    log.read(KvCommand.of(Operation.DBSIZE), ReadLevel.LINEARIZABLE, Supplier::get),
                    log.transferLeadership(null))) {
                assertTrue(OptionParser.text(reply.join()).startsWith("-LOADING "));
            }
        }
    }

    @Test
    void writeWhoseResultIsLostIsReportedAsApplied() {
        ResultGoneException gone =
                assertThrows(ResultGoneException.class, new Outcome.DoneResultGone(Optional.empty())::resultOrThrow);
        assertTrue(OptionParser.text(LogErrors.replyToWrite(gone)).startsWith("-APPLIED the command took effect"));
    }
}
