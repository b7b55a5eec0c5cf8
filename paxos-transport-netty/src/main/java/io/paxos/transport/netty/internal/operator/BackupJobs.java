// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.operator;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.paxos.BackupListener;
import io.paxos.BackupReport;
import io.paxos.PaxosException;
import io.paxos.PaxosHost;
import io.paxos.internal.base.log.Loggers;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Runs one consistent backup at a time on its own thread, so that it outlasts its client. Thread-safe. */
final class BackupJobs {

    private static final Logger LOG = Loggers.of(LayoutService.class);

    private final PaxosHost<?> host;
    private @Nullable BackupJob last;

    BackupJobs(PaxosHost<?> host) {
        this.host = host;
    }

    /** Starts a backup, or follows the same one. Returns the source of its replies. */
    synchronized Supplier<MemberReply> follow(LayoutGoal.BackUpGroups goal, boolean isCheck) {
        BackupJob known = last;
        if (known != null && known.goal.equals(goal) && (isCheck || known.reply.isInProgress())) {
            return () -> known.reply;
        }
        if (isCheck) {
            return () -> MemberReply.of(
                    MemberReply.Kind.OPEN, "UNKNOWN " + host.node() + " knows no such backup; it may have restarted");
        }
        if (known != null && known.reply.isInProgress()) {
            return () -> MemberReply.invalid(host.node() + " writes another backup; wait for it");
        }
        BackupJob job = new BackupJob(goal);
        new DefaultThreadFactory("paxos-backup", true).newThread(job::run).start();
        last = job;
        return () -> job.reply;
    }

    private final class BackupJob implements BackupListener {
        final LayoutGoal.BackUpGroups goal;
        volatile MemberReply reply = MemberReply.pending("the groups take their snapshots");

        BackupJob(LayoutGoal.BackUpGroups goal) {
            this.goal = goal;
        }

        void run() {
            MemberReply result = MemberReply.failed("the backup ended with an error; see the log of " + host.node());
            try {
                BackupReport report = host.backupConsistently(goal.target(), this);
                result = MemberReply.done(host.node() + " has written a consistent backup of "
                        + LayoutProgress.name(report.coveredGroups()));
            } catch (IOException | InterruptedException | PaxosException failed) {
                // The message of a file system exception may be only a path.
                result = MemberReply.failed(
                        failed instanceof FileSystemException
                                ? failed.toString()
                                : String.valueOf(failed.getMessage()));
            } finally {
                reply = result;
                LOG.info("{}: {}: {}", host.node(), goal, result.text());
            }
        }

        @Override
        public void groupBegins(int group) {
            reply = MemberReply.pending(host.node() + " copies group " + group);
        }
    }
}
