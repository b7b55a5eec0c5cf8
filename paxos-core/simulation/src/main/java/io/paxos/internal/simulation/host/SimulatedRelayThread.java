// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.host;

import io.paxos.internal.host.relay.Relay;
import io.paxos.internal.host.relay.RelayCall;
import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.internal.node.client.PendingCommand;
import io.paxos.internal.simulation.world.VirtualTimeScheduler;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Runs the production {@link Relay} of one host process in virtual time, and ends its requests with the process. */
public final class SimulatedRelayThread {

    private static final long RUN_DELAY_MICROS = 20;

    private final SimulatedHostProcess process;
    private final VirtualTimeScheduler scheduler;
    private final ArrayDeque<Runnable> inputs = new ArrayDeque<>();
    private final Set<PendingCommand> openCommands = new LinkedHashSet<>();
    private final Map<Long, RelayCall> openCalls = new TreeMap<>();
    private long dueMicros = Long.MAX_VALUE;

    SimulatedRelayThread(SimulatedHostProcess process, VirtualTimeScheduler scheduler) {
        this.process = process;
        this.scheduler = scheduler;
    }

    public long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(process.nowNanos());
    }

    void execute(Runnable input) {
        inputs.add(input);
        runAfter(RUN_DELAY_MICROS);
    }

    public void executeInExchange(Runnable action) {
        execute(() -> process.core().relay().exchange().execute(action));
    }

    void submit(int group, byte[] payload, long timeoutMillis, Consumer<CommandOutcome> completion) {
        PendingCommand command = open(payload, timeoutMillis, completion);
        execute(() -> process.core().relay().submit(group, command, nowMillis()));
    }

    public void submitToOwner(int hashSlot, byte[] payload, long timeoutMillis, Consumer<CommandOutcome> completion) {
        PendingCommand command = open(payload, timeoutMillis, completion);
        execute(() -> process.core().relay().submitToOwner(hashSlot, command, nowMillis()));
    }

    private PendingCommand open(byte[] payload, long timeoutMillis, Consumer<CommandOutcome> completion) {
        PendingCommand[] command = new PendingCommand[1];
        command[0] = new PendingCommand(payload, nowMillis() + timeoutMillis, outcome -> {
            openCommands.remove(command[0]);
            scheduler.after(1, () -> completion.accept(outcome));
        });
        openCommands.add(command[0]);
        return command[0];
    }

    /** Begins a call. Its completion must call {@link #endCall}. */
    void call(RelayCall call) {
        openCalls.put(call.id(), call);
        execute(() -> process.core().relay().call(call, nowMillis()));
    }

    void endCall(long id) {
        openCalls.remove(id);
    }

    /** The call may still get a result. */
    void cancel(RelayCall call) {
        if (openCalls.remove(call.id()) != null) {
            execute(() -> process.core().relay().cancel(call));
        }
    }

    private void runAfter(long micros) {
        long atMicros = scheduler.nowMicros() + micros;
        if (atMicros < dueMicros) {
            dueMicros = atMicros;
            scheduler.at(atMicros, () -> {
                if (dueMicros == atMicros) {
                    dueMicros = Long.MAX_VALUE;
                    run();
                }
            });
        }
    }

    private void run() {
        if (process.hasEnded()) {
            var ended = new CommandOutcome.Failed("the host has stopped", null);
            List.copyOf(openCommands).forEach(command -> command.complete(ended));
            List.copyOf(openCalls.values()).forEach(call -> call.completion().accept(new RelayCall.Closed()));
        } else if (!process.isRunning()) {
            runAfter(1_000); // The process is paused.
        } else {
            for (Runnable input = inputs.poll(); input != null; input = inputs.poll()) {
                input.run();
            }
            long dueMillis = process.core().relay().run(nowMillis());
            if (dueMillis != Long.MAX_VALUE) {
                runAfter(1_000 * Math.max(1, dueMillis - nowMillis()));
            }
        }
    }
}
