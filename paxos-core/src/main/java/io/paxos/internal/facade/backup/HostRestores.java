// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.backup;

import static io.paxos.internal.base.Checks.checkArgument;
import static io.paxos.internal.base.Checks.checkIo;

import io.paxos.BackupListener;
import io.paxos.ClusterLayout;
import io.paxos.GroupLayout;
import io.paxos.KeyedStateMachine;
import io.paxos.PaxosException;
import io.paxos.ReadLevel;
import io.paxos.RestoreReport;
import io.paxos.internal.facade.host.HostHealth;
import io.paxos.internal.facade.host.HostRuntime;
import io.paxos.internal.facade.host.PlanSubmitter;
import io.paxos.internal.facade.node.RunningNode;
import io.paxos.internal.host.backup.BackupManifest;
import io.paxos.internal.host.backup.RestoreSource;
import io.paxos.internal.host.backup.TenantList;
import io.paxos.internal.host.placement.GroupRecord;
import io.paxos.internal.host.placement.Placement;
import io.paxos.internal.host.runtime.HostFiles;
import io.paxos.internal.node.backup.BackupObserver;
import io.paxos.internal.node.backup.RestoreWriter;
import io.paxos.internal.storage.IoFailures;
import io.paxos.model.HashSlotRange;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Runs one restore at a time on a host, and finds each group's data in the source. */
public final class HostRestores {
    public static final String RISK =
            "A restored group shows another moment than the others. Transactions may then be applied"
                    + " in only some groups. Messages may be lost, or come from a state that no longer exists."
                    + " Locks may stay until transaction resolve removes them";

    private final HostRuntime<?> host;
    private final PlanSubmitter plans;
    private final Supplier<ClusterLayout> layouts;
    private final AtomicBoolean isRestoring = new AtomicBoolean();
    private final AtomicLong attempts = new AtomicLong();

    public HostRestores(HostRuntime<?> host, PlanSubmitter plans, Supplier<ClusterLayout> layouts) {
        this.host = host;
        this.plans = plans;
        this.layouts = layouts;
    }

    /** Implements {@code PaxosHost.restoreGroup}. */
    public RestoreReport restoreOne(int group, Path path, BackupListener listener, Duration timeout, boolean isForced)
            throws IOException, InterruptedException {
        begin();
        try {
            RestoreSource source = new RestoreSource(path);
            checkRisk(usesExchange(List.of(group), source, listener, timeout), "", isForced, listener);
            return restore(group, source, listener, timeout, isForced);
        } finally {
            isRestoring.set(false);
        }
    }

    /** Implements {@code PaxosHost.restoreStoppedGroups}. */
    public SortedMap<Integer, RestoreReport> restoreStopped(
            Path path, BackupListener listener, Duration timeout, boolean isForced)
            throws IOException, InterruptedException {
        begin();
        try {
            checkArgument(
                    !stoppedGroups().isEmpty(),
                    "no group is stopped; name one group, or start a new cluster with --restoring");
            RestoreSource source = fitting(() -> RestoreSource.ofAllGroups(path));
            checkArgument(!source.groups().isEmpty(), path + " is no directory with backups of groups");
            BackupObserver observer = new ListenerObserver(listener);
            BackupManifest manifest = fitting(() -> Optional.ofNullable(source.manifest(observer)))
                    .orElse(null);
            Placement old = source.isHostDirectory() ? placementOfHost(path, timeout) : null;
            SortedMap<Integer, Integer> children =
                    old == null ? fitting(() -> source.children(observer)) : SurvivingPlacement.childrenIn(old);
            TenantList tenants = manifest == null ? tenantsOf(source, old, observer) : null;
            source.omitDeleted(tenants);
            List<Integer> created = createdGroups(source, listener, timeout);
            // Only a restore of all groups together shows one moment.
            if (created.isEmpty()
                    && (manifest == null
                            || stoppedGroups().size() < layouts.get().groups().size())) {
                String cause = manifest == null
                        ? path + " has no manifest of a consistent backup. "
                        : "Some groups already run. If an interrupted restore of this backup has started them,"
                                + " --force is safe. ";
                checkRisk(
                        (old != null && old.hasExchange()) || usesExchange(source.groups(), source, listener, timeout),
                        cause,
                        isForced,
                        listener);
            }
            addChildren(children, timeout);
            if (manifest != null) {
                addTenants(manifest.slots().keySet(), manifest.deletedGroups(), timeout);
            } else if (tenants != null) {
                addListedTenants(tenants, timeout);
            }
            // No other group may start yet, because it would deliver its messages to the wrong state.
            requireNoneCreated(created, new TreeMap<>());
            SortedMap<Integer, RestoreReport> reports = restoreEach(source, listener, timeout, isForced);
            requireNoneCreated(createdGroups(source, listener, timeout), reports);
            requireComplete(path, source, reports);
            return Collections.unmodifiableSortedMap(reports);
        } finally {
            isRestoring.set(false);
        }
    }

