// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.NodeEnd;
import io.paxos.Outcome;
import io.paxos.PaxosNode;
import io.paxos.ReadLevel;
import io.paxos.model.Entry;
import io.paxos.sqlite.SqliteDataException;
import io.paxos.sqlite.SqliteStateMachine;
import io.paxos.transport.netty.NettyTransport;
import io.paxos.transport.netty.Ports;
import io.paxos.transport.netty.admin.AdminServer;
import io.paxos.transport.netty.client.NettyClientEndpoint;
import io.paxos.transport.netty.client.PaxosClient;
import io.paxos.typed.Codec;
import io.paxos.typed.Codecs;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three processes get a new field and a new column under load. Each restart is a kill. */
@Tag("thorough")
@Timeout(600)
class SqliteRollingUpgradeIT {
    private static final Duration WAIT = Duration.ofSeconds(90);
    private static final String SECRET = "the-secret-of-this-test";

    /** A command is a name. Release 2 adds an optional price, which release 1 would ignore. */
    static final class Catalog extends SqliteStateMachine<String, String, String, String> {
        private static final String[] SCRIPTS = {
            "CREATE TABLE item(name TEXT PRIMARY KEY)", "ALTER TABLE item ADD price INTEGER DEFAULT 0"
        };

        Catalog(int release) {
            super(
                    Codecs.of(Codec.STRING, Codec.STRING).withQueries(Codec.STRING, Codec.STRING),
                    Arrays.copyOf(SCRIPTS, release));
        }

        @Override
        protected int releaseFor(String command) {
            return release() > 1 && command.contains(" ") ? 2 : 1;
        }

        @Override
        protected String transact(String command, Entry entry) {
            String[] fields = command.split(" ", -1);
            return releaseFor(command) == 2
                    ? update("INSERT INTO item VALUES(?, ?)", fields[0], Long.parseLong(fields[1])) + " priced"
                    : update("INSERT INTO item(name) VALUES(?)", fields[0]) + " added";
        }

        @Override
        protected String onDataError(String command, SqliteDataException error) {
            return "refused";
        }

        @Override
        protected String answer(String query) {
            return rows(query).get(0).text("answer");
        }

        /** The arguments are the node, its release, its directory, the peers, the client port and the admin port. */
        public static void main(String[] arguments) throws Exception {
            try (PaxosNode node = PaxosNode.builder()
                            .cluster("catalog")
                            .node("n" + arguments[0])
                            .voters("n1", "n2", "n3")
                            .stateMachine(new Catalog(Integer.parseInt(arguments[1])))
                            .automaticReleaseMax(1)
                            .directory(Path.of(arguments[2]))
                            .formatIfEmpty(true)
                            .transport(
                                    NettyTransport.builder().peers(arguments[3]).build())
                            .start();
                    var endpoint = NettyClientEndpoint.on("127.0.0.1", Integer.parseInt(arguments[4]))
                            .gateway(node.clients())
                            .start();
                    var admin = AdminServer.on("127.0.0.1", Integer.parseInt(arguments[5]))
                            .server(node)
                            .secret(SECRET)
                            .start()) {
                System.out.println(endpoint + ", " + admin.localAddress());
                var _ = ProcessHandle.current().parent().orElseThrow().onExit().thenRun(node::close);
                NodeEnd end = node.awaitEnd();
                System.out.println(end.reason());
            }
        }
    }

    @TempDir
    Path home;

    private final int[] ports = IntStream.range(0, 9).map(each -> Ports.free()).toArray();
    private final Process[] processes = new Process[3];
    private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();

    private volatile String priceField = "";
    private volatile boolean isLoadStopped;

    @AfterEach
    void killAll() throws InterruptedException {
        isLoadStopped = true;
        for (int node = 1; node <= 3; node++) {
            kill(node);
        }
    }

    private void kill(int node) throws InterruptedException {
        if (processes[node - 1] != null) {
            processes[node - 1].destroyForcibly().waitFor();
        }
    }

