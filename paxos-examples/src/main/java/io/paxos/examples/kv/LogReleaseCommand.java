// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import java.util.concurrent.Callable;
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
            "A node that is unreachable keeps the hold. Repeat the command when that node runs again."
        },
        footer = {"", "Exit code: 0 released, or no such hold; 1 failed; 2 invalid flags."})
final class LogReleaseCommand implements Callable<Integer> {

    @Parameters(paramLabel = "NAME", description = "The name of the hold.")
    private String name = "";

    @Mixin
    private LogServers servers = new LogServers();

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() throws Exception {
        return servers.run(spec.commandLine(), reader -> {
            reader.release(name).join();
            return CommandLine.ExitCode.OK;
        });
    }
}
