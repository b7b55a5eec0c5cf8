import io.paxos.*;
import io.paxos.model.*;
import io.paxos.testing.*;
import io.paxos.transaction.*;
import io.paxos.transport.netty.*;
import io.paxos.transport.netty.admin.*;
import io.paxos.transport.netty.client.*;
import io.paxos.typed.*;
import java.nio.file.Path;
import java.time.*;
import java.util.*;
import java.util.concurrent.*;
import java.util.function.IntFunction;
import org.springframework.context.annotation.*;

/** Has a method for each page. The parameters and the static members are the names that the pages introduce. */
final class Orders implements StateMachine {

    public byte[] apply(Entry entry) { return entry.command(); }

    static byte[] withdraw(String account, long cents) { return new byte[0]; }

    static byte[] deposit(String account, long cents) { return new byte[0]; }

    static byte[] balance(String account) { return new byte[0]; }

    interface Accounts { Optional<ClientRight> rightOf(String user, String password); }

    static byte[] sumOfBalances;
    static HostBuilder<Orders> builder;
    static ScheduledExecutorService scheduler;

    static void groupsEmbedding(PaxosHost<Orders> host, byte[] command, byte[] query) throws Exception {
        @Configuration
        class OrdersConfiguration {
            @Bean IntFunction<Orders> orders() { return group -> new Orders(); }
        }
        ReplicatedLog log = host.forKey("customer-17");
        byte[] result = log.submit(command).join();
        byte[] answer = log.query(ReadLevel.LINEARIZABLE, query).join().value();
        NettyClientEndpoint.on("0.0.0.0", 7301).gateways(host.clients()).start(); // on every host

        PaxosClient client = PaxosClient.builder().address("10.0.0.1", 7301).connect(); // in another process
        client.forKey("customer-17").submit(command).join();
        boolean isNew = host.createGroupIfAbsent(1001, Duration.ofSeconds(10)).join();
        host.log(1001).submit(command).join();
        builder.whileLeading((self, group) -> leadership -> {
            Runnable task = () -> {
                try {
                    self.log(group).submit(command).join();
                } catch (RuntimeException e) { // Otherwise the scheduler would end the job without a message.
                    System.getLogger("orders").log(System.Logger.Level.WARNING, "group " + group, e);
                }
            };
            var job = scheduler.scheduleAtFixedRate(task, 0, 1, TimeUnit.MINUTES);
            return () -> job.cancel(false);
        });
        try (var cluster = TestHostCluster.of(3, 8, group -> new Orders())) { // 3 hosts and 8 groups
            cluster.host(1).forKey("customer-17").submit(command).join();
            cluster.add();                                   // adds a fourth host
            cluster.kill(cluster.hostOf(cluster.leader(1))); // kills the leader of group 1
            cluster.awaitEqualState();
        }
    }

    static void groupsAcrossGroups(PaxosHost<Orders> host, Entry entry) throws Exception {
        TransactionOutcome outcome = host.transaction()
                .add(withdraw("ann", 5))
                .add(deposit("bob", 5))
                .commit().join();
        entry.send(GroupMessage.of(deposit("bob", 5)).ifRefused(deposit("ann", 5)));
    }

    static void groupsCommitTime(PaxosHost<?> host, ReplicatedLog log, Instant time, byte[] query) throws Exception {
        ReadResult<byte[]> then = log.query(ReadLevel.at(time), query).join();
        JointRead.Answers two = host.jointRead().add("ann", balance("ann")).add("bob", balance("bob")).run().join();
        JointRead.Answers all = host.queryAll(sumOfBalances, Duration.ofSeconds(5)).join();
    }

    static void groupsHosts(PaxosHost<Orders> host) throws Exception {
        Duration timeout = Duration.ofSeconds(30);
        host.addHost(NodeId.parse("n4"), "10.0.0.4:7101", "", timeout).join(); // "" means no zone
        host.drainHost(NodeId.parse("n2"), timeout).join();
        boolean isDone = host.awaitSettled(Duration.ofMinutes(10));
    }

