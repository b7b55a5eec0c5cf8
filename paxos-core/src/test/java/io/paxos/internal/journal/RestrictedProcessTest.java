// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.model.SlotRange;
import io.paxos.internal.storage.FileStorage;
import io.paxos.internal.storage.ResourceShortageException;
import io.paxos.internal.storage.Storage;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs a journal on real files, in a JVM that uses up its file descriptors and has no working directory. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs ulimit")
final class RestrictedProcessTest {

    private static final SlotRange ALL = new SlotRange(1, 1_000);

    @Test
    void journalSurvivesWithoutDescriptorsAndRefusesRelativePaths(@TempDir Path home) throws Exception {
        Path output = home.resolve("output");
        Process process = new ProcessBuilder(
                        "sh",
                        "-c",
                        "ulimit -n 256 && exec \"$@\"",
                        "sh",
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx64m",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-XX:-UseContainerSupport", // otherwise the JVM briefly holds descriptors of cgroup files
                        "-Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider",
                        "-Duser.dir=" + home.resolve("missing"),
                        "-cp",
                        System.getProperty("java.class.path"),
                        RestrictedProcessTest.class.getName(),
                        home.resolve("n1").toString())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertTrue(process.waitFor(120, TimeUnit.SECONDS));
            assertEquals(0, process.exitValue(), Files.readString(output));
            assertFalse(Files.exists(home.resolve("missing")));
        } finally {
            process.destroyForcibly();
        }
    }

    public static void main(String[] arguments) throws Exception {
        assertThrows(IOException.class, () -> format(new FileStorage(Path.of("relative"))));
        Storage storage = new FileStorage(Path.of(arguments[0]));
        format(storage);
        try (Journal journal =
                SegmentedJournal.open(storage, Samples.CLUSTER, Samples.A.node(), new JournalOptions(16 << 10, true))) {
            journal.append(Samples.founding());
            // Classes in a directory cannot be loaded without a descriptor, so each step runs once beforehand.
            voteUpTo(journal, 1, 16);
            journal.checkOwnership();
            assertEquals(16, journal.readChosen(ALL, 1 << 20).size());
            assertEquals("loaded", new ResourceShortageException(new IOException("loaded")).getMessage());

            List<FileChannel> taken = takeAllDescriptors();
            journal.checkOwnership();
            assertThrows(ResourceShortageException.class, () -> journal.readChosen(ALL, 1 << 20));
            int last = 16;
            while (last < 100 && journal.tryAppend(vote(last + 1)) == 2) {
                last++;
                taken.addAll(takeAllDescriptors());
                journal.prepare();
            }
            for (FileChannel each : taken) {
                each.close();
            }

            assertTrue(journal.space().isShort());
            assertEquals(List.of(1L, 2L, 3L), JournalDirectory.segments(storage));
            journal.prepare();
            voteUpTo(journal, last + 1, 50);
            assertEquals(50, journal.readChosen(ALL, 1 << 20).size());
            assertEquals(List.of(), journal.damage());
        }
    }

    private static void format(Storage storage) throws IOException {
        SegmentedJournal.format(storage, Samples.CLUSTER, Samples.A.node(), Samples.A.incarnation());
    }

    private static List<DurableRecord> vote(int slot) {
        return List.of(
                Samples.accepted(slot, Samples.ballot(1, Samples.A), Samples.value(slot, 900)),
                Samples.knownChosen(slot));
    }

    private static void voteUpTo(Journal journal, int first, int last) throws IOException {
        for (int slot = first; slot <= last; slot++) {
            journal.append(vote(slot));
            journal.prepare();
        }
    }

    private static List<FileChannel> takeAllDescriptors() {
        List<FileChannel> taken = new ArrayList<>();
        try {
            while (true) {
                taken.add(FileChannel.open(Path.of("/dev/null")));
            }
        } catch (IOException exhausted) {
            return taken;
        }
    }
}
