// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.message.Message.SnapshotRequest;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.simulation.FaultClass;
import io.paxos.internal.simulation.FaultPlan;
import io.paxos.internal.simulation.SimulationOptions;
import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.internal.simulation.property.Property;
import io.paxos.internal.simulation.trace.TraceEvent;
import io.paxos.internal.simulation.workload.CounterWorkload;
import io.paxos.internal.simulation.workload.KeyValueWorkload;
import io.paxos.internal.simulation.world.SimulatedDisk;
import io.paxos.internal.simulation.world.SnapshotCounters;
import io.paxos.model.NodeId;
import java.io.IOException;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Scripts cases that random runs rarely reach: two concurrent transfers, a slow link, and deleted files. */
@Tag("slow")
class SnapshotScenesTest {

    private static final SimulationOptions OPTIONS = SimulationOptions.DEFAULT
            .withNodes(5, 5)
            .withLoad(400, 3_000)
            .withFaults(FaultPlan.only(FaultClass.SNAPSHOTS));
    private static final int SEEDS = 8;

    /** Detects concurrent transfers from the snapshot requests. Never reports a violation. */
    private static final class Fetching implements Property {
        private final TreeMap<NodeId, Long> lastAsked = new TreeMap<>();
        private boolean together;

        @Override
        public Set<TraceEvent.Kind> watches() {
            return EnumSet.of(TraceEvent.Kind.MESSAGE_SENT, TraceEvent.Kind.RESTORED);
        }

        @Override
        public String observe(TraceEvent event) {
            if (event instanceof TraceEvent.Restored restored) {
                lastAsked.remove(restored.node());
            } else if (event instanceof TraceEvent.MessageSent sent
                    && sent.message() instanceof SnapshotRequest request
                    && !request.wanted().equals(SnapshotId.NONE)) {
                lastAsked.put(sent.from(), sent.atMicros());
                together |= lastAsked.size() > 1
                        && lastAsked.values().stream().allMatch(at -> sent.atMicros() - at < 20_000);
            }
            return null;
        }
    }

    @Test
    void twoMembersFetchAtOnceWhileTheOthersGoOn() {
        int together = 0;
        long installed = 0;
        long prepared = 0;
        for (long seed = 1; seed <= SEEDS; seed++) {
            Fetching fetching = new Fetching();
            Scene scene = new Scene(seed, OPTIONS, new KeyValueWorkload(4), fetching);
            scene.runMillis(400);
            scene.node(4).crash(false);
            scene.node(5).crash(true);
            scene.runMillis(1_500);
            scene.node(4).start();
            scene.node(5).start();
            scene.runMillis(1_000);
            assertEquals("", scene.endedBy(30_000), "seed " + seed);
            together += fetching.together ? 1 : 0;
            installed += scene.cluster.snapshotCounters().count(SnapshotCounters.Kind.INSTALLED);
            prepared += scene.cluster.snapshotCounters().count(SnapshotCounters.Kind.PREPARED);
        }
        assertTrue(together >= 2 && installed >= 6, together + " runs with two at once, installed " + installed);
        assertTrue(prepared > 0, "no state was built during its transfer");
    }

    /** The node must catch up under load and over slow links, while its peers keep taking snapshots and trimming. */
    @Test
    void aSlowLinkCatchesUpWhileTheOthersTrim() {
        int underLoad = 0;
        long installed = 0;
        for (long seed = 1; seed <= SEEDS; seed++) {
            Scene scene = new Scene(seed, OPTIONS.withNodes(3, 3), new KeyValueWorkload(4));
            scene.runMillis(400);
            scene.node(3).crash(false);
            scene.runMillis(1_500);
            scene.cluster.conditions().setBandwidth(40, 20_000);
            scene.node(3).start();
            scene.runUntil(() -> scene.node(3).isUp(), 100);
            long before = scene.cluster.snapshotCounters().count(SnapshotCounters.Kind.INSTALLED);
            boolean caughtUp = scene.runUntil(
                    () -> scene.cluster.snapshotCounters().count(SnapshotCounters.Kind.INSTALLED) > before
                            && scene.isEqual()
                            && !scene.clients.isDone(),
                    1_500);
            underLoad += caughtUp ? 1 : 0;
            scene.cluster.conditions().clear();
            assertEquals("", scene.endedBy(30_000), "seed " + seed);
            installed += scene.cluster.snapshotCounters().count(SnapshotCounters.Kind.INSTALLED);
        }
        assertTrue(underLoad >= 2 && installed >= 4, underLoad + " caught up under load, installed " + installed);
    }

    /**
     * A voter loses its snapshots but keeps its log above the floor. It still votes, and fetches the state instead of
     * starting empty.
     */
    @Test
    void aVoterWhoseSnapshotsAreGoneFetchesTheStateAndKeepsItsVotes() throws IOException {
        int fetched = 0;
        for (long seed = 1; seed <= SEEDS; seed++) {
            Scene scene = new Scene(seed, OPTIONS.withNodes(3, 3), new CounterWorkload());
            scene.runMillis(1_500);
            SimulatedNode node = scene.node(2);
            node.crash(true);
            node.markDamaged();
            boolean gone = removeSnapshots(node.disk());
            node.tryToStart();
            assertTrue(node.isUp(), "seed " + seed);
            scene.runMillis(1_000);
            assertEquals("", scene.endedBy(30_000), "seed " + seed);
            fetched += gone && scene.cluster.snapshotCounters().count(SnapshotCounters.Kind.INSTALLED) > 0 ? 1 : 0;
        }
        assertTrue(fetched >= 4, "fetched in " + fetched + " runs");
    }

    /** Deletes all snapshots, and returns whether there were any. */
    private static boolean removeSnapshots(SimulatedDisk disk) throws IOException {
        List<String> found =
                disk.list().stream().filter(file -> file.endsWith(".snap")).toList();
        for (String file : found) {
            disk.delete(file);
        }
        disk.force();
        return !found.isEmpty();
    }
}
