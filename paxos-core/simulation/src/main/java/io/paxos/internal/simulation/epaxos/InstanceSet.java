// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.epaxos;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;

/**
 * A set that contains the first instances of each coordinator. Its instances are either all shared, or all not.
 *
 * @param highest the highest contained number of each coordinator, or 0
 */
public record InstanceSet(List<Integer> highest) {

    static InstanceSet empty(int replicas) {
        return new InstanceSet(Collections.nCopies(replicas, 0));
    }

    boolean contains(InstanceId id) {
        return id.number() <= highest.get(id.coordinator());
    }

    int size() {
        return highest.stream().mapToInt(Integer::intValue).sum();
    }

    /** Returns this set with the instance, and with the earlier ones of its coordinator. */
    InstanceSet with(InstanceId id) {
        if (contains(id)) {
            return this;
        }
        List<Integer> raised = new ArrayList<>(highest);
        raised.set(id.coordinator(), id.number());
        return new InstanceSet(raised);
    }

    InstanceSet union(InstanceSet other) {
        return new InstanceSet(IntStream.range(0, highest.size())
                .mapToObj(each -> Math.max(highest.get(each), other.highest.get(each)))
                .toList());
    }

    /** Returns the coordinator's first instance outside this set. */
    InstanceId next(boolean isShared, int coordinator) {
        return new InstanceId(isShared, coordinator, highest.get(coordinator) + 1);
    }

    /** Lists the instances that the other set lacks. */
    List<InstanceId> without(InstanceSet other, boolean isShared) {
        List<InstanceId> ids = new ArrayList<>();
        for (int coordinator = 0; coordinator < highest.size(); coordinator++) {
            for (int number = other.highest.get(coordinator) + 1; number <= highest.get(coordinator); number++) {
                ids.add(new InstanceId(isShared, coordinator, number));
            }
        }
        return ids;
    }
}
