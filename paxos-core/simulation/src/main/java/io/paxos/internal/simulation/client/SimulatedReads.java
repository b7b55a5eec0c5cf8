// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.client;

import io.paxos.internal.host.relay.CallLevel;
import io.paxos.internal.node.apply.ReadFailure;
import io.paxos.internal.node.apply.ReadTask;
import io.paxos.internal.simulation.FaultClass;
import io.paxos.internal.simulation.check.History;
import io.paxos.internal.simulation.host.RelayedClients;
import io.paxos.internal.simulation.host.SimulatedHostProcess;
import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.internal.simulation.node.SimulatedProcess;
import io.paxos.internal.simulation.world.SimulatedCluster;
import io.paxos.internal.simulation.world.VirtualTimeScheduler;
import io.paxos.simulation.Workload;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Clients that send queries at all consistency levels ({@link ReadTask.Kind}), while other clients write.
 *
 * <p>Linearizable and lease-based reads are recorded in the {@link History} for the linearizability check. Each answer
 * also names the last applied slot (log index), which allows two immediate checks. The slot must be recent enough for
 * the consistency level. Equal queries at the same slot must have equal answers on all nodes. No read may see an
 * empty state, or less than the chosen log that its node found at startup.
 */
public final class SimulatedReads<I, O> {

    private static final int FIRST_READER_CLIENT_ID = 1_000;
    private static final long PAUSE_MICROS_MAX = 120_000;
    private static final int INPUT_DRAWS_MAX = 64;
    private static final int AGE_MILLIS_BITS = 11;
    private static final List<ReadTask.Kind> KINDS =
            List.of(ReadTask.Kind.LINEARIZABLE, ReadTask.Kind.LEASED, ReadTask.Kind.AT_LEAST, ReadTask.Kind.LOCAL);

    private final SimulatedCluster cluster;
    private final VirtualTimeScheduler scheduler;
    private final Workload<?, I, O> workload;
    private final SplittableRandom random;
    private final History.Builder<I, O> history;
    private final Map<QueryAtSlot, Integer> answerChecksums = new HashMap<>();
    private final long[] highestSlotByReader;

    /** The highest slot that any client has seen in a linearizable answer. */
    private long answeredSlot;

    /** Each value of {@link #answeredSlot}, by the virtual time at which it was reached. */
    private final TreeMap<Long, Long> answeredSlotByMicros = new TreeMap<>(Map.of(Long.MIN_VALUE, 0L));

    /** Null in a run without hosts. */
    private @Nullable RelayedClients relays;

    private int pendingReads;
    private boolean isStarted;
    private boolean stopped;
    private boolean paused;

    private record QueryAtSlot(long slot, int query) {}

    /** @param ageMillisMax how stale a bounded read may be, or 0 for the other levels */
    private record Level(ReadTask.Kind kind, long ageMillisMax) {}

    /** One read in progress. It completes once. */
    public static final class Caller implements ReadTask.Reader {
        private final byte[] query;
        private final ReadCallback callback;
        private @Nullable UnaryOperator<byte[]> queryMethod;
        private byte @Nullable [] queryResult;
        private boolean completed;

        /** Receives the outcome of a read. */
        public interface ReadCallback {
            /**
             * Completes the read.
             *
             * @param result null if the read failed
             * @param slot the last slot applied before the read
             */
            void onCompleted(byte @Nullable [] result, long slot);
        }

        public Caller(byte[] query, ReadCallback callback) {
            this.query = query;
            this.callback = callback;
        }

        /** Binds the read to the query method of a process. */
        public void bindTo(UnaryOperator<byte[]> method) {
            queryMethod = method;
        }

        public boolean isCompleted() {
            return completed;
        }

        @Override
        public void read() {
            UnaryOperator<byte[]> boundQuery = Objects.requireNonNull(queryMethod);
            try {
                queryResult = boundQuery.apply(query.clone());
            } catch (RuntimeException thrown) {
                queryResult = null; // as on a real node, the read fails and the node continues
            }
        }

        @Override
        public void answered(long slot, long ageMillis) {
            complete(queryResult, slot);
        }

        @Override
        public void failed(ReadFailure failure) {
            complete(null, 0);
        }