    /** Returns the groups of the source that have begun empty in this cluster, and so lack the source's data. */
    private List<Integer> createdGroups(RestoreSource source, BackupListener listener, Duration timeout)
            throws IOException, InterruptedException {
        host.prepareToBlock();
        var _ = RunningNode.await(host.placementNode().read(ReadLevel.LINEARIZABLE, () -> true, timeout));
        Placement placement = host.placement();
        int replicas = Objects.requireNonNull(placement.settings()).replicas();
        BackupObserver observer = new ListenerObserver(listener);
        List<Integer> created = new ArrayList<>();
        for (int number : source.groups()) {
            GroupRecord group = placement.groups().get(number);
            if (group == null || group.isStopped()) {
                continue;
            }
            GroupRecord.Log log = group.log();
            if (log == null
                    || !(RestoreWriter.hasFounded(log.founding(), replicas)
                            || source.isFromLog(number, log.founding().id(), observer))) {
                created.add(number);
            }
        }
        return created;
    }

    private static void requireNoneCreated(List<Integer> created, SortedMap<Integer, RestoreReport> reports)
            throws IOException {
        if (!created.isEmpty()) {
            throw failure(
                    reports,
                    "this cluster has created " + HostHealth.name(created) + " without the data of the source."
                            + " Restore each by its number with --force, which discards its new commands."
                            + " Then restore any stopped groups",
                    null);
        }
    }

    /** Messages can wait in an outbox before the placement has enabled the exchange. */
    public boolean isExchangeInUse() {
        return host.placement().hasExchange()
                || host.groups().stream()
                        .anyMatch(group -> group.node().rules().exchange().tables() != null);
    }

    /** Returns whether the cluster, or the source of one of the groups, has used transactions or messages. */
    private boolean usesExchange(
            Collection<Integer> groups, RestoreSource source, BackupListener listener, Duration timeout)
            throws IOException, InterruptedException {
        host.prepareToBlock();
        var _ = RunningNode.await(host.placementNode().read(ReadLevel.LINEARIZABLE, () -> true, timeout));
        if (isExchangeInUse()) {
            return true;
        }
        BackupObserver observer = new ListenerObserver(listener);
        for (int group : groups) {
            if (OwnReplica.at(source.pathOf(group, observer), host, group) == null
                    && source.usesExchange(group, observer)) {
                return true;
            }
        }
        return false;
    }

    private static void checkRisk(boolean usesExchange, String cause, boolean isForced, BackupListener listener) {
        if (usesExchange && !isForced) {
            throw new IllegalArgumentException("the groups use transactions or messages, so nothing was restored. "
                    + cause + RISK + ". To accept that, add --force, or pass isForced");
        }
        if (usesExchange) {
            listener.warning(RISK);
        }
    }

    /** Returns null for the directory of a host whose placement is unreadable. */
    private @Nullable TenantList tenantsOf(RestoreSource source, @Nullable Placement old, BackupObserver observer) {
        if (source.isHostDirectory()) {
            return old == null ? null : TenantList.of(host.configuration.cluster(), old);
        }
        return fitting(() -> source.tenants(observer));
    }

    private interface SourceRead<T> {
        T run() throws IOException;
    }

    /** Reads the source before any change. A failure then means that the source does not fit. */
    private static <T> T fitting(SourceRead<T> read) {
        try {
            return read.run();
        } catch (IOException unusable) {
            throw new IllegalArgumentException(IoFailures.describe(unusable), unusable);
        }
    }

    /**
     * A tenant without data in this source stays stopped, so that no service creates it empty. The operator can restore
     * it from another source, or delete it. So this cluster may have deleted a tenant, or have one that a list omits.
     */
    private void addListedTenants(TenantList listed, Duration timeout) throws InterruptedException {
        Set<Integer> groups = new TreeSet<>(listed.tenants());
        groups.removeAll(host.placement().deletedGroups());
        Set<Integer> deleted = new TreeSet<>(listed.deletedGroups());
        deleted.removeAll(host.placement().groups().keySet());
        addTenants(groups, deleted, timeout);
    }

    /** Lists all groups before the first one runs. Its messages would otherwise find their receiver missing. */
    private void addTenants(Set<Integer> groups, Set<Integer> deleted, Duration timeout) throws InterruptedException {
        host.prepareToBlock();
        while (!host.placement().groups().keySet().containsAll(groups)
                || !host.placement().deletedGroups().containsAll(deleted)) {
            long revision = host.placement().revision();
            RunningNode.await(plans.submit(planner -> planner.restoreTenants(groups, deleted), timeout));
            var _ = host.thread.await(() -> host.placement().revision() > revision, timeout.toMillis());
        }
    }

