// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.group.sender;

import io.paxos.internal.base.admission.RefusalCause;
import io.paxos.internal.base.admission.RefusalTexts;
import io.paxos.internal.group.exchange.ExchangeCommand.Part;
import io.paxos.internal.group.exchange.ExchangeCommand.Seniority;
import io.paxos.internal.group.exchange.ExchangeCommand.Submission;
import io.paxos.internal.group.exchange.ExchangeLimits;
import io.paxos.internal.group.exchange.TransactionReply;
import io.paxos.internal.group.exchange.TransactionReply.Status;
import io.paxos.internal.model.Command;
import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.internal.node.client.OutcomeQuery;
import io.paxos.internal.node.client.PendingCommand;
import io.paxos.model.FoundingId;
import io.paxos.model.Position;
import io.paxos.transaction.Transaction;
import io.paxos.transaction.TransactionOutcome;
import io.paxos.transaction.TransactionOutcome.Reason;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Submits one transaction to the lowest of its groups, and waits for the outcome. Not thread-safe.
 *
 * <pre>
 *   routing ──▶ submitted ── pending ──▶ awaited ──▶ committed, or refused
 *      ▲            │                       │
 *      └── conflict, moved key or missing vote, after a random pause
 * </pre>
 */
public final class TransactionRun {
    /** From this many failed attempts on, the transaction claims its hash slots, and pauses only briefly. */
    private static final int ATTEMPTS_BEFORE_CLAIM = 3;

    /** Pauses grow with the transaction's age. Otherwise a stuck lock would fill the log with attempts. */
    private static final int AGE_PER_PAUSE = 16;

    /** If equal routes fail this often in a row, no split is the cause: the caller has named the wrong group. */
    private static final int MOVES_MAX = 3;

    /** Stays well below the life of a claim. */
    private static final long PAUSE_MILLIS_MAX = 100;

    private final List<TransactionItem> items;
    private final TransactionPort port;

    private Consumer<TransactionOutcome> completion = outcome -> {};
    private long deadlineMillis;
    private long startMillis;
    private long token;

    // The latest attempt.
    private int attempts;
    private int moves;
    private long beganMillis;
    private int coordinator;
    private Map<Integer, List<Integer>> routed = new TreeMap<>();

    /** The indexes of the items in the order of the parts, which is that of the results. */
    private List<Integer> order = List.of();

    /** Continues an attempt that may still commit. Null if there is none. */
    private @Nullable Runnable resumption;

    public TransactionRun(List<TransactionItem> items, TransactionPort port) {
        this.items = List.copyOf(items);
        this.port = port;
    }

    /**
     * Begins the transaction, or continues it after {@link TransactionOutcome.Unknown}. After
     * {@link TransactionOutcome.Refused}, it begins again. Do not call it after any other outcome.
     */
    public void start(long timeoutMillis, Consumer<TransactionOutcome> receiver) {
        completion = receiver;
        startMillis = port.nowMillis();
        deadlineMillis = startMillis + timeoutMillis;
        attempts = 0;
        moves = 0;
        if (resumption != null) {
            resumption.run();
        } else if (items.isEmpty()) {
            refuse(Reason.INVALID, "the transaction has no command");
        } else if (items.size() > Transaction.COMMANDS_MAX) {
            refuse(
                    Reason.TOO_LARGE,
                    RefusalTexts.textOf(
                            RefusalCause.TRANSACTION_TOO_LARGE,
                            items.size() + " commands exceed the limit of " + Transaction.COMMANDS_MAX));
        } else {
            route(false);
        }
    }

    /** Returns the groups in which the caller's later reads must see this outcome. The first is the coordinator. */
    public List<Integer> groupsWrittenBy(TransactionOutcome outcome) {
        boolean isCommitted =
                !(outcome instanceof TransactionOutcome.Refused || outcome instanceof TransactionOutcome.Unknown);
        return isCommitted ? List.copyOf(routed.keySet()) : List.of();
    }

    private void route(boolean mustBeCurrent) {
        port.loadRoutes(mustBeCurrent, deadlineMillis, routes -> submit(routes, mustBeCurrent), this::onRefused);
    }

    private void submit(TransactionPort.Routes routes, boolean areCurrent) {
        // Parts may wait for locks only in the order of their groups.
        Map<Integer, List<Integer>> indexesByGroup = new TreeMap<>();
        for (int index = 0; index < items.size(); index++) {
            TransactionItem item = items.get(index);
            int group = item.group() == 0 ? routes.ownerOf(item.hashSlot()) : item.group();
            if (!routes.hasGroup(group)) {
                if (areCurrent) {
                    refuse(Reason.INVALID, group == 0 ? "no group owns keys" : "group " + group + " does not exist");
                } else {
                    route(true);
                }
                return;
            }
            indexesByGroup.computeIfAbsent(group, key -> new ArrayList<>()).add(index);
        }
        boolean wasInTime = port.nowMillis() < deadlineMillis;
        port.awaitRunning(indexesByGroup.keySet(), deadlineMillis, () -> {
            if (wasInTime && port.nowMillis() >= deadlineMillis) {
                refuse(Reason.UNAVAILABLE, "its dormant groups have not started in time; allow more time");
            } else {
                submitTo(indexesByGroup);
            }
        });
    }

