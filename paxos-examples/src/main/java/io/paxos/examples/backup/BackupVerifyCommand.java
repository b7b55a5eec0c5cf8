// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.backup;

import io.paxos.examples.cli.Subcommand;
import io.paxos.internal.facade.backup.BackupDetails;
import io.paxos.internal.facade.backup.DirectoryBackups;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Objects;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The command {@code backup verify}. */
@Command(name = "verify", description = "Verifies every checksum of a backup, and shows its cluster and date.")
final class BackupVerifyCommand extends Subcommand implements Callable<Integer> {
    @Parameters(paramLabel = "FILE|DIR", description = "The backup, or a directory with the backups of all groups.")
    private Path file = Path.of("");

    @Override
    public Integer call() {
        BackupConsole console = new BackupConsole(spec, System::nanoTime);
        try {
            if (Files.isDirectory(file)) {
                new CollectionCheck(file, console).run();
                return 0;
            }
            BackupDetails details = DirectoryBackups.inspect(file, console);
            console.printResult(file + " is intact. It holds " + BackupConsole.describe(details.info()) + ".");
            Instant writtenAt = details.writtenAt();
            console.printResult("Cluster: " + Objects.toString(details.cluster(), "not recorded") + ". Written: "
                    + (writtenAt == null ? "not recorded" : writtenAt.truncatedTo(ChronoUnit.SECONDS)) + ".");
            return 0;
        } catch (IOException failed) {
            return console.fail(failed);
        }
    }
}
