// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.backup;

import io.paxos.BackupInfo;
import io.paxos.BackupListener;
import io.paxos.internal.base.Ages;
import io.paxos.internal.base.PlainText;
import io.paxos.internal.node.backup.BackupObserver;
import io.paxos.internal.storage.FileInUseException;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import picocli.CommandLine.Model.CommandSpec;

/** Prints results to standard output, and progress, warnings and errors to standard error. */
final class BackupConsole implements BackupListener, BackupObserver {
    private static final long PROGRESS_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final CommandSpec spec;
    private final LongSupplier nanoClock;
    private final String prefix;
    private long lastProgressNanos;

    BackupConsole(CommandSpec spec, LongSupplier nanoClock) {
        this(spec, nanoClock, spec.qualifiedName());
    }

    private BackupConsole(CommandSpec spec, LongSupplier nanoClock, String prefix) {
        this.prefix = prefix;
        this.spec = spec;
        this.nanoClock = nanoClock;
        this.lastProgressNanos = nanoClock.getAsLong();
    }

    /** Returns a console whose notes name this subject. */
    BackupConsole about(String subject) {
        return new BackupConsole(spec, nanoClock, prefix + ": " + subject);
    }

    static String describe(BackupInfo info) {
        return "the state after slot " + info.slot() + " in " + info.bytes() + " bytes";
    }

    @Override
    public void progress(long bytesRead, long bytesTotal) {
        if (bytesTotal >= 1 << 20 && tryBeginProgressLine()) {
            printNote((bytesRead >> 20) + " of " + (bytesTotal >> 20) + " MiB read");
        }
    }

    void onSnapshotWait(long slot) {
        if (tryBeginProgressLine()) {
            printNote("waiting for a snapshot that contains slot " + slot);
        }
    }

    private boolean tryBeginProgressLine() {
        long now = nanoClock.getAsLong();
        if (now - lastProgressNanos < PROGRESS_INTERVAL_NANOS) {
            return false;
        }
        lastProgressNanos = now;
        return true;
    }

    @Override
    public void warning(String text) {
        printNote(text);
    }

    @Override
    public void backupAge(Duration age) {
        printResult("By this machine's clock, the backup " + Ages.describe(age) + ".");
    }

    void printNote(String text) {
        print(spec.commandLine().getErr(), prefix + ": " + text);
    }

    void printResult(String text) {
        print(spec.commandLine().getOut(), text);
    }

    /** Prints the failure, and returns the exit code. */
    int fail(IOException failed) {
        if (failed instanceof AccessDeniedException denied && !(failed instanceof FileInUseException)) {
            printNote("permission denied for " + denied.getFile());
        } else {
            // The message of a file system exception may be only a path. Its type gives the reason.
            printNote(failed instanceof FileSystemException ? failed.toString() : String.valueOf(failed.getMessage()));
        }
        return spec.exitCodeOnExecutionException();
    }

    private static void print(PrintWriter writer, String text) {
        writer.println(PlainText.oneLine(text));
    }
}
