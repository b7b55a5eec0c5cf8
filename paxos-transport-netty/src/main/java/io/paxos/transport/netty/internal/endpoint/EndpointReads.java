// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.endpoint;

import io.paxos.ReadRefusal;
import io.paxos.internal.facade.ReadReceiver;
import io.paxos.internal.facade.SessionGateway;
import io.paxos.transport.netty.internal.guard.MemoryAccount;
import io.paxos.transport.netty.internal.wire.ClientMessage.ReadAnswer;
import io.paxos.transport.netty.internal.wire.ClientMessage.ReadRequest;
import io.paxos.transport.netty.internal.wire.ClientMessage.ReadStatus;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * The unanswered reads of one connection. Consecutive reads with the same consistency level and similar timeouts go to
 * the node as a group. A group costs the node about as much as one read.
 *
 * <p>If the answers of a group grow too large, the node skips the group's remaining reads. This class <em>defers</em>
 * them: it forwards them again when the client can receive more answers. It also defers the reads whose answers do not
 * fit into the memory for all clients. Runs on the event loop.
 */
final class EndpointReads {

    /** Maximum number of reads in a group. The node cannot apply commands while it serves a group. */
    private static final int GROUP_MAX = 256;

    /**
     * A read joins a group only if its timeout differs from that of the group's first read by at most this value. The
     * group uses the longest timeout.
     */
    private static final int TIMEOUT_DIFFERENCE_MILLIS_MAX = 10;

    /**
     * The result of a group.
     *
     * @param answers the answers and refusals
     * @param skipped the reads that the node skipped, or whose answers did not fit
     * @param answeredBytes the estimated memory of the other reads, without their answers
     */
    record GroupResult(List<ReadAnswer> answers, List<ReadRequest> skipped, long answeredBytes) {
        void releaseAnswers(MemoryAccount memory) {
            for (ReadAnswer answer : answers) {
                if (answer.status() == ReadStatus.ANSWERED) {
                    memory.release(answer.bytes().length);
                }
            }
        }
    }

    private final SessionGateway gateway;
    private final MemoryAccount memory;
    private final Consumer<GroupResult> listener;
    private final ArrayDeque<ReadRequest> deferred = new ArrayDeque<>();
    private int unansweredCount;
    private long unansweredBytes;

    /** The maximum size of the next group of deferred reads. It follows the number of answers that fit. */
    private int deferredGroupMax = GROUP_MAX;

    /**
     * Creates an instance without reads.
     *
     * @param listener receives the result of each group, on a thread of the node
     */
    EndpointReads(SessionGateway gateway, MemoryAccount memory, Consumer<GroupResult> listener) {
        this.gateway = gateway;
        this.memory = memory;
        this.listener = listener;
    }

    /** Returns the number of reads without an answer. */
    int unansweredCount() {
        return unansweredCount;
    }

    /** Estimates the memory of the reads without an answer. */
    long heldBytes() {
        return unansweredBytes;
    }

    /** Returns whether the node has reads of this connection. */
    boolean isBusy() {
        return unansweredCount > deferred.size();
    }

    private static long bytesOf(List<ReadRequest> reads) {
        long bytes = 0;
        for (ReadRequest read : reads) {
            bytes += MemoryAccount.REQUEST_BYTES + read.query().length;
        }
        return bytes;
    }

    /** Records the result of a group, and defers its skipped reads. */
    void onGroupResult(GroupResult group) {
        unansweredCount -= group.answers().size();
        unansweredBytes -= group.answeredBytes();
        group.releaseAnswers(memory);
        deferred.addAll(group.skipped());
        deferredGroupMax = group.skipped().isEmpty()
                ? Math.min(GROUP_MAX, 2 * deferredGroupMax)
                : Math.min(GROUP_MAX, Math.max(1, 2 * group.answers().size()));
    }

    /** Forwards reads to the node, or queues them after the deferred ones. */
    void submit(List<ReadRequest> reads) {
        unansweredCount += reads.size();
        unansweredBytes += bytesOf(reads);
        if (deferred.isEmpty()) {
            forward(reads);
        } else {
            deferred.addAll(reads);
        }
    }

    /** Queues reads that {@link #resume} forwards, one group per call. */
    void defer(List<ReadRequest> reads) {
        unansweredCount += reads.size();
        unansweredBytes += bytesOf(reads);
        deferred.addAll(reads);
    }

