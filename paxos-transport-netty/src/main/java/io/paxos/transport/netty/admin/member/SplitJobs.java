// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.admin.member;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.paxos.ClusterLayout;
import io.paxos.GroupLayout;
import io.paxos.GroupSplit;
import io.paxos.PaxosException;
import io.paxos.PaxosHost;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs splits on their own threads, so that they outlast their clients. The placement stores one split at a time, and
 * the hosts finish it by themselves. A job orders the next one, and spreads the groups at the end. If the job's host
 * ends, a {@code CHECK} on another host starts it again. Thread-safe.
 */
final class SplitJobs {

    private static final Logger LOG = LoggerFactory.getLogger(LayoutService.class);

    /** Bounds each wait for the other hosts. */
    private static final Duration HOSTS_TIMEOUT = Duration.ofMinutes(10);

    /** Maximum number of jobs, including the ended ones whose outcome a client may still ask for. */
    private static final int JOBS_MAX = 64;

    /** The progress of a job that has stored nothing yet. */
    static final MemberReply PLANNING = MemberReply.pending("the placement plans the split");

    private final PaxosHost<?> host;

    /** The jobs, oldest first. */
    private final Map<LayoutGoal.Splitting, SplitJob> jobs = new LinkedHashMap<>();

    SplitJobs(PaxosHost<?> host) {
        this.host = host;
    }

    /** Starts or finds the job, and returns the source of its replies. The layout must be up to date. */
    Supplier<MemberReply> follow(LayoutGoal.SplitUntil goal, boolean isCheck) {
        long owners = ownersIn(host.layout());
        if (!isCheck && owners > goal.groups()) {
            return () -> MemberReply.invalid("the cluster has " + owners + " groups, and groups do not merge");
        }
        SplitJob known = isCheck ? find(goal) : null;
        return known == null ? start(goal) : known::progress;
    }

    /** Like {@link #follow(LayoutGoal.SplitUntil, boolean)}. A check never orders the split, which may be cancelled. */
    Supplier<MemberReply> follow(LayoutGoal.SplitGroup requested, boolean isCheck) {
        if (isCheck && requested.boundary().isEmpty()) {
            return () -> MemberReply.invalid("CHECK needs AT with the first hash slot of the new group");
        }
        LayoutGoal.SplitGroup goal = requested.boundary().isEmpty() ? withBoundary(requested) : requested;
        if (!isCheck) {
            return start(goal);
        }
        return () -> {
            SplitJob known = find(goal);
            GroupSplit split = splitOf(goal).orElse(null);
            if (known != null && (split == null || !known.hasFailed())) {
                return known.progress();
            } else if (split == null) {
                return MemberReply.failed(host.layout()
                        .splitFailure(goal.group())
                        .map(reason -> "the split was cancelled, and nothing is lost: " + reason)
                        .orElse("the placement has no such split; repeat the command"));
            }
            return split.progress().map(MemberReply::pending).orElseGet(() -> start(goal)
                    .get());
        };
    }

    /** Keeps the goal if the group cannot be halved. The planner then states why. */
    private LayoutGoal.SplitGroup withBoundary(LayoutGoal.SplitGroup goal) {
        ClusterLayout layout = host.layout();
        return layout.splits().stream()
                .filter(split -> split.parent() == goal.group() && split.isInProgress())
                .map(split -> split.hashSlots().first())
                .findFirst()
                .or(() -> layout.group(goal.group())
                        .filter(group -> group.hashSlotCount() > 1)
                        .map(group -> group.firstHashSlot() + group.hashSlotCount() / 2))
                .map(boundary -> new LayoutGoal.SplitGroup(goal.group(), OptionalInt.of(boundary)))
                .orElse(goal);
    }

    private Optional<GroupSplit> splitOf(LayoutGoal.SplitGroup goal) {
        return host.layout().splits().stream()
                .filter(split -> split.parent() == goal.group()
                        && goal.boundary()
                                .equals(OptionalInt.of(split.hashSlots().first())))
                .findFirst();
    }

    private static long ownersIn(ClusterLayout layout) {
        return layout.groups().stream()
                .filter(group -> group.hashSlotCount() > 0)
                .count();
    }

