// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.consumer;

import io.paxos.LogReader;
import io.paxos.examples.cli.OptionTime;
import io.paxos.examples.cli.Subcommand;
import io.paxos.examples.kv.Main.OperatorException;
import io.paxos.internal.base.log.Loggers;
import io.paxos.model.NodeId;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code log release}: removes the hold of a reader. */
@Command(
        name = "release",
        sortOptions = false,
        description = {
            "Removes the hold of a reader that has stopped permanently, so that the nodes can trim their logs.",
            "The groups that were split from --group have inherited the hold, and lose it too.",
            "A member that is not reached keeps the hold, and the command fails. Repeat it when that member runs."
        },
        footer = {"", "Exit code: 0 no member has the hold; 1 failed, or missed a member; 2 invalid flags."})
final class LogReleaseCommand extends Subcommand implements Callable<Integer> {
    private static final Logger LOG = Loggers.of(LogReleaseCommand.class);

    /** A host allows the start of a replica this long. */
    private static final long GROUP_WAIT_MILLIS = 60_000;

    private static final long RETRY_MILLIS = 200;

    @Parameters(paramLabel = "NAME", description = "The name of the hold.")
    private String name = "";

    @Option(names = "--wait", paramLabel = "TIME")
    private @Nullable String wait;

    @Mixin
    private LogServers.RequiredServers servers = new LogServers.RequiredServers();

    @Override
    public Integer call() throws Exception {
        return servers.run(logs -> {
            Set<NodeId> missed = new TreeSet<>(release(logs.reader()));
            for (int child : logs.children()) {
                missed.addAll(release(logs.readerOf(child)));
            }
            if (!missed.isEmpty()) {
                throw new OperatorException("the hold " + name + " may remain on "
                        + missed.stream().map(NodeId::toString).collect(Collectors.joining(", "))
                        + "; repeat the command when all members run with --log-reads and "
                        + (servers.hasGroup() ? "have started their replica" : "are in --servers"));
            }
            return CommandLine.ExitCode.OK;
        });
    }

    /** Returns the members that are still missed after the wait. A move may start or end a replica at this moment. */
    List<NodeId> release(LogReader reader) throws InterruptedException {
        long waitMillis =
                wait != null ? OptionTime.parseMillis("--wait", wait) : servers.hasGroup() ? GROUP_WAIT_MILLIS : 0;
        long startNanos = System.nanoTime();
        List<NodeId> awaited = List.of();
        while (true) {
            try {
                List<NodeId> missed = reader.release(name).join().missed();
                if (missed.isEmpty() || isOver(startNanos, waitMillis)) {
                    return missed;
                }
                if (!missed.equals(awaited)) {
                    LOG.warn("waiting for {}, which may be starting", missed);
                    awaited = missed;
                }
            } catch (CompletionException failure) {
                if (!LogReader.canRetry(failure) || isOver(startNanos, waitMillis)) {
                    throw failure;
                }
            }
            TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
        }
    }

    private static boolean isOver(long startNanos, long waitMillis) {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos) >= waitMillis;
    }
}
