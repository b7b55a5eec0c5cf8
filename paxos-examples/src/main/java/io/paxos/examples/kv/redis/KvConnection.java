// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.redis;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.paxos.ReadLevel;
import io.paxos.examples.kv.cluster.ClusterRequests;
import io.paxos.examples.kv.cluster.ClusterRoutes;
import io.paxos.examples.kv.resp.RespDecoder;
import io.paxos.examples.kv.resp.RespLimits;
import io.paxos.examples.kv.resp.RespReply;
import io.paxos.examples.kv.resp.RespRequest;
import io.paxos.examples.login.UserRight;
import io.paxos.internal.base.log.Loggers;
import io.paxos.transport.netty.internal.connect.FailureText;
import io.paxos.transport.netty.internal.guard.MemoryAccount;
import io.paxos.transport.netty.internal.guard.MemoryBudget;
import io.paxos.transport.netty.internal.guard.RateLimitedLog;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Serves one client. Replies leave in the order of the requests, whatever the order of their completion.
 * <pre>
 *   READING ── too many requests or bytes wait ──▶ PAUSED (auto-read off)
 *   PAUSED ── half of them are answered ──▶ READING
 *   READING ── QUIT, a protocol error, or end of input ──▶ LAST REPLIES, then closed
 * </pre>
 *
 * <p>Requests pass through the {@link MultiBlock}, and then start in {@linkplain RequestLanes lanes} that keep a
 * pipeline in order. Replies wait in a queue, which is flushed once per burst of requests or completions. If the client
 * does not read its replies, the server stops reading its requests. If a reply exceeds the {@linkplain ReplyBudget
 * budget}, later reads are deferred. If all clients together hold too much, the {@link MemoryAccount} pauses the
 * connection and defers requests too.
 *
 * <p>If the log has all keys, consecutive reads form a {@link ReadRun}. It waits at most until the burst ends.
 *
 * <p>All code runs on the connection's event loop, except {@link #onEnded}.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failed write closes the channel
public final class KvConnection extends SimpleChannelInboundHandler<RespRequest> {

    private static final Logger LOG = Loggers.of(KvConnection.class);
    private static final RateLimitedLog WARNINGS = new RateLimitedLog(LOG, System::nanoTime);

    /** Maximum number of requests of one connection that wait for their replies. */
    static final int WAITING_MAX = 512;

    /** Maximum total size of waiting requests and replies, in bytes. The last one added may cross this limit. */
    static final long WAITING_BYTES_MAX = 4L << 20;

    /** The event that makes a connection check its login again. */
    static final Object USERS_CHANGED = new Object();

    /** Replies are added to one write buffer until it holds at least this many bytes. */
    private static final int WRITE_BATCH_BYTES = 256 << 10;

    private static final byte[] OK = RespReply.status("OK");

    /** The memory for a large request. */
    private static final int GRANT_BYTES = 1 << 20;

    private final Channel channel;
    private final Port port;
    private final NodeRequests node;
    private final @Nullable ClusterRequests cluster;
    private final RespDecoder decoder;
    private final MemoryAccount memory;
    private final BlockedClientWarning blocked;
    private final ClientOptions client;
    private final MultiBlock transaction;
    private final RequestLanes lanes = new RequestLanes();
    private final ReplyBudget replyBudget = new ReplyBudget(WAITING_BYTES_MAX);
    private final BooleanSupplier isBudgetOpen = replyBudget::isOpen;

    private final ArrayDeque<PendingReply> replyQueue = new ArrayDeque<>();
    private final AtomicBoolean drainScheduled = new AtomicBoolean();

    /** The last entry of the reply queue, if that is a run that has not started. */
    private @Nullable ReadRun openRun;

    /** The initial size of the next write buffer. Consecutive bursts are usually alike. */
    private int lastWriteBytes;

    private int waitingCount;
    private long requestBytes;
    private long requestMemoryBytes;
    private boolean readingPaused;
    private boolean closing;

    /** {@code READONLY} lowers this level, and {@code READWRITE} restores it. */
    private ReadLevel readLevel = ReadLevel.LINEARIZABLE;

