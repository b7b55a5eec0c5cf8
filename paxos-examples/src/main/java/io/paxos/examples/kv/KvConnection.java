// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.paxos.ReadLevel;
import io.paxos.examples.kv.CommandTable.Action;
import io.paxos.examples.kv.KvCommand.Operation;
import io.paxos.examples.kv.resp.RespReply;
import io.paxos.examples.kv.resp.RespRequest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves one client. Replies leave in the order of the requests, whatever the order of their completion.
 * <pre>
 *   READING ── too many requests or bytes wait ──▶ PAUSED (auto-read off)
 *   PAUSED ── half of them are answered ──▶ READING
 *   READING ── QUIT, a protocol error, or end of input ──▶ LAST REPLIES, then closed
 * </pre>
 *
 * <p>Requests pass through the {@link Transaction}, and then start in {@linkplain RequestLanes lanes} that keep a
 * pipeline in order. Replies wait in a queue, which is flushed once per burst of requests or completions. If the client
 * does not read its replies, the server stops reading its requests. If a reply exceeds the {@linkplain ReplyBudget
 * budget}, later reads are deferred.
 *
 * <p>All code runs on the connection's event loop, except {@link PendingReply#read} and {@link PendingReply#complete}.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failed write closes the channel
final class KvConnection extends SimpleChannelInboundHandler<RespRequest> {

    private static final Logger LOG = LoggerFactory.getLogger(KvConnection.class);

    /** Maximum number of requests of one connection that wait for their replies. */
    static final int WAITING_MAX = 512;

    /** Maximum total size of waiting requests and replies, in bytes. The last one added may cross this limit. */
    static final long WAITING_BYTES_MAX = 4L << 20;

    /** Marks a read that did not run because the reply budget was used up. The connection repeats the read later. */
    private static final byte[] DEFERRED = {};

    /** Replies are added to one write buffer until it holds at least this many bytes. */
    private static final int WRITE_BATCH_BYTES = 256 << 10;

    private static final byte[] OK = RespReply.status("OK");
    private static final String WRITE_LANE = "writes";
    private static final String READ_LANE = "reads";

    private record OnceLane(String client) {}

    private final CommandTable table;
    private final KvLog log;
    private final ClientOptions client = new ClientOptions();
    private final Transaction transaction = new Transaction(client);
    private final RequestLanes lanes = new RequestLanes();
    private final ReplyBudget replyBudget = new ReplyBudget(WAITING_BYTES_MAX);
    private final BooleanSupplier isBudgetOpen = replyBudget::isOpen;

    private final ArrayDeque<PendingReply> replyQueue = new ArrayDeque<>();
    private final AtomicBoolean drainScheduled = new AtomicBoolean();
    private long requestBytes;
    private boolean readingPaused;
    private boolean closing;

    /** {@code READONLY} lowers this level, and {@code READWRITE} restores it. */
    private ReadLevel readLevel = ReadLevel.LINEARIZABLE;

    /** Creates the handler of one connection. */
    KvConnection(CommandTable table, KvLog log) {
        this.table = table;
        this.log = log;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, RespRequest request) {
        if (closing) {
            return; // requests after QUIT get no reply
        }
        PendingReply reply = new PendingReply(ctx.channel());
        replyQueue.add(reply);
        if (request instanceof RespRequest.Call call) {
            List<byte[]> words = call.arguments();
            execute(transaction.intercept(words.get(0), table.interpret(words)), reply);
        } else if (request instanceof RespRequest.Refused refused) {
            byte[] name = refused.command().getBytes(StandardCharsets.ISO_8859_1);
            execute(transaction.intercept(name, new Action.Reject(refused.error())), reply);
        } else if (request instanceof RespRequest.Broken broken) {
            reply.answer(RespReply.error(broken.error()));
            closing = true;
        }
        reply.resp3 = client.isResp3();
        reply.wanted = client.endRequest();
        if (!readingPaused && isFull()) {
            readingPaused = true;
            ctx.channel().config().setAutoRead(false);
            scheduleDrain(ctx.channel());
        }
    }

    private void execute(Action action, PendingReply reply) {
        if (action instanceof Action.Answer answer) {
            reply.answer(answer.reply());
            closing = answer.close();
        } else if (action instanceof Action.Reject reject) {
            reply.answer(RespReply.error(reject.error()));
        } else if (action instanceof Action.Local local) {
            reply.answer(local.reply().apply(client));
        } else if (action instanceof Action.Describe describe) {
            reply.answer(describe.reply().apply(client));
        } else if (action instanceof Action.SetReadLevel setLevel) {
            readLevel = setLevel.level();
            reply.answer(OK);
        } else {
            reply.requestBytes = bytesOf(action);
            requestBytes += reply.requestBytes;
            ReadLevel level = readLevel;
            reply.request = () -> startRequest(action, level, reply);
            lanes.add(laneOf(action), reply.request);
            startReady();
        }
    }

