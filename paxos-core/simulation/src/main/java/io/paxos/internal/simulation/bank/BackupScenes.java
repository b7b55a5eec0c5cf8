// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.bank;

import io.paxos.internal.host.backup.BackupManifest;
import io.paxos.internal.model.CommitTimes;
import io.paxos.internal.simulation.host.HostCluster;
import io.paxos.internal.simulation.host.SimulatedHostProcess;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Takes backups of one moment with the production {@link io.paxos.internal.host.backup.BackupRun}. It restores each one
 * as a {@link RestoredBank}. Runs with stores have none, because that bank keeps its state in memory. It checks:
 *
 * <ul>
 *   <li>{@code BackupsShowOneMoment}: each restored account has exactly the commands up to the backup's time.
 *   <li>{@code BackupsBalance}: the restored transactions and messages end, and the accounts then have the first total.
 *   <li>{@code BackupsEnd}: after the faults, a backup succeeds.
 * </ul>
 */
final class BackupScenes {

    private static final int BEGINS_ONE_IN = 12;

    private record Moment(long micros, List<Integer> counts) {}

    private final HostCluster hosts;
    private final KeyHistories histories;
    private final SplittableRandom random;
    private final List<Moment> restored = new ArrayList<>();
    private boolean isRunning;
    private String lastFailure = "no backup can begin";

    BackupScenes(HostCluster hosts, KeyHistories histories) {
        this.hosts = hosts;
        this.histories = histories;
        this.random = hosts.scheduler().independentRandom("backups");
    }

    /** Sometimes begins a backup through this host. */
    void maybeBegin(SimulatedHostProcess caller) {
        if (hosts.hasFaults() && random.nextInt(BEGINS_ONE_IN) == 0) {
            begin(caller);
        }
    }

    private void begin(SimulatedHostProcess caller) {
        if (isRunning
                || hosts.config().hasStores()
                || caller.core().commitClock().presentMicros() == 0) {
            return;
        }
        isRunning = true;
        var port = new SimulatedBackupPort(hosts, caller, random);
        // A future would swallow an exception of the checks.
        var _ = port.start()
                .whenComplete((manifest, failed) -> hosts.scheduler().after(1, () -> onEnded(port, manifest, failed)));
    }

    private void onEnded(SimulatedBackupPort port, BackupManifest manifest, @Nullable Throwable failed) {
        isRunning = false;
        if (failed == null) {
            restore(port, CommitTimes.toMicros(manifest.time()));
        } else if (failed.getCause() instanceof IOException cause) {
            lastFailure = cause.toString();
        } else {
            throw new IllegalStateException("a backup has failed unexpectedly", failed);
        }
    }

    private void restore(SimulatedBackupPort port, long micros) {
        String backup = "the backup at " + micros;
        RestoredBank bank;
        try {
            bank = port.restore();
        } catch (IOException failed) {
            hosts.require(false, "BackupsBalance", backup + " cannot be restored: " + failed);
            return;
        }
        restored.add(new Moment(
                micros,
                IntStream.range(0, KeyedCommand.KEYS).mapToObj(bank::countOf).toList()));
        hosts.require(bank.settle(), "BackupsBalance", backup + " has a transaction or a message that never ends");
        hosts.require(bank.gain() == 0, "BackupsBalance", backup + " shows a gain of " + bank.gain());
    }

    /** Call it after the faults, while the clients still run. */
    void requireBackup(SimulatedHostProcess caller) {
        int earlier = restored.size();
        boolean succeeds = hosts.config().hasStores()
                || hosts.await(ExchangeScenes.END_ELECTION_TIMEOUTS, () -> {
                    if (restored.size() == earlier) {
                        begin(caller);
                    }
                    return restored.size() > earlier;
                });
        hosts.require(succeeds, "BackupsEnd", "no backup succeeds after the faults: " + lastFailure);
    }

    /** Call it after all commands have ended, because a command can get its time after the backup. */
    void checkMoments() {
        for (Moment moment : restored) {
            List<Integer> counts = IntStream.range(0, KeyedCommand.KEYS)
                    .mapToObj(key -> histories.countAt(key, moment.micros))
                    .toList();
            hosts.require(
                    moment.counts.equals(counts), "BackupsShowOneMoment", moment + " should have the counts " + counts);
        }
    }
}
