// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import io.paxos.NodeStatus;
import io.paxos.PaxosNode;
import io.paxos.examples.kv.resp.RespReply;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Answers {@code BGSAVE} and {@code LASTSAVE}. Acknowledged writes are durable even without snapshots. Thread-safe. */
final class Saves {

    private static final Logger LOG = LoggerFactory.getLogger(Saves.class);

    private static final byte[] STARTED = RespReply.status("Background saving started");
    private static final byte[] IN_PROGRESS = RespReply.error("ERR Background save already in progress");
    private static final byte[] NOTHING_TO_SAVE =
            RespReply.error("ERR nothing to save: this node has applied nothing yet");

    private final Supplier<@Nullable PaxosNode> node;
    private final Path data;

    /**
     * Creates the commands of a server.
     *
     * @param node returns null until the node has started
     * @param data the node's directory
     */
    Saves(Supplier<@Nullable PaxosNode> node, Path data) {
        this.node = node;
        this.data = data;
    }

    /** Answers {@code BGSAVE}, which starts a snapshot on this node only. */
    byte[] answerBgsave() {
        PaxosNode runningNode = node.get();
        if (runningNode == null) {
            return LogErrors.LOADING;
        }
        NodeStatus status = runningNode.status();
        if (status.isTakingSnapshot() || status.applied() == 0) {
            return status.isTakingSnapshot() ? IN_PROGRESS : NOTHING_TO_SAVE;
        }
        var unused = runningNode.snapshot().whenComplete((slot, failure) -> {
            if (failure != null) {
                LOG.warn("BGSAVE took no snapshot: {}", failure.toString());
            }
        });
        return STARTED;
    }

    /** Answers {@code LASTSAVE}: the Unix time in seconds of this node's newest snapshot, or 0. */
    byte[] answerLastsave() {
        long newest = 0;
        try (DirectoryStream<Path> snapshots = Files.newDirectoryStream(data, "*.snap")) {
            for (Path each : snapshots) {
                newest = Math.max(newest, Files.getLastModifiedTime(each).to(TimeUnit.SECONDS));
            }
        } catch (IOException e) {
            // The directory does not exist yet, or a file was just deleted.
            LOG.debug("cannot look for snapshots in {}: {}", data, e.toString());
        }
        return RespReply.integer(newest);
    }
}
