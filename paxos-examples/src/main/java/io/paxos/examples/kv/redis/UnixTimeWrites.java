// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.redis;

import io.paxos.ReadLevel;
import io.paxos.examples.kv.node.LogErrors;
import io.paxos.examples.kv.node.OnceCommand;
import io.paxos.examples.kv.node.OnceErrors;
import io.paxos.examples.kv.resp.RespReply;
import io.paxos.examples.kv.store.KvCommand;
import io.paxos.examples.kv.store.KvCommand.Operation;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/**
 * Submits the writes of one connection in order, and converts their {@link UnixTimes} as late as possible.
 *
 * <p>A lifetime begins when the leader proposes the write. Any wait after the conversion would therefore move the
 * deadline. So a write with a Unix time is <em>held</em> until the log is known to accept writes. Later writes are held
 * too, because they must not overtake it.
 * <pre>
 *   passing ── a write has a Unix time ──▶ holding
 *   holding ── a linearizable read succeeds ──▶ passing     all held writes are converted and submitted
 *   holding ── the read fails ──▶ passing                   all held writes get its error, and have no effect
 * </pre>
 *
 * <p>The conversion uses the {@linkplain KvLog#timeOfDay confirmed time}. Without one, the held writes fail too.
 *
 * <p>All state belongs to the connection's event loop.
 */
final class UnixTimeWrites {

    private static final byte[] UNCONFIRMED_CLOCK = RespReply.error(
            "TRYAGAIN not applied: no majority of the voters confirms this node's clock, which a Unix time needs");

    /** The first comparison of the clocks takes about one round trip. */
    private static final long CLOCK_WAIT_MILLIS = 50;

    private static final int CLOCK_WAITS_MAX = 10;

    /** A write that waits. {@code refusal} turns the error of the read into the write's reply. */
    private record Held(
            LongFunction<CompletableFuture<byte[]>> write,
            Function<byte[], byte[]> refusal,
            CompletableFuture<byte[]> reply) {}

    private final KvLog log;

    /** The requests that a connection has in flight bound its size. */
    private List<Held> held = new ArrayList<>();

    UnixTimeWrites(KvLog log) {
        this.log = log;
    }

    /** Works like {@link KvLog#submit}. */
    CompletableFuture<byte[]> submit(KvCommand command, Executor eventLoop) {
        if (held.isEmpty() && !UnixTimes.occurIn(command)) {
            return log.submit(command);
        }
        return hold(
                command, nowMillis -> log.submit(UnixTimes.toLifetimes(command, nowMillis)), error -> error, eventLoop);
    }

    /** Works like {@link KvLog#submitOnce}. */
    CompletableFuture<byte[]> submitOnce(OnceCommand once, Executor eventLoop) {
        if (held.isEmpty() && !UnixTimes.occurIn(once.command())) {
            return log.submitOnce(once);
        }
        // Other errors would promise that the command had no effect, but an earlier attempt may have been applied.
        return hold(
                once.command(),
                nowMillis -> log.submitOnce(new OnceCommand(
                        once.user(), once.client(), once.sequence(), UnixTimes.toLifetimes(once.command(), nowMillis))),
                error -> ErrorCode.of(error) == ErrorCode.TRYAGAIN ? error : OnceErrors.unknown(once),
                eventLoop);
    }

    boolean isHolding() {
        return !held.isEmpty();
    }

    private CompletableFuture<byte[]> hold(
            KvCommand command,
            LongFunction<CompletableFuture<byte[]>> write,
            Function<byte[], byte[]> refusal,
            Executor eventLoop) {
        CompletableFuture<byte[]> reply = new CompletableFuture<>();
        held.add(new Held(write, refusal, reply));
        if (held.size() == 1) {
            var _ = start(() -> probeLog(command.keys().get(0)))
                    .exceptionally(LogErrors::replyToRead)
                    .thenCompose(probeReply -> awaitClock(probeReply, CLOCK_WAITS_MAX))
                    .thenAcceptAsync(this::release, eventLoop);
        }
        return reply;
    }

    /** Waits for a leader, and for a lock on the key. It changes no key. */
    private CompletableFuture<byte[]> probeLog(byte[] key) {
        return log.read(KvCommand.of(Operation.EXISTS, key), ReadLevel.LINEARIZABLE, Supplier::get);
    }

    private CompletableFuture<byte[]> awaitClock(byte[] probeReply, int waits) {
        return waits == 0 || isError(probeReply) || log.timeOfDay().isPresent()
                ? CompletableFuture.completedFuture(probeReply)
                : new CompletableFuture<byte[]>()
                        .completeOnTimeout(probeReply, CLOCK_WAIT_MILLIS, TimeUnit.MILLISECONDS)
                        .thenCompose(same -> awaitClock(same, waits - 1));
    }

    private void release(byte[] probeReply) {
        Optional<Instant> now = log.timeOfDay();
        List<Held> writes = held;
        held = new ArrayList<>();
        for (Held each : writes) {
            if (isError(probeReply)) {
                each.reply.complete(each.refusal.apply(probeReply));
            } else if (now.isEmpty()) {
                each.reply.complete(each.refusal.apply(UNCONFIRMED_CLOCK));
            } else {
                var _ = start(() -> each.write.apply(now.get().toEpochMilli()))
                        .exceptionally(LogErrors::replyToWrite)
                        .thenAccept(each.reply::complete);
            }
        }
    }

    /** Starts a request, and reports any failure through the future. A missing reply would block all later ones. */
    private static CompletableFuture<byte[]> start(Supplier<CompletableFuture<byte[]>> request) {
        return CompletableFuture.completedFuture(request).thenCompose(Supplier::get);
    }

    /** A split can refuse the probe. The read has still found a leader. */
    private static boolean isError(byte[] reply) {
        return reply[0] == '-' && !LogErrors.isKeyMoved(reply);
    }
}
