// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.client;

import io.paxos.OtherLogException;
import io.paxos.internal.model.HoldName;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The open calls of a client's {@code LogReader}, and its holds. Runs on the event loop. */
final class RemoteLog {

    /** Beyond this number of names, the client forgets the oldest release that a node has missed. */
    private static final int NAMES_MAX = 2_048;

    private final LogLinks links;
    private final LogCompleter completer;
    private final ArrayDeque<PendingFetch> fetches = new ArrayDeque<>();
    private final Map<HoldName, RemoteHold> holds = new LinkedHashMap<>();

    /** The holds that have open calls, or that a connected node lacks. */
    private final Set<RemoteHold> activeHolds = new LinkedHashSet<>();

    /** The first calls of new readers. They wait for a connection, which shows their log. */
    private final ArrayDeque<LogCall> unbound = new ArrayDeque<>();

    private ReaderBinding.Period period = new ReaderBinding.Period();

    RemoteLog(LogLinks links, LogCompleter completer) {
        this.links = links;
        this.completer = completer;
    }

    void offer(LogCall call) {
        if (call.reader().period == null && (links.isLogInDoubt() || !unbound.isEmpty())) {
            unbound.add(call);
        } else {
            begin(call);
        }
    }

    private void beginUnbound() {
        for (LogCall call = unbound.poll(); call != null; call = unbound.poll()) {
            begin(call);
        }
    }

    /** Leaves their readers unbound, so that a later call can still follow a restore. */
    private void endOverdueUnbound(long nowMillis) {
        unbound.removeIf(call -> {
            boolean isOver = nowMillis >= call.deadlineMillis() || call.future().isDone();
            if (isOver) {
                completer.fail(call, completer.failureOf(null));
            }
            return isOver;
        });
    }

    private void begin(LogCall call) {
        OtherLogException outdated = bind(call.reader());
        if (outdated != null) {
            completer.fail(call, outdated);
        } else if (call instanceof LogCall.HoldChange change) {
            RemoteHold hold = holds.computeIfAbsent(change.name(), name -> new RemoteHold(name, links, completer));
            hold.add(change);
            activeHolds.add(hold);
            if (holds.size() > NAMES_MAX) {
                holds.values().stream()
                        .filter(RemoteHold::isReleased)
                        .findFirst()
                        .ifPresent(this::forget);
            }
        } else {
            fetches.add(new PendingFetch(call, links, completer));
        }
    }

    /**
     * Returns the failure of a reader whose log was left. The first call of a new reader leaves a log that no node
     * serves any more. The calls and holds of that log end, because their positions mean nothing in the next one.
     */
    private @Nullable OtherLogException bind(ReaderBinding reader) {
        ReaderBinding.Period bound = reader.period;
        if (bound == null) {
            OtherLogException otherLog = links.otherLogFailure();
            if (otherLog != null) {
                abandon(otherLog);
                links.adoptOtherLog();
                period.end = otherLog;
                period = new ReaderBinding.Period();
            }
        } else if (bound.end != null) {
            return bound.end;
        }
        reader.period = period;
        return null;
    }

    private void forget(RemoteHold hold) {
        holds.remove(hold.name);
        activeHolds.remove(hold);
    }

    /** Sends the requests that are due, and ends the finished calls. */
    void flush(long nowMillis) {
        if (!unbound.isEmpty() && links.isLogInDoubt()) {
            endOverdueUnbound(nowMillis);
        } else {
            beginUnbound();
        }
        if (!fetches.isEmpty()) {
            advanceFetches(nowMillis);
        }
        if (!activeHolds.isEmpty()) {
            advanceHolds(nowMillis);
        }
    }

    /** A call that has sent a request moves to the end. The calls thus alternate if the connections are full. */
    private void advanceFetches(long nowMillis) {
        List<PendingFetch> sent = new ArrayList<>();
        for (int left = fetches.size(); left > 0; left--) {
            PendingFetch fetch = fetches.remove();
            if (fetch.advance(nowMillis)) {
                sent.add(fetch);
            } else if (!fetch.isDone()) {
                fetches.add(fetch);
            }
        }
        fetches.addAll(sent);
    }

    private void advanceHolds(long nowMillis) {
        for (Iterator<RemoteHold> each = activeHolds.iterator(); each.hasNext(); ) {
            RemoteHold hold = each.next();
            if (!hold.advance(nowMillis)) {
                each.remove();
                if (hold.isObsolete()) {
                    holds.remove(hold.name);
                }
            }
        }
    }

    void onOpened(int link) {
        links.onOpened(link);
        holds.values().forEach(hold -> hold.onOpened(link));
        activeHolds.addAll(holds.values());
    }

    void abandon() {
        beginUnbound();
        abandon(LogCompleter.closedFailure());
    }

    private void abandon(RuntimeException failure) {
        fetches.forEach(fetch -> fetch.abandon(failure));
        fetches.clear();
        holds.values().forEach(hold -> hold.abandon(failure));
        holds.clear();
        activeHolds.clear();
    }
}
