// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.TransactionalStateMachine;
import io.paxos.internal.facade.host.HostMetrics;
import io.paxos.internal.host.runtime.HostFiles;
import io.paxos.model.Entry;
import io.paxos.testing.TestHostCluster;
import io.paxos.transaction.Transaction;
import io.paxos.transport.netty.admin.AdminServer;
import io.paxos.transport.netty.admin.HttpAnswer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The commands {@code transaction} and {@code group restore} against the admin port of an application's own host. */
@Timeout(60)
class TransactionCommandsTest {
    private static final String SECRET = "the-secret-of-this-test";

    @TempDir
    Path home;

    /** Has no state. Its check waits for the future. */
    private record Voter(CompletableFuture<Optional<String>> vote) implements TransactionalStateMachine {
        Voter() {
            this(CompletableFuture.completedFuture(Optional.empty()));
        }

        @Override
        public byte[] apply(Entry entry) {
            return new byte[0];
        }

        @Override
        public Optional<String> check(List<byte[]> commands) {
            return vote.join();
        }
    }

    /** Returns the metrics of a host that has run a transaction. */
    static String scrapeAfterTransaction() throws IOException {
        try (var hosts = TestHostCluster.builder(group -> new Voter())
                        .hosts(1)
                        .groups(1)
                        .start();
                AdminServer admin =
                        AdminServer.on("127.0.0.1", 0).server(hosts.host(1)).start()) {
            assertTrue(hosts.host(1)
                    .transaction()
                    .add(1, new byte[0])
                    .commit()
                    .join()
                    .isCommitted());
            hosts.await(
                    "the metrics appear",
                    () -> !HostMetrics.of(hosts.host(1).metrics())
                            .acrossGroups()
                            .isEmpty());
            return HttpAnswer.get(admin.localAddress().getPort(), "/metrics").body();
        }
    }

    @Test
    void aLockThatARestoreLeavesIsListedAndResolved() throws Exception {
        CompletableFuture<Optional<String>> vote = new CompletableFuture<>();
        try (var hosts = TestHostCluster.builder(group -> group == 3 ? new Voter(vote) : new Voter())
                        .hosts(1)
                        .groups(3)
                        .configure(builder -> builder.eachReplica(
                                replica -> replica.electionTimeout(Duration.ofMillis(300), Duration.ofSeconds(2))))
                        .start();
                AdminServer admin = AdminServer.on("127.0.0.1", 0)
                        .server(hosts.host(1))
                        .secret(SECRET)
                        .start()) {
            int port = admin.localAddress().getPort();
            String server = " --server http://127.0.0.1:" + port;
            String asAdmin = server + " --secret-file " + Files.writeString(home.resolve("secret"), SECRET);
            String restore = "group restore 2 --from " + home.resolve("locked");
            String resolve = "transaction resolve 2 --coordinator 1";
            assertFalse(HttpAnswer.get(port, "/").body().contains("Transactions and messages"));
            try {
                Transaction all = hosts.host(1).transaction();
                List.of(1, 2, 3).forEach(group -> all.add(group, new byte[0]));
                var _ = all.commit();
                hosts.await(
                        "two groups are locked",
                        () -> HttpAnswer.get(port, "/").is(200, "<dt>Locks of transactions<dd>2"));
                hosts.leader(2).node().backup(home.resolve("locked"));

                CommandRun partial = run("transaction list" + server);
                assertEquals(1, partial.exitCode());
                assertMatches("transaction +1 +\\d+:\\d+ +prepare +\\d+ +3\n", partial.out());
                assertMatches("uncovered +3 +no replica answered in time", partial.out());
            } finally {
                vote.complete(Optional.empty());
            }
            hosts.await(
                    "the transaction ends",
                    () -> run("transaction list" + server)
                            .out()
                            .startsWith(
                                    "old locks 0, open transactions 0, outboxes in use 0, uncovered groups 0 of 3"));
            assertMatches(
                    "is intact", run("backup verify " + home.resolve("locked")).assertSucceeded());
            run(restore + asAdmin).assertFailed(1, "Transactions may then be applied in only some groups");
            assertMatches(
                    "Warning: .* Locks may stay",
                    run(restore + " --force" + asAdmin).assertSucceeded());

            hosts.await(
                    "the lock is old",
                    () -> run("transaction list" + server).out().contains(resolve));
            assertMatches(
                    "lock +2 +all +\\d+ +1 +\\d+:\\d+ +forgotten",
                    run("transaction list" + server).assertSucceeded());
            run(resolve + asAdmin).assertFailed(2, "can break atomicity");
            run(resolve + " --force" + server).assertFailed(1, "--secret-file");
            run("transaction resolve 9 --coordinator 1 --force" + asAdmin).assertFailed(1, "group 9");
            run("transaction resolve 1 --coordinator 1 --force" + asAdmin).assertFailed(1, "its own transactions");
            assertMatches(
                    "removed 1 lock .* Atomicity",
                    run(resolve + " --force" + asAdmin).assertSucceeded());
            assertMatches("^old locks 0", run("transaction list" + server).assertSucceeded());

            Path replica =
                    HostFiles.require(hosts.directory(1)).logDirectories().get(1);
            hosts.stop(hosts.host(1));
            assertMatches("known chosen to", run("journal inspect " + replica).assertSucceeded());
        }
    }

    private static CommandRun run(String line) {
        return CommandRun.of(line.split(" ", -1));
    }

    private static void assertMatches(String pattern, String text) {
        assertTrue(Pattern.compile(pattern).matcher(text).find(), text);
    }
}
