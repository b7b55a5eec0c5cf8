// SPDX-License-Identifier: Apache-2.0
package io.paxos.consumer;

import io.paxos.LogReader;
import io.paxos.ReplicatedGroups;
import io.paxos.internal.base.log.Loggers;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Keeps one {@link GroupConsumer} for each selected group. Runs on the loop, unless a method states otherwise.
 *
 * <p>Group 0 confirms each list, the requests never overlap, and a number is never used again. So a group that has left
 * the list is deleted. While no list arrives, the known groups continue.
 */
final class GroupPoller {
    private static final Logger LOG = Loggers.of(LogConsumer.class);

    /** Each request wakes group 0. A new group has no hold until the next one. */
    private static final long POLL_MILLIS = 2_000;

    private record ListRequest(BooleanSupplier isObsolete, Runnable action) {}

    private final ConsumerContext context;
    private final ReplicatedGroups groups;
    private final IntPredicate selection;
    private final Map<Integer, GroupConsumer> consumers;
    private final Consumer<Throwable> onPermanentFailure;

    /** The actions that need a list from a later request than the open one. */
    private final List<ListRequest> waiting = new ArrayList<>();

    /** Null while the latest request has succeeded. */
    private volatile @Nullable ConsumerProgress problem;

    private long requests;
    private long failures;
    private boolean isListing;
    private boolean hasWarned;

    /** @param consumers this class adds and removes the entries */
    GroupPoller(
            ConsumerContext context,
            ReplicatedGroups groups,
            IntPredicate selection,
            Map<Integer, GroupConsumer> consumers,
            Consumer<Throwable> onPermanentFailure) {
        this.context = context;
        this.groups = groups;
        this.selection = selection;
        this.consumers = consumers;
        this.onPermanentFailure = onPermanentFailure;
        this.problem = new ConsumerProgress(0, context.threads);
    }

    /** Returns the status of the list, unless it is current. Any thread may call this. */
    Optional<ConsumerStatus> status() {
        return Optional.ofNullable(problem).map(ConsumerProgress::status);
    }

    /** Runs the action once the consumers match a list that is newer than this call. */
    void afterNextList(BooleanSupplier isObsolete, Runnable action) {
        waiting.add(new ListRequest(isObsolete, action));
        if (!isListing && failures == 0) {
            list();
        }
    }

    void list() {
        List<ListRequest> served = List.copyOf(waiting);
        waiting.clear();
        isListing = true;
        requests++;
        context.ask(groups::groupRoots, roots -> onList(roots, served), failure -> onFailure(failure, served));
    }

    private void onList(Map<Integer, Integer> roots, List<ListRequest> served) {
        List.copyOf(consumers.keySet()).stream()
                .filter(group -> !roots.containsKey(group))
                .forEach(this::remove);
        new TreeSet<>(roots.values())
                .stream()
                        .filter(root -> !consumers.containsKey(root) && selection.test(root))
                        .forEach(this::add);
        roots.keySet().stream()
                .filter(group -> !consumers.containsKey(group) && consumers.containsKey(roots.get(group)))
                .forEach(this::add);
        warnOfEmptySelection(roots);
        problem = null;
        served.forEach(request -> request.action.run());
        failures = 0;
        isListing = false;
        long latest = requests;
        context.threads.schedule(waiting.isEmpty() ? POLL_MILLIS : 0, () -> {
            if (requests == latest) {
                list();
            }
        });
    }

    /** The likely cause is a selection that names the child of a split. */
    private void warnOfEmptySelection(Map<Integer, Integer> roots) {
        if (consumers.isEmpty() && !hasWarned && !roots.values().containsAll(roots.keySet())) {
            hasWarned = true;
            LOG.warn(
                    "{}: the selection matches no group; the child of a split is selected only by its root",
                    context.name);
        }
    }

    private void onFailure(Throwable failure, List<ListRequest> served) {
        boolean canRetry = LogReader.canRetry(failure);
        ConsumerProgress progress = problem == null ? new ConsumerProgress(0, context.threads) : problem;
        progress.onFailed(failure, !canRetry);
        problem = progress;
        if (canRetry) {
            context.warn("{}: cannot list the groups, retrying: {}", context.name, failure.getMessage());
            isListing = false;
            waiting.addAll(served);
            waiting.removeIf(request -> request.isObsolete.getAsBoolean());
            context.retry(++failures, this::list);
        } else {
            onPermanentFailure.accept(failure);
        }
    }

    private void add(int group) {
        GroupConsumer consumer = new GroupConsumer(
                context, group, () -> groups.log(group).reader(), consumers::get, true, this::onGroupFailed);
        consumers.put(group, consumer);
        consumer.start();
    }

    private void remove(int group) {
        GroupConsumer consumer = consumers.remove(group);
        if (consumer != null) {
            consumer.onDeleted();
            long unread = consumer.status().lagSlots();
            if (unread > 0) {
                LOG.warn("{}: group {} was deleted; slots known to be unread: {}", context.name, group, unread);
            } else {
                LOG.info("{}: group {} was deleted; slots known to be unread: 0", context.name, group);
            }
        }
    }

    /** The reads of a deleted group fail permanently too. Only a list shows whether an operator is needed. */
    private void onGroupFailed(GroupConsumer consumer, Throwable failure) {
        if (GroupConsumer.isGap(failure) || consumer.status().isStopped()) {
            stop(consumer, failure);
            return;
        }
        consumer.onUnconfirmedFailure(failure);
        afterNextList(() -> false, () -> {
            if (consumers.containsKey(consumer.status().group())) {
                stop(consumer, failure);
            }
        });
    }

    private static void stop(GroupConsumer consumer, Throwable failure) {
        boolean hasRemedy = GroupConsumer.isGap(failure) || consumer.isStoppedByParent();
        consumer.stopAndProbe(failure, hasRemedy ? "" : ". To omit this group, pass a selection to ofGroups");
    }
}