    private Process launch(int node, int release) throws Exception {
        kill(node);
        processes[node - 1] = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx128m",
                        "-XX:TieredStopAtLevel=1",
                        "-Djava.io.tmpdir=" + home,
                        "-cp",
                        System.getProperty("java.class.path"),
                        Catalog.class.getName(),
                        "" + node,
                        "" + release,
                        home.resolve("n" + node).toString(),
                        "n1=127.0.0.1:%d,n2=127.0.0.1:%d,n3=127.0.0.1:%d".formatted(ports[0], ports[1], ports[2]),
                        "" + ports[2 + node],
                        "" + ports[5 + node])
                .redirectErrorStream(true)
                .redirectOutput(home.resolve(node + ".log").toFile())
                .start();
        return processes[node - 1];
    }

    /** Kills the node, starts it with the release, and waits until the load has continued. */
    private void deploy(int node, int release) throws Exception {
        launch(node, release);
        await("n" + node + " is ready", () -> page(node, "/info").contains("ready:yes"));
        int before = acknowledged.size();
        await("the load continues", () -> acknowledged.size() > before + 5);
    }

    private String url(int node) {
        return "http://127.0.0.1:" + ports[5 + node];
    }

    private String page(int node, String path) {
        try (var in = URI.create(url(node) + path).toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException down) {
            return "";
        }
    }

    private static void await(String what, Callable<Boolean> condition) throws Exception {
        long deadlineNanos = System.nanoTime() + WAIT.toNanos();
        while (!condition.call()) {
            assertTrue(System.nanoTime() - deadlineNanos < 0, what);
            KvCluster.pause(50);
        }
    }

    private PaxosClient connect(int... nodes) {
        var builder = PaxosClient.builder().timeout(WAIT);
        IntStream.of(nodes).forEach(node -> builder.address("127.0.0.1", ports[2 + node]));
        return builder.connect();
    }

    private void load(PaxosClient client) {
        for (int item = 0; !isLoadStopped; item++) {
            String command = "item" + item + priceField;
            if (client.execute(Codec.STRING.encode(command)).join() instanceof Outcome.Done) {
                acknowledged.add(command.contains(" ") ? command : command + " 0");
            }
            KvCluster.pause(10);
        }
    }

    private CommandRun confirm(int node) throws IOException {
        Path secret = Files.writeString(home.resolve("secret"), SECRET);
        return CommandRun.of("confirm", "2", "--server", url(node), "--secret-file", secret.toString());
    }

    @Test
    void anUpgradeCanBeRolledBackUntilItIsConfirmedAndLosesNoWrite() throws Exception {
        launch(2, 1);
        launch(3, 1);
        try (PaxosClient client = connect(1, 2, 3)) {
            CompletableFuture<Void> load =
                    CompletableFuture.runAsync(() -> load(client), task -> new Thread(task).start());
            deploy(1, 1);

            for (int node = 1; node <= 3; node++) {
                deploy(node, 2);
            }
            try (PaxosClient early = connect(3)) {
                Outcome outcome = early.executeAndWait(Codec.STRING.encode("early 5"), WAIT);
                assertEquals(2, assertInstanceOf(Outcome.Refused.class, outcome).missingRelease());
            }
            assertFalse(client.awaitRelease(2, Duration.ofMillis(200)));

            deploy(2, 1);
            confirm(2).assertFailed(1, "first upgrade [n2]");
            deploy(2, 2);
            assertTrue(confirm(2).assertSucceeded().contains("has agreed on release 2"));
            assertTrue(client.awaitRelease(2, WAIT));
            await("the page shows it", () -> page(3, "/").contains("Agreed release: 2"));

            priceField = " 7";
            kill(3);
            deploy(1, 2);

            assertTrue(launch(3, 1).waitFor(WAIT.toSeconds(), TimeUnit.SECONDS));
            String output = Files.readString(home.resolve("3.log"));
            assertTrue(output.contains("has release 1, but the cluster has agreed on release 2"), output);
            deploy(3, 2);
            isLoadStopped = true;
            load.join();
        }
        byte[] all = Codec.STRING.encode("SELECT group_concat(name || ' ' || price) AS answer FROM item");
        for (int node = 1; node <= 3; node++) {
            try (PaxosClient reader = connect(node)) {
                String items = Codec.STRING.decode(
                        reader.queryAndWait(ReadLevel.LINEARIZABLE, all, WAIT).value());
                assertTrue(List.of(items.split(",")).containsAll(acknowledged), "n" + node + " has every write");
                assertTrue(items.contains(" 7") && !items.contains("early"));
            }
        }
    }
}
