// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime;

import io.paxos.internal.base.HeldPieces;
import io.paxos.internal.base.jvm.Pass;
import io.paxos.internal.message.FrameFormat;
import io.paxos.internal.message.Message;
import io.paxos.internal.message.MessageFrame;
import io.paxos.internal.model.PieceMemory;
import io.paxos.internal.node.work.DriverInput;
import io.paxos.internal.node.work.NodeEnvironment;
import io.paxos.internal.node.work.NodeTicks;
import io.paxos.internal.node.work.ReportInbox;
import io.paxos.internal.node.work.SharedLimits;
import io.paxos.message.Frame;
import io.paxos.transport.CopyRefusal;
import io.paxos.transport.Introduction;
import io.paxos.transport.Transport;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The queue of inputs for the core, which is the protocol logic that {@link CoreLoop} runs. Thread-safe.
 *
 * <p>Frames beyond a byte limit are dropped, because the protocol repeats important messages. Other inputs are never
 * dropped, so their producers must limit how many they queue.
 */
public final class CoreInbox implements Transport.Receiver, ReportInbox {

    private final BatchQueue<DriverInput> queue = new BatchQueue<>();
    private final AtomicLong queuedFrameBytes = new AtomicLong();
    private final AtomicLong droppedFrames = new AtomicLong();
    private final HeldPieces pieces = new HeldPieces();
    private final NodeTicks ticks;
    private final SharedLimits limits;
    private final long bytesMax;
    private final StopSignal stop;
    private final Consumer<Message> messageObserver;
    private final boolean transportMayWait;

    /** Null until the core thread has started. Until then, producers only queue their inputs. */
    private volatile @Nullable CoreLock coreLock;

    /**
     * @param transportMayWait whether the transport's threads may wait for an fsync
     * @param messageObserver sees each received message, with the core lock held
     */
    CoreInbox(
            NodeEnvironment environment,
            long bytesMax,
            boolean transportMayWait,
            StopSignal stop,
            Consumer<Message> messageObserver) {
        this.ticks = environment.ticks();
        this.limits = environment.limits();
        this.messageObserver = messageObserver;
        this.bytesMax = bytesMax;
        this.transportMayWait = transportMayWait;
        this.stop = stop;
    }

    /** Allows producers to run the core. */
    void setCoreLock(CoreLock coreLock) {
        this.coreLock = coreLock;
    }

    /**
     * Queues or drops a frame, and never throws. If no other frame waits, even a frame above the limit is accepted. A
     * catch-up message of maximum size can exceed the limit by its headers, and would otherwise never arrive.
     */
    @Override
    public void receive(Frame opaque) {
        var frame = (MessageFrame) opaque;
        DriverInput input = admit(frame);
        if (input != null) {
            queue.put(input);
        }
    }

    /** Queues frames that arrived together, and runs the core if it is idle. */
    @Override
    public void receive(List<Frame> opaque) {
        List<MessageFrame> frames = MessageFrame.listOf(opaque);
        for (int i = 0; i < frames.size(); i++) {
            DriverInput input = admit(frames.get(i));
            if (input != null) {
                queue.putWithoutWakeup(input);
            }
        }
        runCore(transportMayWait);
    }

    private @Nullable DriverInput admit(MessageFrame frame) {
        try {
            if (stop.isRequested()) {
                return null;
            }
            ticks.onInput();
            int length = FrameFormat.encodedLength(frame);
            long waitingBytes = queuedFrameBytes.getAndAdd(length);
            PieceMemory memory = HeldPieces.memoryOf(frame);
            boolean isFull = waitingBytes > 0 && waitingBytes + length > bytesMax;
            if (isFull || limits.refuses(frame.message()) || !pieces.tryHold(memory)) {
                queuedFrameBytes.addAndGet(-length);
                droppedFrames.incrementAndGet();
                return null;
            }
            DriverInput input = driver -> {
                queuedFrameBytes.addAndGet(-length);
                messageObserver.accept(frame.message());
                driver.receive(frame);
            };
            return memory == null ? input : driver -> pieces.consume(memory, () -> input.applyTo(driver));
        } catch (Throwable thrown) {
            stop.fail("receiving a frame", thrown);
            return null;
        }
    }

    @Override
    public void refusedAsCopy(CopyRefusal refusal) {
        if (!stop.isRequested()) {
            queue.put(driver -> driver.onRefusedAsCopy(refusal));
        }
    }

    @Override
    public void peerEnded(Introduction process) {
        if (!stop.isRequested()) {
            put(driver -> driver.onPeerEnded(process));
        }
    }

    /**
     * Queues an input and wakes the core thread, so that consecutive inputs can share an iteration. If the calling
     * thread is running an iteration, no wake-up is needed: that thread checks the queue again afterwards.
     */
    @Override
    public void put(DriverInput input) {
        CoreLock lock = coreLock;
        if (lock != null && lock.isHeldByCurrentThread()) {
            queue.putWithoutWakeup(input);
        } else {
            queue.put(input);
        }
        ticks.onInput();
    }

    /**
     * Queues an input, and runs the core on the calling thread unless another thread is running it. Use this method
     * when the caller has no further input to queue.
     */
    @Override
    public void putAndRun(DriverInput input) {
        putWithoutWakeup(input);
        runCore(false);
    }

    /** Queues an input that can wait until the core thread's next periodic wake-up. */
    @Override
    public void putWithoutWakeup(DriverInput input) {
        queue.putWithoutWakeup(input);
        ticks.onInput();
    }

    /** See {@link io.paxos.internal.node.work.CommandGate#tryHold}. */
    public boolean tryHold(DriverInput input, int commands, long bytes) {
        try {
            return ticks.commands().tryHold(input, commands, bytes, this);
        } catch (Throwable thrown) {
            stop.fail("queueing commands", thrown); // Those of other callers may be lost.
            return true;
        }
    }

    NodeTicks ticks() {
        return ticks;
    }

    /** Runs the core on the calling thread if inputs wait, unless another thread is running it. */
    void runCore() {
        runCore(false);
    }

    private void runCore(boolean mayWait) {
        CoreLock lock = coreLock;
        // Within a pass, the cores of a host run together at its end.
        if (lock == null || Pass.ofCurrentThread().isOpen()) {
            queue.wakeConsumer();
        } else {
            lock.tryRun(mayWait);
        }
    }

    BatchQueue<?> queue() {
        return queue;
    }

    /** Releases the borrowed pieces of the queued frames, and drops later ones. */
    void releasePieces() {
        pieces.close();
    }

    long queuedFrameBytes() {
        return queuedFrameBytes.get();
    }

    public SharedLimits limits() {
        return limits;
    }

    /** Takes all inputs without waiting. */
    List<DriverInput> poll() {
        return queue.poll();
    }

    boolean isEmpty() {
        return queue.isEmpty();
    }

    /** Wakes the core thread. */
    void wakeCore() {
        queue.wakeConsumer();
    }

    /** Returns the number of frames dropped since the last call. */
    long takeDropped() {
        return droppedFrames.get() == 0 ? 0 : droppedFrames.getAndSet(0);
    }
}