    private static @Nullable KvCommand commandOf(Action action) {
        if (action instanceof Action.Submit submit) {
            return submit.command();
        } else if (action instanceof Action.Read read) {
            return read.command();
        } else if (action instanceof Action.Once once) {
            return once.command().command();
        }
        return action instanceof Action.Watch watch ? watch.command() : null;
    }

    /** Returns the size of the request, plus the memory that {@link ReplyReservation} reserves for its reply. */
    private static int bytesOf(Action action) {
        if (action instanceof Action.Commit commit) {
            return commit.bytes();
        }
        KvCommand command = commandOf(action);
        return command == null ? 0 : command.encodedLength() + ReplyReservation.bytesFor(command);
    }

    /**
     * Returns an object that identifies the request's lane. Only requests of the same lane are in flight together.
     *
     * <p>Some requests get a lane of their own, and thus run alone. {@code WATCH} and membership changes do, because
     * later requests depend on their results. So does a write that {@linkplain KvLog#mayDelay may be delayed}, because
     * a later write could overtake it.
     */
    private Object laneOf(Action action) {
        if (action instanceof Action.Read) {
            return READ_LANE;
        }
        KvCommand command = commandOf(action);
        Operation operation = command == null ? Operation.TRANSACTION : command.operation();
        if (operation == Operation.WATCH || action instanceof Action.ChangeMembers || log.mayDelay(operation)) {
            return new Object();
        }
        return action instanceof Action.Once once ? new OnceLane(once.command().client()) : WRITE_LANE;
    }

    private void startRequest(Action action, ReadLevel level, PendingReply reply) {
        try {
            sendToNode(action, level, reply).whenComplete(reply::complete);
        } catch (Throwable thrown) { // includes errors, because a missing reply would block all later ones
            reply.complete(null, thrown);
        }
    }