        private void complete(byte @Nullable [] result, long slot) {
            if (!completed) {
                completed = true;
                callback.onCompleted(result, slot);
            }
        }
    }

    /** @param random a separate stream, so that readers do not affect other random choices */
    public SimulatedReads(
            SimulatedCluster cluster,
            Workload<?, I, O> workload,
            History.Builder<I, O> history,
            SplittableRandom random) {
        this.cluster = cluster;
        this.scheduler = cluster.scheduler();
        this.workload = workload;
        this.history = history;
        this.random = random;
        this.highestSlotByReader = new long[cluster.config().readers + 1]; // The last one sends the extra reads.
    }

    /** Lets hosts relay some of the reads. */
    public void relayThrough(RelayedClients hosts) {
        relays = hosts;
    }

    public void start() {
        isStarted = true;
        for (int reader = 0; reader < cluster.config().readers; reader++) {
            scheduleNextRead(reader);
        }
    }

    public void setPaused(boolean pause) {
        paused = pause;
    }

    /** Stops sending reads. */
    public void stop() {
        stopped = true;
    }

    public boolean isDone() {
        return pendingReads == 0;
    }

    /** Records that a client received a linearizable answer at this slot. */
    public void onAcknowledged(long slot) {
        if (slot > answeredSlot) {
            answeredSlot = slot;
            answeredSlotByMicros.put(scheduler.nowMicros(), slot);
            if (cluster.config().has(FaultClass.LOCAL_READERS) && isStarted && !stopped) {
                scheduler.after(1, () -> sendRead(0, true)); // A stale lease shows best right after a write.
            }
        }
    }

    private void scheduleNextRead(int reader) {
        scheduler.after(random.nextLong(1, PAUSE_MICROS_MAX), () -> {
            if (!stopped) {
                sendRead(reader, false);
                scheduleNextRead(reader); // without waiting for the answer, so a stalled node cannot block the reader
            }
        });
    }

    /** Sends a linearizable read in addition to those of the ordinary readers, even after {@link #stop}. */
    public void sendExtra(SimulatedNode node) {
        I input = drawReadInput();
        SimulatedProcess process = node.process();
        if (process != null && input != null) {
            send(cluster.config().readers, node, process, input, new Level(ReadTask.Kind.LINEARIZABLE, 0), null);
        }
    }

    private void sendRead(int reader, boolean isLeased) {
        SimulatedNode node = cluster.drawNode(random);
        I input = drawReadInput();
        SimulatedProcess process = node.process();
        if (process == null || input == null || paused) {
            return;
        }
        long ageMillisMax = isLeased ? 0 : drawAgeMillisMax(process);
        boolean bounded = ageMillisMax > 0;
        ReadTask.Kind kind = isLeased
                ? ReadTask.Kind.LEASED
                : bounded ? ReadTask.Kind.LINEARIZABLE : KINDS.get(random.nextInt(KINDS.size()));
        SimulatedHostProcess host = relays == null || isLeased ? null : relays.drawHostForQuery();
        send(reader, node, process, input, new Level(kind, ageMillisMax), host);
    }

