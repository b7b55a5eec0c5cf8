// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.routed;

import io.paxos.InvalidCommandException;
import io.paxos.NoLeaderException;
import io.paxos.NodeClosedException;
import io.paxos.ReadLevel;
import io.paxos.ReadResult;
import io.paxos.Watch;
import io.paxos.internal.base.AllowedRange;
import io.paxos.internal.base.FieldBuffer;
import io.paxos.internal.facade.ReleaseConfirmation;
import io.paxos.internal.facade.node.RunningNode;
import io.paxos.internal.host.relay.CallLevel;
import io.paxos.internal.host.relay.CallResponse;
import io.paxos.internal.host.relay.CallServer;
import io.paxos.internal.host.relay.RelayTarget.Reply;
import io.paxos.internal.host.relay.ReplicaCall;
import io.paxos.internal.host.relay.ReplicaCall.QueryAnswer;
import io.paxos.internal.model.HoldName;
import io.paxos.internal.node.runtime.request.RetryTimer;
import io.paxos.internal.node.work.ReplicaReader.Page;
import io.paxos.model.Position;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Runs the relayed calls at one replica of this host. */
record NodeCallPort(RunningNode node) implements CallServer.Port {

    @Override
    public long applyStalledMillis() {
        return node.status().applyStalledMillis();
    }

    @Override
    public Supplier<Runnable> prepareQuery(
            CallLevel level, byte[] query, Duration timeout, CallResponse<QueryAnswer> response) {
        ReadLevel checked = CallValues.levelOf(level);
        return () -> respond(node.query(checked, query, timeout), CallValues::toCall, response);
    }

    @Override
    public Runnable read(Position from, Duration wait, CallResponse<Page> response) {
        return respond(node.reader().read(from, wait), CallValues::toCall, response);
    }

    @Override
    public Runnable first(CallResponse<Position> response) {
        return respond(node.reader().first(), response);
    }

    @Override
    public Runnable end(CallResponse<Position> response) {
        return respond(node.reader().end(), response);
    }

    @Override
    public Runnable hold(HoldName name, Position from, CallResponse<Object> response) {
        return respond(node.reader().hold(name.text(), from), response);
    }

    @Override
    public Runnable release(HoldName name, CallResponse<Object> response) {
        return respond(node.reader().release(name.text()), response);
    }

    @Override
    public Supplier<Runnable> prepareOther(ReplicaCall.Kind kind, FieldBuffer in, Duration timeout, Reply reply) {
        return switch (kind) {
            case AWAIT_CHANGE -> {
                long waitMillis = CallServer.getWaitMillis(in);
                byte[] query = in.getBytes();
                byte[] known = in.getBytes();
                var response = new CallResponse<>(reply, QueryAnswer::write, true);
                yield () -> respond(awaitChange(query, known, waitMillis), CallValues::toCall, response);
            }
            case EXCHANGE -> {
                var response = new CallResponse<Long>(
                        reply, (slot, out) -> ExchangeReport.write(node.rules().exchange(), slot, out), false);
                yield () -> respond(node.catchUp(), ReadResult::slot, response);
            }
            case PREPARE_BACKUP -> {
                long backup = in.getLong();
                Duration lease = Duration.ofMillis(in.getLong());
                yield () ->
                        respond(node.servedBackup.prepare(backup, lease, timeout), CallResponse.withoutValue(reply));
            }
            case SLOT_AT -> {
                ReadLevel level = CallValues.levelOf(CallLevel.read(in));
                var response = new CallResponse<>(reply, QueryAnswer::write, false);
                yield () -> respond(node.servedBackup.slotAt(level, timeout), CallValues::toCall, response);
            }
            case BACKUP_CHUNK -> {
                long backup = in.getLong();
                long slot = in.getLong();
                long offset = in.getLong();
                var response = new CallResponse<byte[]>(reply, (bytes, out) -> out.putBytes(bytes), false);
                yield () -> respond(node.servedBackup.chunk(backup, slot, offset), response);
            }
            case KEEP_FOR_BACKUP -> {
                long backup = in.getLong();
                Duration lease = Duration.ofMillis(in.getLong());
                yield () -> {
                    node.servedBackup.keep(backup, lease);
                    return respond(CompletableFuture.completedFuture(true), CallResponse.withoutValue(reply));
                };
            }
            case CONFIRM_RELEASE -> {
                int release = (int) AllowedRange.require("release", in.getInt(), 1, Integer.MAX_VALUE);
                boolean isTrial = in.getBoolean();
                yield () -> confirmRelease(release, isTrial, timeout, reply);
            }
            case QUERY, READ, FIRST, END, HOLD, RELEASE ->
                throw new IllegalStateException("the server decodes " + kind);
        };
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
        var _ = watch.ended()
                .whenComplete((none, thrown) -> answer.completeExceptionally(
                        thrown == null ? new NodeClosedException("its replica has stopped") : thrown));
        Runnable cancelTimer = RetryTimer.schedule(waitMillis, RetryTimer.TIMER, () -> {
            ReadResult<byte[]> last = unchanged.get();
            if (last != null && watch.isConnected()) {
                answer.complete(last);
            } else {
                answer.completeExceptionally(new NoLeaderException("it knows no leader"));
            }
        });
        var unusedToo = answer.whenComplete((result, thrown) -> {
            cancelTimer.run();
            watch.close();
        });
        return answer;
    }

    private Runnable confirmRelease(int release, boolean isTrial, Duration timeout, Reply reply) {
        var response = new CallResponse<String>(reply, (refusal, out) -> out.putText(refusal), false);
        CompletableFuture<Void> call = ReleaseConfirmation.start(node, release, isTrial, timeout);
        var _ = call.whenComplete((none, thrown) -> {
            if (thrown == null || thrown instanceof InvalidCommandException) {
                response.answer(thrown == null ? "" : String.valueOf(thrown.getMessage()));
            } else {
                CallValues.refuse(thrown, response);
            }
        });
        return () -> call.cancel(false);
    }

    private static <T> Runnable respond(CompletableFuture<? extends T> call, CallResponse<T> response) {
        return respond(call, value -> value, response);
    }

    /** Returns the action that cancels the call. */
    private static <V, T> Runnable respond(CompletableFuture<V> call, Function<V, T> form, CallResponse<T> response) {
        var _ = call.whenComplete((value, thrown) -> {
            if (thrown == null) {
                response.answer(form.apply(value));
            } else {
                CallValues.refuse(thrown, response);
            }
        });
        return () -> call.cancel(false);
    }
}
