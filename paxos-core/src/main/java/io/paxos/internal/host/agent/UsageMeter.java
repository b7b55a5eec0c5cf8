// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.agent;

import io.paxos.internal.host.placement.Capacities;
import io.paxos.internal.host.placement.GroupRecord;
import io.paxos.internal.host.placement.HostRecord;
import io.paxos.internal.host.placement.HostUsage;
import io.paxos.internal.host.placement.Placement;
import io.paxos.model.NodeId;
import java.util.Iterator;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Measures the {@link HostUsage} of this host, and decides which usage the placement should hold. Each report is a
 * command in group 0, so the host reports only large changes. A cluster whose states are all small reports nothing.
 */
final class UsageMeter {
    /** The time between two measurements, in election timeouts. */
    private static final int INTERVAL_TIMEOUTS = 2;

    /** The smallest change of the states that is reported, unless the host's limit is very low. */
    private static final long STEP_BYTES = 1 << 20;

    /** The reported sizes may be wrong by 1/32 of their sum. */
    private static final int SIZE_ERROR_DIVISOR = 32;

    /** The reported disk space may be wrong by 1/8. */
    private static final int DISK_ERROR_DIVISOR = 8;

    /** A state can change its size without a command. So each measurement also covers this many groups in turn. */
    private static final int SWEPT_GROUPS = 64;

    private final NodeId self;
    private final CapacitySource capacity;
    private final long intervalMillis;
    private final SortedMap<Integer, Long> sizes = new TreeMap<>();
    private final Set<Integer> changed = new TreeSet<>();
    private int lastSwept;

    /** The reported usage with which {@link #sizes} were last compared, and whether they differ from it. */
    private @Nullable HostUsage compared;

    private boolean areSizesDue;
    private long dueMillis = Long.MIN_VALUE;
    private HostUsage measured = HostUsage.UNKNOWN;
    private @Nullable HostUsage toReport;

    /** The groups that wait for capacity, as of {@link #waitingRevision}. */
    private Set<Integer> waiting = Set.of();

    private long waitingRevision = -1;

    UsageMeter(NodeId self, CapacitySource capacity, long electionTimeoutMillis) {
        this.self = self;
        this.capacity = capacity;
        this.intervalMillis = INTERVAL_TIMEOUTS * electionTimeoutMillis;
    }

    /** Includes the group in the next measurement. */
    void onChange(int group) {
        changed.add(group);
    }

    /** Measures the host if that is due. */
    void observe(Placement placement, long nowMillis) {
        HostRecord host = placement.hosts().get(self);
        if (host == null || nowMillis < dueMillis) {
            return;
        }
        dueMillis = nowMillis + intervalMillis;
        waitingRevision = -1;
        HostUsage reported = host.usage();
        long limitBefore = measured.stateBytesMax();
        measured = new HostUsage(
                capacity.stateBytesMax(), capacity.diskFreeBytes(), measured.largest(), measured.otherBytes());
        if (updateSizes(placement, reported) || !reported.equals(compared) || limitBefore != measured.stateBytesMax()) {
            compared = reported;
            measured = HostUsage.of(measured.stateBytesMax(), measured.diskFreeBytes(), sizes);
            areSizesDue = hasOtherSizes(reported, sizes)
                    || isFull(reported, sizes.keySet()) != isFull(measured, sizes.keySet());
        }
        boolean isUsed = placement.hosts().values().stream()
                .anyMatch(other -> !other.usage().equals(HostUsage.UNKNOWN));
        toReport = areSizesDue || (isUsed && hasOtherLimits(reported)) ? measured : null;
    }

    /** Returns whether any size has changed. */
    private boolean updateSizes(Placement placement, HostUsage reported) {
        Iterator<Integer> swept =
                placement.groups().tailMap(lastSwept + 1).keySet().iterator();
        for (int i = 0; i < SWEPT_GROUPS && swept.hasNext(); i++) {
            lastSwept = swept.next();
            changed.add(lastSwept);
        }
        lastSwept = swept.hasNext() ? lastSwept : 0;
        boolean hasChanged = false;
        for (int number : changed) {
            GroupRecord group = placement.groups().get(number);
            if (group != null && group.fullVoters().contains(self)) {
                // A replica that is down or loading needs its old size again soon.
                Long bytes = capacity.stateBytes(number).orElse(reported.bytesOf(number));
                hasChanged |= !bytes.equals(sizes.put(number, bytes));
            } else {
                hasChanged |= sizes.remove(number) != null;
            }
        }
        changed.clear();
        return hasChanged;
    }

    private static boolean isFull(HostUsage usage, Set<Integer> groups) {
        return groups.stream().mapToLong(usage::bytesOf).sum() >= usage.stateBytesMax();
    }

    private boolean hasOtherSizes(HostUsage reported, SortedMap<Integer, Long> sizes) {
        long sum = sizes.values().stream().mapToLong(Long::longValue).sum();
        long stepBytes = Math.min(STEP_BYTES, measured.stateBytesMax() / SIZE_ERROR_DIVISOR);
        return errorOf(reported, sizes) - errorOf(measured, sizes) > Math.max(stepBytes, sum / SIZE_ERROR_DIVISOR);
    }

    private static long errorOf(HostUsage usage, SortedMap<Integer, Long> sizes) {
        return sizes.entrySet().stream()
                .mapToLong(size -> Math.abs(size.getValue() - usage.bytesOf(size.getKey())))
                .sum();
    }

    private boolean hasOtherLimits(HostUsage reported) {
        return reported.stateBytesMax() != measured.stateBytesMax()
                || Math.abs(reported.diskFreeBytes() - measured.diskFreeBytes())
                        > Math.max(STEP_BYTES, measured.diskFreeBytes() / DISK_ERROR_DIVISOR);
    }

    /** Returns the usage that the placement should hold for this host. */
    HostUsage wantedIn(HostRecord host) {
        return toReport != null ? toReport : host.usage();
    }

    /** Returns whether the host must not create its replica of the group yet. */
    boolean mustWait(Placement placement, int group) {
        GroupRecord known = placement.groups().get(group);
        if (known == null || known.log() == null) {
            return false; // A new group has no state yet.
        }
        if (waitingRevision != placement.revision()) {
            waitingRevision = placement.revision();
            waiting = new Capacities(placement, self, measured).waitingOn(self).keySet();
            if (differsForOthers(placement)) {
                toReport = measured;
            }
        }
        return waiting.contains(group);
    }

    /** The other hosts explain a wait from the reported usage, so that must lead to the same result. */
    private boolean differsForOthers(Placement placement) {
        return !new Capacities(placement).waitingOn(self).keySet().equals(waiting);
    }
}
