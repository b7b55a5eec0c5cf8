// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.routed;

import io.paxos.internal.facade.Timeouts;
import io.paxos.internal.facade.routed.ExchangeReport.HeldLock;
import io.paxos.internal.facade.routed.TransactionListing.CoordinatorState;
import io.paxos.internal.facade.routed.TransactionListing.ListedLock;
import io.paxos.internal.facade.routed.TransactionListing.ListedOutbox;
import io.paxos.internal.facade.routed.TransactionListing.ListedTransaction;
import io.paxos.internal.group.exchange.SlotLocks;
import io.paxos.model.FoundingId;
import io.paxos.model.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;

/** Asks all groups for one {@link TransactionListing}. */
public final class TransactionSurvey {
    private static final Duration OLD = Duration.ofMillis(SlotLocks.WAIT_MILLIS);

    private final HostRelay relay;
    private final Duration timeout;
    private final Map<Integer, ExchangeReport> reports = new ConcurrentSkipListMap<>();
    private final SortedMap<Integer, String> uncovered = new ConcurrentSkipListMap<>();
    private final Set<Integer> unasked = ConcurrentHashMap.newKeySet();

    public TransactionSurvey(HostRelay relay, Duration timeout) {
        this.relay = relay;
        this.timeout = Timeouts.require("timeout", timeout);
    }

    public CompletableFuture<TransactionListing> run() {
        return relay.groupNumbers()
                .thenCompose(groups -> ask(withoutUnused(groups), reports))
                .thenCompose(done -> ask(unaskedCoordinators(), reports))
                .thenCompose(done -> confirmLocks());
    }

    /** A dormant group has no lock, transaction or message, and a question would start it. */
    private List<Integer> withoutUnused(List<Integer> groups) {
        groups.stream().filter(relay.host.core.dormant()::isUnusedEverywhere).forEach(unasked::add);
        return groups.stream().filter(group -> !unasked.contains(group)).toList();
    }

    /** Returns the skipped groups that coordinate a listed lock. Only the coordinator knows the state of a lock. */
    private List<Integer> unaskedCoordinators() {
        return reports.values().stream()
                .flatMap(report -> report.locks().stream())
                .map(lock -> lock.owner().coordinator())
                .filter(unasked::remove)
                .toList();
    }

    private CompletableFuture<Void> ask(List<Integer> groups, Map<Integer, ExchangeReport> answers) {
        return CompletableFuture.allOf(groups.stream()
                .map(group -> relay.log(group)
                        .call(FoundingId.NONE, NodeId.NONE, ExchangeReport.callTo(group), timeout)
                        .handle((report, thrown) -> thrown == null
                                ? answers.put(group, report)
                                : uncovered.put(group, String.valueOf(thrown.getMessage()))))
                .toArray(CompletableFuture<?>[]::new));
    }

    /**
     * Asks the groups with old locks a second time. A transaction may end between the answers of its participant and
     * its coordinator. Only a lock that outlasts the coordinator's answer can be forgotten.
     */
    private CompletableFuture<TransactionListing> confirmLocks() {
        Map<Integer, ExchangeReport> later = new ConcurrentSkipListMap<>();
        List<Integer> locked = reports.entrySet().stream()
                .filter(each -> each.getValue().locks().stream().anyMatch(TransactionSurvey::isOld))
                .map(Map.Entry::getKey)
                .toList();
        return ask(locked, later).thenApply(done -> listingWith(later));
    }

    private static boolean isOld(HeldLock lock) {
        return lock.age().compareTo(OLD) >= 0;
    }

    private TransactionListing listingWith(Map<Integer, ExchangeReport> ofLockedGroups) {
        List<ListedTransaction> transactions = reports.values().stream()
                .flatMap(report -> report.transactions().stream())
                .sorted(Comparator.comparing(ListedTransaction::age).reversed())
                .toList();
        Set<String> open = transactions.stream()
                .map(each -> each.coordinator() + "/" + each.id())
                .collect(Collectors.toSet());
        List<ListedLock> locks = new ArrayList<>();
        ofLockedGroups.forEach((group, report) -> report.locks().stream()
                .filter(TransactionSurvey::isOld)
                .forEach(lock -> locks.add(listed(group, lock, open))));
        locks.sort(Comparator.comparing(ListedLock::age).reversed());
        List<ListedOutbox> outboxes = reports.values().stream()
                .map(ExchangeReport::outbox)
                .filter(outbox -> outbox.messages() > 0 || outbox.isHeld())
                .sorted(Comparator.comparing(ListedOutbox::age).reversed())
                .toList();
        return new TransactionListing(locks, transactions, outboxes, uncovered);
    }

    private ListedLock listed(int group, HeldLock lock, Set<String> open) {
        int coordinator = lock.owner().coordinator();
        String id = ExchangeReport.textOf(lock.owner().position());
        ExchangeReport report = reports.get(coordinator);
        CoordinatorState state;
        if (unasked.contains(coordinator)) {
            state = CoordinatorState.WAITING;
        } else if (report == null) {
            state = uncovered.containsKey(coordinator) ? CoordinatorState.UNREACHABLE : CoordinatorState.MISSING;
        } else {
            boolean beganLater = lock.owner().position().slot() > report.slot();
            state = beganLater || open.contains(coordinator + "/" + id)
                    ? CoordinatorState.WAITING
                    : CoordinatorState.FORGOTTEN;
        }
        return new ListedLock(group, lock.hashSlots(), lock.age(), coordinator, id, state);
    }
}
