// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.guard;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.paxos.transport.netty.internal.connect.EventLoops;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The share of one connection in a {@link MemoryBudget}.
 * <pre>
 *   RUNNING ── the budget is tight, and the connection needs more ──▶ PAUSED
 *   PAUSED ── its requests are answered, and its replies are sent ──▶ WAITING, or RUNNING if it now holds little
 *   WAITING ── the budget reserves memory ──▶ GRANTED
 *   GRANTED ── a request or a reply is complete ──▶ RUNNING
 * </pre>
 *
 * <p>The connection asks {@link #mayRead} and {@link #mayProcess} before it takes on work, and calls {@link #update}
 * after each burst of work. The account finds the unsent output itself. Methods run on the connection's event loop,
 * unless they state otherwise.
 */
public final class MemoryAccount {

    /** The estimated size of the objects of one request. It includes a reply of up to this length. */
    public static final int REQUEST_BYTES = 256;

    /** A connection that holds at most this number of bytes never waits. */
    public static final int SMALL_BYTES = 8 << 10;

    /** The connection that an account measures and resumes. The account calls it on the event loop. */
    public interface Connection {

        /** Returns the received bytes that are not decoded yet. The account may shrink the buffer. */
        ByteBuf input();

        /** Returns the size of everything that the connection keeps, except input, output and added replies. */
        long heldBytes();

        /** Returns the part of {@link #heldBytes} that {@link #mayKeep} has allowed. It makes no client stalled. */
        default long keptBytes() {
            return 0;
        }

        /** Returns whether the client has begun a request that is no longer part of the {@link #input}. */
        default boolean hasUnfinishedRequest() {
            return false;
        }

        /** Returns whether the connection waits for the node. */
        boolean isBusy();

        /** Continues the work that had to wait, and then calls {@link #update}. */
        void resume();
    }

    private final MemoryBudget budget;
    private final Channel channel;
    private final Connection connection;
    private final int grantBytes;
    private final SocketMeter socket;
    private final AtomicBoolean inspectionScheduled = new AtomicBoolean();
    private final AtomicInteger checksWithoutProgress = new AtomicInteger();
    private final AtomicInteger checksWithGrant = new AtomicInteger();

    // Guarded by this.
    private long ownBytes;
    private long replyBytes;
    private long grantedBytes;
    private long replyCredit;
    private boolean closed;

    // Written while holding this.
    private volatile long countedBytes;
    private volatile long refusedBytes;
    private volatile boolean granted;

    // Written on the event loop.
    private volatile boolean paused;
    private boolean waiting;
    private boolean mayReadWithGrant;

    MemoryAccount(MemoryBudget budget, Channel channel, Connection connection, int grantBytes) {
        this.budget = budget;
        this.channel = channel;
        this.connection = connection;
        this.grantBytes = grantBytes;
        this.socket = new SocketMeter(channel, this::resume);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // addListener returns its own future
    void install() {
        channel.pipeline().addFirst(socket);
        ShortReads.install(channel, budget::isTight, () -> granted && mayReadWithGrant);
        channel.closeFuture().addListener(done -> close());
    }

    // ---- requests ---------------------------------------------------------------------------------------------------

    /** Returns whether the connection may read from its socket. If not, it is resumed later. */
    public boolean mayRead() {
        return !budget.isTight()
                || !isInRequest()
                || pauseUnless(granted ? mayReadWithGrant && refusedBytes == 0 : isSmall());
    }

    /**
     * Returns whether the connection may decode its input, and repeat requests whose replies {@link #tryAdd} refused.
     * If not, it is resumed later. Call it only if there is such work.
     */
    public boolean mayProcess() {
        return !budget.isTight() || pauseUnless(granted ? refusedBytes == 0 : isSmall());
    }

    /** Returns whether the connection may keep this number of bytes indefinitely. If not, it must refuse them. */
    public boolean mayKeep(long bytes) {
        return bytes <= SMALL_BYTES / 2 || budget.bytes() <= budget.bytesMax() / 2;
    }

    /** Returns whether the account has refused something, and has not resumed the connection since. */
    public boolean isPaused() {
        return paused;
    }

    /** Reports a complete request. A grant allows no further reads from the socket. */
    public void onRequestComplete() {
        mayReadWithGrant = false;
    }

    private boolean isInRequest() {
        return connection.input().isReadable() || connection.hasUnfinishedRequest();
    }

    private boolean pauseUnless(boolean allowed) {
        if (!allowed) {
            paused = true;
            budget.onPaused();
        }
        return allowed;
    }

    private synchronized boolean isSmall() {
        return measure() + replyBytes + refusedBytes <= SMALL_BYTES;
    }

    private long measure() {
        return connection.input().capacity() + connection.heldBytes() + socket.unsentBytes();
    }

    // ---- replies ----------------------------------------------------------------------------------------------------

    /**
     * Counts a reply if it fits. Otherwise the caller drops the reply, and repeats its request once {@link #mayProcess}
     * allows that. Any thread may call it.
     */
    public boolean tryAdd(int bytes) {
        if (bytes <= REQUEST_BYTES) {
            return true;
        }
        synchronized (this) {
            boolean fits = granted ? bytes <= replyCredit : countedBytes + bytes <= SMALL_BYTES;
            if (closed || (!fits && budget.isTight())) {
                refusedBytes = refusedBytes == 0 ? bytes : refusedBytes;
                return false;
            }
            replyCredit -= bytes;
            add(bytes);
            return true;
        }
    }

    /** Counts a reply that the caller cannot drop. Any thread may call it. */
    public void add(int bytes) {
        if (bytes > REQUEST_BYTES) {
            synchronized (this) {
                replyBytes += bytes;
                publish();
            }
        }
    }

    /** Stops counting an added reply, with effect from the next {@link #update}. Any thread may call it. */
    public void release(int bytes) {
        if (bytes > REQUEST_BYTES) {
            synchronized (this) {
                replyBytes -= bytes;
            }
        }
    }

    /** Reports that the connection now repeats the requests whose replies were refused. */
    public synchronized void onRepeat() {
        refusedBytes = 0;
    }

    /**
     * Closes the connection if it has much unsent output, and the other clients hold twice the limit. Call it after
     * sending replies whose size nothing bounded beforehand.
     */
    public void closeIfExhausted() {
        if (socket.unsentBytes() > SMALL_BYTES && budget.bytes() - countedBytes > 2 * budget.bytesMax()) {
            evict();
        }
    }

    /** Estimates how many bytes of output the operating system has accepted so far. */
    public long sentBytes() {
        return socket.sentBytes();
    }

    // ---- the budget -------------------------------------------------------------------------------------------------

    /** Reports the connection's memory to the budget. Ends a used grant, and asks for one if needed. */
    public void update() {
        if (budget.isTight()) {
            shrink(connection.input());
        }
        boolean endsGrant =
                granted && !connection.isBusy() && (!mayReadWithGrant || refusedBytes > 0 || !isInRequest());
        long measured = measure();
        synchronized (this) {
            if (closed) {
                return;
            }
            ownBytes = measured;
            if (endsGrant) {
                granted = false;
                grantedBytes = 0;
            }
            publish();
        }
        if (endsGrant) {
            EventLoops.executeUnlessShutDown(channel.eventLoop(), this::resume);
        } else if (socket.unsentBytes() > 0) {
            socket.notifyWhenSent();
        } else if (paused && !waiting && !granted && !connection.isBusy()) {
            waiting = true;
            budget.enqueue(this, countedBytes, Math.max(grantBytes, refusedBytes + SMALL_BYTES));
        }
        budget.grantIfPossible();
    }

    /** Without this, a few bytes would keep the buffer of an earlier large request. */
    private static void shrink(ByteBuf input) {
        if (input.capacity() > 2L * input.readableBytes() + ShortReads.BYTES && input.refCnt() == 1) {
            input.discardReadBytes().capacity(input.readableBytes());
        }
    }

    private void publish() {
        long bytes = closed ? 0 : Math.max(ownBytes + replyBytes, grantedBytes);
        if (bytes != countedBytes) {
            budget.add(bytes - countedBytes);
            countedBytes = bytes;
        }
    }

    /** Takes over bytes that the budget has already added to its sum. Any thread may call it. */
    void grant(long bytes) {
        EventLoops.executeUnlessShutDown(channel.eventLoop(), () -> {
            waiting = false;
            checksWithoutProgress.set(0);
            checksWithGrant.set(0);
            synchronized (this) {
                mayReadWithGrant = refusedBytes == 0;
                refusedBytes = 0;
                granted = true;
                replyCredit = bytes;
                grantedBytes = countedBytes + bytes;
                publish();
            }
            budget.add(-bytes);
            resume();
        });
    }

    private void resume() {
        paused = false;
        if (channel.isActive()) {
            connection.resume();
        }
    }

    private void close() {
        synchronized (this) {
            closed = true;
            publish();
        }
        budget.onClosed(this, waiting);
    }

    // ---- periodic checks, on any thread -----------------------------------------------------------------------------

    long countedBytes() {
        return countedBytes;
    }

    boolean isStalled(int checks) {
        return checksWithoutProgress.get() >= checks;
    }

    boolean wastesGrant(int checks) {
        return granted && (isStalled(checks) || checksWithGrant.get() >= MemoryBudget.GRANT_CHECKS_MAX);
    }

    /**
     * Measures the client's progress on the event loop. A busy event loop thus makes no client look stalled.
     *
     * @param isFirst whether the budget has just become tight, so that earlier measurements are out of date
     */
    void inspect(boolean isFirst) {
        boolean isUnaffected = !paused && countedBytes == 0;
        if (isFirst || isUnaffected) {
            checksWithoutProgress.set(0);
        }
        if (!isUnaffected && inspectionScheduled.compareAndSet(false, true)) {
            EventLoops.executeUnlessShutDown(channel.eventLoop(), () -> {
                inspectionScheduled.set(false);
                measureProgress();
            });
        }
    }

    private void measureProgress() {
        boolean progressed = socket.checkProgress();
        boolean waitsForClient = socket.unsentBytes() > 0
                || (!paused && !waiting && !connection.isBusy() && measure() > connection.keptBytes());
        checksWithoutProgress.updateAndGet(checks -> waitsForClient && !progressed ? checks + 1 : 0);
        checksWithGrant.addAndGet(granted && waitsForClient ? 1 : 0);
        if (paused && !waiting) {
            resume();
        } else if (!waiting) {
            update();
        }
    }

    /** Closes the connection, because its client holds memory that others need. */
    public void evict() {
        EventLoops.executeUnlessShutDown(channel.eventLoop(), () -> {
            if (channel.isOpen()) {
                budget.onEvicted(channel, measure() + addedBytes());
                socket.closeAtOnce();
            }
        });
    }

    private synchronized long addedBytes() {
        return replyBytes;
    }
}
