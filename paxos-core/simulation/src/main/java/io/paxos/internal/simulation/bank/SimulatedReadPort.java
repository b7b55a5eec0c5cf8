// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.bank;

import io.paxos.internal.group.sender.JointReadRun;
import io.paxos.internal.group.sender.JointReadRun.Reply;
import io.paxos.internal.host.placement.GroupRecord;
import io.paxos.internal.host.placement.Placement;
import io.paxos.internal.node.apply.ReadFailure;
import io.paxos.internal.node.apply.ReadTask;
import io.paxos.internal.node.time.ReadTime;
import io.paxos.internal.simulation.host.HostCluster;
import io.paxos.internal.simulation.host.SimulatedGroup;
import io.paxos.internal.simulation.host.SimulatedHostProcess;
import io.paxos.internal.simulation.node.SimulatedProcess;
import io.paxos.model.NodeId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Connects a {@link JointReadRun} to a simulated host. The queries reach their replicas after a random delay. */
record SimulatedReadPort(HostCluster hosts, SimulatedHostProcess caller, SplittableRandom random)
        implements JointReadRun.Port, JointReadRun.GroupList {

    private static final long DELAY_MICROS_MAX = 5_000;

    /** How long a replica may need for a query, after its time. */
    private static final int READ_TIMEOUTS = 8;

    /**
     * One query.
     *
     * @param hashSlots those of its keys; none for the whole group
     * @param reader reads the state, and returns what makes the reply from the slot
     */
    record Query<T>(
            GroupRecord group,
            NodeId host,
            List<Integer> hashSlots,
            BiFunction<SimulatedProcess, ReadTime, LongFunction<Reply<T>>> reader) {}

    @Override
    public long nowMillis() {
        return hosts.nowMicros() / 1_000;
    }

    @Override
    public long presentMicros() {
        return caller.core().commitClock().presentMicros();
    }

    @Override
    public Throwable newTimeout(String detail) {
        return new IOException(detail);
    }

    @Override
    public void load(Consumer<List<Integer>> onLoaded, Consumer<Throwable> onFailed) {
        readPlacement(
                placement -> onLoaded.accept(placement.groups().values().stream()
                        .filter(group -> !group.isUnborn())
                        .map(GroupRecord::number)
                        .toList()),
                onFailed);
    }

    void readPlacement(Consumer<Placement> onRead, Consumer<Throwable> onFailed) {
        Placement placement = hosts.checks().latest();
        hosts.scheduler().after(random.nextLong(1, DELAY_MICROS_MAX), () -> {
            if (caller.hasEnded()) {
                onFailed.accept(new IOException("the host has ended"));
            } else {
                onRead.accept(placement);
            }
        });
    }

    /** Returns null unless a replica of the group's log runs on the host. */
    @Nullable
    SimulatedProcess replicaOf(GroupRecord group, NodeId host) {
        SimulatedGroup<?, ?, ?> log = hosts.checks().logOf(group);
        return log == null || host.isNone() ? null : log.cluster().node(host).process();
    }

    /** Implements {@link JointReadRun.Queries#send}. */
    <T> void send(
            List<Query<T>> queries,
            ReadTask.Kind kind,
            ReadTime time,
            long timeoutMillis,
            Consumer<List<Reply<T>>> onEnded) {
        long leadMillis = Math.max(0, time.micros() - presentMicros()) / 1_000;
        long waitMillis = Math.min(
                timeoutMillis, leadMillis + READ_TIMEOUTS * hosts.config().electionTimeoutMaxMillis());
        SortedMap<Integer, Reply<T>> replies = new TreeMap<>();
        for (int i = 0; i < queries.size(); i++) {
            int index = i;
            Consumer<Reply<T>> onReply = reply -> {
                if (replies.putIfAbsent(index, reply) == null && replies.size() == queries.size()) {
                    hosts.scheduler().after(1, () -> onEnded.accept(new ArrayList<>(replies.values())));
                }
            };
            hosts.scheduler()
                    .after(
                            random.nextLong(1, DELAY_MICROS_MAX),
                            () -> read(queries.get(index), kind, time, waitMillis, onReply));
        }
    }

    private <T> void read(
            Query<T> query, ReadTask.Kind kind, ReadTime time, long waitMillis, Consumer<Reply<T>> onReply) {
        Runnable fail = () -> onReply.accept(new JointReadRun.Failed<>(
                new IOException("group " + query.group.number() + " does not answer on " + query.host)));
        SimulatedProcess replica = replicaOf(query.group, query.host);
        if (replica == null || caller.hasEnded()) {
            fail.run();
            return;
        }
        hosts.scheduler().after(1_000 * waitMillis, fail);
        var reader = new ReadTask.Reader() {
            private @Nullable LongFunction<Reply<T>> result;

            @Override
            public void read() {
                result = query.reader.apply(replica, time);
            }

            @Override
            public void answered(long slot, long ageMillis) {
                onReply.accept(Objects.requireNonNull(result).apply(slot));
            }

            @Override
            public void failed(ReadFailure failure) {
                onReply.accept(
                        switch (failure.kind()) {
                            case TIME_PASSED -> new JointReadRun.Passed<>();
                            case LOCKED_AT_TIME -> new JointReadRun.Locked<>();
                            default -> new JointReadRun.Failed<>(new IOException(failure.detail()));
                        });
            }
        };
        var ofKeys = new ReadTime(time.micros(), time.pausesLocks(), query.hashSlots);
        replica.enqueue(driver -> driver.read(new ReadTask(kind, 0, 0, waitMillis, reader, ofKeys)));
    }
}
