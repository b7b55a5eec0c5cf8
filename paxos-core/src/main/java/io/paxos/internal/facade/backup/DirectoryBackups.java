// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.backup;

import static io.paxos.internal.base.Checks.checkIo;

import io.paxos.BackupInfo;
import io.paxos.BackupListener;
import io.paxos.BackupOption;
import io.paxos.RestoreReport;
import io.paxos.internal.base.GroupRange;
import io.paxos.internal.facade.node.DirectoryProbes;
import io.paxos.internal.group.exchange.ExchangeLimits;
import io.paxos.internal.group.exchange.ExchangeTables;
import io.paxos.internal.host.agent.HostIdentity;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.node.backup.BackupFile;
import io.paxos.internal.node.backup.BackupWriter;
import io.paxos.internal.node.backup.PastBackup;
import io.paxos.internal.node.backup.PastDirectory;
import io.paxos.internal.node.backup.PastPlan;
import io.paxos.internal.node.backup.PastSource;
import io.paxos.internal.node.backup.PastSources;
import io.paxos.internal.node.backup.RestoreWriter;
import io.paxos.internal.node.backup.RestoredSlots;
import io.paxos.internal.node.runtime.WallClock;
import io.paxos.internal.snapshot.SnapshotException;
import io.paxos.internal.snapshot.SnapshotMeta;
import io.paxos.internal.snapshot.SnapshotSource;
import io.paxos.internal.storage.DirectoryTree;
import io.paxos.internal.storage.FileStorage;
import io.paxos.internal.storage.PathCheck;
import io.paxos.model.ClusterId;
import io.paxos.model.NodeId;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Copies and restores the directory of one log. Implements {@code Backup}. */
public final class DirectoryBackups {
    private DirectoryBackups() {}

    /**
     * Writes a backup to a file.
     *
     * @param epochMicros gives the date of the backup
     */
    public static BackupInfo copy(
            Path nodeDirectory, Path target, BackupListener listener, LongSupplier epochMicros, BackupOption... options)
            throws IOException {
        return infoOf(writerOf(nodeDirectory, listener, epochMicros, options)
                .writeToFile(PathCheck.locate(nodeDirectory), target));
    }

    public static BackupInfo copy(
            Path nodeDirectory, OutputStream target, BackupListener listener, BackupOption... options)
            throws IOException {
        return infoOf(writerOf(nodeDirectory, listener, WallClock::epochMicros, options)
                .writeToStream(target));
    }

    /** Writes a backup with this machine's date to a file. */
    public static BackupInfo copy(Path nodeDirectory, Path target, BackupListener listener, BackupOption... options)
            throws IOException {
        return copy(nodeDirectory, target, listener, WallClock::epochMicros, options);
    }

    /** Verifies every checksum of a backup, and returns its description. */
    public static BackupDetails inspect(Path backup, BackupListener listener) throws IOException {
        BackupFile.Intact intact = BackupFile.verify(backup, new ListenerObserver(listener));
        BackupFile.requireContent(backup);
        SnapshotMeta header = intact.header();
        return new BackupDetails(
                new BackupInfo(header.slot(), intact.bytes()),
                header.cluster(),
                header.backupEpochMillis() == 0 ? null : Instant.ofEpochMilli(header.backupEpochMillis()));
    }

    private static BackupWriter writerOf(
            Path nodeDirectory, BackupListener listener, LongSupplier epochMicros, BackupOption... options)
            throws IOException {
        checkIo(Files.isDirectory(PathCheck.resolve(nodeDirectory)), nodeDirectory + " is not a directory");
        requireOneLog(nodeDirectory, "Use PaxosHost.backup, or the command backup");
        return new BackupWriter(
                        new FileStorage(nodeDirectory),
                        new ListenerObserver(listener),
                        0,
                        List.of(options).contains(BackupOption.ALLOW_STALE))
                .datedBy(() -> epochMicros.getAsLong() / 1_000);
    }

    private static BackupInfo infoOf(SnapshotId written) {
        return new BackupInfo(written.slot(), written.bytes());
    }

