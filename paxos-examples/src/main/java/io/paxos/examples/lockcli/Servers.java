// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.lockcli;

import io.paxos.examples.cli.BadFlagException;
import io.paxos.examples.lock.LockClient;
import io.paxos.examples.login.LoginOptions;
import io.paxos.examples.login.ServerLogin;
import io.paxos.internal.base.PlainText;
import io.paxos.transport.netty.client.PaxosClient;
import io.paxos.transport.netty.internal.connect.AddressList;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The option {@code --servers} of the commands that use the lock service, as a picocli mixin. */
final class Servers {
    /** The owner's name for a command that acquires no lock. */
    static final String NO_OWNER = "-";

    /** Uses a connected client, and returns the exit code. */
    interface LockTask {
        int run(LockClient client) throws InterruptedException;
    }

    @Option(names = "--servers", required = true, paramLabel = "HOST:PORT", descriptionKey = "servers.servers")
    private List<String> servers = new ArrayList<>();

    @Mixin
    private LoginOptions login = new LoginOptions();

    /** Runs a task for the named lock with a new client. Returns its exit code, or 1 if a request has failed. */
    int withClient(String name, String owner, PrintWriter err, LockTask task) throws InterruptedException {
        try (LockClient client = new LockClient(connect(), owner)) {
            return task.run(client);
        } catch (IllegalArgumentException invalid) {
            throw new BadFlagException(printable(String.valueOf(invalid.getMessage())));
        } catch (LockClient.LockException failed) {
            err.println(printable(
                    "lock " + name + ": " + ServerLogin.withOptionNames(String.valueOf(failed.getMessage()))));
            return CommandLine.ExitCode.SOFTWARE;
        }
    }

    /** Checks the list before the client does, so that an error names the option. */
    private PaxosClient connect() {
        String list = String.join(",", servers);
        LoginOptions.requireNoLogin("--servers", list);
        var _ = AddressList.parse("--servers", list);
        return login.read().applyTo(PaxosClient.builder()).addresses(list).connect();
    }

    /** Replaces control characters, so that another client's name cannot control the terminal. */
    static String printable(String text) {
        return PlainText.oneLine(text);
    }
}