    /** Only the placement lists all splits. Its loss must not stop the restore of groups that cannot split. */
    private @Nullable Placement placementOfHost(Path path, Duration timeout) {
        try {
            return SurvivingPlacement.read(path, timeout);
        } catch (IOException | PaxosException unusable) {
            if (layouts.get().groups().stream().noneMatch(this::mayHaveSplit)) {
                return null;
            }
            throw new IllegalArgumentException(
                    "cannot read the old placement, which lists the splits: " + IoFailures.describe(unusable)
                            + ". Use another host's directory, or backups. If the old cluster never split a group,"
                            + " you can instead restore each group by its number",
                    unusable);
        }
    }

    private boolean mayHaveSplit(GroupLayout group) {
        return isStopped(group)
                && group.hashSlotCount() > 0
                && host.relayMachineOf(group.number()).latest() instanceof KeyedStateMachine;
    }

    /** Repeats the old cluster's splits, while their parents are still stopped. */
    private void addChildren(SortedMap<Integer, Integer> children, Duration timeout) throws InterruptedException {
        if (!children.isEmpty()) {
            host.prepareToBlock();
            RunningNode.await(plans.submit(planner -> planner.restoreChildren(children), timeout));
            var _ = host.thread.await(
                    () -> host.placement().groups().keySet().containsAll(children.keySet()), timeout.toMillis());
        }
    }

    private void begin() throws IOException {
        checkIo(
                isRestoring.compareAndSet(false, true),
                host.configuration.node() + " is already restoring a group; wait for it, or use another host");
    }

    private SortedMap<Integer, RestoreReport> restoreEach(
            RestoreSource source, BackupListener listener, Duration timeout, boolean isForced)
            throws IOException, InterruptedException {
        SortedMap<Integer, RestoreReport> reports = new TreeMap<>();
        for (int group : source.groups()) {
            if (layouts.get().group(group).filter(HostRestores::isStopped).isEmpty()) {
                continue;
            }
            try {
                listener.groupBegins(group);
                reports.put(group, restore(group, source, listener, timeout, isForced));
            } catch (IOException | PaxosException | IllegalArgumentException | IllegalStateException failed) {
                if (reports.isEmpty() && failed instanceof IllegalArgumentException invalid) {
                    throw invalid;
                }
                throw failure(reports, "group " + group + ": " + IoFailures.describe(failed), failed);
            }
        }
        return reports;
    }

    private void requireComplete(Path path, RestoreSource source, SortedMap<Integer, RestoreReport> reports)
            throws IOException {
        List<Integer> lacking = stoppedGroups();
        if (!lacking.isEmpty()) {
            HostFiles old = HostFiles.of(path).orElse(null);
            boolean hasReserved = old != null && !old.reservations().isEmpty();
            String advice = ". If no other source has them, run the old host once, alone and with a dormantAfter of 0";
            throw failure(reports, path + " lacks " + HostHealth.name(lacking) + (hasReserved ? advice : ""), null);
        }
        ClusterLayout layout = layouts.get();
        List<Integer> unknown = source.groups().stream()
                .filter(group -> layout.group(group).isEmpty())
                .toList();
        if (!unknown.isEmpty()) {
            String problem = "this cluster lacks " + HostHealth.name(unknown) + "; call createGroup and restore each";
            throw failure(reports, problem, null);
        }
    }

    private static IOException failure(
            SortedMap<Integer, RestoreReport> reports, String problem, @Nullable Exception cause) {
        String restored = reports.isEmpty() ? "no group" : HostHealth.name(List.copyOf(reports.keySet()));
        return new IOException("restored " + restored + ", but " + problem, cause);
    }

    private List<Integer> stoppedGroups() {
        return layouts.get().groups().stream()
                .filter(HostRestores::isStopped)
                .map(GroupLayout::number)
                .toList();
    }

    private static boolean isStopped(GroupLayout group) {
        return group.state() == GroupLayout.State.STOPPED;
    }

    private RestoreReport restore(
            int group, RestoreSource source, BackupListener listener, Duration timeout, boolean isForced)
            throws IOException, InterruptedException {
        BackupObserver observer = new ListenerObserver(listener);
        Path path = source.pathOf(group, observer);
        HashSlotRange held = source.hashSlotsOf(group, observer);
        // A stopped group has no log, so the placement cannot confirm that it has never had a leader.
        GroupRecord known = host.placement().groups().get(group);
        boolean acceptsEmptyLog = isForced || (known != null && known.log() != null && !known.hasHadLeader());
        RestoreReport report = new GroupRestore(
                        host,
                        plans,
                        group,
                        attempts.incrementAndGet(),
                        timeout,
                        listener,
                        held,
                        acceptsEmptyLog,
                        isForced)
                .run(path);
        if (report.uncertainSlots() > 0) {
            listener.warning("the slots after " + report.certainSlot() + " come from votes. They may hold commands that"
                    + " were never acknowledged, and lack acknowledged ones");
        }
        return report;
    }
}
