// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.operator;

import io.paxos.ClusterLayout;
import io.paxos.GroupLayout;
import io.paxos.PaxosHost;
import io.paxos.internal.facade.RunningServers;
import io.paxos.internal.facade.host.GroupSplit;
import io.paxos.internal.facade.host.PlacementLayout;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Stores splits, and reads their progress from the layout. The cluster finishes them, so any host can report it. */
record SplitRequests(PaxosHost<?> host, Duration timeout) {

    /**
     * Returns the source of the replies. The layout must be up to date.
     *
     * @param isCheck true to only follow the goal, which may have been cancelled
     */
    CompletableFuture<Supplier<MemberReply>> begin(LayoutGoal.Splitting goal, boolean isCheck) {
        if (goal instanceof LayoutGoal.SplitGroup one) {
            if (isCheck && one.boundary().isEmpty()) {
                return refuse("CHECK needs AT with the first hash slot of the new group");
            }
            int boundary = one.boundary().orElseGet(() -> boundaryOf(one.group()));
            return store(isCheck, () -> RunningServers.of(host).beginSplit(one.group(), boundary, timeout))
                    .thenApply(stored -> () -> progressOf(one.group(), boundary));
        }
        if (goal instanceof LayoutGoal.SplitUntil until) {
            int owners = ownersIn(host.layout()).size();
            return !isCheck && owners > until.groups()
                    ? refuse("the cluster has " + owners + " groups, and groups do not merge")
                    : store(isCheck, () -> RunningServers.of(host).beginSplits(until.groups(), timeout))
                            .thenApply(stored -> () -> progressTowards(until.groups()));
        }
        int group = ((LayoutGoal.CancelSplit) goal).group();
        return isCheck
                ? refuse("CANCEL ends at once, and has no CHECK")
                : host.cancelSplit(group, timeout).thenApply(wasOpen -> () -> replyToCancel(group, wasOpen));
    }

    private static CompletableFuture<Void> store(boolean isCheck, Supplier<CompletableFuture<Void>> order) {
        return isCheck ? CompletableFuture.completedFuture(null) : order.get();
    }

    private static CompletableFuture<Supplier<MemberReply>> refuse(String reason) {
        return CompletableFuture.completedFuture(() -> MemberReply.invalid(reason));
    }

    /** Returns the boundary of the split in progress, or the middle. The planner refuses an unknown group. */
    private int boundaryOf(int group) {
        ClusterLayout layout = host.layout();
        return PlacementLayout.of(layout).splits().stream()
                .filter(split -> split.parent() == group && split.isInProgress())
                .map(split -> split.hashSlots().first())
                .findFirst()
                .or(() -> layout.group(group).map(known -> known.firstHashSlot() + known.hashSlotCount() / 2))
                .orElse(0);
    }

    private MemberReply progressOf(int group, int boundary) {
        ClusterLayout layout = host.layout();
        GroupSplit split = PlacementLayout.of(layout).splits().stream()
                .filter(each -> each.parent() == group && each.hashSlots().first() == boundary)
                .findFirst()
                .orElse(null);
        if (split == null) {
            return MemberReply.failed(
                    failureOf(group, layout).orElse("the placement has no such split; repeat the command"));
        }
        return split.progress()
                .or(layout::splitsInProgress)
                .map(MemberReply::pending)
                .orElseGet(() -> done(
                        "group " + group + " has given the hash slots " + split.hashSlots() + " to group "
                                + split.child(),
                        layout));
    }

    private MemberReply progressTowards(int groups) {
        ClusterLayout layout = host.layout();
        Optional<String> wait = layout.splitsInProgress()
                .or(() -> PlacementLayout.of(layout).splits().stream()
                        .flatMap(split -> split.progress().stream())
                        .findFirst());
        List<GroupLayout> owners = ownersIn(layout);
        if (wait.isPresent()) {
            return MemberReply.pending(wait.get());
        }
        if (owners.size() >= groups) {
            return done("the cluster has " + owners.size() + (owners.size() == 1 ? " group" : " groups"), layout);
        }
        return MemberReply.failed(owners.size() + " of " + groups + " groups; "
                + owners.stream()
                        .max(Comparator.comparingInt(GroupLayout::hashSlotCount))
                        .flatMap(widest -> failureOf(widest.number(), layout))
                        .orElse("another command has ended the splits"));
    }

    private static Optional<String> failureOf(int group, ClusterLayout layout) {
        return layout.splitFailure(group).map(reason -> "the split was cancelled, and nothing is lost: " + reason);
    }

    private static List<GroupLayout> ownersIn(ClusterLayout layout) {
        return layout.groups().stream()
                .filter(group -> group.hashSlotCount() > 0)
                .toList();
    }

    private static MemberReply done(String text, ClusterLayout layout) {
        boolean moves = layout.groups().stream().anyMatch(group -> group.state() == GroupLayout.State.MOVING);
        return MemberReply.done(text + (moves ? ". Groups now move to other hosts; see group list" : ""));
    }

    private MemberReply replyToCancel(int group, boolean wasOpen) {
        if (wasOpen && host.layout().splitFailure(group).isEmpty()) {
            return MemberReply.done("the further splits are cancelled; group " + group + " had none in progress");
        }
        return wasOpen
                ? MemberReply.done("the split is cancelled, and group " + group + " keeps all its hash slots")
                : MemberReply.invalid(
                        "group " + group + " has no split to cancel; a split that has founded its group is final");
    }
}
