// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.Internals;
import io.paxos.examples.cli.ParsedOptions;
import io.paxos.internal.journal.InspectedJournal;
import io.paxos.model.ClusterId;
import io.paxos.model.NodeId;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the backup commands in this JVM, on data of the first release. */
class BackupCommandsTest {
    @TempDir
    Path home;

    @BeforeEach
    void extractReleasedData() throws IOException {
        Archives.extract(Path.of("src/test/resources/compatibility/format-1.zip"), home);
    }

    /** Runs a command line, after replacing {@code ~} with the test's directory. */
    private CommandRun run(String line) {
        return CommandRun.of(wordsOf(line));
    }

    private String[] wordsOf(String line) {
        return Stream.of(line.split(" ", -1))
                .map(word -> word.replace("~", home.toString()))
                .toArray(String[]::new);
    }

    private CommandRun restore(String from, String to, String name) {
        return run("restore --from ~/" + from + " --to ~/" + to + " --id n1 --cluster-name " + name);
    }

    private KvServer serve(String name, int port) throws Exception {
        String line = "--id n1 --cluster n1=127.0.0.1:" + KvCluster.freePorts(1)[0] + " --data ~/" + name
                + " --cluster-name " + name + " --port " + port;
        return ParsedOptions.of(new ServerCommand(), wordsOf(line)).start();
    }

    @Test
    void releasedDirectoryIsRestoredAndOnceClientsLearnWhatABackupLacks() throws Exception {
        int[] ports = KvCluster.freePorts(2);
        restore("n2", "second", "second").assertSucceeded();
        KvServer second = serve("second", ports[0]);
        try (second;
                KvClient client = new KvClient()) {
            assertEquals(":3006", client.callUntilAnswered(ports[0], "DBSIZE"));
            assertEquals("yes", client.callUntilAnswered(ports[0], "GET after-snapshot"));
            assertEquals(":6", client.callUntilAnswered(ports[0], "ONCE billing-7 6 incr invoices"));
            run("backup --data ~/second --to ~/file --server 127.0.0.1:" + ports[0])
                    .assertSucceeded();
            assertEquals(":7", client.callUntilAnswered(ports[0], "ONCE billing-7 7 incr invoices"));
            run("backup --data ~/n1 --to ~/file --server 127.0.0.1:" + ports[0])
                    .assertFailed(1, "is n1 of cluster second, which does not run on");
            restore("second", "third", "third").assertFailed(1, "second is in use by a running node; stop it first");
        }
        run("backup --data ~/second --to ~/file --server 127.0.0.1:" + ports[0]).assertFailed(1, "does not answer");
        restore("file", "third", "third").assertSucceeded();
        KvServer third = serve("third", ports[1]);
        try (third;
                KvClient client = new KvClient()) {
            assertEquals("6", client.callUntilAnswered(ports[1], "GET invoices"));
            assertEquals(":6", client.callUntilAnswered(ports[1], "ONCE billing-7 6 incr invoices"));
            assertEquals(
                    "-GAP sequence 8 of client 'billing-7', not applied: 7 is next",
                    client.call(ports[1], "ONCE billing-7 8 incr invoices").reply());
            assertEquals(":7", client.callUntilAnswered(ports[1], "ONCE billing-7 7 incr invoices"));
        }
    }

    @Test
    void oldClusterNameIsRefused() throws IOException {
        ClusterId old = InspectedJournal.of(home.resolve("n1")).owner().cluster();
        run("backup --data ~/n1 --to ~/file").assertSucceeded();
        for (String source : List.of("file", "n1")) {
            restore(source, "new", old.name())
                    .assertFailed(
                            2,
                            "restore: choose another cluster name than '" + old
                                    + "', so that old members cannot interfere");
        }
        assertFalse(Files.exists(home.resolve("new")));
        CommandRun plain = restore("n1/snapshot-0000000000000227.snap", "new", "new");
        assertTrue(plain.assertSucceeded().contains("All commands up to slot 551 are certain."), plain::toString);
        assertTrue(plain.err().contains("a plain snapshot does not name its cluster"), plain::toString);
    }

    @Test
    void damagedBackupLeavesADirectoryOnWhichNoServerStarts() throws IOException {
        run("backup --data ~/n1 --to ~/file").assertSucceeded();
        byte[] bytes = Files.readAllBytes(home.resolve("file"));
        bytes[4_110] ^= 1;
        Files.write(home.resolve("bad"), bytes);
        run("backup verify ~/bad").assertFailed(1, "bad is damaged at offset 4096; use another backup");
        restore("bad", "new", "new").assertFailed(1, "bad is damaged at offset 4096; use another backup");
        Exception refused = assertThrows(Exception.class, () -> serve("new", KvCluster.freePorts(1)[0]));
        assertTrue(refused.getMessage().contains("holds an incomplete restore"), refused::toString);
        assertEquals(2, run("journal verify ~/new").exitCode());
        restore("file", "new", "new").assertSucceeded();
        run("journal verify ~/new").assertSucceeded();
    }

