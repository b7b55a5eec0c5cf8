// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static io.paxos.ApiAccess.api;

import io.paxos.exchange.Exchange;
import io.paxos.message.MalformedFrameException;
import io.paxos.message.buffer.FieldBuffer;
import io.paxos.model.Ballot;
import io.paxos.model.Command;
import io.paxos.model.FoundingId;
import io.paxos.model.HoldName;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import io.paxos.model.admission.Objection;
import io.paxos.model.range.AllowedRange;
import io.paxos.relay.CheckExecutor;
import io.paxos.relay.RelayTarget;
import io.paxos.runtime.ClientSessions;
import io.paxos.runtime.RetryTimer;
import io.paxos.session.SessionReceiver;
import io.paxos.session.client.ClientSession;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Lets the relays of all hosts use one replica of this host. */
record NodeRelayTarget(LocalNode node, CheckExecutor checks) implements RelayTarget {

    private static final long WAIT_MILLIS_MAX = 60_000;
    private static final long HANGING_MILLIS = 1_000;

    private ClientSessions sessions() {
        return node.runtime().clients();
    }

    @Override
    public FoundingId founding() {
        return node.gateway.founding();
    }

    @Override
    public int commandBytesMax() {
        return node.configuration().commandBytesMax();
    }

    @Override
    public Exchange exchange() {
        return node.rules().exchange();
    }

    @Override
    public boolean followsOther() {
        Ballot leader = node.runtime().status().replica().leader();
        return !leader.isNone()
                && !leader.owner().node().equals(node.configuration().node());
    }

    @Override
    public int release() {
        return sessions().release();
    }

    @Override
    public long agreedTimeMillis() {
        return sessions().agreedTimeMillis();
    }

    @Override
    public void attach(SessionId session, SessionReceiver receiver) {
        sessions().attach(session, ClientSession.BOOT, receiver);
    }

    @Override
    public void detach(SessionId session, SessionReceiver receiver) {
        sessions().detach(session, receiver);
    }

    @Override
    public @Nullable Objection validate(byte[] command) {
        return node.validator.check(command).objection();
    }

    @Override
    public @Nullable Objection objectionToRelease(int required) {
        return node.validator.releases().objectionTo(required);
    }

    @Override
    public boolean isOutdated() {
        return node.validator.releases().hasLaterThan(release());
    }

    @Override
    public boolean isWitnessFull() {
        return node.runtime().isWitnessFull();
    }

    @Override
    public boolean submit(List<Command> commands) {
        return sessions().submit(commands);
    }

    @Override
    public Runnable watchLeader(Runnable watcher) {
        return sessions().watchLeader(leader -> {
            if (!leader.isNone()) {
                watcher.run();
            }
        });
    }

    @Override
    public Runnable call(byte[] request, long timeoutMillis, Reply reply) {
        try {
            Duration timeout = Duration.ofMillis(Math.max(1, Math.min(timeoutMillis, TimeUnit.DAYS.toMillis(1))));
            Supplier<CompletableFuture<?>> call =
                    FieldBuffer.read(ByteBuffer.wrap(request), in -> decode(in, timeout, reply));
            CompletableFuture<?> started = call.get();
            return () -> started.cancel(false);
        } catch (MalformedFrameException malformed) {
            reply.unavailable("it cannot read the request: " + malformed.getMessage());
            return () -> {};
        }
    }

    /** Reads the whole request, and returns the action that begins it. */
    private Supplier<CompletableFuture<?>> decode(FieldBuffer in, Duration timeout, Reply reply) {
        LogReader reader = node.reader();
        BiConsumer<Position, FieldBuffer> putPosition = (position, out) -> out.putPosition(position);
        return switch (ReplicaCall.getKind(in)) {
            case QUERY -> {
                ReadLevel level = ReplicaCall.getLevel(in);
                byte[] query = in.getBytes();
                yield () -> answer(node.query(level, query, timeout), ReplicaCall::putResult, true, reply);
            }
            case AWAIT_CHANGE -> {
                long waitMillis = getWaitMillis(in);
                byte[] query = in.getBytes();
                byte[] known = in.getBytes();
                yield () -> answer(awaitChange(query, known, waitMillis), ReplicaCall::putResult, true, reply);
            }
            case READ -> {
                Position from = in.getPosition();
                Duration wait = Duration.ofMillis(getWaitMillis(in));
                yield () -> answer(read(from, wait), ReplicaCall::putPage, false, reply);
            }
            case FIRST -> () -> answer(reader.first(), putPosition, false, reply);
            case END -> () -> answer(reader.end(), putPosition, false, reply);
            case EXCHANGE ->
                () -> answer(
                        node.catchUp(),
                        (read, out) -> ExchangeReport.write(exchange(), read.slot(), out),
                        false,
                        reply);
            case PREPARE_BACKUP -> {
                long backup = in.getLong();
                Duration lease = Duration.ofMillis(in.getLong());
                yield () -> answer(node.servedBackup.prepare(backup, lease, timeout), (none, out) -> {}, false, reply);
            }
            case SLOT_AT -> {
                ReadLevel level = ReplicaCall.getLevel(in);
                yield () -> answer(node.servedBackup.slotAt(level, timeout), ReplicaCall::putResult, false, reply);
            }
            case BACKUP_CHUNK -> {
                long backup = in.getLong();
                long slot = in.getLong();
                long offset = in.getLong();
                yield () -> answer(
                        node.servedBackup.chunk(backup, slot, offset),
                        (bytes, out) -> out.putBytes(bytes),
                        false,
                        reply);
            }
            case KEEP_FOR_BACKUP -> {
                long backup = in.getLong();
                Duration lease = Duration.ofMillis(in.getLong());
                yield () -> {
                    node.servedBackup.keep(backup, lease);
                    return answer(CompletableFuture.completedFuture(true), (none, out) -> {}, false, reply);
                };
            }
            case HOLD -> {
                HoldName name = new HoldName(in.getText());
                Position from = in.getPosition();
                yield () -> answer(reader.hold(name.text(), from), (result, out) -> {}, false, reply);
            }
            case RELEASE -> {
                HoldName name = new HoldName(in.getText());
                yield () -> answer(reader.release(name.text()), (result, out) -> {}, false, reply);
            }
        };
    }

