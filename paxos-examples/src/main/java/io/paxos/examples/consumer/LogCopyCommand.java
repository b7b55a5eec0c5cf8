// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.consumer;

import static io.paxos.examples.cli.BadFlagException.checkFlag;

import io.paxos.LogOrigin;
import io.paxos.LogReader;
import io.paxos.examples.cli.Subcommand;
import io.paxos.examples.kv.LogFamily;
import io.paxos.examples.kv.ParallelTasks;
import io.paxos.internal.base.ThrowingSupplier;
import io.paxos.internal.model.HoldName;
import io.paxos.model.Position;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code log copy}: runs the example consumer {@link LogCopier}. */
@Command(
        name = "copy",
        sortOptions = false,
        description = {
            "Appends each entry of the log to a file exactly once, in the format of 'log tail'.",
            "An existing copy continues at its stored position, and ignores --from. It refuses another cluster.",
            "Each group that was split from --group gets a file of its own, such as FILE.group-7.",
            "To accept a gap or another cluster, copy into a new file."
        },
        footer = {"", "Exit code: 0 done; 1 failed; 2 invalid flags."})
final class LogCopyCommand extends Subcommand implements Callable<Integer> {

    @Parameters(paramLabel = "FILE", description = "The copy. Its lines that begin with # store the position.")
    private Path path = Path.of("");

    @Option(names = "--hold", required = true, paramLabel = "NAME")
    private String hold = "";

    @Mixin
    private LogRange range = new LogRange();

    @Mixin
    private LogServers.RequiredServers servers = new LogServers.RequiredServers();

    @Override
    public Integer call() throws Exception {
        checkFlag(!path.toString().equals("-"), "FILE: a copy needs a file; 'log tail' prints the log");
        return servers.run(this::copy);
    }

    private int copy(LogFamily logs) throws IOException, InterruptedException {
        var _ = new HoldName(hold); // An invalid name must not create the file.
        try (CopyFile file = CopyFile.open(path, EntryText::of);
                ParallelTasks copies = new ParallelTasks("log-copy")) {
            List<Integer> earlier = file.next().isEmpty() ? range.call(logs::children) : List.of();
            LogReader reader = logs.reader();
            copies.start(() -> copyInto(file, reader, () -> range.start(reader)));
            copies.start(() -> copyChildren(logs, earlier, copies));
            copies.awaitAll();
            return CommandLine.ExitCode.OK;
        }
    }

    private void copyInto(CopyFile file, LogReader reader, ThrowingSupplier<Position, InterruptedException> start)
            throws IOException, InterruptedException {
        Position from = file.next().isPresent() ? file.next().get() : start.get();
        new LogCopier(reader, hold, file, range.follows()).copy(from, range.end(reader));
    }

    /** @param earlier the children that are older than the copy */
    private void copyChildren(LogFamily logs, List<Integer> earlier, ParallelTasks copies) throws InterruptedException {
        Set<Integer> begun = new HashSet<>();
        while (true) {
            for (int child : range.call(logs::children)) {
                if (begun.add(child)) {
                    copies.start(() -> copyChild(child, logs.readerOf(child), earlier.contains(child)));
                }
            }
            if (!range.follows() || !logs.includesChildren()) {
                return;
            }
            TimeUnit.MILLISECONDS.sleep(LogFamily.POLL_MILLIS);
        }
    }

    /** A child that is younger than the copy has inherited its hold, and is copied from its first entry. */
    private void copyChild(int child, LogReader reader, boolean isEarlier) throws IOException, InterruptedException {
        Path ofChild = path.resolveSibling(path.getFileName() + ".group-" + child);
        err().println("group " + child + " was split from this log; its entries go to " + ofChild);
        try (CopyFile file = CopyFile.open(ofChild, EntryText::of)) {
            copyInto(
                    file,
                    reader,
                    () -> isEarlier
                            ? range.startOfChild(reader)
                            : range.call(() -> reader.origin()
                                    .join()
                                    .map(LogOrigin::first)
                                    .orElseGet(() -> reader.first().join())));
        } catch (RuntimeException failure) {
            err().println("the copy of group " + child + " has failed; --only-group omits it");
            throw failure;
        }
    }
}