    @Test
    void nodeThatIsCutOffIsBackedUpOnlyOnRequest() throws Exception {
        int[] ports = KvCluster.freePorts(4);
        ClusterId name = InspectedJournal.of(home.resolve("n1")).owner().cluster();
        String options = "--id n1 --data ~/n1 --timeout-millis 50 --port " + ports[0] + " --cluster-name " + name
                + " --cluster n1=127.0.0.1:" + ports[1] + ",n2=127.0.0.1:" + ports[2] + ",n3=127.0.0.1:" + ports[3];
        KvServer survivor =
                ParsedOptions.of(new ServerCommand(), wordsOf(options)).start();
        try (survivor) {
            String backup = "backup --data ~/n1 --to ~/file --server 127.0.0.1:" + ports[0];
            run(backup).assertFailed(1, "cannot confirm that it is up to date");
            assertFalse(Files.exists(home.resolve("file")));
            CommandRun allowed = run(backup + " --allow-stale");
            allowed.assertSucceeded();
            assertTrue(allowed.err().contains("the backup may lack recent writes"), allowed::toString);
        }
        String verified = run("backup verify ~/file").assertSucceeded();
        assertTrue(verified.contains("Cluster: " + name + ". Written: 2"), verified);
        String restored = restore("file", "new", "new").assertSucceeded();
        assertTrue(restored.contains("Restore only once") && restored.contains("use --join"), restored);
    }

    @Test
    void fileOfAnotherKindIsNotCalledDamaged() throws IOException {
        run("backup --data ~/n1 --to ~/file").assertSucceeded();
        byte[] backup = Files.readAllBytes(home.resolve("file"));
        ByteArrayOutputStream compressed = new ByteArrayOutputStream();
        try (OutputStream gzip = new GZIPOutputStream(compressed)) {
            gzip.write(backup);
        }
        assertUnusable(compressed.toByteArray(), "is not a backup: it is compressed with gzip");
        assertUnusable(Base64.getEncoder().encode(backup), "is not a backup: it is encoded in Base64");
        assertUnusable(Files.readAllBytes(Path.of("src/test/resources/compatibility/format-1.zip")), "a zip archive");
        assertUnusable(new byte[0], "is not a backup: it is empty");
        assertUnusable("Welcome\nPAXOSSNP".getBytes(StandardCharsets.UTF_8), "seems to begin at offset 8");
        assertUnusable(Files.readAllBytes(home.resolve("n1/identity")), "is not a backup: it does not begin with");
        assertUnusable(Arrays.copyOf(backup, 5), "is damaged at offset 5; use another backup (it ends 4091 bytes");
        backup[2] ^= 1;
        assertUnusable(backup, "is damaged at offset 0");
        run("backup verify -").assertFailed(1, "cannot be read from standard input or a pipe");
        run("restore --from - --to ~/new --id n1 --cluster-name new").assertFailed(1, "save it to a file first");
    }

    private void assertUnusable(byte[] content, String reason) throws IOException {
        Files.write(home.resolve("other"), content);
        run("backup verify ~/other").assertFailed(1, reason);
        restore("other", "new", "new").assertFailed(1, reason);
        assertFalse(Files.exists(home.resolve("new")));
    }

    @Test
    void badInputIsNamed() {
        Internals.format(home.resolve("fresh"), new ClusterId("kv"), new NodeId(1));
        run("backup --data ~/fresh --to ~/file")
                .assertFailed(
                        1,
                        "fresh holds no snapshot yet; take one with --server or PaxosNode.snapshot();"
                                + " if the node cannot run, restore from its directory");
        run("backup --data ~/n1").assertFailed(2, "--data and --to are required");
        run("backup --data ~/n1 --to ~/file --server 7001").assertFailed(2, "is not HOST:PORT");
        run("backup --data ~/n1 --to ~/file --wait-seconds 0").assertFailed(2, "1..86400");
        run("backup --data ~/absent --to ~/file").assertFailed(1, "absent is not a directory");
        run("backup --data ~/n1 --to ~/absent/file").assertFailed(1, "absent is not a directory");
        run("backup --data ~/n1 --to ~/n2").assertFailed(1, "n2 is not a regular file");
        run("backup --data ~/n1 --to ~/n1/identity").assertFailed(1, "is in the node's directory");
        run("backup verify ~/n1").assertFailed(1, "n1 is not a regular file");
        restore("absent", "new", "new").assertFailed(1, "absent does not exist");
        restore("fresh", "new", "new").assertFailed(1, "never joined a cluster");
        restore(".", "new", "new").assertFailed(1, "holds no usable log of a node");
        restore("n1", "n2", "new").assertFailed(1, "n2 is not empty");
        restore("n1", "n2/identity", "new").assertFailed(1, "identity is not a directory");
        restore("n1", "new", "a/b").assertFailed(2, "cluster id: 'a/b'");
    }
}
