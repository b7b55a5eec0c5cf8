// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.model.Entry;
import java.io.DataInput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A host in a child JVM works on all its groups, although their states add up to ten times its heap. */
@Tag("slow")
@Timeout(value = 11, unit = TimeUnit.MINUTES)
final class DormantHeapTest {
    private static final int HEAP_MIB = 48;
    private static final int STATE_MIB = 3;
    private static final int GROUPS = 10 * HEAP_MIB / STATE_MIB;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** A command creates the whole state. Only its snapshot is large, which keeps the test's disk writes low. */
    private static final class Tenant implements StateMachine {
        private byte[][] pages = {};

        @Override
        public byte[] apply(Entry entry) {
            pages = new byte[STATE_MIB * 16][64 << 10];
            return new byte[0];
        }

        @Override
        public byte[] query(byte[] query) {
            return ByteBuffer.allocate(Integer.BYTES).putInt(pages.length).array();
        }

        @Override
        public Snapshot snapshot() {
            byte[][] current = pages;
            return out -> {
                out.writeInt(current.length);
                for (byte[] page : current) {
                    out.write(page);
                }
            };
        }

        @Override
        public void restore(DataInput in) throws IOException {
            pages = new byte[in.readInt()][64 << 10];
            for (byte[] page : pages) {
                in.readFully(page);
            }
        }
    }

    @Test
    void aBackupAndAllOtherWorkOnAllGroupsPass(@TempDir Path home) throws Exception {
        Path output = home.resolve("output");
        Process child = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx" + HEAP_MIB + "m",
                        "-XX:+ExitOnOutOfMemoryError",
                        "-XX:TieredStopAtLevel=1",
                        "-Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider",
                        "-cp",
                        System.getProperty("java.class.path"),
                        DormantHeapTest.class.getName(),
                        home.toString())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertTrue(child.waitFor(10, TimeUnit.MINUTES), Files.readString(output));
            assertEquals(0, child.exitValue(), Files.readString(output));
        } finally {
            child.destroyForcibly().waitFor();
        }
    }

    public static void main(String[] arguments) throws Exception {
        Path home = Path.of(arguments[0]);
        workOnAllGroups(home);
        startWithoutTheTable(home);
    }

    private static void workOnAllGroups(Path home) throws Exception {
        try (PaxosHost<Tenant> host = start(home)) {
            step("a write to each group");
            for (int group = 1; group <= GROUPS; group++) {
                host.log(group).submit(new byte[1], TIMEOUT).join();
                host.runningGroups()
                        .forEach(running -> running.node()
                                .snapshot()
                                .exceptionally(closed -> null)
                                .join());
            }
            step("a backup");
            assertEquals(
                    GROUPS, host.backup(home.resolve("backup")).coveredGroups().size());
            step("a read of all groups");
            assertEquals(
                    GROUPS, host.queryAll(new byte[0], TIMEOUT).join().values().size());
            step("a consistent backup");
            IOException refusal = assertThrows(
                    IOException.class, () -> host.backupConsistently(home.resolve("all"), new BackupListener() {}));
            assertTrue(refusal.getMessage().contains("do not fit into the heap"), refusal.getMessage());
        }
    }

    private static void startWithoutTheTable(Path home) throws IOException {
        step("a start without the table");
        Files.delete(home.resolve("n1").resolve("dormant"));
        try (PaxosHost<Tenant> host = start(home)) {
            step("snapshots");
            host.snapshot().values().forEach(CompletableFuture::join);
            byte[] pages = host.log(7)
                    .query(ReadLevel.LINEARIZABLE, new byte[0], TIMEOUT)
                    .join()
                    .value();
            assertEquals(STATE_MIB * 16, ByteBuffer.wrap(pages).getInt());
        }
    }

    private static void step(String name) {
        System.out.println(TimeUnit.NANOSECONDS.toSeconds(System.nanoTime()) + " s: " + name);
    }

    private static PaxosHost<Tenant> start(Path home) {
        PaxosHost<Tenant> host = DormantRestartsTest.builder(home.resolve("n1"), group -> new Tenant())
                .groups(GROUPS)
                .commitTime(true)
                .dormantAtFounding(true)
                .start();
        host.awaitReady(TIMEOUT);
        return host;
    }
}
