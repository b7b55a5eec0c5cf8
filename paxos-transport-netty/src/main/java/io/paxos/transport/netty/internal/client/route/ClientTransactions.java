// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.client.route;

import io.paxos.internal.facade.TransactionBuilder;
import io.paxos.internal.group.sender.TransactionPort;
import io.paxos.internal.group.sender.TransactionRun;
import io.paxos.transaction.TransactionOutcome;
import io.paxos.transport.netty.internal.client.ClientSettings;
import io.paxos.transport.netty.internal.client.FutureCompleter;
import io.paxos.transport.netty.internal.client.InFlightLimiter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;

/**
 * Runs the steps of a client's transactions on its event loop. After the client's end, any thread runs them, one at a
 * time. Thread-safe, unless a method states otherwise.
 */
public final class ClientTransactions implements TransactionBuilder.Runner {
    private final ClientSettings settings;
    private final CallRouter calls;
    private final FutureCompleter completer;
    private final ScheduledExecutorService loop;
    private final Runnable wakeLoop;
    private final InFlightLimiter limiter;
    private final AtomicInteger openCount = new AtomicInteger();
    private final Queue<Runnable> ready = new ConcurrentLinkedQueue<>();
    private volatile boolean hasEnded;

    /** The steps that wait for a timer. Only the event loop uses this set. */
    private final Set<Runnable> delayed = new LinkedHashSet<>();

    /** @param wakeLoop causes a call of {@link #runReady} */
    public ClientTransactions(
            ClientSettings settings,
            CallRouter calls,
            FutureCompleter completer,
            ScheduledExecutorService loop,
            Runnable wakeLoop) {
        this.settings = settings;
        this.calls = calls;
        this.completer = completer;
        this.loop = loop;
        this.wakeLoop = wakeLoop;
        this.limiter = new InFlightLimiter(settings);
    }

    @Override
    public List<byte[]> keysOf(byte[] command) {
        KeyFunctions keys = settings.keys();
        if (keys == null) {
            throw new IllegalArgumentException(
                    "the client cannot find the command's keys; call keys on its builder, or pass the key to add");
        }
        return keys.ofCommand().apply(command);
    }

    @Override
    public Duration defaultTimeout() {
        return Duration.ofMillis(settings.timeoutMillis());
    }

    @Override
    public TransactionPort port(ToIntFunction<byte[]> declared) {
        return new RemoteTransactionPort(settings, calls, this, declared, new ArrayList<>());
    }

    @Override
    public boolean start(TransactionRun run, int bytes, long timeoutMillis, Consumer<TransactionOutcome> completion) {
        // A transaction above the limit runs alone. Otherwise it would be refused as an overload indefinitely.
        int reservedBytes = Math.min(bytes, settings.commandBytesMax());
        if (completer.isSaturated() || !limiter.reserveCommand(reservedBytes)) {
            return false;
        }
        openCount.incrementAndGet();
        execute(() -> run.start(timeoutMillis, outcome -> {
            limiter.releaseCommand(reservedBytes);
            if (!hasEnded) {
                calls.onCommitted(run.groupsWrittenBy(outcome));
            }
            openCount.decrementAndGet();
            completer.add(() -> completion.accept(outcome));
        }));
        return true;
    }

    void execute(Runnable step) {
        ready.add(step);
        if (hasEnded) {
            runReady();
        } else {
            wakeLoop.run();
        }
    }

    /** Only a step may call this. */
    void schedule(long delayMillis, Runnable step) {
        if (delayMillis == 0 || hasEnded) {
            execute(step);
            return;
        }
        delayed.add(step);
        Runnable timer = () -> {
            if (delayed.remove(step)) {
                execute(step);
            }
        };
        var _ = loop.schedule(timer, delayMillis, TimeUnit.MILLISECONDS);
    }

    /** Until the client's end, only the event loop may call this. */
    public void runReady() {
        if (!ready.isEmpty()) {
            synchronized (this) {
                for (Runnable step = ready.poll(); step != null; step = ready.poll()) {
                    step.run();
                }
            }
        }
    }

    public boolean isIdle() {
        return openCount.get() == 0;
    }

    boolean hasEnded() {
        return hasEnded;
    }

    /** Ends the remaining transactions. The event loop calls this after it has ended all other calls. */
    public void end() {
        ready.addAll(delayed);
        delayed.clear();
        hasEnded = true;
        runReady();
    }
}
