// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.lock;

import io.paxos.examples.cli.OptionRange;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code lock acquire}: acquires a lock and prints its fencing token. The lock stays held after the command ends. */
@Command(
        name = "acquire",
        sortOptions = false,
        description = "Acquires a lock until its lease ends, and prints its fencing token.",
        footer = {"", "Exit code: 0 acquired; 1 failed or unknown; 2 invalid flags; 3 already held."})
final class AcquireCommand implements Callable<Integer> {

    private static final int HELD_BY_ANOTHER = 3;
    private static final int FAILED = 1;

    @Parameters(paramLabel = "LOCK", description = "The lock's name.")
    private String name = "";

    @Mixin
    private Servers servers = new Servers();

    @Option(names = "--owner", paramLabel = "NAME")
    private String owner = System.getProperty("user.name", "unknown") + ":"
            + ProcessHandle.current().pid();

    @Option(names = "--lease-millis", paramLabel = "N", defaultValue = "30000")
    private long leaseMillis;

    @Option(names = "--wait-millis", paramLabel = "N", defaultValue = "0")
    private long waitMillis;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() throws InterruptedException {
        CommandLine command = spec.commandLine();
        OptionRange.require(
                command, "--lease-millis", leaseMillis, LockCommand.LEASE_MILLIS_MIN, LockCommand.LEASE_MILLIS_MAX);
        try (LockClient client = servers.connect(owner)) {
            Optional<Lease> lease =
                    client.acquire(name, Duration.ofMillis(leaseMillis), Duration.ofMillis(Math.max(0, waitMillis)));
            if (lease.isEmpty()) {
                String holder = client.holder(name).owner();
                command.getErr()
                        .println(TerminalText.printable("lock " + name
                                + (holder.isEmpty() ? " was held until the wait ended" : " is held by " + holder)));
                return HELD_BY_ANOTHER;
            }
            command.getOut().println(lease.get().token());
            return 0;
        } catch (IllegalArgumentException e) {
            throw new ParameterException(command, TerminalText.printable(String.valueOf(e.getMessage())), e);
        } catch (LockClient.LockException e) {
            command.getErr().println(TerminalText.printable("lock " + name + ": " + e.getMessage()));
            return FAILED;
        }
    }
}
