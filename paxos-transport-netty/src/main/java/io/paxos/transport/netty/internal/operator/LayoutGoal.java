// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.operator;

import io.paxos.PaxosHost;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.internal.connect.FailureText;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;

/** What an operator asks of a cluster with groups. */
sealed interface LayoutGoal {
    /** A goal that group 0 stores. Any host can report its progress. */
    sealed interface Stored extends LayoutGoal {
        CompletableFuture<Void> store(PaxosHost<?> host, Duration timeout);

        MemberReply progress(LayoutProgress layout);
    }

    record AddHost(NodeId node, String address, String zone, boolean isWitness) implements Stored {
        @Override
        public CompletableFuture<Void> store(PaxosHost<?> host, Duration timeout) {
            return isWitness
                    ? host.addWitnessHost(node, address, zone, timeout)
                    : host.addHost(node, address, zone, timeout);
        }

        @Override
        public MemberReply progress(LayoutProgress layout) {
            return layout.ofServing(node);
        }

        @Override
        public String toString() {
            return "host add " + node + " " + address + (isWitness ? " --witness" : "");
        }
    }

    /** Drains a host. With {@code isForced}, the host never starts again. */
    record DrainHost(NodeId node, boolean isForced) implements Stored {
        @Override
        public CompletableFuture<Void> store(PaxosHost<?> host, Duration timeout) {
            return isForced ? host.abandonHost(node, timeout) : host.drainHost(node, timeout);
        }

        @Override
        public MemberReply progress(LayoutProgress layout) {
            return isForced ? layout.ofAbandoned(node) : layout.ofLeaving(node);
        }

        @Override
        public String toString() {
            return "host drain " + node + (isForced ? " --force" : "");
        }
    }

    record ReturnVotes(NodeId node) implements Stored {
        @Override
        public CompletableFuture<Void> store(PaxosHost<?> host, Duration timeout) {
            return host.replaceHost(node, timeout);
        }

        @Override
        public MemberReply progress(LayoutProgress layout) {
            return layout.ofServing(node);
        }

        @Override
        public String toString() {
            return "host replace " + node;
        }
    }

    record ReplaceHost(NodeId node, AddHost successor) implements Stored {
        @Override
        public CompletableFuture<Void> store(PaxosHost<?> host, Duration timeout) {
            return host.replaceHost(node, successor.node(), successor.address(), successor.zone(), timeout);
        }

        @Override
        public MemberReply progress(LayoutProgress layout) {
            MemberReply arrival = successor.progress(layout);
            if (arrival.kind() != MemberReply.Kind.DONE) {
                return arrival;
            }
            MemberReply departure = layout.ofLeaving(node);
            return departure.kind() == MemberReply.Kind.DONE
                    ? MemberReply.done(arrival.text() + "; " + departure.text())
                    : departure;
        }

        @Override
        public String toString() {
            return "host replace " + node + " " + successor.node() + " " + successor.address();
        }
    }

    record MoveGroup(int group, List<NodeId> hosts) implements Stored {
        @Override
        public CompletableFuture<Void> store(PaxosHost<?> host, Duration timeout) {
            return host.moveGroup(group, hosts, timeout);
        }

        @Override
        public MemberReply progress(LayoutProgress layout) {
            return layout.ofPinned(group, hosts);
        }

        @Override
        public String toString() {
            return "group move " + group + " " + hosts;
        }
    }

    record UnpinGroup(int group) implements Stored {
        @Override
        public CompletableFuture<Void> store(PaxosHost<?> host, Duration timeout) {
            return host.unpinGroup(group, timeout);
        }

        @Override
        public MemberReply progress(LayoutProgress layout) {
            return layout.ofUnpinned(group);
        }

        @Override
        public String toString() {
            return "group unpin " + group;
        }
    }

    /** A goal of {@link SplitRequests}. */
    sealed interface Splitting extends LayoutGoal {}

    /** Gives the hash slots from the boundary on to a new group. An empty boundary selects the middle. */
    record SplitGroup(int group, OptionalInt boundary) implements Splitting {
        @Override
        public String toString() {
            return "group split " + group + (boundary.isEmpty() ? "" : " --at " + boundary.getAsInt());
        }
    }

    /** Splits until this many groups own hash slots. */
    record SplitUntil(int groups) implements Splitting {
        @Override
        public String toString() {
            return "group split --to " + groups;
        }
    }

    record CancelSplit(int group) implements Splitting {
        @Override
        public String toString() {
            return "group split " + group + " --cancel";
        }
    }

    /** Restores one group, or all stopped ones if {@code group} is empty. A risky restore needs {@code isForced}. */
    record RestoreGroups(OptionalInt group, Path source, boolean isForced) implements LayoutGoal {
        @Override
        public String toString() {
            return "group restore " + (group.isEmpty() ? "all" : group.getAsInt()) + " --from "
                    + FailureText.printable(source.toString()) + (isForced ? " --force" : "");
        }
    }

    /** Writes a backup of all groups at one commit time. */
    record BackUpGroups(Path target) implements LayoutGoal {
        @Override
        public String toString() {
            return "backup --consistent --to " + FailureText.printable(target.toString());
        }
    }

    /** Removes the locks of one coordinator from a group. */
    record ResolveLocks(int group, int coordinator) implements LayoutGoal {
        @Override
        public String toString() {
            return "transaction resolve " + group + " --coordinator " + coordinator + " --force";
        }
    }

    /** Takes a snapshot. Without {@code allowsStale}, the replica first confirms that it is up to date. */
    record SnapshotGroup(int group, boolean allowsStale) implements LayoutGoal {}
}
