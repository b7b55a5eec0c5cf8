// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import io.paxos.LogReader;
import io.paxos.examples.consumer.CopyFile;
import io.paxos.examples.consumer.LogCopier;
import io.paxos.model.Position;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code log copy}: runs the example consumer {@link LogCopier}. */
@Command(
        name = "copy",
        sortOptions = false,
        description = {
            "Appends each entry of the log to a file exactly once, in the format of 'log tail'.",
            "An existing copy continues at its stored position, and ignores --from."
        },
        footer = {"", "Exit code: 0 done; 1 failed; 2 invalid flags."})
final class LogCopyCommand implements Callable<Integer> {

    @Parameters(paramLabel = "FILE", description = "The copy. Its lines that begin with # store the position.")
    private Path path = Path.of("");

    @Option(
            names = "--hold",
            required = true,
            paramLabel = "NAME",
            description = "The name of this copy's hold. The nodes keep the entries that are not copied yet, until"
                    + " 'log release NAME'.")
    private String hold = "";

    @Mixin
    private LogRange range = new LogRange();

    @Mixin
    private LogServers servers = new LogServers();

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() throws Exception {
        return servers.run(spec.commandLine(), this::copy);
    }

    private int copy(LogReader reader) throws IOException, InterruptedException {
        try (CopyFile file = CopyFile.open(path, EntryText::of)) {
            Position from = file.next().orElseGet(() -> range.start(reader));
            Position end = range.end(reader);
            if (from.compareTo(end) > 0) {
                throw new IllegalArgumentException("position " + from + " is beyond the end of the log at " + end
                        + "; check that it comes from this cluster");
            }
            new LogCopier(reader, hold, file).copy(from, end);
            return CommandLine.ExitCode.OK;
        }
    }
}
