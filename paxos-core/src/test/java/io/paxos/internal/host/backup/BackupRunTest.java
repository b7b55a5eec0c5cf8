// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.backup;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.internal.group.sender.JointReadRun;
import io.paxos.internal.group.sender.StalledClocks;
import io.paxos.internal.host.placement.GroupRecord;
import io.paxos.internal.host.placement.Lineage;
import io.paxos.internal.host.placement.Placement;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.Membership;
import io.paxos.model.FoundingId;
import io.paxos.model.HashSlotRange;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.QuorumSystem;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

class BackupRunTest {
    private static final NodeId N1 = new NodeId(1);
    private static final NodeId N2 = new NodeId(2);

    private final List<String> steps = new ArrayList<>();

    @Test
    void theNextAttemptAvoidsAReachableHostThatHasFailed() {
        BackupManifest manifest =
                new BackupRun(N1, new TwoVoters(), new StalledClocks()).start().join();

        assertEquals(
                List.of(
                        "prepare n1",
                        "end",
                        "the backup begins again: cannot back up group 1 on n1: its disk is full",
                        "prepare n2",
                        "copy n2 up to 7",
                        "manifest",
                        "end"),
                steps);
        assertEquals(Map.of(1, 7L), manifest.slots());
    }

    /** A cluster with one group, whose voter n1 cannot take a snapshot. */
    private final class TwoVoters implements BackupPort {

        private CompletableFuture<?> done(String step) {
            return completedFuture(steps.add(step));
        }

        @Override
        public <T> CompletableFuture<T> await(CompletableFuture<T> call) {
            return call;
        }

        @Override
        public CompletableFuture<?> await(BooleanSupplier condition, long millis) {
            return completedFuture(true);
        }

        @Override
        public boolean hasEnded() {
            return false;
        }

        @Override
        public boolean isReachable(NodeId host) {
            return true;
        }

        @Override
        public Placement placement() {
            var voters = List.of(new MemberId(N1, new Incarnation(1)), new MemberId(N2, new Incarnation(2)));
            var members = new Membership(1, voters, List.of(), new QuorumSystem.Majority(), 8);
            var log = new GroupRecord.Log(
                    new Founding(new FoundingId(1, 1), members), members, Ballot.NONE, new TreeMap<>());
            var group = new GroupRecord(
                    1,
                    new HashSlotRange(0, 1),
                    GroupRecord.Phase.RUNNING,
                    List.of(N1, N2),
                    false,
                    log,
                    new TreeMap<>(),
                    Lineage.NONE);
            return new Placement(
                    1,
                    1,
                    null,
                    new TreeMap<>(),
                    new TreeMap<>(Map.of(1, group)),
                    new TreeSet<>(),
                    new TreeSet<>(),
                    false,
                    0);
        }

        @Override
        public CompletableFuture<Placement> readPlacement() {
            return completedFuture(placement());
        }

        @Override
        public void warning(String text) {
            steps.add(text);
        }

        @Override
        public CompletableFuture<?> beginAttempt() {
            return completedFuture(true);
        }

        @Override
        public CompletableFuture<?> prepare(BackupRun.Source source) {
            steps.add("prepare " + source.host());
            return source.host().equals(N1)
                    ? CompletableFuture.failedFuture(new IOException("its disk is full"))
                    : completedFuture(true);
        }

        @Override
        public JointReadRun.Queries<Long> slotQueries(List<BackupRun.Source> sources) {
            return (time, timeoutMillis, onEnded) -> onEnded.accept(List.of(new JointReadRun.Answered<>(7L)));
        }

        @Override
        public CompletableFuture<?> copy(BackupRun.Source source, long slot) {
            return done("copy " + source.host() + " up to " + slot);
        }

        @Override
        public CompletableFuture<?> writeManifest(BackupManifest manifest) {
            return done("manifest");
        }

        @Override
        public CompletableFuture<?> endAttempt() {
            return done("end");
        }
    }
}
