// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.operator;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.paxos.BackupListener;
import io.paxos.GroupLayout;
import io.paxos.PaxosException;
import io.paxos.PaxosHost;
import io.paxos.RestoreReport;
import io.paxos.internal.base.Ages;
import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.facade.RunningServers;
import io.paxos.model.NodeId;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Runs one restore at a time on its own thread, so that it outlasts its client. Thread-safe. */
final class RestoreJobs {
    private static final Logger LOG = Loggers.of(LayoutService.class);

    /** Bounds each wait for the other hosts. */
    private static final Duration HOSTS_TIMEOUT = Duration.ofSeconds(30);

    private static final int NOTES_MAX = 8;

    private final PaxosHost<?> host;
    private @Nullable RestoreJob last;

    RestoreJobs(PaxosHost<?> host) {
        this.host = host;
    }

    /** Starts a restore, or follows the same one if it is in progress. Returns the source of its replies. */
    synchronized Supplier<MemberReply> start(LayoutGoal.RestoreGroups goal) {
        RestoreJob known = last;
        if (known != null && known.outcome == null) {
            return known.goal.equals(goal)
                    ? known::progress
                    : () -> MemberReply.invalid(
                            host.node() + " runs another restore; wait for it, or use another host");
        }
        RestoreJob job = new RestoreJob(goal);
        new DefaultThreadFactory("paxos-restore", true).newThread(job::run).start();
        last = job;
        return job::progress;
    }

    synchronized Supplier<MemberReply> find(LayoutGoal.RestoreGroups goal) {
        return last != null && last.goal.equals(goal)
                ? last::progress
                : () -> MemberReply.of(
                        MemberReply.Kind.OPEN,
                        "UNKNOWN " + host.node() + " knows no such restore; it may have restarted");
    }

    private final class RestoreJob implements BackupListener {
        final LayoutGoal.RestoreGroups goal;
        volatile @Nullable MemberReply outcome;

        private final Set<Integer> restored = new ConcurrentSkipListSet<>();
        private final Set<String> notes = new LinkedHashSet<>();
        private @Nullable Duration oldestAge;
        private volatile int group;
        private volatile String reading = "";

        RestoreJob(LayoutGoal.RestoreGroups goal) {
            this.goal = goal;
        }

        void run() {
            MemberReply result = MemberReply.failed("the restore ended with an error; see the log of " + host.node());
            try {
                result = restore();
            } catch (IllegalArgumentException invalid) {
                result = MemberReply.invalid(String.valueOf(invalid.getMessage()));
            } catch (IOException | InterruptedException | PaxosException | IllegalStateException failed) {
                result = failure(failed);
            } finally {
                outcome = result;
                LOG.info("{}: {}: {}", host.node(), goal, result.text());
            }
        }

        private MemberReply failure(Exception failed) {
            // The message of a file system exception may be only a path.
            String reason = failed instanceof FileSystemException ? failed.toString() : failed.getMessage();
            return MemberReply.failed((goal.group().isEmpty() || group == 0 ? "" : "group " + group + ": ") + reason);
        }

        private MemberReply restore() throws IOException, InterruptedException {
            if (Files.notExists(goal.source())) {
                return MemberReply.invalid(goal.source() + " does not exist on " + host.node() + ", which reads it");
            }
            if (goal.group().isEmpty()) {
                restored.addAll(host.restoreStoppedGroups(goal.source(), this, HOSTS_TIMEOUT, goal.isForced())
                        .keySet());
                return done("restored " + (restored.isEmpty() ? "no group" : LayoutProgress.name(restored)));
            }
            if (!goal.isForced()
                    && LayoutProgress.of(host).isServing(goal.group().getAsInt())) {
                return MemberReply.invalid("group " + goal.group().getAsInt() + " still has a majority. A restore"
                        + " discards its writes since the backup; add --force to do that"
                        + RunningServers.of(host)
                                .restoreRisk()
                                .map(risk -> ". " + risk)
                                .orElse(""));
            }
            groupBegins(goal.group().getAsInt());
            RestoreReport report = host.restoreGroup(group, goal.source(), this, HOSTS_TIMEOUT, goal.isForced());
            restored.add(group);
            return done("group " + group + " is restored. Commands after slot " + report.lastSlot() + " are lost");
        }

        @Override
        public void groupBegins(int number) {
            group = number;
            reading = "";
        }

        @Override
        public void backupAge(Duration age) {
            oldestAge = oldestAge == null || age.compareTo(oldestAge) > 0 ? age : oldestAge;
        }

        private MemberReply done(String result) {
            String summary = oldestAge == null
                    ? result
                    : result + ". By the clock of " + host.node() + ", the " + (restored.size() > 1 ? "oldest " : "")
                            + "backup " + Ages.describe(oldestAge);
            String shown = notes.stream()
                    .limit(NOTES_MAX)
                    .map(note -> ". Warning: " + note)
                    .collect(Collectors.joining());
            return MemberReply.done(
                    summary + shown + (notes.size() > NOTES_MAX ? ". The log has further warnings" : ""));
        }

        @Override
        public void progress(long bytesRead, long bytesTotal) {
            reading = bytesTotal < 1 << 20 ? "" : ": " + (bytesRead >> 20) + " of " + (bytesTotal >> 20) + " MiB read";
        }

        @Override
        public void warning(String text) {
            String note = (group == 0 ? "" : "group " + group + ": ") + text;
            BackupListener.super.warning(note);
            notes.add(note);
        }

        MemberReply progress() {
            MemberReply result = outcome;
            if (result != null) {
                return result.kind() == MemberReply.Kind.DONE
                        ? LayoutProgress.of(host).waitForService(restored).orElse(result)
                        : result;
            }
            int current = group;
            List<NodeId> silent = host.layout().group(current).stream()
                    .filter(known -> known.state() == GroupLayout.State.STOPPED)
                    .flatMap(known -> known.replicas().stream())
                    .filter(node -> !host.isReachable(node))
                    .toList();
            if (!silent.isEmpty()) {
                return MemberReply.pending(silent + " must stop their replicas of group " + current
                        + ", but cannot be reached; start them, or run host drain --force");
            }
            return MemberReply.pending(
                    host.node() + (current == 0 ? " opens the source" : " restores group " + current + reading));
        }
    }
}