    private CompletableFuture<byte[]> sendToNode(Action action, ReadLevel level, PendingReply reply) {
        if (action instanceof Action.Read read) {
            return log.read(read.command(), level, reply);
        } else if (action instanceof Action.Submit submit) {
            return log.submit(submit.command());
        } else if (action instanceof Action.Once once) {
            return log.submitOnce(once.command());
        } else if (action instanceof Action.Watch watch) {
            return log.submit(watch.command()).thenApply(result -> Transaction.onWatched(watch, result));
        } else if (action instanceof Action.Commit commit) {
            return log.submit(commit.command().get());
        } else if (action instanceof Action.TransferLeadership transfer) {
            return log.transferLeadership(transfer.target());
        } else if (action instanceof Action.ListMembers) {
            return log.withMembers(MemberService::list);
        } else if (action instanceof Action.ChangeMembers change) {
            return log.withMembers(members -> members.change(change.request(), reply.channel));
        }
        throw new IllegalStateException("not an action for the node: " + action);
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        drain(ctx.channel());
        ctx.fireChannelReadComplete();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        drain(ctx.channel());
        ctx.fireChannelWritabilityChanged();
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        closing = true;
        replyQueue.clear();
        lanes.clear();
        ctx.fireChannelInactive();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            // As with "printf … | nc", the client has closed its output and still waits for replies.
            closing = true;
            drain(ctx.channel());
        }
        ctx.fireUserEventTriggered(event);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (cause instanceof IOException) {
            LOG.debug("{}: {}", ctx.channel().remoteAddress(), cause.toString());
        } else {
            LOG.error("{}: closing a connection because of a bug", ctx.channel().remoteAddress(), cause);
        }
        ctx.close();
    }

    private void scheduleDrain(Channel channel) {
        if (drainScheduled.compareAndSet(false, true)) {
            channel.eventLoop().execute(() -> {
                drainScheduled.set(false);
                drain(channel);
            });
        }
    }

    /** Starts all requests that are ready. Deferred reads run first, as soon as enough replies have been sent. */
    private void startReady() {
        boolean mustSendFirst = headIsReady() && replyBudget.bytes() > WAITING_BYTES_MAX / 2;
        if (replyBudget.isClosed() && lanes.isIdle() && !mustSendFirst) {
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
            if (each.deferred) {
                each.deferred = false;
                each.ignoresBudget = isHead;
                requests.add(each.request);
            }
            isHead = false;
        }
        return requests;
    }

    /** Starts requests and writes replies. Any failure closes the connection. */
    private void drain(Channel channel) {
        try {
            startReady();
            write(channel);
            if (replyBudget.isClosed()) {
                startReady();
            }
        } catch (Throwable thrown) {
            // Close the connection: if a reply was lost, the client would match later replies to the wrong requests.
            replyQueue.clear();
            lanes.clear();
            channel.close();
            throw thrown;
        }
    }

    /** Writes the ready replies at the head of the queue while the channel is writable, and flushes once. */
    private void write(Channel channel) {
        boolean wrote = false;
        while (channel.isActive() && channel.isWritable() && headIsReady()) {
            channel.write(nextReplies(channel), channel.voidPromise());
            wrote = true;
        }
        if (wrote) {
            channel.flush();
        }
        if (closing && replyQueue.isEmpty() && channel.isActive()) {
            // The empty buffer leaves after all replies, so the connection closes after the last one.
            channel.writeAndFlush(channel.alloc().buffer(0)).addListener(ChannelFutureListener.CLOSE);
        } else if (readingPaused && replyQueue.size() <= WAITING_MAX / 2 && waitingBytes() <= WAITING_BYTES_MAX / 2) {
            readingPaused = false;
            channel.config().setAutoRead(true);
        }
    }

    private ByteBuf nextReplies(Channel channel) {
        ByteBuf out = channel.alloc().buffer();
        try {
            while (headIsReady() && out.readableBytes() < WRITE_BATCH_BYTES) {
                PendingReply head = replyQueue.remove();
                byte[] reply = head.requireReply();
                if (head.wanted) {
                    out.writeBytes(head.resp3 ? RespReply.toResp3(reply) : reply);
                }
                requestBytes -= head.requestBytes;
                replyBudget.release(reply.length);
            }
            return out;
        } catch (Throwable thrown) {
            out.release();
            throw thrown;
        }
    }

    private boolean headIsReady() {
        PendingReply head = replyQueue.peek();
        return head != null && head.reply != null;
    }

    /** Returns the size of the unanswered requests and unsent replies. Other threads get an estimate. */
    long waitingBytes() {
        return requestBytes + replyBudget.bytes();
    }

    private boolean isFull() {
        return replyQueue.size() >= WAITING_MAX || waitingBytes() >= WAITING_BYTES_MAX;
    }

    /** An entry of the reply queue: one request, and its reply once that is known. */
    private final class PendingReply implements KvLog.ReadGate {
        private final Channel channel;
        private int requestBytes;
        private boolean resp3;

        /** False if the client suppressed this reply with {@code CLIENT REPLY}. */
        private boolean wanted;

        private Runnable request = () -> {};

        /** Whether the read ignores the budget. It is set before the read starts. */
        private boolean ignoresBudget;

        /** The bytes that this reply takes from the budget. Guarded by this. */
        private int chargedBytes;

        private volatile boolean deferred;
        private volatile byte @Nullable [] reply;

        PendingReply(Channel channel) {
            this.channel = channel;
        }

        /** Runs on the apply thread. The node may call it again, or after the read has timed out. */
        @Override
        public byte[] read(Supplier<byte[]> storeRead) {
            synchronized (this) { // a read that already timed out must not close the budget
                if (reply != null || !(ignoresBudget || replyBudget.admitOrClose())) {
                    return DEFERRED;
                }
            }
            byte[] result = storeRead.get();
            synchronized (this) {
                if (reply == null) {
                    setChargedBytes(result.length);
                }
            }
            return result;
        }

        /** Sets the reply. The next drain writes it. */
        synchronized void answer(byte[] bytes) {
            setChargedBytes(bytes.length);
            reply = bytes;
        }

        private synchronized void defer() {
            setChargedBytes(0);
            deferred = true;
        }

        private void setChargedBytes(int bytes) {
            replyBudget.charge(bytes - chargedBytes);
            chargedBytes = bytes;
        }

        /** Ends the request. Any thread may call it. */
        void complete(byte @Nullable [] bytes, @Nullable Throwable failure) {
            if (bytes == DEFERRED) {
                defer();
            } else {
                answer(bytes != null ? bytes : LogErrors.replyToWrite(failure));
            }
            lanes.onEnded();
            scheduleDrain(channel);
        }

        byte[] requireReply() {
            byte[] bytes = reply;
            if (bytes == null) {
                throw new IllegalStateException("the reply is not ready");
            }
            return bytes;
        }
    }
}