    /** Omits a job that has ended without knowing its outcome. */
    private synchronized @Nullable SplitJob find(LayoutGoal.Splitting goal) {
        SplitJob job = jobs.get(goal);
        MemberReply outcome = job == null ? null : job.outcome;
        return outcome != null && outcome.kind() == MemberReply.Kind.OPEN ? null : job;
    }

    private synchronized Supplier<MemberReply> start(LayoutGoal.Splitting goal) {
        SplitJob known = jobs.get(goal);
        if (known != null && known.outcome == null) {
            return known::progress;
        }
        jobs.remove(goal);
        if (jobs.size() == JOBS_MAX) {
            jobs.values().stream()
                    .filter(job -> job.outcome != null)
                    .findFirst()
                    .ifPresent(job -> jobs.remove(job.goal));
        }
        if (jobs.size() == JOBS_MAX) {
            return () -> MemberReply.invalid(host.node() + " runs " + JOBS_MAX + " splits; wait for one of them");
        }
        SplitJob job = new SplitJob(goal);
        new DefaultThreadFactory("paxos-split", true).newThread(job::run).start();
        jobs.put(goal, job);
        return job::progress;
    }

    private final class SplitJob {
        private final LayoutGoal.Splitting goal;
        private volatile @Nullable MemberReply outcome;

        SplitJob(LayoutGoal.Splitting goal) {
            this.goal = goal;
        }

        boolean hasFailed() {
            MemberReply result = outcome;
            return result != null && result.kind() != MemberReply.Kind.DONE;
        }

        void run() {
            long ownersBefore = ownersIn(host.layout());
            MemberReply result = MemberReply.failed("the split ended with an error; see the log of " + host.node());
            try {
                String text = split();
                boolean moves =
                        host.layout().groups().stream().anyMatch(group -> group.state() == GroupLayout.State.MOVING);
                result = MemberReply.done(text + (moves ? ". Groups now move to other hosts; see group list" : ""));
            } catch (IllegalArgumentException | IllegalStateException refused) {
                boolean hasChanged = refused instanceof IllegalStateException || ownersIn(host.layout()) > ownersBefore;
                String reason = count() + refused.getMessage();
                result = hasChanged ? MemberReply.failed(reason) : MemberReply.invalid(reason);
            } catch (InterruptedException | PaxosException open) {
                result = MemberReply.of(MemberReply.Kind.OPEN, "UNKNOWN " + count() + open.getMessage());
            } finally {
                outcome = result;
                LOG.info("{}: {}: {}", host.node(), goal, result.text());
            }
        }

        private String split() throws InterruptedException {
            if (goal instanceof LayoutGoal.SplitGroup one) {
                int child = one.boundary().isPresent()
                        ? host.splitGroup(one.group(), one.boundary().getAsInt(), HOSTS_TIMEOUT)
                        : host.splitGroup(one.group(), HOSTS_TIMEOUT);
                return "group " + one.group() + " has given the hash slots "
                        + host.layout().splitThatCreated(child).orElseThrow().hashSlots() + " to group " + child;
            }
            var unused = host.splitUntil(((LayoutGoal.SplitUntil) goal).groups(), HOSTS_TIMEOUT);
            long owners = ownersIn(host.layout());
            return "the cluster has " + owners + (owners == 1 ? " group" : " groups");
        }

        private String count() {
            return goal instanceof LayoutGoal.SplitUntil until
                    ? ownersIn(host.layout()) + " of " + until.groups() + " groups; "
                    : "";
        }

        MemberReply progress() {
            MemberReply result = outcome;
            if (result != null) {
                return result;
            }
            if (goal instanceof LayoutGoal.SplitGroup one) {
                return splitOf(one)
                        .map(split -> MemberReply.pending(split.progress().orElse("the placement spreads the groups")))
                        .orElse(PLANNING);
            }
            ClusterLayout layout = host.layout();
            return layout.splits().stream()
                    .flatMap(split -> split.progress().stream())
                    .findFirst()
                    .or(() -> layout.groups().stream()
                            .max(Comparator.comparingInt(GroupLayout::hashSlotCount))
                            .filter(largest -> largest.state() != GroupLayout.State.RUNNING)
                            .map(largest -> "group " + largest.number() + " must first run on " + largest.target()))
                    .map(text -> MemberReply.pending(count() + text))
                    .orElse(PLANNING);
        }
    }
}
