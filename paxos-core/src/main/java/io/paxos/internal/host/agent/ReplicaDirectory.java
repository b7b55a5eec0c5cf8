// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.agent;

import io.paxos.internal.host.placement.GroupRecord;
import io.paxos.internal.host.placement.ReplicaRecord;
import io.paxos.internal.journal.InspectedJournal;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.model.NodeId;
import java.io.IOException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What a host knows about the directory of one replica.
 *
 * @param owner its identity; null if that cannot be read
 * @param damage why the identity cannot be read, or the empty string
 * @param forkSlot the slot of its parent's state, if it holds that and has not joined its group yet; otherwise 0
 * @param reservation null unless the directory is only reserved
 */
public record ReplicaDirectory(
        int group,
        long assignment,
        InspectedJournal.@Nullable Owner owner,
        String damage,
        long forkSlot,
        @Nullable Reservation reservation) {
    private static final Pattern NAME = Pattern.compile("([1-9]\\d{0,6})-([1-9]\\d{0,17})");

    /** Describes a directory without a fork. */
    public ReplicaDirectory(int group, long assignment, InspectedJournal.@Nullable Owner owner, String damage) {
        this(group, assignment, owner, damage, 0, null);
    }

    /** Returns an unread directory, or empty if the name is not that of a replica. */
    public static Optional<ReplicaDirectory> named(String name) {
        Matcher parts = NAME.matcher(name);
        return parts.matches()
                ? Optional.of(of(Integer.parseInt(parts.group(1)), Long.parseLong(parts.group(2))))
                : Optional.empty();
    }

    static ReplicaDirectory of(int group, long assignment) {
        return new ReplicaDirectory(group, assignment, null, "");
    }

    public String name() {
        return group + "-" + assignment;
    }

    /** Returns this directory without its identity, which is unknown after this failure. */
    ReplicaDirectory after(Throwable failure) {
        return new ReplicaDirectory(group, assignment, null, ReplicaWork.describe(failure), 0, reservation);
    }

    /** Returns whether the host has not tried to read the identity. */
    boolean isUnread() {
        return owner == null && damage.isEmpty();
    }

    /** Returns whether the directory has joined its group, so that it can start without the placement. */
    boolean isActivated() {
        return owner != null && owner.isActivated();
    }

    /**
     * Returns whether the placement means this directory by the host's replica. The name alone does not show that,
     * because a placement that was restored from a copy uses its revisions again.
     */
    boolean isListedIn(GroupRecord known, NodeId self) {
        ReplicaRecord replica = known.replicas().get(self);
        GroupRecord.Log log = known.log();
        if (replica == null || (log != null && hasOtherFoundingThan(log))) {
            return false;
        }
        boolean votes = log != null && owner != null && log.settled().isVoter(owner.member());
        return votes || assignment == replica.assignment();
    }

    boolean hasOtherFoundingThan(GroupRecord.Log log) {
        Founding founding = owner == null ? null : owner.founding();
        return founding != null && !founding.id().equals(log.founding().id());
    }

    /** Returns the version of the newest membership that the directory has stored. */
    long membershipVersion() {
        MembershipHistory history = owner == null ? null : owner.history();
        return history == null ? 1 : history.current().version();
    }

    InspectedJournal.Owner requireOwner() throws IOException {
        if (owner == null) {
            throw new IOException(damage);
        }
        return owner;
    }
}