    /** A hanging replica would answer with empty pages, and its reader would never try another one. */
    private CompletableFuture<LogPage> read(Position from, Duration wait) {
        return node.status().applyStalledMillis() >= HANGING_MILLIS
                ? CompletableFuture.failedFuture(api().readTimedOut("its state machine hangs"))
                : node.reader().read(from, wait);
    }

    private static long getWaitMillis(FieldBuffer in) {
        return AllowedRange.require("wait", in.getLong(), 0, WAIT_MILLIS_MAX);
    }

    /** After the wait, it repeats the unchanged answer. It fails if the replica may be outdated by then. */
    private CompletableFuture<ReadResult<byte[]>> awaitChange(byte[] query, byte[] known, long waitMillis) {
        CompletableFuture<ReadResult<byte[]>> answer = new CompletableFuture<>();
        AtomicReference<@Nullable ReadResult<byte[]>> unchanged = new AtomicReference<>();
        Watch watch = node.watch(query, result -> {
            if (Arrays.equals(result.value(), known)) {
                unchanged.set(result);
            } else {
                answer.complete(result);
            }
        });
        var unused = watch.ended()
                .whenComplete((none, thrown) -> answer.completeExceptionally(
                        thrown == null ? api().closed("its replica has stopped") : thrown));
        Runnable cancelTimer = RetryTimer.schedule(waitMillis, RetryTimer.TIMER, () -> {
            ReadResult<byte[]> last = unchanged.get();
            if (last != null && watch.isConnected()) {
                answer.complete(last);
            } else {
                answer.completeExceptionally(api().noLeader("it knows no leader"));
            }
        });
        var unusedToo = answer.whenComplete((result, thrown) -> {
            cancelTimer.run();
            watch.close();
        });
        return answer;
    }

    private static <T> CompletableFuture<T> answer(
            CompletableFuture<T> call, BiConsumer<T, FieldBuffer> writer, boolean isQuery, Reply reply) {
        var unused = call.whenComplete((value, thrown) -> {
            if (thrown == null) {
                FieldBuffer out = ReplicaCall.begin(ReplicaCall.Status.DONE);
                writer.accept(value, out);
                reply.answer(out.toArray());
            } else {
                refuse(thrown, isQuery, reply);
            }
        });
        return call;
    }

    private static void refuse(Throwable thrown, boolean isQuery, Reply reply) {
        if (thrown instanceof LogTrimmedException trimmed && !isQuery) {
            reply.answer(ReplicaCall.begin(ReplicaCall.Status.TRIMMED)
                    .putPosition(trimmed.first())
                    .toArray());
        } else if (thrown instanceof KeyMovedException moved) {
            reply.answer(ReplicaCall.begin(moved.isTransient() ? ReplicaCall.Status.PAUSED : ReplicaCall.Status.MOVED)
                    .putText(String.valueOf(moved.getMessage()))
                    .toArray());
        } else if (thrown instanceof ReadAtTimeException refused) {
            reply.answer(ReplicaCall.begin(ReplicaCall.Status.AT_TIME)
                    .putConstant(refused.reason())
                    .putText(String.valueOf(refused.getMessage()))
                    .toArray());
        } else if (thrown instanceof PaxosException || thrown instanceof CancellationException) {
            reply.unavailable(String.valueOf(thrown.getMessage()));
        } else if (thrown instanceof IllegalArgumentException && !isQuery) {
            String text = String.valueOf(thrown.getMessage());
            reply.answer(ReplicaCall.begin(ReplicaCall.Status.BAD_POSITION)
                    .putText(text)
                    .toArray());
        } else {
            String text = (isQuery ? "the state machine refuses the query: " : "the read has failed: ") + thrown;
            reply.answer(
                    ReplicaCall.begin(ReplicaCall.Status.REFUSED).putText(text).toArray());
        }
    }
}
