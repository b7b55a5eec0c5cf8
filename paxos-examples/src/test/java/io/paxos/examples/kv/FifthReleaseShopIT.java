// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static io.paxos.examples.kv.Ledgers.CODECS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.Backup;
import io.paxos.FailedCommand;
import io.paxos.HostedGroup;
import io.paxos.NodeBuilder;
import io.paxos.PaxosHost;
import io.paxos.PaxosNode;
import io.paxos.ReadLevel;
import io.paxos.ReplicatedLog;
import io.paxos.StateMachine;
import io.paxos.model.ClusterId;
import io.paxos.model.NodeId;
import io.paxos.simulation.StateMachineCheck;
import io.paxos.transport.InProcessNetwork;
import io.paxos.typed.Codec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Starts this build on the {@link Shops} that commit 71c286f6, version 0.5.0, has written through the library. No node
 * here may raise the agreed release, and none throws at a skipped command. So a lost rise or skip changes a balance.
 */
@Tag("slow")
@Timeout(300)
class FifthReleaseShopIT {
    private static final Path ARCHIVE = Path.of("src", "test", "resources", "compatibility", "71c286f6-shop.zip");
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final String[] VOTERS = {"n1", "n2", "n3"};
    private static final String FAILED_COMMAND = "bad2 8";
    private static final int GROUPS = 32;

    /** The later groups are only reservations. */
    private static final int USED_GROUPS = 8;

    private final List<PaxosNode> nodes = new ArrayList<>();
    private final List<PaxosHost<StateMachine>> hosts = new ArrayList<>();

    @TempDir
    Path home;

    private Path directory;
    private List<String> recorded;
    private Map<String, Long> balances;

    @AfterEach
    void stopAll() {
        nodes.forEach(PaxosNode::close);
        nodes.clear();
        hosts.parallelStream().forEach(PaxosHost::close);
        hosts.clear();
    }

    /** @param section the first word of the lines in {@code expected.txt} that have the balances */
    private void extract(String name, String section) throws IOException {
        Archives.extract(ARCHIVE, name + "/", home);
        directory = home.resolve(name);
        recorded = Files.readAllLines(directory.resolve("expected.txt"));
        balances = new TreeMap<>();
        recorded.stream()
                .map(line -> line.split(" ", 3))
                .filter(words -> words[0].equals(section))
                .forEach(words -> balances.put(words[1], Long.valueOf(words[2])));
        assertFalse(balances.isEmpty(), "no balances in the section " + section);
    }

    // ---- one log --------------------------------------------------------------------------------------------

    /** n1 has a snapshot from before the rise, n2 one from after the first skip, and n3 none. */
    @ParameterizedTest
    @EnumSource(Shops.class)
    void theNodesKeepTheRiseAndTheSkipAndCanSkipTheirFailedCommand(Shops shop) throws IOException {
        extract(shop.directory("log"), "state");
        for (String voter : VOTERS) {
            assertIsRecorded(FailedCommand.readFrom(directory.resolve(voter)).orElseThrow());
        }

        startNodes(() -> shop.newMachine(FAILED_COMMAND), "shop", directory, VOTERS);
        skipFailedCommand();
        assertNodesServe();
        stopAll();

        startNodes(shop::newMachine, "shop", directory, VOTERS); // reads what this build has written
        assertNodesServe();
    }

    @ParameterizedTest
    @EnumSource(Shops.class)
    void theBackupAndItsUnstartedRestoreKeepTheRiseAndTheSkip(Shops shop) throws IOException {
        extract(shop.directory("log"), "backup");
        Path backup = directory.resolve("shop.backup");
        BackupDates.fixAge(backup);
        Path again = Files.createDirectory(directory.resolve("again"));
        Backup.restore(backup, again.resolve("n1"), new ClusterId("again"), new NodeId(1));

        for (String cluster : List.of("restored", "again")) {
            startNodes(shop::newMachine, cluster, directory.resolve(cluster), "n1");
        }

        nodes.forEach(this::assertState);
    }

    @ParameterizedTest
    @EnumSource(Shops.class)
    void theRecordingOfTheFirstReleaseStillChecksAnUpgrade(Shops shop) throws IOException {
        extract(shop.directory("log"), "state");
        List<String> prefixes = List.of("k", "fee", "late");

        StateMachineCheck.of(
                        shop::newMachine,
                        Codec.STRING,
                        random -> prefixes.get(random.nextInt(prefixes.size())) + random.nextInt(6) + " "
                                + random.nextInt(-5, 9))
                .withSeeds(1, 1)
                .withoutOtherJvms()
                .assertUpgradesFrom(directory.resolve("recording-1.txt"));
    }

    private static NodeBuilder configure(NodeBuilder node) {
        return node.automaticReleaseMax(1)
                .onFailedCommand(FailedCommand.Policy.WAIT)
                .submitTimeout(TIMEOUT);
    }

    private void startNodes(Supplier<StateMachine> machines, String cluster, Path parent, String... voters) {
        InProcessNetwork network = new InProcessNetwork();
        for (String voter : voters) {
            nodes.add(configure(PaxosNode.builder())
                    .cluster(cluster)
                    .node(voter)
                    .voters(voters)
                    .commitTime(true)
                    .directory(parent.resolve(voter))
                    .transport(network.transport(NodeId.parse(voter)))
                    .stateMachine(machines.get())
                    .start());
        }
    }

    private void assertIsRecorded(FailedCommand failed) {
        assertTrue(recorded.contains("failed " + failed.position() + " " + failed.checksum()), failed::toString);
        assertEquals(List.of(FAILED_COMMAND), Codec.STRING.decodeAll(failed.commands()));
    }

