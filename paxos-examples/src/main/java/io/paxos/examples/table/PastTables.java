// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.table;

import static io.paxos.internal.base.Checks.checkIo;

import ch.qos.logback.classic.Level;
import io.paxos.Backup;
import io.paxos.Outcome;
import io.paxos.PastState;
import io.paxos.PaxosException;
import io.paxos.PaxosNode;
import io.paxos.ReadLevel;
import io.paxos.ReadResult;
import io.paxos.Snapshot;
import io.paxos.StateMachine;
import io.paxos.examples.kv.Main.OperatorException;
import io.paxos.internal.base.jvm.Futures;
import io.paxos.internal.facade.MemberLink;
import io.paxos.internal.tables.batch.OpenState;
import io.paxos.internal.tables.batch.RowSource;
import io.paxos.internal.tables.remote.ChangesAnswer;
import io.paxos.internal.tables.remote.TableSettings;
import io.paxos.internal.tables.runtime.ReadCaptures;
import io.paxos.internal.tables.runtime.TableQueries;
import io.paxos.internal.tables.state.TableReplica;
import io.paxos.internal.tables.state.UpdateBatchCodec;
import io.paxos.model.ClusterId;
import io.paxos.model.Entry;
import io.paxos.model.NodeId;
import io.paxos.testing.TestCluster;
import java.io.DataInput;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiConsumer;
import org.slf4j.LoggerFactory;

/**
 * The tables of a past state. A node without ports replays a temporary copy, because only a node knows which commands
 * were repeated or skipped. All rows must fit into the heap.
 */
final class PastTables implements StateMachine {
    private static final String CLUSTER = "past-tables";
    private static final Duration REPLAY_TIMEOUT = Duration.ofHours(12);

    private final TableReplica replica = new TableReplica(Runtime.getRuntime().maxMemory());
    private final ReadCaptures reads = new ReadCaptures(replica, Long.MAX_VALUE);
    private final TableQueries queries = new TableQueries(replica, reads, () -> new TableSettings(0, false, 0, 0), 0);
    private final BiConsumer<List<ChangesAnswer.RowChange>, RowSource> onChanges;
    private volatile boolean hasForeignCommand;

    /** After Ctrl-C, the copy of all rows must not stay on the disk. */
    private record ClosedAtExit(Thread hook) implements AutoCloseable {
        static ClosedAtExit of(Runnable close) {
            Thread hook = Thread.ofPlatform().name("paxos-past-tables-exit").unstarted(close);
            Runtime.getRuntime().addShutdownHook(hook);
            return new ClosedAtExit(hook);
        }

        @Override
        public void close() {
            Runtime.getRuntime().removeShutdownHook(hook);
        }
    }

    private PastTables(BiConsumer<List<ChangesAnswer.RowChange>, RowSource> onChanges) {
        this.onChanges = onChanges;
    }

    /** @param onChanges gets the writes of each replayed command, and the state after it. It must not throw */
    static int run(
            PastState state,
            BiConsumer<List<ChangesAnswer.RowChange>, RowSource> onChanges,
            ReachedTables.TableTask task)
            throws IOException, OperatorException {
        var machine = new PastTables(onChanges);
        var logger = (ch.qos.logback.classic.Logger) LoggerFactory.getLogger("io.paxos");
        Level level = logger.getLevel();
        logger.setLevel(Level.OFF); // The lines of this node would seem to be those of the cluster.
        try (var cluster = TestCluster.builder(() -> machine)
                        .voters(1)
                        .configure(builder -> builder.cluster(CLUSTER))
                        .timeout(REPLAY_TIMEOUT)
                        .build();
                var _ = ClosedAtExit.of(cluster::close)) {
            Backup.restore(state, cluster.directory(1), new ClusterId(CLUSTER), new NodeId(1));
            cluster.startAll();
            PaxosNode node = cluster.node(1);
            var _ = node.read(ReadLevel.LINEARIZABLE, () -> true, REPLAY_TIMEOUT)
                    .join();
            checkIo(!machine.hasForeignCommand, "the log has the commands of another state machine than TableMachine");
            return ReachedTables.run(machine.linkAt(state.slot()), task);
        } catch (PaxosException | CompletionException failed) {
            throw new OperatorException(
                    "cannot load the tables: " + Futures.causeOf(failed).getMessage());
        } finally {
            logger.setLevel(level);
        }
    }

    private MemberLink linkAt(long slot) {
        return new MemberLink() {
            @Override
            public MemberQueries toOneMember() {
                return (_, query, _) -> CompletableFuture.completedFuture(
                        new ReadResult<>(queries.answer(query, 0), slot, Optional.empty()));
            }

            @Override
            public Outcome executeAndWait(byte[] command, Duration timeout) {
                return new Outcome.Refused(Outcome.Reason.INVALID, "a past state cannot be changed");
            }
        };
    }

    @Override
    public byte[] apply(Entry entry) {
        if (replica.changeVersion() == 0 && !UpdateBatchCodec.isBatch(entry.command())) {
            hasForeignCommand = true;
        }
        byte[] result = replica.apply(entry);
        try (OpenState after = reads.open()) {
            onChanges.accept(ChangesAnswer.RowChange.allOf(entry, result), after);
        }
        return result;
    }

    @Override
    public int release() {
        return replica.release();
    }

    @Override
    public Snapshot snapshot() {
        return replica.snapshot();
    }

    @Override
    public void restore(DataInput in) throws IOException {
        replica.restore(in);
    }
}
