// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.Backup;
import io.paxos.examples.kv.CommandRun;
import io.paxos.model.Entry;
import io.paxos.testing.TestCluster;
import io.paxos.testing.TestHostCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class RestoreCommandTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @TempDir
    Path home;

    private CommandRun restore(String name, String... options) {
        Stream<String> fixed = Stream.of("restore", "--to=" + home.resolve(name), "--id=n1", "--cluster-name=" + name);
        return CommandRun.of(Stream.concat(fixed, Stream.of(options)).toArray(String[]::new));
    }

    private static void assertPrints(CommandRun run, String... parts) {
        String out = run.assertSucceeded();
        for (String part : parts) {
            assertTrue(out.contains(part), out);
        }
    }

    @Test
    void aRestoreStopsBeforeASlotOrATime() throws IOException {
        try (var cluster = TestCluster.of(1, () -> Entry::command)) {
            Path directory = cluster.directory(1);
            Path backup = home.resolve("backup");
            cluster.leader().submitAndWait(new byte[1], TIMEOUT);
            long slot = Backup.copy(directory, backup).slot();
            Instant time = Instant.now().plusMillis(1);
            cluster.await("the next millisecond", () -> Instant.now().isAfter(time.plusMillis(1)));
            cluster.leader().submitAndWait(new byte[1], TIMEOUT);
            String until = "--until=" + time.atOffset(ZoneOffset.ofHours(2));

            assertPrints(CommandRun.of("backup", "reach", directory.toString()), "The sources reach from slot 0 (");
            assertPrints(
                    restore("a", "--from=" + directory, "--until-slot=" + slot),
                    "The sources reach from slot 0 (",
                    "Restoring the state of slot " + (slot - 1) + " (",
                    "Commands after slot " + (slot - 1) + " are lost");
            assertPrints(
                    restore("b", "--from=" + backup, "--from=" + directory, until),
                    "Restoring the state of slot " + slot + " (",
                    "The sources had the next slot at ");
            restore("c", "--from=" + backup, "--until-slot=" + (slot + 2))
                    .assertFailed(1, "the sources end at slot " + slot);
            assertFalse(Files.exists(home.resolve("c")));
        }
    }

    @Test
    void aMistakenTargetIsRefusedBeforeASourceIsRead() {
        restore("a", "--from=missing", "--until=2027-01-05T12:33:00").assertFailed(2, "a date and a zone");
        restore("a", "--from=missing", "--until=12:33").assertFailed(2, "a date and a zone");
        restore("a", "--from=missing", "--until-slot=0").assertFailed(2, "below the first slot");
        restore("a", "--from=missing", "--until=2027-01-05T12:33Z", "--until-slot=5")
                .assertFailed(2, "exclude each other");
        restore("a").assertFailed(2, "--from is missing");
        assertEquals(Instant.parse("2027-01-05T12:33:00Z"), PastOptions.parseTime("--until", "2027-01-05T13:33+01:00"));
    }

    @Test
    void aHostIsRefused() {
        try (var hosts = TestHostCluster.of(3, 1, group -> Entry::command)) {
            CommandRun.of("backup", "reach", hosts.directory(1).toString())
                    .assertFailed(1, "Only a cluster with one log can return");
        }
    }
}
