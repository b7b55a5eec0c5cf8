// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.member;

import io.paxos.internal.base.admission.Objection;
import io.paxos.model.NodeId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The agreed release of the state machine, as one node knows it.
 *
 * @param number the release that every member must have; 1 until the log raises it
 * @param automaticMax up to which release it rises as soon as all members run, or 0
 * @param onDemandMax up to which release it rises for a command that needs it, or 0
 * @param isCurrent whether the node has applied the log from before its start. Until then, the number may be too low
 * @param absent the unreachable members, while an automatic rise is due
 */
public record AgreedRelease(int number, int automaticMax, int onDemandMax, boolean isCurrent, List<NodeId> absent) {
    /** The view of a node whose state machine has release 0 or 1. */
    public static final AgreedRelease UNUSED = new AgreedRelease(1, 0, 0, true, List.of());

    /** The view of any other node before its first iteration. */
    static final AgreedRelease STARTING = new AgreedRelease(1, 0, 0, false, List.of());

    static final Objection PENDING =
            new Objection(Objection.Cause.UNDECIDED, "the members have not agreed on the release yet");

    boolean covers(int required) {
        return number > 1 && required <= number;
    }

    /** Returns why a command cannot enter the log, although all members have reported its release. */
    Objection objectionTo(int required) {
        if (required <= onDemandMax) {
            return PENDING;
        }
        if (required > automaticMax) {
            return Objection.lacksRelease(
                    required, "the agreed release is " + number + ", so first confirm the new one");
        }
        Objection obstacle = obstacleTo(required, absent);
        return obstacle == null ? PENDING : obstacle;
    }

    static @Nullable Objection obstacleTo(int required, List<NodeId> absent) {
        return absent.isEmpty() ? null : Objection.lacksRelease(required, "first start or remove " + absent);
    }
}