    private void submitTo(Map<Integer, List<Integer>> indexesByGroup) {
        moves = indexesByGroup.equals(routed) ? moves : 0;
        routed = indexesByGroup;
        List<Part> parts = new ArrayList<>();
        indexesByGroup.forEach((group, indexes) -> parts.add(new Part(
                group, indexes.stream().map(index -> items.get(index).command()).toList())));
        order = indexesByGroup.values().stream().flatMap(List::stream).toList();
        coordinator = parts.get(0).group();
        beganMillis = port.nowMillis();
        // With a seniority, a few parts wait for their locks. Many parts claim them, which aborts other transactions.
        boolean isSenior =
                attempts++ >= (parts.size() <= ExchangeLimits.STANDARD.orderedPartsMax() ? 1 : ATTEMPTS_BEFORE_CLAIM);
        token = isSenior && token == 0 ? 1 + port.random(Long.MAX_VALUE - 1) : token;
        Seniority seniority = isSenior ? new Seniority(token, (int) (beganMillis - startMillis)) : null;
        byte[] payload = port.encode(new Submission(parts, seniority, false));
        var command = new PendingCommand(Command.Kind.TRANSACTION, payload, deadlineMillis, this::onResult);
        port.checkReleases(parts, deadlineMillis, () -> port.submit(coordinator, command), this::onRefused);
    }

    /** A session calls this method, and must not be called back. */
    private void onResult(CommandOutcome outcome) {
        port.schedule(0, () -> onSubmitted(outcome));
    }

    private void onSubmitted(CommandOutcome outcome) {
        switch (outcome) {
            case CommandOutcome.Applied applied -> {
                TransactionReply reply = TransactionReply.decode(applied.result());
                if (reply.status() == Status.PENDING) {
                    await(applied.position());
                } else {
                    onReply(reply);
                }
            }
            case CommandOutcome.Refused refused -> onRefused(refused);
            case CommandOutcome.Unknown unknown -> {
                resumption = () -> port.query(
                        coordinator,
                        new OutcomeQuery(
                                unknown.session(), unknown.boot(), unknown.sequence(), deadlineMillis, this::onResult));
                completion.accept(new TransactionOutcome.Unknown(unknown.detail()));
            }
            case CommandOutcome.ResultGone gone when gone.position() != null -> await(gone.position());
            default ->
                endAsUnknowable(
                        outcome instanceof CommandOutcome.Failed failed ? failed.reason() : "its result is gone");
        }
    }

    /** After a restore of the coordinator, the id can name another transaction. */
    private void await(Position id) {
        FoundingId log = port.logOf(coordinator);
        resumption = () -> port.await(coordinator, id, deadlineMillis, reply -> {
            if (reply == null) {
                completion.accept(new TransactionOutcome.Unknown(
                        "transaction " + id + " of group " + coordinator + " has not ended within the timeout"));
            } else {
                onReply(log.equals(port.logOf(coordinator)) ? reply : TransactionReply.of(Status.FORGOTTEN));
            }
        });
        resumption.run();
    }

    private void onReply(TransactionReply reply) {
        resumption = null;
        moves = reply.status() == Status.MOVED ? moves + 1 : 0;
        switch (reply.status()) {
            case COMMITTED -> completion.accept(new TransactionOutcome.Committed(inOrderOfItems(reply.results())));
            case RESULTS_GONE -> completion.accept(new TransactionOutcome.CommittedResultsGone());
            case BROKEN -> completion.accept(new TransactionOutcome.Broken(reply.reason()));
            case REFUSED -> refuse(Reason.CHECK, reply.reason());
            case INVALID -> refuse(Reason.INVALID, reply.reason());
            case OVERLOADED -> refuse(Reason.OVERLOADED, reply.reason());
            case CONFLICT -> retry(false, Reason.CONFLICT, reply.reason());
            case UNREACHABLE -> retry(false, Reason.UNAVAILABLE, reply.reason());
            case MOVED -> {
                if (moves > MOVES_MAX) {
                    refuse(Reason.INVALID, reply.reason());
                } else {
                    retry(true, Reason.UNAVAILABLE, reply.reason());
                }
            }
            case PENDING, PREPARED, ABORTED, FORGOTTEN, QUEUED ->
                endAsUnknowable("its coordinator no longer has the outcome");
        }
    }

    private List<byte[]> inOrderOfItems(List<byte[]> results) {
        List<byte[]> ordered = new ArrayList<>(results);
        for (int i = 0; i < results.size(); i++) {
            ordered.set(order.get(i), results.get(i));
        }
        return ordered;
    }

    /** An attempt that the deadline would interrupt is not begun, because its outcome would be unknown. */
    private void retry(boolean needsRoutes, Reason reason, String detail) {
        long nowMillis = port.nowMillis();
        long attemptMillis = Math.max(1, nowMillis - beganMillis);
        long factor = attempts <= ATTEMPTS_BEFORE_CLAIM ? attempts + 1 : 2;
        long boundMillis = Math.max(factor * attemptMillis, (nowMillis - startMillis) / AGE_PER_PAUSE);
        long pauseMillis = port.random(Math.min(PAUSE_MILLIS_MAX, boundMillis));
        if (nowMillis + pauseMillis + 2 * attemptMillis >= deadlineMillis) {
            refuse(reason, detail);
        } else {
            port.schedule(pauseMillis, () -> route(needsRoutes));
        }
    }

    private void onRefused(CommandOutcome.Refused refused) {
        Reason reason = switch (refused.reason()) {
            case INVALID -> Reason.INVALID;
            case TOO_LARGE -> Reason.TOO_LARGE;
            case OVERLOADED -> Reason.OVERLOADED;
            case CLOSED -> Reason.CLOSED;
            case NO_LEADER, SESSION_EXPIRED, LOST -> Reason.UNAVAILABLE;
        };
        refuse(reason, refused.detail());
    }

    private void refuse(Reason reason, String detail) {
        resumption = null;
        completion.accept(new TransactionOutcome.Refused(reason, detail));
    }

    private void endAsUnknowable(String cause) {
        resumption = () -> completion.accept(
                new TransactionOutcome.Unknown("the transaction may have been committed, but " + cause));
        resumption.run();
    }
}
