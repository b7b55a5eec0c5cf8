// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.backup;

import io.paxos.PastState;
import io.paxos.examples.cli.Subcommand;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The command {@code backup reach}. */
@Command(name = "reach", description = "Shows the slots and times to which a restore from these sources can return.")
final class BackupReachCommand extends Subcommand implements Callable<Integer> {
    @Parameters(
            arity = "1..*",
            paramLabel = "FILE|DIR",
            description = "Backups, and directories of running or stopped nodes. They are only read.")
    private List<Path> sources = new ArrayList<>();

    @Override
    public Integer call() {
        BackupConsole console = new BackupConsole(spec, System::nanoTime);
        try {
            console.printResult(PastState.of(sources.toArray(Path[]::new)).describeReach());
            return 0;
        } catch (IOException failed) {
            return console.fail(failed);
        }
    }
}
