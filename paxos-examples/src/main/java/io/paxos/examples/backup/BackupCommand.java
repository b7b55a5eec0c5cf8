// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.backup;

import static io.paxos.examples.cli.BadFlagException.checkFlag;
import static io.paxos.examples.cli.BadFlagException.readFlags;
import static io.paxos.examples.cli.BadFlagException.validateFlags;

import io.paxos.BackupInfo;
import io.paxos.BackupOption;
import io.paxos.examples.admin.ChangeClient;
import io.paxos.examples.admin.CommandPorts;
import io.paxos.examples.admin.SecretOption;
import io.paxos.examples.admin.ServerAddress;
import io.paxos.examples.cli.BadFlagException;
import io.paxos.examples.cli.OptionRange;
import io.paxos.examples.cli.Subcommand;
import io.paxos.examples.login.LoginOptions;
import io.paxos.internal.base.admission.RefusalTexts;
import io.paxos.internal.facade.backup.DirectoryBackups;
import io.paxos.internal.host.runtime.HostFiles;
import io.paxos.internal.journal.SurvivingLog;
import io.paxos.internal.storage.FileStorage;
import io.paxos.transport.netty.internal.operator.LayoutRequest;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command {@code backup}, which copies a node's snapshot and chosen log into one file. */
@Command(
        name = "backup",
        sortOptions = false,
        subcommands = {BackupVerifyCommand.class, BackupReachCommand.class},
        description = "Copies the data of a running or stopped node into one file, or one for each group.")
public final class BackupCommand extends Subcommand implements Callable<Integer> {
    private static final int WAIT_SECONDS_MAX = 86_400;

    // --data and --to are not marked as required, because picocli would then require them for "backup verify" too.
    @Option(names = "--data", paramLabel = "DIR")
    private @Nullable Path data;

    @Option(names = "--to", paramLabel = "FILE|DIR")
    private @Nullable Path target;

    @Option(names = "--server", paramLabel = "HOST:PORT")
    private @Nullable String server;

    @Mixin
    SecretOption secret = new SecretOption();

    @Mixin
    LoginOptions login = new LoginOptions();

    @Option(names = "--wait-seconds", paramLabel = "SECONDS")
    private int waitSeconds = 3_600;

    @Option(names = "--allow-stale")
    private boolean allowsStale;

    @Option(names = "--consistent")
    private boolean isConsistent;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (isConsistent) {
            return writeConsistently();
        }
        if (data == null || target == null) {
            throw new BadFlagException("--data and --to are required");
        }
        OptionRange.require("--wait-seconds", waitSeconds, 1, WAIT_SECONDS_MAX);
        BackupConsole console = new BackupConsole(spec, System::nanoTime);
        BackupOption[] options = allowsStale ? new BackupOption[] {BackupOption.ALLOW_STALE} : new BackupOption[0];
        try {
            HostFiles host = HostFiles.of(data).orElse(null);
            if (server == null) {
                warnIfRunning(host == null ? data : host.placement(), console);
            }
            if (host != null) {
                writeGroups(host, target, console);
                return 0;
            }
            if (server != null) {
                new FreshSnapshot(portOf(server), console).requestAndAwait(data, allowsStale);
            }
            if (target.toString().equals("-")) {
                // System.out would hide a broken pipe or a full disk.
                BackupInfo info =
                        DirectoryBackups.copy(data, new FileOutputStream(FileDescriptor.out), console, options);
                console.printNote("wrote " + BackupConsole.describe(info));
            } else {
                console.printResult(target + " holds "
                        + BackupConsole.describe(DirectoryBackups.copy(data, target, console, options)) + ".");
            }
            return 0;
        } catch (IOException failed) {
            return console.fail(failed);
        }
    }

    /** A running node may be cut off from the others, and only its port can show that. */
    private static void warnIfRunning(Path log, BackupConsole console) throws IOException {
        if (Files.isDirectory(log) && SurvivingLog.isInUse(new FileStorage(log, false))) {
            console.warning("the node is running, and the backup lacks the writes that it has not received;"
                    + " add --server to include every acknowledged write");
        }
    }

    private int writeConsistently() throws InterruptedException {
        if (server == null
                || target == null
                || data != null
                || allowsStale
                || target.toString().matches("-?")) {
            throw new BadFlagException(
                    "--consistent needs --server, and a directory for --to. It takes neither --data nor --allow-stale");
        }
        OptionRange.require("--wait-seconds", waitSeconds, 1, WAIT_SECONDS_MAX);
        CommandPorts ports = portOf(server).groupCommands();
        BackupConsole console = new BackupConsole(spec, System::nanoTime);
        String request =
                "backup " + LayoutRequest.encode(target.toAbsolutePath().toString());
        ChangeClient.ChangeReport report = new ChangeClient(ports, request, ChangeClient.ChangeKind.BACKUP)
                .run(Duration.ofSeconds(waitSeconds), waiting -> {});
        if (report.end() == ChangeClient.ChangeEnd.DONE) {
            console.printResult(report.text() + ".");
            return 0;
        }
        if (report.end() == ChangeClient.ChangeEnd.REFUSED && RefusalTexts.isFromOneLog(report.text())) {
            return console.fail(new IOException("this cluster has one log, so each of its backups is consistent;"
                    + " pass --data instead of --consistent"));
        }
        boolean isOpen = report.end() == ChangeClient.ChangeEnd.OPEN;
        return console.fail(new IOException(report.text()
                + (isOpen ? ". The backup is complete only if 'backup verify' calls it consistent" : "")));
    }

    private void writeGroups(HostFiles host, Path directory, BackupConsole console)
            throws IOException, InterruptedException {
        checkFlag(!directory.toString().equals("-"), "--to: a host with groups needs a directory");
        GroupSnapshots snapshots = null;
        if (server != null) {
            SnapshotServerPort port = portOf(server);
            new FreshSnapshot(port, console).requireOwner(host.placement());
            snapshots = new GroupSnapshots(port.groupCommands(), port.timeout());
        }
        new HostBackup(host, snapshots, allowsStale, console).writeTo(directory);
    }

    private SnapshotServerPort portOf(String text) {
        validateFlags(() -> LoginOptions.requireNoLogin("--server", text));
        String bracketed = text.strip().replaceFirst("^([0-9A-Fa-f]*:[0-9A-Fa-f:]*):", "[$1]:"); // allows ::1:7001
        List<ServerAddress> addresses;
        try {
            addresses = ServerAddress.parseList("--server", bracketed);
        } catch (IllegalArgumentException malformed) {
            addresses = List.of();
        }
        checkFlag(addresses.size() == 1, "--server: '" + text + "' is not HOST:PORT of one node");
        return new SnapshotServerPort(
                addresses.get(0), readFlags(secret::value), readFlags(login::read), Duration.ofSeconds(waitSeconds));
    }
}
