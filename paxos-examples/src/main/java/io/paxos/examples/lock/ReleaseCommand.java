// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.lock;

import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code lock release}: ends a lease early. */
@Command(
        name = "release",
        sortOptions = false,
        description = "Releases a lock before its lease ends.",
        footer = {"", "Exit code: 0 released; 1 failed or unknown; 2 invalid flags; 3 not held with this token."})
final class ReleaseCommand implements Callable<Integer> {

    private static final int NOT_HELD = 3;
    private static final int FAILED = 1;

    @Parameters(index = "0", paramLabel = "LOCK", description = "The lock's name.")
    private String name = "";

    @Parameters(index = "1", paramLabel = "TOKEN", description = "The token that 'acquire' printed.")
    private String token = "";

    @Mixin
    private Servers servers = new Servers();

    /** Ignored with a warning. If the flag were rejected, scripts that pass it would fail to release their locks. */
    @Option(names = "--owner", hidden = true)
    private @Nullable String owner;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() throws InterruptedException {
        if (owner != null) {
            spec.commandLine().getErr().println("lock release: --owner has no effect; the token identifies the holder");
        }
        try (LockClient client = servers.connect()) {
            if (client.release(name, FencingToken.parse(token))) {
                return 0;
            }
            spec.commandLine()
                    .getErr()
                    .println(TerminalText.printable("lock " + name + " is not held under token " + token));
            return NOT_HELD;
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), TerminalText.printable(String.valueOf(e.getMessage())), e);
        } catch (LockClient.LockException e) {
            spec.commandLine().getErr().println(TerminalText.printable("lock " + name + ": " + e.getMessage()));
            return FAILED;
        }
    }
}
