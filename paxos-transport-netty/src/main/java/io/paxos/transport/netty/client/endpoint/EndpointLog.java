// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.client.endpoint;

import io.netty.channel.Channel;
import io.paxos.LogReader;
import io.paxos.model.Position;
import io.paxos.transport.netty.ClientRight;
import io.paxos.transport.netty.client.wire.ClientMessage.Fetch;
import io.paxos.transport.netty.client.wire.ClientMessage.Hold;
import io.paxos.transport.netty.client.wire.ClientMessage.Locate;
import io.paxos.transport.netty.client.wire.ClientMessage.LogStatus;
import io.paxos.transport.netty.client.wire.ClientMessage.Page;
import io.paxos.transport.netty.guard.MemoryAccount;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The requests of one connection about the log. Locates and holds go straight to the node. Fetches go to
 * {@link EndpointFetches}. Runs on the event loop.
 */
final class EndpointLog {
    private final EndpointContext endpoint;
    private final EndpointConnection connection;
    private final Channel channel;
    private final MemoryAccount memory;

    /** The number of locates and holds at the node. The node's threads lower it. */
    private final AtomicLong shortRequests = new AtomicLong();

    /** Null before the first fetch. */
    private @Nullable EndpointFetches fetches;

    EndpointLog(EndpointContext endpoint, EndpointConnection connection, Channel channel, MemoryAccount memory) {
        this.endpoint = endpoint;
        this.connection = connection;
        this.channel = channel;
        this.memory = memory;
    }

    /** Queues a fetch for the next {@link #resume}, or refuses it. */
    void fetch(Fetch fetch) {
        ServedLog log = logOrRefuse(fetch.id());
        if (log == null) {
            return;
        }
        if (fetches == null) {
            fetches = new EndpointFetches(endpoint.gateway(), log, connection, channel, memory);
        }
        if (!fetches.add(fetch)) {
            refuseAsOverloaded(fetch.id(), "allows " + Fetch.OPEN_MAX + " open fetches per connection");
        }
    }

    void locate(Locate locate) {
        forward(locate.id(), locate.isEnd() ? LogReader::end : LogReader::first);
    }

    void hold(Hold hold) {
        String name = hold.name().text();
        Position from = hold.from();
        forward(hold.id(), reader -> (from == null ? reader.release(name) : reader.hold(name, from))
                .thenApply(done -> Position.FIRST));
    }

    private void forward(long id, Function<LogReader, CompletableFuture<Position>> request) {
        ServedLog log = logOrRefuse(id);
        if (log == null) {
            return;
        }
        if (shortRequests.get() >= Fetch.OPEN_MAX || !log.shortRequests().tryAcquire()) {
            refuseAsOverloaded(id, "has too many open requests about its log");
            return;
        }
        shortRequests.incrementAndGet();
        var unused = log.call(request).whenComplete((position, thrown) -> {
            shortRequests.decrementAndGet();
            log.shortRequests().release();
            connection.enqueue(thrown == null ? Page.at(id, position) : ServedLog.answerOf(id, thrown));
        });
    }

    private @Nullable ServedLog logOrRefuse(long id) {
        String denial = connection.login().denialOf("the log", ClientRight.ADMIN);
        if (denial != null) {
            connection.enqueue(Page.failed(id, LogStatus.DISABLED, denial));
            return null;
        }
        ServedLog log = endpoint.log();
        if (log == null) {
            connection.enqueue(Page.disabled(id, endpoint.gateway().node()));
        }
        return log;
    }

    private void refuseAsOverloaded(long id, String limit) {
        String text = endpoint.gateway().node() + " " + limit + "; wait for earlier answers";
        connection.enqueue(Page.failed(id, LogStatus.OVERLOADED, text));
    }

    void resume() {
        if (fetches != null) {
            fetches.resume();
        }
    }

    /** Returns whether the node is reading a page. */
    boolean isBusy() {
        return fetches != null && fetches.isBusy();
    }

    void clear() {
        if (fetches != null) {
            fetches.clear();
        }
    }
}
