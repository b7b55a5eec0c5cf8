// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.backup;

import io.paxos.internal.model.Batch;
import io.paxos.internal.model.CommitTimes;
import io.paxos.internal.snapshot.RestoreMark;
import io.paxos.internal.snapshot.SnapshotCopy;
import io.paxos.internal.storage.FileStatus;
import io.paxos.internal.storage.Storage;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Carries the two times of a restored log to the present.
 *
 * <p>Agreed time advances by the age of the source, so that expired keys and leases stay expired. The age counts from
 * the latest known date, because a larger one would end them early.
 *
 * <p>In a new cluster, the sessions survive that advance, so that their clients learn which commands took effect. A
 * group that returns to its own cluster lets them expire, because some hosts there may not know a {@link RestoreMark}.
 *
 * <p>Commit time never decreases by itself. If wrong clocks have moved it to the future, only a restore can reset it.
 */
final class RestoreTiming {
    /** The number of slots that {@link #append} may use. */
    static final int SLOTS = 3;

    /** A date that is further ahead comes from a wrong clock. */
    private static final long LEAD_MICROS_MAX = TimeUnit.SECONDS.toMicros(10);

    /** A younger source gets no mark for its sessions, so that earlier releases can load the restored data. */
    private static final long EXTENSION_MILLIS_MIN = TimeUnit.HOURS.toMillis(1);

    private final long nowMicros;
    private final BackupObserver observer;

    boolean keepsAgreedTime;
    boolean isOfSameCluster;
    boolean resetsCommitTime;

    /** No operator has asked for the reset of a group, so it needs evidence of a wrong clock. */
    boolean isGroup;

    /** For a group, the highest commit time of its cluster. A reset below that would have no effect. */
    long clusterMicros;

    private long backupMicros;
    private long modifiedMicros;

    RestoreTiming(long nowMicros, BackupObserver observer) {
        this.nowMicros = nowMicros;
        this.observer = observer;
    }

    /** @param epochMillis the date of the backup, or 0 */
    void useBackupDate(long epochMillis) {
        backupMicros = TimeUnit.MILLISECONDS.toMicros(epochMillis);
        if (epochMillis != 0) {
            observer.backupAge(Duration.ofMillis(nowMicros / 1_000 - epochMillis));
        }
    }

    /** @param epochMillis a time at which the restored slots were already chosen */
    void useSlotDate(long epochMillis) {
        backupMicros = TimeUnit.MILLISECONDS.toMicros(epochMillis);
    }

    void useFileDates(Storage directory) throws IOException {
        modifiedMicros = lastWriteMicrosOf(directory);
    }

    /** Returns the time of the last write to a node's directory, or 0 if that is unknown. */
    static long lastWriteMicrosOf(Storage directory) throws IOException {
        long micros = 0;
        for (String name : directory.list()) {
            FileStatus status = directory.status(name);
            if (status != null && status.modified() != null) {
                micros = Math.max(micros, status.modified().to(TimeUnit.MICROSECONDS));
            }
        }
        return micros;
    }

    /**
     * Appends the entries that change the times, from this slot on.
     *
     * @param hidesCommitTime whether the state is a store. An archive of release 0.4 does not show its commit time
     */
    void append(OldTimes old, boolean hidesCommitTime, SnapshotCopy copy, long firstSlot) throws IOException {
        long commitMicros = old.commitMicros();
        long limitMicros = limitMicros();
        boolean isAhead = commitMicros > limitMicros;
        boolean mayBeAhead = commitMicros == 0 && hidesCommitTime && (!isGroup || backupMicros > limitMicros);
        if (resetsCommitTime && (isAhead || mayBeAhead)) {
            copy.appendSlot(
                    firstSlot, new RestoreMark(RestoreMark.Kind.RESET_COMMIT_TIME, Math.max(1, nowMicros)).encode());
            observer.warning("the source's commit time " + (isAhead ? "lies" : "may lie")
                    + " in the future; it was reset" + " to " + CommitTimes.toInstant(nowMicros)
                    + ", so release 0.4 cannot load the restored data");
        } else if (isAhead) {
            observer.warning(
                    "the source's commit time, " + CommitTimes.toInstant(commitMicros) + ", lies in the future,"
                            + " and the new cluster inherits it. Check this machine's clock. If that is right,"
                            + " restore again with --reset-commit-time or RestoreOption.RESET_COMMIT_TIME");
        } else if (backupMicros > nowMicros + LEAD_MICROS_MAX) {
            observer.warning("the date of the backup, " + CommitTimes.toInstant(backupMicros) + ", lies in the future,"
                    + " so expired keys and leases may be valid again. Check this machine's clock");
        }
        long ageMillis = keepsAgreedTime ? 0 : ageMillis(commitMicros);
        if (ageMillis >= EXTENSION_MILLIS_MIN && !isOfSameCluster) {
            copy.appendSlot(firstSlot + 1, new RestoreMark(RestoreMark.Kind.EXTEND_SESSIONS, ageMillis).encode());
        }
        if (ageMillis > 0) {
            copy.appendSlot(
                    firstSlot + 2, Batch.noOp(old.agreedMillis() + ageMillis).encode());
        }
    }

    /** Returns the time of day for a batch that is applied after the entries of {@link #append}. */
    long afterReset(long timestampMicros) {
        return resetsCommitTime && timestampMicros > limitMicros() ? Math.max(1, nowMicros) : timestampMicros;
    }

    private long limitMicros() {
        return Math.max(nowMicros, clusterMicros) + LEAD_MICROS_MAX;
    }

    /** Copy tools can give files any date. So those dates count only together with a commit time. */
    private long ageMillis(long commitMicros) {
        long dateMicros = Math.max(backupMicros, commitMicros == 0 ? 0 : modifiedMicros);
        if (dateMicros == 0) {
            return 0;
        }
        boolean isCommitTimeWrong = commitMicros > nowMicros + LEAD_MICROS_MAX;
        return (nowMicros - Math.max(dateMicros, isCommitTimeWrong ? 0 : commitMicros)) / 1_000;
    }
}
