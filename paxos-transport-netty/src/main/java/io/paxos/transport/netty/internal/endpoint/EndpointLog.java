// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.endpoint;

import io.paxos.LogReader;
import io.paxos.model.FoundingId;
import io.paxos.model.Position;
import io.paxos.transport.netty.ClientRight;
import io.paxos.transport.netty.internal.wire.ClientMessage.Fetch;
import io.paxos.transport.netty.internal.wire.ClientMessage.Hold;
import io.paxos.transport.netty.internal.wire.ClientMessage.Locate;
import io.paxos.transport.netty.internal.wire.ClientMessage.LogStatus;
import io.paxos.transport.netty.internal.wire.ClientMessage.Page;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The requests of one connection about the log. Locates and holds go straight to the node. Fetches go to
 * {@link EndpointFetches}. Runs on the event loop.
 */
final class EndpointLog {
    private final NodeChannel node;

    /** The number of locates and holds at the node. The node's threads lower it. */
    private final AtomicLong shortRequests = new AtomicLong();

    /** Null before the first fetch. */
    private @Nullable EndpointFetches fetches;

    EndpointLog(NodeChannel node) {
        this.node = node;
    }

    /** Queues a fetch for the next {@link #resume}, or refuses it. */
    void fetch(Fetch fetch) {
        ServedLog log = logOrRefuse(fetch.id());
        if (log == null) {
            return;
        }
        if (fetches == null) {
            fetches = new EndpointFetches(log, node);
        }
        if (!fetches.add(fetch)) {
            refuseAsOverloaded(fetch.id(), "allows " + Fetch.OPEN_MAX + " open fetches per connection");
        }
    }

    void locate(Locate locate) {
        forward(
                locate.id(),
                FoundingId.NONE,
                reader -> (locate.isEnd() ? reader.end() : reader.first())
                        .thenApply(position -> Page.at(locate.id(), position)));
    }

    void hold(Hold hold) {
        String name = hold.name().text();
        Position from = hold.from();
        forward(
                hold.id(),
                hold.log(),
                reader -> (from == null ? reader.release(name) : reader.hold(name, from))
                        .thenApply(result -> Page.at(hold.id(), Position.FIRST).withOtherMembers(result.missed())));
    }

    /** @param expected the log that the request is meant for, or none for any log */
    private void forward(long id, FoundingId expected, Function<LogReader, CompletableFuture<Page>> request) {
        ServedLog log = logOrRefuse(id);
        if (log == null) {
            return;
        }
        FoundingId logId = node.gateway().founding();
        if (!expected.isNone() && !expected.equals(logId)) {
            String text = node.gateway().node() + " serves another log than " + expected;
            node.enqueue(Page.failed(id, LogStatus.FAILED, text).withLog(logId));
            return;
        }
        if (shortRequests.get() >= Fetch.OPEN_MAX || !log.shortRequests().tryAcquire()) {
            refuseAsOverloaded(id, "has too many open requests about its log");
            return;
        }
        shortRequests.incrementAndGet();
        var _ = log.call(request).whenComplete((page, thrown) -> {
            shortRequests.decrementAndGet();
            log.shortRequests().release();
            node.enqueue((thrown == null ? page : ServedLog.answerOf(id, thrown)).withLog(logId));
        });
    }

    private @Nullable ServedLog logOrRefuse(long id) {
        String denial = node.denialOf("the log", ClientRight.ADMIN);
        if (denial != null) {
            node.enqueue(Page.failed(id, LogStatus.DISABLED, denial));
            return null;
        }
        ServedLog log = node.node.log;
        if (log == null) {
            node.enqueue(Page.disabled(id, node.gateway().node()));
        } else if (node.gateway().founding().isNone()) { // the client could not check an answer without the id
            String text = node.gateway().node() + " belongs to no cluster yet";
            node.enqueue(Page.failed(id, LogStatus.NO_LEADER, text));
            return null;
        }
        return log;
    }

    private void refuseAsOverloaded(long id, String limit) {
        String text = node.gateway().node() + " " + limit + "; wait for earlier answers";
        node.enqueue(Page.failed(id, LogStatus.OVERLOADED, text));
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

    boolean hasFetched() {
        return fetches != null;
    }

    void clear() {
        if (fetches != null) {
            fetches.clear();
        }
    }
}