    /**
     * The parts that all connections of a port share.
     *
     * @param routes null if {@code log} has all keys
     */
    public record Port(
            RespLimits limits,
            CommandTable table,
            KvLog log,
            @Nullable ClusterRoutes routes,
            MemoryBudget memory,
            Refusals refusals,
            RedisGate gate) {}

    private KvConnection(Channel channel, Port port) {
        this.channel = channel;
        this.client = new ClientOptions(port.gate().admit(channel));
        this.transaction = new MultiBlock(client);
        this.port = port;
        this.node = new NodeRequests(port.log(), channel);
        this.cluster =
                port.routes == null ? null : new ClusterRequests(port.routes, channel, transaction, client.login);
        this.memory = port.memory().open(channel, new MemoryUse(), GRANT_BYTES);
        this.decoder = new RespDecoder(() -> client.login.restrict(port.limits()), this::mayDecode);
        this.blocked =
                new BlockedClientWarning(channel, line -> WARNINGS.warn(RateLimitedLog.Kind.MISBEHAVING_PEER, line));
    }

    /** Serves the client of a new channel. */
    public static void serve(Channel channel, Port port) {
        KvConnection connection = new KvConnection(channel, port);
        channel.pipeline().addLast(connection.decoder, connection);
    }

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, RespRequest request) {
        if (closing) {
            return; // requests after QUIT get no reply
        }
        int transactionBytes = transaction.heldBytes();
        Action action = interpret(request);
        // EXEC moves the queued commands to its request.
        int movedBytes = Math.max(0, transactionBytes - transaction.heldBytes());
        int argumentBytes = request instanceof RespRequest.Call call ? call.bytes() + movedBytes : 0;
        PendingReply reply = entryFor(action);
        reply.unwritten++;
        waitingCount++;
        int memoryBytes = MemoryAccount.REQUEST_BYTES + (execute(action, reply) ? argumentBytes : 0);
        reply.memoryBytes += memoryBytes;
        requestMemoryBytes += memoryBytes;
        if (!client.login.endRequest()) {
            RedisGate.warn(channel, "no login in " + RedisLogin.EARLY_REQUESTS_MAX + " requests");
            closing = true;
        }
        reply.resp3 = client.resp3;
        reply.wanted = client.wantsReply();
        client.endRequest();
        if (!hasLargeSession()) {
            memory.onRequestComplete();
        }
        if (!readingPaused && isFull()) {
            readingPaused = true;
            channel.config().setAutoRead(false);
            scheduleDrain();
        }
    }

    private Action interpret(RespRequest request) {
        if (request instanceof RespRequest.Call call) {
            Action requested = client.login.interpret(call.arguments(), port.table);
            return transaction.intercept(
                    call.arguments().get(0), cluster == null ? requested : cluster.check(requested));
        } else if (request instanceof RespRequest.Refused refused) {
            String error = client.login.isLoggedIn() ? refused.error() : RedisLogin.NOT_LOGGED_IN;
            return transaction.intercept(
                    refused.command().getBytes(StandardCharsets.ISO_8859_1), new Action.Reject(error));
        }
        return new Action.Answer(RespReply.error(((RespRequest.Broken) request).error()), true);
    }

    /** Returns the open run if the action can join it. Otherwise appends an entry to the reply queue. */
    private PendingReply entryFor(Action action) {
        boolean fitsRun = action instanceof Action.Read && port.log.takesRuns() && client.wantsReply();
        if (!fitsRun || openRun == null || openRun.unwritten == ReadRun.READS_MAX) {
            openRun = fitsRun ? new ReadRun(replyBudget, memory) : null;
            replyQueue.add(openRun == null ? new PendingReply(replyBudget, memory) : openRun);
        }
        return replyQueue.getLast();
    }

    /** Estimates the memory that the client keeps between its requests. */
    private int sessionBytes() {
        return transaction.heldBytes() + Character.BYTES * client.name.length();
    }

    /** A large transaction counts as one request. Otherwise many clients could each keep a growing transaction. */
    private boolean hasLargeSession() {
        return sessionBytes() > MemoryAccount.SMALL_BYTES / 2;
    }

    /** Returns whether the action waits for the node, and so keeps its arguments. */
    private boolean execute(Action action, PendingReply reply) {
        switch (action) {
            case Action.Answer answer -> {
                reply.answer(answer.reply());
                closing = answer.close();
            }
            case Action.Reject reject -> reply.answer(RespReply.error(reject.error()));
            case Action.Local local -> reply.answer(local.reply().apply(client));
            case Action.LogIn login -> reply.answer(login.reply().get());
            case Action.Describe describe -> reply.answer(describe.reply().apply(client));
            case Action.Merged merged -> {
                reply.merge = merged.merge();
                return execute(merged.action(), reply);
            }
            case Action.SetReadLevel setLevel -> {
                readLevel = setLevel.level();
                reply.answer(OK);
            }
            default -> {
                enqueue(action, reply);
                return true;
            }
        }
        return false;
    }

    private void enqueue(Action action, PendingReply reply) {
        int bytes = NodeRequests.bytesOf(action);
        reply.requestBytes += bytes;
        requestBytes += bytes;
        if (reply.unwritten == 1) { // the further reads of a run share its request
            ReadLevel level = readLevel;
            UserRight right = client.login.right(); // a later AUTH must not widen a request that waits
            reply.request = () -> startRequest(action, level, right, reply);
            Object lane = node.laneOf(action);
            lanes.add(cluster == null ? lane : cluster.laneOf(action, lane), reply.request);
        }
        if (reply instanceof ReadRun run) {
            run.commands.add(((Action.Read) action).command());
        } else {
            startReady();
        }
    }

    private void startRequest(Action action, ReadLevel level, UserRight right, PendingReply reply) {
        openRun = reply == openRun ? null : openRun;
        // Twice the reservation is a quarter of the largest reply. Such replies then fit into a quarter of the heap.
        int reservedBytes =
                2 * (NodeRequests.reservationOf(action) + (cluster == null ? 0 : cluster.reservationOf(action)));
        if (reservedBytes > 0 && !reply.tryReserve(reservedBytes)) {
            reply.defer();
            onEnded();
            return;
        }
        try {
            var result =
                    cluster == null ? node.send(action, level, reply) : cluster.send(action, level, right, reply, node);
            result.whenComplete((bytes, failure) -> {
                reply.complete(bytes, failure);
                onEnded();
            });
        } catch (Throwable thrown) { // includes errors, because a missing reply would block all later ones
            reply.complete(null, thrown);
            onEnded();
        }
    }

    /** Records that a request is answered or deferred. Any thread may call it. */
    private void onEnded() {
        lanes.onEnded();
        scheduleDrain();
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        drain();
        ctx.fireChannelReadComplete();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        drain();
        ctx.fireChannelWritabilityChanged();
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        dropRequests();
        blocked.reset();
        ctx.fireChannelInactive();
    }

    private void dropRequests() {
        closing = true;
        replyQueue.clear();
        lanes.clear();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            // As with "printf … | nc", the client has closed its output and still waits for replies.
            closing = true;
            drain();
        } else if (event == USERS_CHANGED && !client.login.recheck()) {
            RedisGate.warn(channel, "user '" + client.login.user() + "' has lost a right or its password");
            dropRequests();
            ctx.close();
        }
        ctx.fireUserEventTriggered(event);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (FailureText.unwrap(cause) instanceof SSLException failure) {
            RedisGate.warn(channel, "TLS failed: " + FailureText.of(failure));
        } else if (cause instanceof IOException) {
            LOG.debug("{}: {}", ctx.channel().remoteAddress(), cause.toString());
        } else {
            LOG.error("{}: closing a connection because of a bug", ctx.channel().remoteAddress(), cause);
        }
        ctx.close();
    }

    private void scheduleDrain() {
        if (drainScheduled.compareAndSet(false, true)) {
            channel.eventLoop().execute(() -> {
                drainScheduled.set(false);
                drain();
            });
        }
    }

    /** Starts all requests that are ready. Deferred reads run first, as soon as enough replies have been sent. */
    private void startReady() {
        boolean mustSendFirst = headIsReady() && replyBudget.bytes() > WAITING_BYTES_MAX / 2;
        if (!replyBudget.isOpen() && lanes.isIdle() && !mustSendFirst && memory.mayProcess()) {
            memory.onRepeat();
            replyBudget.open();
            lanes.requeue(takeDeferred());
        }
        lanes.startReady(isBudgetOpen);
    }

    /**
     * Returns the deferred reads in order. A read at the head of the reply queue may exceed the budget. All other
     * replies must wait for that read, so they cannot free any budget before it has run.
     */
    private List<Runnable> takeDeferred() {
        List<Runnable> requests = new ArrayList<>();
        boolean isHead = true;
        for (PendingReply each : replyQueue) {
            if (each.undefer(isHead)) {
                requests.add(each.request);
            }
            isHead = false;
        }
        return requests;
    }

    /** Starts requests and writes replies. Any failure closes the connection. */
    private void drain() {
        try {
            closing |= cluster != null && cluster.mustClose();
            startReady();
            write();
            if (!replyBudget.isOpen()) {
                startReady();
            }
            adjustReading();
            blocked.update();
            memory.update();
        } catch (Throwable thrown) {
            // Close the connection: if a reply was lost, the client would match later replies to the wrong requests.
            dropRequests();
            channel.close();
            throw thrown;
        }
    }

    /** Writes the ready replies at the head of the queue while the channel is writable, and flushes once. */
    private void write() {
        boolean wrote = false;
        while (channel.isActive() && channel.isWritable() && headIsReady()) {
            channel.write(nextReplies(), channel.voidPromise());
            wrote = true;
        }
        if (wrote) {
            blocked.reset();
            channel.flush();
        }
        if (closing && replyQueue.isEmpty() && channel.isActive()) {
            // The empty buffer leaves after all replies, so the connection closes after the last one.
            channel.writeAndFlush(channel.alloc().buffer(0)).addListener(ChannelFutureListener.CLOSE);
        }
    }

    /** Pauses or resumes reading. The requests that the decoder has held back come first. */
    private void adjustReading() {
        if (waitingCount <= WAITING_MAX / 2 && waitingBytes() <= WAITING_BYTES_MAX / 2) {
            readingPaused = false;
        }
        if (decoder.isPaused() && mayDecode()) {
            decoder.resume(channel.pipeline());
            scheduleDrain();
        }
        channel.config().setAutoRead(!readingPaused && !decoder.isPaused() && memory.mayRead());
    }

    private boolean mayDecode() {
        return !readingPaused && memory.mayProcess();
    }

    private ByteBuf nextReplies() {
        ByteBuf out = channel.alloc().buffer(lastWriteBytes);
        try {
            while (headIsReady() && out.readableBytes() < WRITE_BATCH_BYTES) {
                PendingReply head = replyQueue.element();
                head.writeNext(out, port.refusals);
                waitingCount--;
                if (--head.unwritten == 0) {
                    replyQueue.remove();
                    requestBytes -= head.requestBytes;
                    requestMemoryBytes -= head.memoryBytes;
                }
            }
            lastWriteBytes = Math.min(out.readableBytes(), WRITE_BATCH_BYTES);
            return out;
        } catch (Throwable thrown) {
            out.release();
            throw thrown;
        }
    }

    private boolean headIsReady() {
        PendingReply head = replyQueue.peek();
        return head != null && head.isReady();
    }

    /** Returns the size of the unanswered requests and unsent replies. */
    private long waitingBytes() {
        return requestBytes + replyBudget.bytes();
    }

    private boolean isFull() {
        return waitingCount >= WAITING_MAX || waitingBytes() >= WAITING_BYTES_MAX;
    }

    /** Describes this connection to its {@link MemoryAccount}. */
    private final class MemoryUse implements MemoryAccount.Connection {
        @Override
        public ByteBuf input() {
            return decoder.input();
        }

        @Override
        public long heldBytes() {
            return requestMemoryBytes + decoder.argumentBytes() + sessionBytes();
        }

        @Override
        public boolean hasUnfinishedRequest() {
            return decoder.isInRequest() || hasLargeSession();
        }

        @Override
        public boolean isBusy() {
            return !lanes.isIdle() || drainScheduled.get();
        }

        @Override
        public void resume() {
            drain();
        }
    }
}