    static void groupsBackup(PaxosHost<Orders> host) throws Exception {
        Path backups = Path.of("/mnt/backups");
        host.backup(backups);                                                 // on every host
        List<Integer> missing = Backup.verifyGroups(backups).lackingGroups(); // must be empty

        BackupListener listener = new BackupListener() {};                    // logs the warnings
        host.backupConsistently(backups.resolveSibling("monday"), listener);  // on one host
        host.restoreGroup(7, backups, listener, Duration.ofMinutes(1), true); // like --force
        host.restoreStoppedGroups(backups, listener, Duration.ofMinutes(1));  // like "group restore all"
    }

    static void oneLogBackup(PaxosNode node, Path file) throws Exception {
        BackupReport report = node.backup(file);
    }

    static void oneLogDeployment(NodeBuilder builder) throws Exception {
        try (PaxosNode node = builder.start()) {
            Runtime.getRuntime().addShutdownHook(new Thread(node::close)); // A leader first transfers its leadership.
            NodeEnd end = node.awaitEnd(); // Blocks until the node stops.
            if (end.failed()) System.exit(node.needsOperator() ? 4 : 1); // The node has logged the reason.
        } catch (NodeStartException failed) {
            System.err.println(failed.getMessage());
            System.exit(failed.needsOperator() ? 4 : 1);
        } catch (IllegalArgumentException wrongSetting) {
            System.err.println(wrongSetting.getMessage());
            System.exit(4);
        }
    }

    static void oneLogGuarantees(ReplicatedLog log, byte[] command) throws Exception {
        Duration timeout = Duration.ofSeconds(10);
        Outcome outcome = log.executeAndWait(command, timeout);
        if (outcome instanceof Outcome.Unknown unknown && unknown.token().isPresent()) {
            outcome = log.ask(unknown.token().get(), timeout).join(); // May be Unknown again.
        }
        byte[] result = outcome.resultOrThrow();
    }

    static void oneLogMembership(PaxosNode node) throws Exception {
        var change = MembershipChange.from(node.status().membership()).add(NodeId.parse("n4"), "10.0.0.4:7201");
        MembershipOutcome outcome = node.changeMembership(change, Duration.ofMinutes(10)).join();
    }

    static void oneLogRegions(NodeBuilder builder) throws Exception {
        builder.leasedReads(100_000).localReaders("n2", "n3"); // Then read with ReadLevel.LEASED.
    }

    static void oneLogSecurity(PaxosNode node, Accounts accounts, String password, String peers) throws Exception {
        NettyClientEndpoint endpoint = NettyClientEndpoint.on("127.0.0.1", 7401)
                .gateway(node.clients())
                .tls(Path.of("endpoint.crt"), Path.of("endpoint.key"))
                .guard(login -> accounts.rightOf(login.user(), login.password()))
                .start();
        PaxosClient client = PaxosClient.builder()
                .address("127.0.0.1", 7401)
                .tls(Path.of("ca.crt"))
                .login("billing", password)
                .connect();
        NettyTransport transport = NettyTransport.builder().peers(peers)
                .tls(Path.of("n1.crt"), Path.of("n1.key"), Path.of("ca.crt")).build();
    }

    static void oneLogReads(ReplicatedLog log, byte[] query) throws Exception {
        ReadResult<byte[]> answer = log.query(ReadLevel.LINEARIZABLE, query).join();
        Watch watch = log.watch(query, result -> System.out.println(result.slot()));
    }

    static void oneLogFailedCommands(PaxosNode node) throws Exception {
        FailedCommand failed = node.failedCommand().orElseThrow();
        String command = Codec.STRING.decode(failed.commands().get(0));
        node.skipCommand(failed.position(), failed.checksum()).join();
    }
}
