// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.placement;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.internal.base.AllowedRange;
import io.paxos.internal.model.Membership;

/**
 * The settings that the first plan fixes.
 *
 * @param groups the number of groups that own hash slots. They are numbered from 1
 * @param replicas the voters per group
 * @param alpha the α of each group; see {@link Membership#alpha()}
 */
public record PlacementSettings(int groups, int replicas, int alpha) {
    /** Maximum number of groups, with or without hash slots. */
    public static final int GROUPS_MAX = 16_384;

    /** Maximum number of groups at format level 1, which all releases read. */
    public static final int LEVEL_1_GROUPS_MAX = 4_096;

    /** The highest number of a group. */
    public static final int GROUP_NUMBER_MAX = 1_000_000;

    public PlacementSettings {
        AllowedRange.require("groups", groups, 0, GROUPS_MAX);
        checkArgument(replicas == 1 || replicas == 3 || replicas == 5, "replicas: " + replicas + " is not 1, 3 or 5");
        AllowedRange.require("alpha", alpha, "slots", 1, Membership.ALPHA_MAX);
    }

    /** Returns how many of this many voters may be witnesses. Every quorum must contain a full voter. */
    public static int witnessesMax(int voters) {
        return (voters - 1) / 2;
    }
}