    /** @param host relays the read, or is null for a read at the node's own process */
    private void send(
            int reader,
            SimulatedNode node,
            SimulatedProcess process,
            I input,
            Level wanted,
            @Nullable SimulatedHostProcess host) {
        ReadTask.Kind kind = wanted.kind();
        long ageMillisMax = wanted.ageMillisMax();
        boolean bounded = ageMillisMax > 0;
        boolean linearizable = !bounded && (kind == ReadTask.Kind.LINEARIZABLE || kind == ReadTask.Kind.LEASED);
        String level = bounded ? "notOlderThan(" + ageMillisMax + " ms)" : kind.name();
        long requestedSlot = kind == ReadTask.Kind.AT_LEAST ? highestSlotByReader[reader] : 0;
        long slotMin = Math.max(
                linearizable || bounded ? answeredSlotBefore(ageMillisMax) : requestedSlot,
                relays != null && host != null ? relays.returnedSlotOf(host) : 0);
        String read = "a " + level + " read " + (host == null ? "at " + node.id() : "through " + host.id());
        int historyIndex =
                linearizable ? history.invoke(FIRST_READER_CLIENT_ID + reader, input, scheduler.nowMicros()) : -1;
        byte[] query = workload.encode(input);
        pendingReads++;
        Caller.ReadCallback callback = (result, slot) -> {
            pendingReads--;
            if (result == null) {
                if (linearizable) {
                    history.neverTookEffect(historyIndex);
                }
            } else {
                checkAnswer(read, slotMin, query, result, slot);
                checkLoaded(read, host == null ? process.slotToLoad() : 0, slot);
                highestSlotByReader[reader] = Math.max(highestSlotByReader[reader], slot);
                if (linearizable) {
                    onAcknowledged(slot);
                    history.markQueried(historyIndex, slot);
                    O output = workload.decode(input, result);
                    if (output == null) {
                        history.acknowledge(historyIndex, scheduler.nowMicros());
                    } else {
                        history.respond(historyIndex, output, scheduler.nowMicros());
                    }
                }
            }
        };
        long timeoutMillis = random.nextLong(50, 8 * cluster.config().electionTimeoutMaxMillis());
        if (relays != null && host != null) {
            relays.query(
                    host, new CallLevel(kind, requestedSlot, ageMillisMax, 0, false), query, timeoutMillis, callback);
        } else {
            Caller caller = new Caller(query, callback);
            process.read(new ReadTask(kind, requestedSlot, ageMillisMax, timeoutMillis, caller), caller);
        }
    }

    /**
     * Draws how stale the next read may be, in milliseconds. Returns 0 for a read of another consistency level.
     *
     * <p>If the node's state is outdated, the limit is the time for which it has been outdated. The state is then only
     * just too old to answer the read. A random limit would seldom test that edge.
     */
    private long drawAgeMillisMax(SimulatedProcess process) {
        if (!cluster.config().has(FaultClass.BOUNDED_READS) || random.nextBoolean()) {
            return 0;
        }
        long outdatedMicros = 0;
        for (Map.Entry<Long, Long> answer : answeredSlotByMicros.descendingMap().entrySet()) {
            if (answer.getValue() <= process.appliedSlot()) {
                break;
            }
            outdatedMicros = scheduler.nowMicros() - answer.getKey();
        }
        return outdatedMicros >= 1_000
                ? outdatedMicros / 1_000
                : random.nextLong(1, 1L << random.nextInt(5, AGE_MILLIS_BITS + 1));
    }

    /**
     * Returns the value that {@link #answeredSlot} had {@code millis} ago. No margin is needed, because the simulator's
     * virtual time has neither drift nor pauses.
     */
    private long answeredSlotBefore(long millis) {
        return Objects.requireNonNull(answeredSlotByMicros.floorEntry(scheduler.nowMicros() - 1_000 * millis))
                .getValue();
    }

    private @Nullable I drawReadInput() {
        for (int i = 0; i < INPUT_DRAWS_MAX; i++) {
            I input = workload.nextInput(random, 1);
            if (workload.isRead(input)) {
                return input;
            }
        }
        return null;
    }

    private void checkLoaded(String read, long chosenAtStart, long slot) {
        if (slot == 0 || slot < chosenAtStart) {
            cluster.reportViolation(
                    "ReadsAreNotOld",
                    read + " saw slot " + slot
                            + " before the node had loaded its state; its log held slot "
                            + chosenAtStart);
        }
    }

    private void checkAnswer(String read, long slotMin, byte[] query, byte[] result, long slot) {
        cluster.recorder().addToFingerprint(slot);
        cluster.recorder().addToFingerprint(OperationPayload.checksumOf(result));
        if (slot < slotMin) {
            cluster.reportViolation(
                    "ReadsAreNotOld",
                    read + " saw slot " + slot + ", but slot " + slotMin
                            + " was already acknowledged or was requested");
        }
        Integer earlierChecksum = answerChecksums.putIfAbsent(
                new QueryAtSlot(slot, OperationPayload.checksumOf(query)), OperationPayload.checksumOf(result));
        if (earlierChecksum != null && earlierChecksum != OperationPayload.checksumOf(result)) {
            cluster.reportViolation("ReadsSeeOneState", read + " differs from an equal query at slot " + slot);
        }
    }
}