    /** Forwards some deferred reads. Call it when the client can receive more answers. */
    void resume() {
        if (deferred.isEmpty() || !memory.mayProcess()) {
            return;
        }
        memory.onRepeat();
        List<ReadRequest> reads = new ArrayList<>();
        int groupMax = Math.min(deferredGroupMax, gateway.readsMax());
        while (!deferred.isEmpty() && reads.size() < groupMax) {
            reads.add(deferred.remove());
        }
        forward(reads);
    }

    /** Drops the deferred reads. */
    void clear() {
        deferred.clear();
    }

    private void forward(List<ReadRequest> reads) {
        int groupMax = Math.min(GROUP_MAX, gateway.readsMax());
        int from = 0;
        while (from < reads.size()) {
            ReadRequest first = reads.get(from);
            int timeoutMillis = first.timeoutMillis();
            int to = from + 1;
            while (to < reads.size() && to - from < groupMax && isSimilar(first, reads.get(to))) {
                timeoutMillis = Math.max(timeoutMillis, reads.get(to).timeoutMillis());
                to++;
            }
            forward(reads.subList(from, to), timeoutMillis);
            from = to;
        }
    }

    private static boolean isSimilar(ReadRequest one, ReadRequest other) {
        return one.level().equals(other.level())
                && Math.abs((long) one.timeoutMillis() - other.timeoutMillis()) <= TIMEOUT_DIFFERENCE_MILLIS_MAX;
    }

    private void forward(List<ReadRequest> group, int timeoutMillis) {
        if (gateway.isRemoved()) {
            refuse(group, ReadRefusal.CLOSED, "the node was removed from the cluster");
            return;
        }
        List<byte[]> queries = new ArrayList<>(group.size());
        for (ReadRequest read : group) {
            queries.add(read.query());
        }
        try {
            int millis = Math.min(timeoutMillis, EndpointLimits.READ_MILLIS_MAX);
            gateway.read(group.get(0).level(), queries, millis, new GroupReceiver(group));
        } catch (RuntimeException failure) {
            refuse(group, ReadRefusal.THREW, String.valueOf(failure));
        }
    }

    private void refuse(List<ReadRequest> group, ReadRefusal reason, String detail) {
        List<ReadAnswer> answers =
                group.stream().map(read -> refusal(read.id(), reason, detail)).toList();
        listener.accept(new GroupResult(answers, List.of(), bytesOf(group)));
    }

    /** Uses a status that clients of all releases take as final. */
    static ReadAnswer denial(long id, String text) {
        return refusal(id, ReadRefusal.THREW, text);
    }

    static ReadAnswer refusal(long id, ReadRefusal refusal, String detail) {
        return new ReadAnswer(id, ReadStatus.of(refusal), 0, -1, detail.getBytes(StandardCharsets.US_ASCII));
    }

    /** Collects the answers of a group, on a thread of the node. */
    private final class GroupReceiver implements ReadReceiver {
        private final List<ReadRequest> group;
        private final List<ReadAnswer> answers;
        private final List<ReadRequest> skipped = new ArrayList<>();

        /**
         * Whether a read of the group was answered. If so, {@code OVERLOADED} means that the node skipped a read.
         * Otherwise it means that the node refused the whole group.
         */
        private boolean hasAnswer;

        GroupReceiver(List<ReadRequest> group) {
            this.group = group;
            this.answers = new ArrayList<>(group.size());
        }

        @Override
        public void answered(int queryIndex, byte[] result, long slot, long ageMillis) {
            hasAnswer = true;
            if (memory.tryAdd(result.length)) {
                add(new ReadAnswer(group.get(queryIndex).id(), ReadStatus.ANSWERED, slot, ageMillis, result));
            } else {
                skip(queryIndex);
            }
        }

        @Override
        public void refused(int queryIndex, ReadRefusal reason, String detail) {
            if (reason == ReadRefusal.OVERLOADED && hasAnswer) {
                skip(queryIndex);
            } else {
                add(refusal(group.get(queryIndex).id(), reason, detail));
            }
        }

        private void skip(int queryIndex) {
            skipped.add(group.get(queryIndex));
            reportIfComplete();
        }

        private void add(ReadAnswer answer) {
            answers.add(answer);
            reportIfComplete();
        }

        private void reportIfComplete() {
            if (answers.size() + skipped.size() == group.size()) {
                listener.accept(new GroupResult(answers, skipped, bytesOf(group) - bytesOf(skipped)));
            }
        }
    }
}
