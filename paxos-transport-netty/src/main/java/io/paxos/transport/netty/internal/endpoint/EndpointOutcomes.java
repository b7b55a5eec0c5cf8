// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.endpoint;

import io.paxos.ReadRefusal;
import io.paxos.internal.group.exchange.TransactionReply;
import io.paxos.transport.netty.ClientRight;
import io.paxos.transport.netty.internal.guard.MemoryAccount;
import io.paxos.transport.netty.internal.wire.ClientMessage.Await;
import io.paxos.transport.netty.internal.wire.ClientMessage.ReadAnswer;
import io.paxos.transport.netty.internal.wire.ClientMessage.ReadStatus;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The requests of one connection that wait for the outcomes of a group's transactions. Runs on the event loop. */
final class EndpointOutcomes {
    /**
     * The end of a wait, in the {@link UpdateQueue}.
     *
     * @param participants the client needs the right to write in these groups
     * @param answer its bytes count as the connection's memory if it holds an outcome
     */
    record Finished(Waiter waiter, List<Integer> participants, ReadAnswer answer) {
        void release(MemoryAccount memory) {
            if (answer.status() == ReadStatus.ANSWERED) {
                memory.release(answer.bytes().length);
            }
        }
    }

    /** One open request. */
    static final class Waiter {
        private Runnable cancellation = () -> {};
    }

    private final NodeChannel node;
    private final MemoryAccount memory;
    private final int openMax;
    private final Set<Waiter> open = new HashSet<>();

    EndpointOutcomes(NodeChannel node, int openMax) {
        this.node = node;
        this.memory = node.connection.memory();
        this.openMax = openMax;
    }

    void add(Await request) {
        long id = request.id();
        String denial = node.transactions == null
                ? "a transaction needs groups, but this cluster has one log"
                : node.denialOf("a transaction", ClientRight.WRITE);
        if (denial != null) {
            node.enqueue(EndpointReads.denial(id, denial));
            return;
        }
        if (open.size() >= openMax) {
            node.enqueue(overload(id, "too many requests wait for the group's transactions"));
            return;
        }
        Waiter waiter = new Waiter();
        open.add(waiter);
        Future<?> timer = node.connection
                .channel()
                .eventLoop()
                .schedule(
                        () -> node.enqueue(new Finished(
                                waiter,
                                List.of(),
                                EndpointReads.refusal(id, ReadRefusal.TIMED_OUT, "the transaction is open"))),
                        Math.min(request.timeoutMillis(), EndpointLimits.READ_MILLIS_MAX),
                        TimeUnit.MILLISECONDS);
        Runnable endWait = node.gateway()
                .awaitTransaction(
                        request.transaction(),
                        (participants, outcome) ->
                                node.enqueue(new Finished(waiter, participants, answerOf(id, outcome))));
        waiter.cancellation = () -> {
            timer.cancel(false);
            endWait.run();
        };
    }

    /** Any thread may call this. */
    private ReadAnswer answerOf(long id, byte[] outcome) {
        return memory.tryAdd(outcome.length)
                ? new ReadAnswer(id, ReadStatus.ANSWERED, 0, -1, outcome)
                : overload(id, "the endpoint has no memory for the outcome");
    }

    private static ReadAnswer overload(long id, String text) {
        return EndpointReads.refusal(id, ReadRefusal.OVERLOADED, text);
    }

    void onFinished(Finished finished, ResponsePacker answers) {
        finished.release(memory);
        if (!open.remove(finished.waiter)) {
            return;
        }
        finished.waiter.cancellation.run();
        long id = finished.answer.id();
        ReadAnswer refusal = refusalOf(id, finished.participants);
        if (refusal != null) {
            answers.read(refusal);
        } else if (answers.fits(finished.answer)) {
            answers.read(finished.answer);
        } else { // Only the results of a committed transaction can exceed a frame.
            byte[] withoutResults =
                    TransactionReply.of(TransactionReply.Status.RESULTS_GONE).encode();
            answers.read(new ReadAnswer(id, ReadStatus.ANSWERED, 0, -1, withoutResults));
        }
    }

    private @Nullable ReadAnswer refusalOf(long id, List<Integer> participants) {
        TransactionGate gate = Objects.requireNonNull(node.transactions);
        if (!gate.checkRights(participants)) {
            return overload(id, "the rights in the transaction's groups are not known yet");
        }
        String denial = gate.denialOf(participants);
        return denial == null ? null : EndpointReads.denial(id, denial);
    }

    boolean isEmpty() {
        return open.isEmpty();
    }

    long heldBytes() {
        return (long) MemoryAccount.REQUEST_BYTES * open.size();
    }

    void clear() {
        open.forEach(waiter -> waiter.cancellation.run());
        open.clear();
    }
}
