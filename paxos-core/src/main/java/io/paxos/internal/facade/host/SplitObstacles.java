// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.host;

import io.paxos.DiskStateMachine;
import io.paxos.KeyedDiskStateMachine;
import io.paxos.KeyedStateMachine;
import io.paxos.ReadLevel;
import io.paxos.StateMachine;
import io.paxos.internal.base.UserFailures;
import io.paxos.internal.facade.node.DirectoryProbes;
import io.paxos.internal.facade.node.RunningNode;
import io.paxos.internal.host.placement.HostRecord;
import io.paxos.internal.snapshot.StoreArchive;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/** Finds the reasons why a split would fail, before it pauses any key. */
final class SplitObstacles {

    /** The space for the child's log, in bytes. */
    private static final long RESERVE_BYTES = 64L << 20;

    private SplitObstacles() {}

    /** Returns why no group with this state machine can split, or null. */
    static @Nullable String ofMachine(StateMachine machine) {
        Class<?> needed = machine instanceof DiskStateMachine ? KeyedDiskStateMachine.class : KeyedStateMachine.class;
        return needed.isInstance(machine) ? null : "its state machine does not implement " + needed.getSimpleName();
    }

    /** Returns why this replica cannot fork, or null. Reads the disk. */
    static @Nullable String ofReplica(NodeHandle<?> replica, HostRuntime<?> host) {
        String obstacle = ofMachine(replica.stateMachine());
        if (obstacle == null && !(replica.stateMachine() instanceof DiskStateMachine)) {
            MeasuredCapacity<?> sizes = new MeasuredCapacity<>(host);
            long hostBytes = host.groups().stream()
                    .mapToLong(each -> sizes.stateBytes(each.number()).orElse(0))
                    .sum();
            obstacle = ofHeap(
                    hostBytes,
                    dormantBytesOf(host),
                    sizes.stateBytes(replica.number()).orElse(0),
                    Runtime.getRuntime().maxMemory());
        }
        if (obstacle != null) {
            return obstacle;
        }
        RunningNode node = replica.node();
        if (node.keys.admitsMisplacedKeys()
                && node.read(
                                ReadLevel.LOCAL,
                                () -> UserFailures.call("the check of the keys", node.keys::holdsMisplacedKey))
                        .join()
                        .value()) {
            return "it holds keys outside its hash slots " + node.keys.served()
                    + ", which a split would delete; move them to the groups that own them";
        }
        long neededBytes = RESERVE_BYTES + copyBytesOf(replica);
        long freeBytes = replica.node().runtime().diskFreeBytes().orElse(Long.MAX_VALUE);
        return freeBytes >= neededBytes
                ? null
                : "the disk has " + freeBytes + " free bytes, and the new group needs " + neededBytes;
    }

    /** The placement keeps the last sizes that the host has reported, also across its restarts. */
    private static long dormantBytesOf(HostRuntime<?> host) {
        HostRecord own = host.placement().hosts().get(host.configuration.node());
        return own == null
                ? 0
                : host.core.dormant().groups().stream()
                        .mapToLong(own.usage()::bytesOf)
                        .sum();
    }

    /** Dormant states return to the heap on demand. Even if they never fit together, the running ones must. */
    static @Nullable String ofHeap(long runningBytes, long dormantBytes, long groupBytes, long heapBytes) {
        String ofAll = ofHeap(runningBytes + dormantBytes, groupBytes, heapBytes);
        return ofAll != null ? ofAll : ofHeap(runningBytes, groupBytes, heapBytes);
    }

    /**
     * Returns why the heap cannot hold a second copy of the group, or null. All hosts of the group would run out of
     * memory together. States that exceed the heap already are evidently stored elsewhere.
     */
    static @Nullable String ofHeap(long hostBytes, long groupBytes, long heapBytes) {
        return hostBytes + groupBytes <= heapBytes / 4 * 3 || hostBytes > heapBytes
                ? null
                : "the states and a copy of the group need " + (hostBytes + groupBytes)
                        + " bytes, which exceeds three quarters of the heap; raise -Xmx";
    }

    /** Hard links take no space at first. But both groups then compact the whole store, and keep its old files. */
    private static long copyBytesOf(NodeHandle<?> replica) {
        if (!(replica.stateMachine() instanceof DiskStateMachine)) {
            return replica.node().runtime().status().snapshots().bytes();
        }
        try {
            return 2
                    * DirectoryProbes.storesIn(replica.node().configuration().directory())
                            .estimateBytes(StoreArchive.CURRENT);
        } catch (IOException unreadable) {
            throw new UncheckedIOException("its store cannot be measured: " + unreadable, unreadable);
        }
    }
}