    private void skipFailedCommand() {
        KvCluster.await(
                "the failure of all nodes",
                () -> nodes.stream().allMatch(node -> node.failedCommand().isPresent()));
        nodes.forEach(node -> assertIsRecorded(node.failedCommand().orElseThrow()));
        FailedCommand failed = nodes.get(0).failedCommand().orElseThrow();
        // A node refuses the skip until it has received the reports of all failures.
        KvCluster.await(
                "the skip",
                () -> nodes.get(0)
                        .skipCommand(failed.position(), failed.checksum())
                        .handle((done, refusal) -> refusal == null)
                        .join());
        KvCluster.await(
                "the end of the failure",
                () -> nodes.stream().allMatch(node -> node.failedCommand().isEmpty()));
    }

    private void assertNodesServe() {
        nodes.forEach(this::assertState);
        assertBooked(nodes.get(2), "fee1 5", 4);
        assertBooked(nodes.get(1), "late1 5", 5);
        nodes.get(0).snapshot().join();
    }

    private void assertState(PaxosNode node) {
        node.awaitReady(TIMEOUT);
        awaitBalances(account -> node);
        assertEquals(Shops.RELEASE, node.agreedRelease().join());
    }

    // ---- hosts ----------------------------------------------------------------------------------------------

    /**
     * The groups 5 to 8 are dormant, and group 7 has skipped a command. One transaction between the groups 1 and 2 is
     * open, and one message from group 3 to group 2 is unconfirmed.
     */
    @ParameterizedTest
    @EnumSource(Shops.class)
    void theHostsFinishTheirOpenWorkAndWakeTheirDormantAndReservedGroups(Shops shop) throws IOException {
        extract(shop.directory("hosts"), "state");

        startHosts(shop);
        // A host starts only the first replica of its table. If it could not read the table, it would start all.
        hosts.forEach(host -> assertEquals(List.of(), runningGroupsAfter(5, host)));
        assertHostsAreWhole();
        assertServes(hosts.get(0), USED_GROUPS + 1);
        stopAll();

        startHosts(shop); // reads what this build has written
        assertHostsAreWhole();
        hosts.remove(0).close(); // The others must have kept their votes, also in a group that has never run.
        assertServes(hosts.get(0), GROUPS);
    }

    private void startHosts(Shops shop) {
        InProcessNetwork network = new InProcessNetwork();
        for (String name : VOTERS) {
            hosts.add(PaxosHost.<StateMachine>builder(group -> shop.newMachine())
                    .cluster("shop")
                    .node(name)
                    .hosts(VOTERS)
                    .groups(GROUPS)
                    .dormantAtFounding(true)
                    .dormantAfter(Duration.ofMinutes(10))
                    .commitTime(true)
                    .leaderWait(Duration.ofSeconds(1))
                    .directory(directory.resolve(name))
                    .transport(network.transport(NodeId.parse(name)))
                    .eachReplica(FifthReleaseShopIT::configure)
                    .start());
        }
        hosts.forEach(host -> host.awaitReady(TIMEOUT));
    }

    private static List<Integer> runningGroupsAfter(int group, PaxosHost<?> host) {
        return host.runningGroups().stream()
                .map(HostedGroup::number)
                .filter(number -> number > group)
                .toList();
    }

    private void assertHostsAreWhole() {
        PaxosHost<StateMachine> first = hosts.get(0);
        IntStream.rangeClosed(1, USED_GROUPS)
                .mapToObj(group -> first.log(group).agreedRelease())
                .toList() // wakes the groups together
                .forEach(release -> assertEquals(Shops.RELEASE, release.join()));
        hosts.forEach(host -> awaitBalances(host::forKey));
        KvCluster.await(
                "the end of the lock", () -> !first.group(1).orElseThrow().hasLocks());
    }

    private void assertServes(PaxosHost<StateMachine> host, int reservedGroup) {
        assertBooked(host.log(reservedGroup), accountIn(host, reservedGroup, "k") + " 1", 1);
        String payer = accountIn(host, 1, "payer");
        String receiver = accountIn(host, 6, "late");
        var transfer = CODECS.on(host, Ledgers::accountOf).transaction();
        assertTrue(transfer.add(payer + " -3")
                .add(receiver + " 3")
                .commit(TIMEOUT)
                .join()
                .isCommitted());
        balances.merge(payer, -3L, Long::sum);
        balances.merge(receiver, 3L, Long::sum);
        awaitBalances(host::forKey);
        hosts.forEach(each -> assertEquals(Map.of(), each.failedGroups()));
    }

    private static String accountIn(PaxosHost<?> host, int group, String prefix) {
        return IntStream.iterate(0, number -> number + 1)
                .mapToObj(number -> prefix + number)
                .filter(account -> host.groupOf(account) == group)
                .findFirst()
                .orElseThrow();
    }

    // ---- balances -------------------------------------------------------------------------------------------

    private void assertBooked(ReplicatedLog log, String command, long gain) {
        long expected = balances.merge(Ledgers.accountOf(command), gain, Long::sum);
        assertEquals(Long.toString(expected), CODECS.on(log).submitAndWait(command, TIMEOUT), command);
    }

    /** Waits, because open transactions and messages take effect only after the start. */
    private void awaitBalances(Function<String, ReplicatedLog> logOfAccount) {
        balances.forEach((account, balance) -> KvCluster.await(
                account + " at " + balance,
                () -> CODECS.on(logOfAccount.apply(account))
                        .query(ReadLevel.LINEARIZABLE, account, TIMEOUT)
                        .handle((result, failure) -> failure == null && balance.equals(result.value()))
                        .join()));
    }
}
