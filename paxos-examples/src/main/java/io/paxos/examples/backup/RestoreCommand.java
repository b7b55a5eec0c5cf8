// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.backup;

import static io.paxos.internal.base.Checks.checkIo;

import io.paxos.Backup;
import io.paxos.PastState;
import io.paxos.RestoreOption;
import io.paxos.RestoreReport;
import io.paxos.examples.cli.BadFlagException;
import io.paxos.examples.cli.Subcommand;
import io.paxos.internal.host.backup.BackupCollection;
import io.paxos.internal.host.runtime.HostFiles;
import io.paxos.internal.journal.SurvivingLog;
import io.paxos.internal.model.GroupName;
import io.paxos.internal.node.backup.BackupFile;
import io.paxos.internal.snapshot.SnapshotMeta;
import io.paxos.internal.snapshot.SnapshotSource;
import io.paxos.internal.storage.FileStorage;
import io.paxos.model.ClusterId;
import io.paxos.model.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command {@code restore}, which creates the directory of a new cluster with one voter. */
@Command(
        name = "restore",
        sortOptions = false,
        description = {
            "Makes a new cluster from a backup, or from the directory of a survivor.",
            "With --until or --until-slot, it returns to an earlier state. The sources may then be running.",
            "Stop all old members first. The new cluster has one voter, so restore on one machine only.",
            "Start the others empty. Without automatic joins, use --join and 'member add'."
        })
public final class RestoreCommand extends Subcommand implements Callable<Integer> {
    private static final String CONTINUED_LIFETIMES =
            "keys and leases get the lifetime that they had left, even if they have expired since.";

    @Mixin
    private PastOptions past = new PastOptions();

    @Option(names = "--to", required = true, paramLabel = "NEWDIR")
    private Path target = Path.of("");

    @Option(names = "--id", required = true, paramLabel = "ID")
    private String id = "";

    @Option(names = "--cluster-name", required = true, paramLabel = "NEW")
    private String clusterName = "";

    @Option(names = "--keep-agreed-time")
    private boolean keepsAgreedTime;

    @Option(names = "--reset-commit-time")
    private boolean resetsCommitTime;

    @Option(names = "--skip-failed-commands")
    private boolean skipsFailedCommands;

    @Override
    public Integer call() {
        BackupConsole console = new BackupConsole(spec, System::nanoTime);
        try {
            if (past.sources().size() == 1 && !past.hasTarget()) {
                restoreWhole(past.sources().getFirst(), console);
            } else {
                restorePast(console);
            }
        } catch (IllegalArgumentException invalid) {
            throw new BadFlagException(invalid.getMessage());
        } catch (IOException failed) {
            return console.fail(failed);
        }
        console.printResult("Restore only once: each restore makes a separate cluster.");
        console.printResult(
                "Start the others empty. Without automatic joins, use --join or join(true), and 'member add'.");
        return 0;
    }

    /** Only this restore also takes the votes and the store of a survivor. */
    private void restoreWhole(Path source, BackupConsole console) throws IOException {
        requireOneLog(source);
        RestoreReport report =
                Backup.restore(source, target, new ClusterId(clusterName), NodeId.parse(id), console, options());
        console.printResult(describeNode());
        console.printResult("All commands up to slot " + report.certainSlot() + " are certain. "
                + describeVotes(report.uncertainSlots()));
        if (report.uncertainSlots() > 0) {
            console.printResult("If this node missed an election, those slots may also lack acknowledged commands.");
        }
        console.printResult(describePositions(report));
        console.printResult(describeLifetimes(source));
        groupOf(source)
                .ifPresent(name -> console.printResult("The new cluster has one log, with only group " + name.group()
                        + " of " + name.cluster() + ". To return that group to its cluster, use 'group restore'."));
    }

    private void restorePast(BackupConsole console) throws IOException {
        var cluster = new ClusterId(clusterName);
        NodeId node = NodeId.parse(id);
        PastState state = past.select();
        console.printResult(state.describeReach());
        console.printResult("Restoring " + state + ", from the saved state of slot " + state.startSlot() + ".");
        state.timeOf(state.slot() + 1)
                .ifPresent(time -> console.printResult("The sources had the next slot at " + time + "."));
        RestoreReport report = Backup.restore(state, target, cluster, node, console, options());
        console.printResult(describeNode());
        console.printResult(describePositions(report));
        console.printResult(
                keepsAgreedTime
                        ? "With --keep-agreed-time, " + CONTINUED_LIFETIMES
                        : "The time since that slot counts, so expired keys and leases stay expired.");
    }

    private String describeNode() {
        return id + " of cluster " + clusterName + " is ready to start in " + target + ".";
    }

    private static String describePositions(RestoreReport report) {
        return "Commands after slot " + report.lastSlot() + " are lost. New positions begin at slot "
                + report.firstNewSlot() + ".";
    }

    private RestoreOption[] options() {
        List<RestoreOption> options = new ArrayList<>();
        if (keepsAgreedTime) {
            options.add(RestoreOption.KEEP_AGREED_TIME);
        }
        if (resetsCommitTime) {
            options.add(RestoreOption.RESET_COMMIT_TIME);
        }
        if (skipsFailedCommands) {
            options.add(RestoreOption.SKIP_FAILED_COMMANDS);
        }
        return options.toArray(RestoreOption[]::new);
    }

    private String describeLifetimes(Path source) {
        if (keepsAgreedTime) {
            return "With --keep-agreed-time, " + CONTINUED_LIFETIMES;
        }
        if (Files.isDirectory(source)) {
            return "Unless the old cluster had commit time, " + CONTINUED_LIFETIMES;
        }
        if (headerOf(source)
                .filter(header -> header.chain() == SnapshotMeta.PLAIN_LOG_CHAIN)
                .isPresent()) {
            return "The new log contains the entries of the backup, at new positions.";
        }
        long dateMillis = headerOf(source).map(SnapshotMeta::backupEpochMillis).orElse(0L);
        return dateMillis == 0
                ? "The source has no date, so " + CONTINUED_LIFETIMES
                : "The time since the backup of " + Instant.ofEpochMilli(dateMillis)
                        + " counts, so expired keys and leases stay expired.";
    }

    private static Optional<SnapshotMeta> headerOf(Path source) {
        try (SnapshotSource backup = BackupFile.open(source)) {
            return Optional.of(backup.meta());
        } catch (IOException unreadable) {
            return Optional.empty(); // The restore has succeeded, and the source was only needed for a note.
        }
    }

    private static void requireOneLog(Path source) throws IOException {
        checkIo(
                !BackupCollection.isIn(source) && HostFiles.of(source).isEmpty(),
                source + " holds groups. Restore one with 'group restore N --from DIR'. For all of them,"
                        + " start a new cluster with --groups and --restoring,"
                        + " and run 'group restore all --from DIR'");
    }

    /** Reads only the header or the identity. */
    private static Optional<GroupName> groupOf(Path source) {
        try {
            if (Files.isDirectory(source)) {
                return GroupName.parse(
                        SurvivingLog.ownerOf(new FileStorage(source, false)).cluster());
            }
            return headerOf(source).map(SnapshotMeta::cluster).flatMap(GroupName::parse);
        } catch (IOException unreadable) {
            return Optional.empty(); // The restore has succeeded, and the source was only needed for a note.
        }
    }

    private static String describeVotes(long slots) {
        return slots + (slots == 1 ? " further slot comes" : " further slots come") + " from votes"
                + (slots == 0 ? "." : ", and may hold commands that were never acknowledged.");
    }
}