    /**
     * Restores a backup or a directory, at this time of day.
     *
     * @param setup configures the writer
     */
    public static RestoreReport restoreAt(
            long epochMicros,
            Path source,
            Path newDirectory,
            ClusterId cluster,
            NodeId node,
            BackupListener listener,
            Consumer<RestoreWriter> setup)
            throws IOException {
        Path target = PathCheck.resolve(newDirectory);
        RestoreWriter writer = restorerOf(newDirectory, cluster, node, listener, epochMicros);
        setup.accept(writer);
        if (Files.isDirectory(PathCheck.resolve(source))) {
            requireOneLog(source, "Name the directory of one replica, which is in its subdirectory groups");
            DirectoryTree stores = DirectoryProbes.hasStore(source) ? DirectoryProbes.storesIn(source) : null;
            return finishRestore(target, writer.restoreDirectory(new FileStorage(source), stores));
        }
        try (SnapshotSource backup = BackupFile.open(source)) {
            return finishRestore(target, writer.restoreBackup(backup));
        } catch (SnapshotException unusable) {
            throw BackupFile.explain(source, unusable);
        }
    }

    /** Reads the sources of a past state, and selects the latest one. */
    public static PastPlan readPast(List<Path> paths) throws IOException {
        List<PastSource> sources = new ArrayList<>();
        for (Path path : paths) {
            if (Files.isDirectory(PathCheck.resolve(path))) {
                requireOneLog(path, "Only a cluster with one log can return to a slot or a time");
                sources.add(new PastDirectory(
                        new FileStorage(path), DirectoryProbes.hasStore(path), () -> WallClock.epochMicros() / 1_000));
            } else {
                sources.add(PastBackup.read(path));
            }
        }
        return PastPlan.of(new PastSources(sources));
    }

    /**
     * Restores a past state.
     *
     * @param setup configures the writer
     */
    public static RestoreReport restorePast(
            PastPlan plan,
            Path newDirectory,
            ClusterId cluster,
            NodeId node,
            BackupListener listener,
            Consumer<RestoreWriter> setup)
            throws IOException {
        RestoreWriter writer = restorerOf(newDirectory, cluster, node, listener, WallClock.epochMicros());
        setup.accept(writer);
        return finishRestore(PathCheck.resolve(newDirectory), writer.restorePast(plan));
    }

    private static RestoreWriter restorerOf(
            Path newDirectory, ClusterId cluster, NodeId node, BackupListener listener, long epochMicros)
            throws IOException {
        Path target = PathCheck.resolve(newDirectory);
        checkIo(!Files.exists(target) || Files.isDirectory(target), newDirectory + " is not a directory");
        var files = new FileStorage(target, false);
        RestoreWriter writer = new RestoreWriter(
                files, cluster, node, new SecureRandom(), epochMicros, new ListenerObserver(listener));
        writer.checkTablesWith(DirectoryBackups::decodeExchange);
        return writer;
    }

    /** The first start would find malformed tables too late, because the old replicas of a group have stopped then. */
    private static void decodeExchange(byte[] tables) {
        ByteBuffer sections = ByteBuffer.wrap(tables);
        var unusedRange = GroupRange.readSection(sections);
        var _ = ExchangeTables.readSection(sections, ExchangeLimits.STANDARD);
    }

    /** Throws if a group cannot be restored from this directory, whose node may be running. */
    static void checkDirectory(Path source, ClusterId cluster, NodeId node, Consumer<RestoreWriter> setup)
            throws IOException {
        FileStorage files = new FileStorage(source);
        var writer = new RestoreWriter(
                files, cluster, node, new SecureRandom(), 0, new ListenerObserver(new BackupListener() {}));
        setup.accept(writer);
        writer.checkDirectory(files, DirectoryProbes.hasStore(source));
    }

    private static void requireOneLog(Path directory, String advice) throws IOException {
        try {
            if (HostIdentity.read(new FileStorage(directory)) == null) {
                return;
            }
        } catch (IOException notOfAHost) {
            return;
        }
        throw new IOException(directory + " is the directory of a host with groups. " + advice);
    }

    /** Creates the empty directory for a store, from which an application can see which state machine it needs. */
    private static RestoreReport finishRestore(Path target, RestoredSlots slots) throws IOException {
        var files = new FileStorage(target);
        String name = SnapshotSource.fileOf(SnapshotSource.slotsIn(files).getFirst());
        try (SnapshotSource restored = SnapshotSource.open(files, name)) {
            if (restored.meta().isArchive()) {
                DirectoryProbes.storesIn(target).createDirectory(DirectoryTree.ROOT);
            }
        }
        return reportOf(slots);
    }

    public static RestoreReport reportOf(RestoredSlots slots) {
        return new RestoreReport(slots.certain(), slots.uncertainCount(), slots.last(), slots.firstNew());
    }
}
