// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import io.paxos.LogReader;
import io.paxos.examples.consumer.CopyFile;
import io.paxos.examples.consumer.LogCopier;
import io.paxos.model.HoldName;
import io.paxos.model.Position;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code log copy}: runs the example consumer {@link LogCopier}. */
@Command(
        name = "copy",
        sortOptions = false,
        description = {
            "Appends each entry of the log to a file exactly once, in the format of 'log tail'.",
            "An existing copy continues at its stored position, and ignores --from. It refuses another cluster.",
            "To accept a gap or another cluster, copy into a new file."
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
        if (path.toString().equals("-")) {
            throw new ParameterException(spec.commandLine(), "FILE: a copy needs a file; 'log tail' prints the log");
        }
        return servers.run(spec.commandLine(), this::copy);
    }

    private int copy(LogReader reader) throws IOException, InterruptedException {
        HoldName name = new HoldName(hold); // An invalid name must not create the file.
        try (CopyFile file = CopyFile.open(path, EntryText::of)) {
            Position from = file.next().isPresent() ? file.next().get() : range.start(reader);
            new LogCopier(reader, name.text(), file, range.follows()).copy(from, range.end(reader));
            return CommandLine.ExitCode.OK;
        }
    }
}
