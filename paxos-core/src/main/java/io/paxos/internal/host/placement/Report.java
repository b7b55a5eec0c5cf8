// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.placement;

import io.paxos.internal.base.AllowedRange;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.Slots;
import io.paxos.model.FoundingId;
import io.paxos.model.Incarnation;
import io.paxos.model.NodeId;
import java.util.SortedMap;

/** A fact that a host reports. It names its assignment, founding or order, and is ignored if that is outdated. */
public sealed interface Report {

    /** One assignment of a replica. */
    record Assignment(int group, NodeId host, long revision) {}

    /**
     * The host has a durable, empty directory for the replica, and no older one.
     *
     * @param foundingId random bits. They become the founding's id if this is the last report of a new group
     */
    record Formatted(Assignment assignment, Incarnation incarnation, FoundingId foundingId) implements Report {
        public Formatted {
            if (incarnation.equals(Incarnation.NONE) || foundingId.isNone()) {
                throw new IllegalArgumentException("formatted: the incarnation or the founding id is none");
            }
        }
    }

    /** The group has chosen and completed this membership. */
    record Settled(int group, FoundingId founding, Membership membership) implements Report {}

    /** The owner of the ballot leads the group. */
    record Leads(int group, FoundingId founding, Ballot ballot) implements Report {}

    /** The directory with this incarnation has these holds on its log. */
    record Holds(Assignment assignment, Incarnation incarnation, ReplicaHolds holds) implements Report {}

    /** The replica of a stopped group will never run again. */
    record Kept(Assignment assignment) implements Report {}

    /** The host has a durable, restored directory, which is the only voter of the founding. */
    record Restored(Assignment assignment, Founding founding) implements Report {}

    /** The child's directory with this incarnation durably holds the parent's state after the slot. */
    record Forked(Assignment assignment, Incarnation incarnation, long slot) implements Report {

        public Forked {
            AllowedRange.require("fork slot", slot, 1, Slots.MAX);
        }
    }

    /**
     * The host cannot create its replica of a child, so the split should be cancelled.
     *
     * @param isTransient whether another attempt is likely to succeed
     */
    record SplitFailed(Assignment assignment, String reason, boolean isTransient) implements Report {

        public SplitFailed {
            if (reason.isEmpty() || !reason.equals(Lineage.printable(reason))) {
                throw new IllegalArgumentException("reason: it is empty, too long, or not printable ASCII");
            }
        }
    }

    /** No group waits for a vote of this host any more, so the order has ended. */
    record Replaced(NodeId host, long order) implements Report {}

    /** Clients reach the host at these addresses. */
    record Advertised(NodeId host, SortedMap<String, String> services) implements Report {
        public Advertised {
            services = HostRecord.checkedCopy(services);
        }
    }
}
