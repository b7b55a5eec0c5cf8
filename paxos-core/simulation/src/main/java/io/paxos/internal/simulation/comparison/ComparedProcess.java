// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.comparison;

import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.internal.simulation.world.SimulatedCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs a protocol without a leader, with the network, disk latency and pauses of a simulated machine. Like the
 * production journal, it forces (fsyncs) all queued writes together. A crash loses the unforced writes.
 *
 * @param <P> the protocol's state in one start
 */
final class ComparedProcess<P> {

    private final SimulatedCluster cluster;
    private final SimulatedNode machine;
    private final Consumer<P> tick;
    private final Supplier<Runnable> checkpoint;
    private final Map<Long, LongConsumer> completions = new TreeMap<>();

    /** The writes of the force in progress, and the actions that wait for it. Empty while the disk is idle. */
    private final List<Runnable> currentForce = new ArrayList<>();

    /** The writes and actions of the next force. */
    private final List<Runnable> nextForce = new ArrayList<>();

    private @Nullable P protocol;

    /** @param checkpoint runs when a force begins, and returns what to do when it ends */
    ComparedProcess(SimulatedCluster cluster, SimulatedNode machine, Consumer<P> tick, Supplier<Runnable> checkpoint) {
        this.cluster = cluster;
        this.machine = machine;
        this.tick = tick;
        this.checkpoint = checkpoint;
    }

    long timeoutMicros() {
        return 1_000 * cluster.driverOptions().timing().retransmitMillis();
    }

    /** Does nothing while the process runs. */
    void start(Supplier<P> factory) {
        if (protocol == null) {
            machine.resume();
            protocol = factory.get();
            schedule(0, this::tick);
        }
    }

    void crash() {
        protocol = null;
        currentForce.clear();
        nextForce.clear();
        List.copyOf(completions.keySet()).forEach(operation -> complete(operation, ComparedNode.FAILED));
    }

    /** See {@link ComparedNode#submit}. */
    void submit(long operation, long timeoutMillis, LongConsumer completion, Consumer<P> submission) {
        if (protocol == null) {
            completion.accept(ComparedNode.FAILED);
            return;
        }
        completions.put(operation, completion);
        enqueue(submission);
        schedule(1_000 * timeoutMillis, running -> complete(operation, ComparedNode.FAILED));
    }

    /** Answers the operation after the time that a state machine takes, if its client waits here. */
    void answer(long operation, long result) {
        if (completions.containsKey(operation)) {
            long applyMicros = cluster.conditions().applyMicros(machine.random());
            schedule(applyMicros, running -> complete(operation, result));
        }
    }

    private void complete(long operation, long result) {
        LongConsumer completion = completions.remove(operation);
        if (completion != null) {
            completion.accept(result);
        }
    }

    private void tick(P running) {
        tick.accept(running);
        schedule(cluster.config().tickMicros(), this::tick);
    }

    private void enqueue(Consumer<P> input) {
        schedule(cluster.config().iterationMicros(), input);
    }

    /** Runs an action of the current start. A pause delays the action, and a crash cancels it. */
    @SuppressWarnings("ReferenceEquality") // Each start has its own object.
    private void schedule(long delayMicros, Consumer<P> action) {
        P started = protocol;
        cluster.scheduler().after(delayMicros, () -> {
            if (started == null || started != protocol) {
                return;
            }
            long pauseMicros = machine.pausedUntilMicros() - cluster.nowMicros();
            if (pauseMicros > 0) {
                schedule(pauseMicros, action);
            } else {
                action.accept(started);
                beginForce();
            }
        });
    }

    private void beginForce() {
        if (currentForce.isEmpty() && !nextForce.isEmpty()) {
            currentForce.addAll(nextForce);
            nextForce.clear();
            Runnable atEnd = checkpoint.get();
            schedule(machine.forceMicros(), running -> {
                atEnd.run();
                currentForce.forEach(Runnable::run);
                currentForce.clear();
            });
        }
    }

    void send(ComparedProcess<P> receiver, int bytes, Consumer<P> input) {
        if (receiver == this) {
            enqueue(input);
        } else {
            cluster.network().carry(machine, receiver.machine, bytes, () -> receiver.enqueue(input));
        }
    }

    /** Queues a write. The action runs when it is durable. */
    void write(Runnable action) {
        nextForce.add(action);
    }

    /** Runs the action once all queued writes are durable. */
    void afterWrites(Runnable action) {
        List<Runnable> lastForce = nextForce.isEmpty() ? currentForce : nextForce;
        if (lastForce.isEmpty()) {
            action.run();
        } else {
            lastForce.add(action);
        }
    }
}
