// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.redis;

import io.paxos.PaxosNode;
import io.paxos.examples.kv.node.LogErrors;
import io.paxos.examples.kv.resp.FixedErrors;
import io.paxos.examples.kv.resp.RespReply;
import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.facade.RunningServers;
import io.paxos.internal.facade.node.DetailedStatus;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Answers {@code BGSAVE} and {@code LASTSAVE}. Acknowledged writes are durable even without snapshots. Thread-safe. */
public final class Saves {

    private static final Logger LOG = Loggers.of(Saves.class);

    private static final byte[] STARTED = RespReply.status("Background saving started");
    private static final byte[] IN_PROGRESS = RespReply.error(FixedErrors.SAVE_IN_PROGRESS);
    private static final byte[] NOTHING_TO_SAVE =
            RespReply.error("ERR nothing to save: this node has applied nothing yet");

    private final Supplier<@Nullable List<PaxosNode>> nodes;
    private final Supplier<List<Path>> directories;

    /**
     * Creates the commands of a server with one log.
     *
     * @param node returns null until the node has started
     * @param data the node's directory
     */
    public Saves(Supplier<@Nullable PaxosNode> node, Path data) {
        this.nodes = () -> Optional.ofNullable(node.get()).map(List::of).orElse(null);
        this.directories = () -> List.of(data);
    }

    /** Creates the commands of a host. The supplier returns the running replicas, or null until the host starts. */
    public Saves(Supplier<@Nullable List<PaxosNode>> replicas) {
        this.nodes = replicas;
        this.directories = () -> Stream.ofNullable(replicas.get())
                .flatMap(List::stream)
                .map(node -> RunningServers.of(node).configuration().directory())
                .toList();
    }

    /** Answers {@code BGSAVE}, which starts a snapshot of each log on this server only. */
    byte[] answerBgsave() {
        List<PaxosNode> running = nodes.get();
        if (running == null) {
            return LogErrors.LOADING;
        }
        boolean hasStarted = false;
        boolean isBusy = false;
        for (PaxosNode node : running) {
            DetailedStatus status = DetailedStatus.of(node.status());
            isBusy |= status.isTakingSnapshot();
            if (!status.isTakingSnapshot() && status.applied() > 0) {
                hasStarted = true;
                var _ = node.snapshot().whenComplete((slot, failure) -> {
                    if (failure != null) {
                        LOG.warn("BGSAVE took no snapshot: {}", failure.toString());
                    }
                });
            }
        }
        return hasStarted ? STARTED : isBusy ? IN_PROGRESS : NOTHING_TO_SAVE;
    }

    /** Answers {@code LASTSAVE}: the Unix time in seconds of the newest snapshot, or 0. The oldest log counts. */
    byte[] answerLastsave() {
        return RespReply.integer(
                directories.get().stream().mapToLong(Saves::newestSeconds).min().orElse(0));
    }

    private static long newestSeconds(Path data) {
        long newest = 0;
        try (DirectoryStream<Path> snapshots = Files.newDirectoryStream(data, "*.snap")) {
            for (Path each : snapshots) {
                newest = Math.max(newest, Files.getLastModifiedTime(each).to(TimeUnit.SECONDS));
            }
        } catch (IOException e) {
            // The directory does not exist yet, or a file was just deleted.
            LOG.debug("cannot look for snapshots in {}: {}", data, e.toString());
        }
        return newest;
    }
}
