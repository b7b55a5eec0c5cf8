// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.epaxos;

import java.util.Comparator;

/**
 * Names an instance. The <em>shared</em> commands all conflict with each other, and any other command conflicts with
 * none. So conflicts follow from the ids alone.
 *
 * @param coordinator the index of the replica that has begun the instance
 * @param number counts that replica's shared instances, or its other ones, from 1
 */
public record InstanceId(boolean isShared, int coordinator, int number) implements Comparable<InstanceId> {

    private static final Comparator<InstanceId> ORDER = Comparator.comparing(InstanceId::isShared)
            .thenComparingInt(InstanceId::number)
            .thenComparingInt(InstanceId::coordinator);

    @Override
    public int compareTo(InstanceId other) {
        return ORDER.compare(this, other);
    }
}
