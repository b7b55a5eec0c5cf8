// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.model.HashSlots;
import io.paxos.model.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The hosts of a cluster, and where each group lives, as one host knows it. Immutable. It can be out of date, and is
 * empty until the cluster has planned its groups.
 */
public interface ClusterLayout {
    /** Returns a number that rises with each change. Of two hosts, the one with the higher number knows more. */
    long revision();

    /** Returns the hosts in ascending order. */
    List<HostLayout> hosts();

    Optional<HostLayout> host(NodeId node);

    /** Returns whether the host is a {@linkplain HostBuilder#witness witness}. It votes, but serves no client. */
    boolean isWitness(NodeId node);

    /** Returns how many replicas the host has last reported as failed. */
    int failureCountOn(NodeId node);

    /** Returns the groups that {@link #failureCountOn} counts, in ascending order. The list ends after 32 groups. */
    List<Integer> failedGroupsOn(NodeId node);

    /** Returns the groups in ascending order. */
    List<GroupLayout> groups();

    Optional<GroupLayout> group(int number);

    /**
     * Returns the group's <em>root</em>: its ancestor that no split has created. Any other group is its own root. A
     * right in a root covers all of its descendants.
     */
    int rootOf(int group);

    /** Returns the split at which the group's current log began, if there is one. See {@link LogReader#origin}. */
    Optional<LogOrigin> originOf(int group);

    /** Returns whether a split has ever paused or moved hash slots. */
    boolean hasSplit();

    /** Returns the owner of one of the {@link HashSlots}. Empty if no group owns any. */
    Optional<GroupLayout> groupOfHashSlot(int hashSlot);

    /** Returns how many groups shared the hash slots at the founding. They are numbered from 1, and splits add more. */
    int hashSlotGroups();

    /**
     * Returns what a series of splits waits for, and how far it has come. Empty once the cluster has ended it, and has
     * planned the spread of the groups.
     */
    Optional<String> splitsInProgress();

    /** Returns why the group's last split was cancelled. Empty if it was not, or if another one has begun. */
    Optional<String> splitFailure(int group);

    /**
     * Estimates the size of a group's state from the reports of its voters, in bytes. Hosts report only changes of
     * more than about 1 MiB or 3 %, so a small group can show 0.
     */
    long reportedStateBytes(int group);

    /** Returns a sentence for each move, founding, split or replacement in progress. Leaders spread afterwards. */
    List<String> pendingWork();

    /**
     * Returns why moves wait for {@linkplain HostBuilder#stateBytesMax capacity} or for disk space on their target, by
     * group.
     */
    Map<Integer, String> capacityWaits();

    /**
     * Returns the hosts that have reported states of at least their {@link HostBuilder#stateBytesMax}. An application
     * can refuse the commands that would enlarge their groups. A report takes about two election timeouts.
     */
    List<NodeId> fullHosts();

    /**
     * Returns a sentence for each zone whose loss would stop a group or the placement. Empty if all hosts are in one
     * zone, or none has a zone.
     */
    List<String> zoneWarnings();
}
