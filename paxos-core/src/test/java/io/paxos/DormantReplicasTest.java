// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static io.paxos.Accounts.add;
import static io.paxos.Accounts.balanceIn;
import static io.paxos.Accounts.get;
import static io.paxos.Eventually.TIMEOUT;
import static io.paxos.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.facade.RunningServers;
import io.paxos.model.HashSlotRange;
import io.paxos.model.NodeId;
import io.paxos.testing.TestHostCluster;
import io.paxos.transaction.Transaction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;

/** Three real hosts whose replicas become dormant at once. The tests share them, because their founding is slow. */
@Tag("slow")
@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class DormantReplicasTest {
    private static final int GROUPS = 32;
    private static final int HASH_SLOTS_PER_GROUP = 16_384 / GROUPS;

    /** The groups for which a host has created a state machine. */
    private final Set<Integer> created = ConcurrentHashMap.newKeySet();

    private TestHostCluster<Accounts> hosts;

    @BeforeAll
    void start() {
        hosts = TestHostCluster.<Accounts>builder(group -> {
                    created.add(group);
                    return new Accounts();
                })
                .groups(GROUPS)
                .timeout(Duration.ofMinutes(2))
                .configure(host -> host.dormantAfter(Duration.ofMillis(500)))
                .start();
    }

    @AfterAll
    void close() {
        hosts.close();
    }

    @BeforeEach
    void awaitDormancy() {
        eventually(
                "all replicas are dormant",
                () -> hosts.hosts().stream()
                        .allMatch(host -> host.runningGroups().isEmpty()
                                && Internals.dormantGroupsOf(host).size()
                                        == host.layout().groups().size()));
        created.clear();
    }

    private static boolean isDormant(PaxosHost<?> host, int group) {
        return Internals.dormantGroupsOf(host).contains(group);
    }

    private static String accountIn(int group) {
        return Accounts.nameIn("a", new HashSlotRange((group - 1) * HASH_SLOTS_PER_GROUP, HASH_SLOTS_PER_GROUP));
    }

    private long balance(int host, String account) {
        return balanceIn(hosts.host(host)
                .query(ReadLevel.LINEARIZABLE, get(account))
                .join()
                .value());
    }

    @Test
    @Order(1)
    void aRequestStartsOnlyItsGroup() {
        assertEquals(List.of(), hosts.host(1).health().reasons());
        assertTrue(hosts.host(1).isReady());

        assertEquals(7, balanceIn(hosts.host(1).submit(add(accountIn(5), 7)).join()));
        awaitDormancy();
        assertEquals(7, balance(2, accountIn(5)));
        created.remove(1); // A host finds the keys of commands with an instance for group 1.
        assertEquals(Set.of(5), created);
    }

    @Test
    @Order(2)
    void transactionsAndMessagesReachDormantGroups() {
        Transaction transfer =
                hosts.host(3).transaction().add(add(accountIn(5), -2)).add(add(accountIn(6), 2));
        assertTrue(transfer.commit(TIMEOUT).join().isCommitted());
        awaitDormancy();

        hosts.host(1).submit(Accounts.send(accountIn(6), 1, accountIn(7))).join();
        eventually("the message has started its target", () -> created.contains(7));
        eventually("the message is applied", () -> balance(2, accountIn(7)) == 1);
    }

    @Test
    @Order(3)
    void aRestartOfAllHostsStartsOnlyTheFirstGroup() {
        hosts.hosts().forEach(hosts::stop);
        hosts.startAll();

        hosts.hosts().forEach(host -> assertTrue(host.runningGroups().stream().allMatch(each -> each.number() == 1)));
        assertEquals(5, balance(3, accountIn(5)));
    }

    @Test
    @Order(4)
    void aReplicaThatHasMissedACommandCatchesUpWithoutARequest() {
        hosts.kill(hosts.host(3));
        hosts.host(1).submit(add(accountIn(9), 4)).join();
        awaitDormancy();

        PaxosHost<Accounts> returned = hosts.start(3);
        eventually(
                "n3 has the command",
                () -> returned.runningGroups().stream()
                        .anyMatch(replica -> replica.number() == 9
                                && Internals.runtimeOf(replica.node())
                                                .instruments()
                                                .appliedCommands()
                                        == 1));
        assertTrue(returned.runningGroups().stream().allMatch(each -> each.number() == 1 || each.number() == 9));
    }

    @Test
    @Order(5)
    void aDormantGroupSplits() throws InterruptedException {
        int child = hosts.host(2).splitGroup(9, TIMEOUT);

        assertEquals(Set.of(9, child), created);
        assertEquals(4, balance(1, accountIn(9)));
    }

    @Test
    @Order(6)
    void aDormantGroupGetsTheLeaderToWhichItIsPinned() {
        PaxosHost<Accounts> host = hosts.host(1);
        NodeId former = host.layout().group(11).orElseThrow().leader().orElseThrow();
        List<NodeId> target =
                new ArrayList<>(host.layout().group(11).orElseThrow().target());
        target.remove(former);
        target.add(former);

        host.moveGroup(11, target, TIMEOUT).join();

        eventually(
                "the first host leads",
                () -> host.layout().group(11).flatMap(GroupLayout::leader).equals(Optional.of(target.get(0))));
    }

    @Test
    @Order(7)
    void aFollowerThatTheApplicationHasLookedUpKeepsRunningWithItsLeader() {
        List<NodeId> target = hosts.host(1).layout().group(5).orElseThrow().target();
        PaxosHost<Accounts> follower = hosts.host(target.get(1).number());
        HostedGroup<Accounts> replica = follower.group(5).orElseThrow();
        // Without the pin, the planned host could take over the leadership later, and so cause an election.
        follower.moveGroup(5, target, TIMEOUT).join();
        eventually("the first host leads", () -> replica.node().leader().equals(Optional.of(target.get(0))));
        assertEquals(
                5,
                balanceIn(replica.node()
                        .query(ReadLevel.LINEARIZABLE, get(accountIn(5)))
                        .join()
                        .value()));

        eventually("a follower is dormant", () -> hosts.hosts().stream().anyMatch(host -> isDormant(host, 5)));
        long elections = RunningServers.of(replica.node()).counts().elections();
        assertEquals(1, balance(1, accountIn(7)));
        eventually(
                "a group that was used later is dormant",
                () -> hosts.hosts().stream().allMatch(host -> isDormant(host, 7)));
        assertEquals(elections, RunningServers.of(replica.node()).counts().elections());
        assertEquals(
                1,
                hosts.hosts().stream()
                        .flatMap(host -> host.runningGroups().stream())
                        .filter(running -> running.node()
                                .leader()
                                .equals(Optional.of(running.node().node())))
                        .count());
        assertEquals(List.of(replica), follower.runningGroups());
        assertEquals(6, balanceIn(replica.node().submit(add(accountIn(5), 1)).join()));
    }
}
