// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.lock;

import java.io.PrintWriter;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code lock watch}: polls the holder of a lock, and prints each change. */
@Command(
        name = "watch",
        sortOptions = false,
        description = "Prints the holder of a lock, and each change of the holder.")
final class WatchCommand implements Callable<Integer> {

    @Parameters(paramLabel = "LOCK", description = "The lock's name.")
    private String name = "";

    @Mixin
    private Servers servers = new Servers();

    @Option(
            names = "--every-millis",
            paramLabel = "N",
            defaultValue = "200",
            description = "Polling interval (default: ${DEFAULT-VALUE}).")
    private long everyMillis;

    @Option(
            names = "--changes",
            paramLabel = "N",
            defaultValue = "0",
            description = "Exit after N lines; 0 runs until interrupted (default: ${DEFAULT-VALUE}).")
    private long changes;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    private FencingToken confirmedToken = FencingToken.NONE;
    private long confirmedUntilNanos;

    @Override
    public Integer call() throws InterruptedException {
        PrintWriter out = spec.commandLine().getOut();
        String last = "";
        long lines = 0;
        try (LockClient client = servers.connect()) {
            while (changes == 0 || lines < changes) {
                String now = describeHolder(client);
                if (!now.equals(last)) {
                    out.println(now);
                    out.flush();
                    last = now;
                    lines++;
                } else {
                    TimeUnit.MILLISECONDS.sleep(Math.max(1, everyMillis));
                }
            }
            return 0;
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
        }
    }

    private String describeHolder(LockClient client) throws InterruptedException {
        try {
            LockAnswer holder = holder(client);
            return holder.kind() == LockAnswer.Kind.HELD
                    ? name + " is held by " + holder.owner() + " under token " + holder.token()
                    : name + " is free";
        } catch (LockClient.LockException unreachable) {
            return name + " cannot be read: " + unreachable.getMessage();
        }
    }

    /**
     * Returns the current holder. The cluster's clock advances only with commands, so a query of an idle service shows
     * an expired lease indefinitely. This method therefore repeats the read as a command when it sees a new token, and
     * when the lease should have ended.
     */
    private LockAnswer holder(LockClient client) throws InterruptedException {
        LockAnswer holder = client.holder(name);
        boolean isConfirmed = holder.token().equals(confirmedToken) && System.nanoTime() - confirmedUntilNanos < 0;
        if (holder.kind() == LockAnswer.Kind.HELD && !isConfirmed) {
            holder = client.currentHolder(name);
            confirmedToken = holder.token();
            confirmedUntilNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(holder.leftMillis());
        }
        return holder;
    }
}
