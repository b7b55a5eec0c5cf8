// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.node;

import io.paxos.internal.host.link.HostTicks;
import io.paxos.internal.message.FrameFormat;
import io.paxos.internal.message.MessageFrame;
import io.paxos.internal.node.work.DriverInput;
import io.paxos.internal.node.work.NodeEnvironment;
import io.paxos.internal.node.work.NodeTicks;
import io.paxos.internal.simulation.host.SimulatedHostThreads;
import io.paxos.internal.simulation.trace.TraceEvent;
import io.paxos.internal.simulation.world.RunConfig;
import io.paxos.internal.simulation.world.VirtualTimeScheduler;
import io.paxos.message.Frame;
import io.paxos.transport.Introduction;
import io.paxos.transport.Transport;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Queues the inputs of one process, and decides when its core runs: on its own thread, or on those of a host. */
final class SimulatedInbox implements Transport.Receiver, HostTicks.TimedTask {
    private static final long NEVER = Long.MAX_VALUE;

    private final SimulatedProcess process;
    private final SimulatedNode node;
    private final RunConfig config;
    private final VirtualTimeScheduler scheduler;
    private final NodeEnvironment environment;
    private final @Nullable SimulatedHostThreads threads;
    private List<DriverInput> inputs = new ArrayList<>();
    private List<DriverInput> spareInputs = new ArrayList<>();
    private boolean isTickQueued;
    private long frameBytes;
    private long droppedFrames;
    private long nextIterationMicros = NEVER;

    SimulatedInbox(SimulatedProcess process, ProcessParts parts) {
        this.process = process;
        this.node = process.node;
        this.config = process.cluster.config();
        this.scheduler = process.cluster.scheduler();
        this.environment = parts.environment();
        this.threads = parts.threads();
    }

    void begin() {
        if (threads != null) {
            threads.addTimed(this);
        }
        scheduleIterationBy(scheduler.nowMicros());
    }

    /** Wakes the node's own thread, if it has one. */
    void scheduleIterationBy(long atMicros) {
        if (threads == null && atMicros < nextIterationMicros) {
            nextIterationMicros = atMicros;
            scheduler.at(atMicros, this::runIfDue);
        }
    }

    /** Queues an input for the next iteration, which follows after a short delay. */
    void put(DriverInput input) {
        if (threads != null && inputs.isEmpty()) {
            threads.wake(this::runIfInputsWait);
        }
        inputs.add(input);
        environment.ticks().onInput();
        scheduleIterationBy(scheduler.nowMicros() + config.iterationMicros());
    }

    @Override
    public void peerEnded(Introduction peer) {
        put(driver -> driver.onPeerEnded(peer));
    }

    private void runIfDue() {
        if (process.isDead() || scheduler.nowMicros() != nextIterationMicros) {
            return;
        }
        nextIterationMicros = NEVER;
        if (scheduler.nowMicros() < node.pausedUntilMicros()) {
            scheduleIterationBy(node.pausedUntilMicros());
        } else {
            run();
        }
    }

    private void runIfInputsWait() {
        if (!inputs.isEmpty()) {
            run();
        }
    }

    private void run() {
        List<DriverInput> batch = inputs;
        inputs = spareInputs;
        if (process.runIteration(batch, droppedFrames)) {
            droppedFrames = 0;
            batch.clear();
            spareInputs = batch;
            scheduleIterationBy(scheduler.nowMicros() + ticks().ticksToWait() * config.tickMicros());
        }
    }

    /** Queues a frame. Returns the reason if it is dropped, or null. */
    TraceEvent.@Nullable Loss admit(MessageFrame frame, int bytes) {
        if ((frameBytes > 0 && frameBytes + bytes > config.inboxBytesMax)
                || environment.limits().refuses(frame.message())) {
            droppedFrames++;
            return TraceEvent.Loss.INBOX_FULL;
        }
        frameBytes += bytes;
        put(driver -> {
            frameBytes -= bytes;

            driver.receive(frame);
        });
        return null;
    }

    @Override
    public void receive(Frame opaque) {
        var frame = (MessageFrame) opaque;
        admit(frame, FrameFormat.encodedLength(frame));
    }

    long frameBytes() {
        return frameBytes;
    }

    boolean isEmpty() {
        return inputs.isEmpty();
    }

    @Override
    public boolean hasEnded() {
        return process.isDead();
    }

    @Override
    public long dueTick() {
        return 0;
    }

    @Override
    public NodeTicks ticks() {
        return environment.ticks();
    }

    @Override
    public void onDue(List<Runnable> pass) {
        if (!isTickQueued) {
            isTickQueued = true;
            pass.add(() -> {
                isTickQueued = false;
                run();
            });
        }
    }
}
