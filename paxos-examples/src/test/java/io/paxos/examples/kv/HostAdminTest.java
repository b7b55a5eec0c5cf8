// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.PaxosHost;
import io.paxos.Snapshot;
import io.paxos.StateMachine;
import io.paxos.model.Entry;
import io.paxos.model.NodeId;
import io.paxos.transport.InProcessNetwork;
import io.paxos.transport.netty.admin.AdminServer;
import io.paxos.transport.netty.admin.HttpAnswer;
import java.io.DataInput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands against the admin port of an application's own host. {@link GroupCommandsTest} uses whole clusters. */
class HostAdminTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final String SECRET = "the-secret-of-this-test";

    @TempDir
    Path home;

    /** Counts its commands. */
    private static final class CommandCounter implements StateMachine {
        private byte count;

        @Override
        public byte[] apply(Entry entry) {
            return new byte[] {++count};
        }

        @Override
        public Snapshot snapshot() {
            byte captured = count;
            return out -> out.writeByte(captured);
        }

        @Override
        public void restore(DataInput in) throws IOException {
            count = in.readByte();
        }
    }

    @Test
    void aGroupIsListedBackedUpAndRestored() throws IOException {
        try (PaxosHost<CommandCounter> host = PaxosHost.builder(group -> new CommandCounter())
                        .cluster("own")
                        .node("n1")
                        .hosts("n1")
                        .groups(2)
                        .replicas(1)
                        .directory(home.resolve("n1"))
                        .formatIfEmpty(true)
                        .transport(new InProcessNetwork().transport(new NodeId(1)))
                        .start();
                AdminServer admin = AdminServer.on("127.0.0.1", 0)
                        .server(host)
                        .secret(SECRET)
                        .start()) {
            host.awaitReady(TIMEOUT);
            int port = admin.localAddress().getPort();
            String url = "http://127.0.0.1:" + port;
            String secret = Files.writeString(home.resolve("secret"), SECRET).toString();
            String backups = home.resolve("my backups").toString();
            assertEquals(1, increment(host, 2));
            assertTrue(CommandRun.of("status", url).assertSucceeded().contains("n1    serving"));
            assertTrue(HttpAnswer.get(port, "/groups").is(200, "group=2 state=running slots=8192-16383 leader=n1"));
            assertTrue(HttpAnswer.get(port, "/groups-2-2").is(200, "Show all groups"));
            assertTrue(HttpAnswer.get(port, "/metrics")
                    .is(200, "paxos_leader{cluster=\"own\",group=\"2\",node=\"n1\"} 1.0"));

            host.createGroupIfAbsent(100, TIMEOUT).join();
            assertEquals(1, host.log(100).submitAndWait(new byte[0], TIMEOUT)[0]);
            String data = home.resolve("n1").toString();
            CommandRun.of("backup", "--data", data, "--to", backups, "--server", url, "--secret-file", secret)
                    .assertSucceeded();
            assertTrue(
                    CommandRun.of("backup", "verify", backups).assertSucceeded().contains("holds all 3 groups"));
            Files.delete(Path.of(backups, "group-100-n1.backup"));
            CommandRun.of("backup", "verify", backups).assertFailed(1, "lacks group 100 of 3");
            Files.delete(Path.of(backups, "tenants-n1.list")); // as in a backup of release 0.6
            CommandRun withoutList = CommandRun.of("backup", "verify", backups);
            assertTrue(withoutList.assertSucceeded().contains("holds 2 groups"), withoutList::toString);
            assertTrue(withoutList.toString().contains("has no list of tenants"), withoutList::toString);
            assertEquals(2, increment(host, 2));
            assertEquals(1, increment(host, 1));

            CommandRun.of("group", "restore", "2", "--from", backups, "--server", url)
                    .assertFailed(1, "--secret-file");
            String restored = CommandRun.of(
                            "group",
                            "restore",
                            "2",
                            "--from",
                            backups,
                            "--force",
                            "--server",
                            url,
                            "--secret-file",
                            secret)
                    .assertSucceeded();
            assertTrue(restored.matches("(?s).*By the clock of n1, the backup is \\d.* s old.*"), restored);
            assertEquals(2, increment(host, 2));
            assertEquals(2, increment(host, 1));
        }
    }

    private static int increment(PaxosHost<?> host, int group) {
        return host.group(group).orElseThrow().node().submitAndWait(new byte[0], TIMEOUT)[0];
    }
}
