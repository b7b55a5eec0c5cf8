// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.listeners;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.examples.kv.CommandRun;
import io.paxos.examples.kv.KvCluster;
import io.paxos.transport.netty.internal.tls.ClusterSecret;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import javax.net.SocketFactory;

/** Starts one program on another machine, first without credentials and then with them, and calls each of its ports. */
final class ListenersPlay {
    private static final String ALONE = " --id n1 --cluster n1=%s:7101 --cluster-name shop --admin-port 8001";
    private static final String VALUE = "salary-90000";

    /** The commands of {@code paxos-kv} that serve other machines. {@code %s} stands for the member's address. */
    enum Program {
        SERVER("server --port 7001 --client-port 7401" + ALONE, EnumSet.allOf(Listener.class)),
        HOST("server --port 7001 --client-port 7401 --groups 2 --replicas 1" + ALONE, EnumSet.allOf(Listener.class)),
        LOCKS("lock serve --port 7401" + ALONE, EnumSet.of(Listener.MEMBERS, Listener.CLIENTS, Listener.ADMIN)),
        WITNESS(
                "witness --id n1 --cluster n1=%s:7101,n2=127.0.0.1:7102,n3=127.0.0.1:7103"
                        + " --cluster-name shop --admin-port 8001",
                EnumSet.of(Listener.MEMBERS, Listener.ADMIN));

        private final String arguments;

        @SuppressWarnings("ImmutableEnumChecker") // the copy is unmodifiable
        private final Set<Listener> listeners;

        Program(String arguments, Set<Listener> listeners) {
            this.arguments = arguments;
            this.listeners = Set.copyOf(listeners);
        }
    }

    private final Program program;
    private final Path home;
    private final ServerMachine machine;
    private final String secret = ClusterSecret.generate();

    private ListenersPlay(Program program, Path home, Path jar) throws IOException {
        this.program = program;
        this.home = home;
        this.machine = new ServerMachine(home, jar);
    }

    public static void main(String[] arguments) throws IOException {
        var play = new ListenersPlay(Program.valueOf(arguments[0]), Path.of(arguments[1]), Path.of(arguments[2]));
        try {
            play.startWithoutCredentials();
            play.startWithCredentials();
        } catch (Exception | AssertionError failure) {
            failure.printStackTrace(System.out);
            System.out.println(play.machine.log());
            System.exit(1);
        }
        System.exit(0);
    }

    private void startWithoutCredentials() throws IOException, InterruptedException {
        String onLoopback = program.arguments.formatted("127.0.0.1") + " --data first";
        Process local = machine.start(onLoopback);
        awaitSockets("loopback");
        local.destroyForcibly().waitFor();

        assertRefused(program.arguments.formatted(ServerMachine.ADDRESS) + " --data second", ClusterSecret.COMMAND);
        if (program.listeners.contains(Listener.CLIENTS)) {
            assertRefused(onLoopback + " --host 0.0.0.0", "paxos-kv user add");
        }
    }

    private void assertRefused(String arguments, String advice) throws IOException, InterruptedException {
        Process refused = machine.start(arguments);
        assertTrue(refused.waitFor(2, TimeUnit.MINUTES), "it has started: " + arguments);
        assertNotEquals(0, refused.exitValue());
        assertTrue(machine.log().contains(advice), "the message lacks " + advice);
    }

    private void startWithCredentials() throws Exception {
        Files.writeString(home.resolve("cluster.secret"), secret);
        Files.writeString(home.resolve("cluster.public"), publicPart());
        Files.writeString(home.resolve("admin.secret"), "a-long-secret-of-the-operators");
        CommandRun.of(
                        "user",
                        "add",
                        "owner",
                        "--right=admin",
                        "--users=" + home.resolve("users.txt"),
                        "--new-password-file=" + home.resolve("password"))
                .assertSucceeded();
        Files.createFile(Files.createDirectories(home.resolve("second")).resolve("found"));
        var _ = machine.start(program.arguments.formatted(ServerMachine.ADDRESS)
                + " --data second --cluster-secret-file cluster.secret --admin-host 0.0.0.0"
                + " --admin-secret-file admin.secret"
                + (program.listeners.contains(Listener.CLIENTS) ? " --host 0.0.0.0 --users users.txt" : ""));
        awaitSockets("reachable");
        store();

        Stranger stranger = new Stranger(publicPart(), program == Program.HOST, VALUE);
        assertTrue(stranger.isWelcomedWith(secret), "the hello of this test is wrong, so its refusal shows nothing");
        for (Listener listener : program.listeners) {
            stranger.assertGetsNothingFrom(listener);
        }

        assertStillStored();
        assertFalse(machine.log().contains("paxos-secret-"), "the log shows the secret");
    }

    private String publicPart() throws IOException {
        return ClusterSecret.parse("secret", secret).publicPart();
    }

    /** Fails if the process has a socket that its program does not list. */
    private void awaitSockets(String kind) {
        Set<String> expected = program.listeners.stream()
                .map(listener -> kind + ":" + listener.port)
                .collect(Collectors.toCollection(TreeSet::new));
        KvCluster.await("sockets " + expected, () -> machine.listeningSockets().containsAll(expected));
        assertEquals(expected, machine.listeningSockets());
    }

    private void store() {
        if (program.listeners.contains(Listener.REDIS)) {
            KvCluster.await("a write", () -> asOwner("SET salary " + VALUE).endsWith("+OK\r\n+OK\r\n+OK\r\n"));
        } else if (program == Program.LOCKS) {
            KvCluster.await("a lock", () -> acquireAs(VALUE).exitCode() == 0);
        }
    }

    private void assertStillStored() {
        if (program.listeners.contains(Listener.REDIS)) {
            assertTrue(asOwner("GET salary").contains(VALUE));
        } else if (program == Program.LOCKS) {
            CommandRun refused = acquireAs("another");
            assertTrue(refused.exitCode() != 0 && refused.toString().contains(VALUE), refused::toString);
        }
    }

    private String asOwner(String command) {
        try {
            String password = Files.readString(home.resolve("password")).strip();
            return Stranger.exchange(
                    SocketFactory.getDefault(),
                    Listener.REDIS,
                    "AUTH owner " + password + "\r\n" + command + "\r\nQUIT\r\n");
        } catch (IOException failed) {
            return failed.toString();
        }
    }

    private CommandRun acquireAs(String owner) {
        return CommandRun.of(
                "lock",
                "acquire",
                "payroll",
                "--owner=" + owner,
                "--lease-millis=600000",
                "--wait-millis=0",
                "--servers=" + ServerMachine.ADDRESS + ":" + Listener.CLIENTS.port,
                "--trust=" + home.resolve("cluster.public"),
                "--user=owner",
                "--password-file=" + home.resolve("password"));
    }
}
