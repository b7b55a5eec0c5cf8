// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.client;

import io.paxos.HoldResult;
import io.paxos.LogOrigin;
import io.paxos.LogPage;
import io.paxos.LogReader;
import io.paxos.internal.base.jvm.Futures;
import io.paxos.internal.facade.MarkCheck;
import io.paxos.internal.facade.PageReads;
import io.paxos.internal.model.HoldName;
import io.paxos.model.FoundingId;
import io.paxos.model.Position;
import io.paxos.transport.netty.internal.client.route.CallTarget;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The {@link LogReader} of a client. It checks each call, and passes it to {@link RemoteLog}. Thread-safe. */
public final class RemoteLogReader implements LogReader {
    private final ClientLoop loop;
    private final CallTarget target;
    private final ReaderBinding binding = new ReaderBinding();
    private final RewindGuard rewinds;

    public RemoteLogReader(ClientLoop loop, CallTarget target) {
        this.loop = loop;
        this.target = target;
        this.rewinds = new RewindGuard(loop::connectionCount, new MarkCheck(this::fetch, this::end), binding);
    }

    /** Returns whether a call has failed with an {@link io.paxos.OtherLogException}, or its key has another group. */
    public boolean isOutdated() {
        int first = binding.group;
        int owner = loop.groupOf(target);
        return binding.hasMetOtherLog || (first != 0 && owner != 0 && owner != first);
    }

    @Override
    public CompletableFuture<FoundingId> logId() {
        return submit(new LogCall.Identify(binding, deadlineMillis(), new CompletableFuture<>()))
                .future();
    }

    @Override
    public CompletableFuture<Optional<LogOrigin>> origin() {
        return Futures.map(logId(), id -> loop.originOf(binding.group));
    }

    @Override
    public CompletableFuture<LogPage> read(Position from, Duration wait) {
        PageReads.requireValid(from, wait);
        return rewinds.guard(from, fetch(from, wait));
    }

    private CompletableFuture<LogPage> fetch(Position from, Duration wait) {
        return submit(newRead(from, wait)).future();
    }

    private LogCall.Read newRead(Position from, Duration wait) {
        long untilMillis = loop.settings.nowMillis() + wait.toMillis();
        long deadlineMillis = untilMillis + loop.settings.timeoutMillis();
        return new LogCall.Read(binding, from, untilMillis, deadlineMillis, new CompletableFuture<>());
    }

    @Override
    public LogPage readAndWait(Position from, Duration wait) throws InterruptedException {
        loop.prepareToWait();
        return PageReads.await(read(from, wait));
    }

    @Override
    public CompletableFuture<Position> first() {
        return locate(false);
    }

    @Override
    public CompletableFuture<Position> end() {
        return locate(true);
    }

    private CompletableFuture<Position> locate(boolean isEnd) {
        return submit(new LogCall.Bound(binding, isEnd, deadlineMillis(), new CompletableFuture<>()))
                .future();
    }

    @Override
    public CompletableFuture<HoldResult> hold(String name, Position from) {
        return changeHold(name, Objects.requireNonNull(from, "from"));
    }

    @Override
    public CompletableFuture<HoldResult> release(String name) {
        return changeHold(name, null);
    }

    private CompletableFuture<HoldResult> changeHold(String name, @Nullable Position from) {
        var call =
                new LogCall.HoldChange(binding, new HoldName(name), from, deadlineMillis(), new CompletableFuture<>());
        return submit(call).future();
    }

    private <C extends LogCall> C submit(C call) {
        InFlightLimiter limiter = loop.limiter(target);
        if (loop.isSaturated() || !limiter.reserveRead()) {
            call.future().completeExceptionally(loop.tooManyReads());
        } else {
            loop.submit(target, limiter, call);
        }
        return call;
    }

    private long deadlineMillis() {
        return loop.settings.nowMillis() + loop.settings.timeoutMillis();
    }
}
