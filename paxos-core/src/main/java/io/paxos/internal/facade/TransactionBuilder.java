// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade;

import static io.paxos.internal.base.Checks.checkState;

import io.paxos.internal.base.AllowedRange;
import io.paxos.internal.base.admission.RefusalCause;
import io.paxos.internal.base.admission.RefusalTexts;
import io.paxos.internal.base.jvm.CommandFuture;
import io.paxos.internal.base.jvm.Futures;
import io.paxos.internal.group.sender.TransactionItem;
import io.paxos.internal.group.sender.TransactionPort;
import io.paxos.internal.group.sender.TransactionRun;
import io.paxos.model.HashSlots;
import io.paxos.transaction.Transaction;
import io.paxos.transaction.TransactionOutcome;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/** Collects the commands of a {@link Transaction}, and makes sure that only one {@link TransactionRun} commits them. */
public final class TransactionBuilder implements Transaction {
    private static final Duration TIMEOUT_MAX = Duration.ofDays(1);

    /** No group takes a larger command. A lower limit of the coordinator refuses the submission. */
    private static final int BYTES_MAX = 64 << 20;

    /** The host or client that runs transactions. Any thread may call its methods. */
    public interface Runner {
        /** Returns the keys of a command, or none. */
        List<byte[]> keysOf(byte[] command);

        Duration defaultTimeout();

        /**
         * Returns the port of all runs.
         *
         * @param declared returns the release that the caller has declared for a command, or 0
         */
        TransactionPort port(ToIntFunction<byte[]> declared);

        /**
         * Calls {@link TransactionRun#start} on the port's thread, and passes the outcome to the completion on the
         * executor of futures. Returns false instead if too many commands are in progress.
         *
         * @param bytes the size of the commands
         */
        boolean start(TransactionRun run, int bytes, long timeoutMillis, Consumer<TransactionOutcome> completion);
    }

    private final Runner runner;

    // Guarded by this object.
    private final List<TransactionItem> items = new ArrayList<>();
    private final Map<ByteBuffer, Integer> releases = new HashMap<>();
    private long bytes;
    private @Nullable TransactionRun run;
    private @Nullable CompletableFuture<TransactionOutcome> latest;

    public TransactionBuilder(Runner runner) {
        this.runner = runner;
    }

    @Override
    public Transaction add(byte[] command) {
        byte[] copy = command.clone();
        List<Integer> hashSlots =
                runner.keysOf(copy).stream().map(HashSlots::of).distinct().toList();
        if (hashSlots.size() != 1) {
            throw new IllegalArgumentException(
                    hashSlots.isEmpty()
                            ? "the command has no keys; pass its key or its group to add"
                            : "the command has keys of the hash slots " + hashSlots + "; add one command for each");
        }
        return add(new TransactionItem(0, hashSlots.get(0), copy));
    }

    @Override
    public Transaction add(byte[] key, byte[] command) {
        return add(new TransactionItem(0, HashSlots.of(key), command.clone()));
    }

    @Override
    public Transaction add(int group, byte[] command) {
        AllowedRange.require("group", group, 1, Integer.MAX_VALUE);
        return add(new TransactionItem(group, 0, command.clone()));
    }

    @Override
    public synchronized void requireRelease(byte[] command, int release) {
        releases.merge(ByteBuffer.wrap(command), release, Math::max);
    }

    private synchronized int releaseOf(byte[] command) {
        return releases.isEmpty() ? 0 : releases.getOrDefault(ByteBuffer.wrap(command), 0);
    }

    private synchronized Transaction add(TransactionItem item) {
        checkState(run == null, "commit was called already; begin another transaction");
        items.add(item);
        bytes += item.command().length;
        return this;
    }

    @Override
    public CompletableFuture<TransactionOutcome> commit() {
        return commit(runner.defaultTimeout());
    }

    @Override
    public CompletableFuture<TransactionOutcome> commit(Duration timeout) {
        if (timeout.compareTo(Duration.ofMillis(1)) < 0 || timeout.compareTo(TIMEOUT_MAX) > 0) {
            throw new IllegalArgumentException("timeout: " + timeout + " is outside the allowed range 1 ms..1 day");
        }
        CompletableFuture<TransactionOutcome> next = new CommandFuture<>();
        TransactionOutcome previous;
        TransactionRun started;
        int size;
        synchronized (this) {
            previous = latest == null ? null : latest.getNow(null);
            if (latest != null && !mayRunAfter(previous)) {
                return Futures.map(latest, outcome -> outcome);
            }
            run = run == null ? new TransactionRun(items, runner.port(this::releaseOf)) : run;
            started = run;
            latest = next;
            size = (int) Math.min(bytes, Integer.MAX_VALUE);
        }
        if (size > BYTES_MAX) {
            next.complete(new TransactionOutcome.Refused(
                    TransactionOutcome.Reason.TOO_LARGE,
                    RefusalTexts.textOf(RefusalCause.TRANSACTION_TOO_LARGE, "it has " + size + " bytes")));
        } else if (!runner.start(started, size, timeout.toMillis(), next::complete)) {
            next.complete(
                    previous instanceof TransactionOutcome.Unknown
                            ? previous
                            : new TransactionOutcome.Refused(
                                    TransactionOutcome.Reason.OVERLOADED,
                                    "too many commands or callbacks are in progress; try again later"));
        }
        // A caller could complete the original, and so begin a second run.
        return Futures.map(next, outcome -> outcome);
    }

    private static boolean mayRunAfter(@Nullable TransactionOutcome outcome) {
        return outcome instanceof TransactionOutcome.Unknown || outcome instanceof TransactionOutcome.Refused;
    }
}
