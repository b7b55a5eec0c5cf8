// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.lockcli;

import static io.paxos.examples.lockcli.Servers.printable;

import io.paxos.Watch;
import io.paxos.examples.cli.HelpOption;
import io.paxos.examples.cli.Subcommand;
import io.paxos.examples.lock.LockAnswer;
import io.paxos.examples.lock.LockClient;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code lock watch}: prints each change of a lock's holder, as the service pushes it. */
@Command(
        name = "watch",
        sortOptions = false,
        description = "Prints the holder of a lock, and each change of the holder.")
final class WatchCommand extends Subcommand implements Callable<Integer> {

    private static final int UNPRINTED_MAX = 1_024;

    /** Interval between checks for an expired lease or a lost connection. The check itself sends no request. */
    private static final long CHECK_MILLIS = 100;

    @Parameters(paramLabel = "LOCK", description = "The lock's name.")
    private String name = "";

    @Mixin
    private Servers servers = new Servers();

    @Option(names = "--every-millis", paramLabel = "N", defaultValue = "200", order = HelpOption.ORDER + 1)
    private long retryPauseMillis;

    @Option(names = "--changes", paramLabel = "N", defaultValue = "0", order = HelpOption.ORDER + 1)
    private long changes;

    private String lastLine = "";
    private long printedLines;

    @Override
    public Integer call() throws InterruptedException {
        return servers.withClient(name, Servers.NO_OWNER, err(), this::watch);
    }

    private int watch(LockClient client) throws InterruptedException {
        while (!isDone()) {
            try {
                follow(client);
            } catch (LockClient.LockException unreachable) {
                print(name + " cannot be read: " + unreachable.getMessage());
                TimeUnit.MILLISECONDS.sleep(isDone() ? 0 : Math.max(1, retryPauseMillis));
            }
        }
        return 0;
    }

    /**
     * Prints changes until a request fails.
     *
     * <p>The cluster's clock advances only with commands in the log, so leases never expire in an idle service. To
     * advance the clock, this method sends a command with {@link LockClient#currentHolder}. It does so at the start if
     * the lock is held, and whenever a lease should have ended.
     */
    private void follow(LockClient client) throws InterruptedException {
        if (client.holder(name).kind() == LockAnswer.Kind.HELD) {
            client.currentHolder(name);
        }
        BlockingQueue<LockAnswer> updates = new ArrayBlockingQueue<>(UNPRINTED_MAX);
        try (Watch watch = client.watch(name, answer -> addDroppingOldest(updates, answer))) {
            boolean held = false;
            long leaseEndNanos = 0;
            while (!isDone()) {
                LockAnswer holder = updates.poll(CHECK_MILLIS, TimeUnit.MILLISECONDS);
                if (holder != null) {
                    print(describe(holder));
                    if (holder.kind() == LockAnswer.Kind.HELD && holder.remainingMillis() == 0 && !isDone()) {
                        holder = client.holder(name); // the pushed answer omits the remaining lease
                    }
                } else if (watch.ended().isDone()) {
                    throw new LockClient.LockException(watch.ended()
                            .handle((_, failure) -> String.valueOf(failure))
                            .join());
                } else if (!watch.isConnected()) {
                    client.holder(name); // throws with the reason if the outage lasts
                } else if (held && System.nanoTime() - leaseEndNanos > 0) {
                    holder = client.currentHolder(name);
                }
                if (holder != null) {
                    held = holder.kind() == LockAnswer.Kind.HELD;
                    leaseEndNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(holder.remainingMillis());
                }
            }
        }
    }

    private static void addDroppingOldest(BlockingQueue<LockAnswer> queue, LockAnswer answer) {
        while (!queue.offer(answer)) {
            queue.poll();
        }
    }

    private String describe(LockAnswer holder) {
        return holder.kind() == LockAnswer.Kind.HELD
                ? name + " is held by " + holder.owner() + " under token " + holder.token()
                : name + " is free";
    }

    private void print(String line) {
        if (!line.equals(lastLine)) {
            out().println(printable(line));
            lastLine = line;
            printedLines++;
        }
    }

    private boolean isDone() {
        return changes != 0 && printedLines >= changes;
    }
}
