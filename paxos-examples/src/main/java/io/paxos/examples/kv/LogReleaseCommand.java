// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import io.paxos.LogReader;
import io.paxos.examples.kv.Main.OperatorException;
import io.paxos.model.NodeId;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code log release}: removes the hold of a reader. */
@Command(
        name = "release",
        sortOptions = false,
        description = {
            "Removes the hold of a reader that has stopped permanently, so that the nodes can trim their logs.",
            "A member that is not reached keeps the hold, and the command fails. Repeat it when that member runs."
        },
        footer = {"", "Exit code: 0 no member has the hold; 1 failed, or missed a member; 2 invalid flags."})
final class LogReleaseCommand implements Callable<Integer> {
    private static final long GROUP_WAIT_SECONDS = 5;
    private static final long RETRY_MILLIS = 200;

    @Parameters(paramLabel = "NAME", description = "The name of the hold.")
    private String name = "";

    @Mixin
    private LogServers servers = new LogServers();

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() throws Exception {
        return servers.run(spec.commandLine(), reader -> {
            List<NodeId> missed = release(reader);
            if (!missed.isEmpty()) {
                throw new OperatorException("the hold " + name + " may remain on "
                        + missed.stream().map(NodeId::toString).collect(Collectors.joining(", "))
                        + "; repeat the command when all members run with --log-reads and "
                        + (servers.hasGroup() ? "have started their replica" : "are in --servers"));
            }
            return CommandLine.ExitCode.OK;
        });
    }

    /** Returns the missed members. Retries in a group, because a move may start or end a replica at this moment. */
    private List<NodeId> release(LogReader reader) throws InterruptedException {
        List<NodeId> missed = reader.release(name).join().missed();
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(GROUP_WAIT_SECONDS);
        while (!missed.isEmpty() && servers.hasGroup() && System.nanoTime() - deadlineNanos < 0) {
            TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
            missed = reader.release(name).join().missed();
        }
        return missed;
    }
}
