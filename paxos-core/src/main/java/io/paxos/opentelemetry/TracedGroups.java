// SPDX-License-Identifier: Apache-2.0
package io.paxos.opentelemetry;

import io.opentelemetry.context.Context;
import io.paxos.JointRead;
import io.paxos.ReplicatedGroups;
import io.paxos.ReplicatedLog;
import io.paxos.transaction.Transaction;
import io.paxos.transaction.TransactionOutcome;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Wraps the logs and the transactions of the groups. */
record TracedGroups(ReplicatedGroups groups, CallSpans spans) implements ReplicatedGroups {

    @Override
    public ReplicatedLog forKey(byte[] key) {
        return new TracedLog(groups.forKey(key), spans);
    }

    @Override
    public ReplicatedLog log(int group) {
        return new TracedLog(groups.log(group), spans.with(span -> span.setAttribute("paxos.group", group)));
    }

    @Override
    public Transaction transaction() {
        return new TracedTransaction(groups.transaction(), spans);
    }

    /** Other threads send some of the queries, so their parent is fixed here. */
    @Override
    public JointRead jointRead() {
        Context caller = Context.current();
        return new TracedGroups(groups, spans.with(span -> span.setParent(caller))).newJointRead();
    }

    private JointRead newJointRead() {
        return ReplicatedGroups.super.jointRead();
    }

    @Override
    public CompletableFuture<JointRead.Answers> queryAll(byte[] query, Duration timeout) {
        return spans.async(CallSpans.QUERY, () -> groups.queryAll(query, timeout));
    }

    @Override
    public CompletableFuture<List<Integer>> groupNumbers() {
        return groups.groupNumbers();
    }

    @Override
    public CompletableFuture<Map<Integer, Integer>> groupRoots() {
        return groups.groupRoots();
    }

    @Override
    public Instant presentTime() {
        return groups.presentTime();
    }

    @Override
    public CompletableFuture<Integer> agreedRelease() {
        return groups.agreedRelease();
    }

    @Override
    public boolean awaitRelease(int release, Duration timeout) throws InterruptedException {
        return groups.awaitRelease(release, timeout);
    }

    private record TracedTransaction(Transaction transaction, CallSpans spans) implements Transaction {
        @Override
        public Transaction add(byte[] command) {
            transaction.add(command);
            return this;
        }

        @Override
        public Transaction add(byte[] key, byte[] command) {
            transaction.add(key, command);
            return this;
        }

        @Override
        public Transaction add(int group, byte[] command) {
            transaction.add(group, command);
            return this;
        }

        @Override
        public void requireRelease(byte[] command, int release) {
            transaction.requireRelease(command, release);
        }

        @Override
        public CompletableFuture<TransactionOutcome> commit() {
            return spans.async(CallSpans.TRANSACTION, transaction::commit);
        }

        @Override
        public CompletableFuture<TransactionOutcome> commit(Duration timeout) {
            return spans.async(CallSpans.TRANSACTION, () -> transaction.commit(timeout));
        }
    }
}
