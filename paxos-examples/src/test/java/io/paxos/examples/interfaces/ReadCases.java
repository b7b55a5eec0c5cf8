// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.interfaces;

import io.paxos.PaxosNode;
import io.paxos.ReadLevel;
import io.paxos.Watch;
import io.paxos.consumer.ConsumerPosition;
import io.paxos.consumer.LogConsumer;
import io.paxos.consumer.PageStore;
import io.paxos.examples.interfaces.PairedRounds.Load;
import io.paxos.model.Entry;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;

/** Measures the levels of reads, and the writes next to watches and a consumer. */
record ReadCases(Workbench bench) {
    private static final int LEASE_DRIFT_PPM = 100_000;
    private static final int WATCHES = 100;

    /**
     * The floor of a linearizable read is a write, because both need a round trip to a majority. The floor of the other
     * levels is a query on a thread that owns the state, and a future that completes on a second thread.
     */
    void reads() throws Exception {
        try (var cluster = bench.start(RawNotes::new, node -> node.leasedReads(LEASE_DRIFT_PPM));
                ExecutorService owner = Executors.newSingleThreadExecutor();
                ExecutorService callbacks = Executors.newSingleThreadExecutor()) {
            PaxosNode leader = cluster.leader();
            PaxosNode follower = cluster.follower();
            Load writes = bench.writes(Workbench.rawWrite(leader));
            var state = new RawNotes();
            bench.notes.all().forEach(note -> state.notes.put(RawNotes.queryOf(note), RawNotes.commandOf(note)));
            Load handOffs =
                    bench.calls(note -> CompletableFuture.supplyAsync(() -> state.query(RawNotes.queryOf(note)), owner)
                            .thenApplyAsync(Function.identity(), callbacks));
            ReadLevel written = ReadLevel.atLeast(leader.catchUp().join().slot());
            ReadLevel recent = ReadLevel.notOlderThan(Duration.ofSeconds(1));
            bench.rounds.compare("LINEARIZABLE on the leader", reads(leader, ReadLevel.LINEARIZABLE), writes);
            bench.rounds.compare("LINEARIZABLE on a follower", reads(follower, ReadLevel.LINEARIZABLE), writes);
            bench.rounds.compare("LEASED on the leader", reads(leader, ReadLevel.LEASED), handOffs);
            bench.rounds.compare("notOlderThan on a follower", reads(follower, recent), handOffs);
            bench.rounds.compare("atLeast on a follower", reads(follower, written), handOffs);
            bench.rounds.compare("LOCAL on a follower", reads(follower, ReadLevel.LOCAL), handOffs);
        }
    }

    private Load reads(PaxosNode node, ReadLevel level) {
        return bench.calls(note -> node.query(level, RawNotes.queryOf(note)));
    }

    void watches() throws Exception {
        try (var cluster = bench.start(RawNotes::new)) {
            Load writes = bench.writes(Workbench.rawWrite(cluster.leader()));
            Load watched = length -> {
                List<Watch> watches = bench.notes
                        .all()
                        .limit(WATCHES)
                        .map(note -> cluster.follower().watch(RawNotes.queryOf(note), _ -> {}))
                        .toList();
                double rate = writes.perSecond(length);
                watches.forEach(Watch::close);
                return rate;
            };
            bench.rounds.compare("writes next to " + WATCHES + " watches", watched, writes);
        }
    }

    /** Each round ends when the consumer has read all writes. The floor has a cluster without a consumer. */
    void consumer() throws Exception {
        try (var cluster = bench.start(RawNotes::new);
                var plain = bench.start(RawNotes::new);
                var consumer = LogConsumer.ofLog("bench", cluster.follower(), new PositionStore())) {
            Load writes = bench.writes(Workbench.rawWrite(cluster.leader()));
            Load consumed = length -> {
                long begunNanos = System.nanoTime();
                double written = writes.perSecond(length) * length.toNanos();
                consumer.caughtUp().join();
                return written / (System.nanoTime() - begunNanos);
            };
            bench.rounds.compare(
                    "writes that a consumer reads", consumed, bench.writes(Workbench.rawWrite(plain.leader())));
        }
    }

    private static final class PositionStore implements PageStore {
        private volatile Optional<ConsumerPosition> saved = Optional.empty();

        @Override
        public Optional<ConsumerPosition> position(int group) {
            return saved;
        }

        @Override
        public void store(int group, List<Entry> entries, Optional<ConsumerPosition> previous, ConsumerPosition next) {
            saved = Optional.of(next);
        }
    }
}
