// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.backup;

import static io.paxos.internal.base.Checks.checkIo;

import io.paxos.examples.kv.resp.Decimal;
import io.paxos.internal.journal.InspectedJournal;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/** Asks a running server for a snapshot, and waits until the server has a snapshot that includes all earlier writes. */
record FreshSnapshot(SnapshotServerPort server, BackupConsole console) {
    private static final long POLL_MILLIS = 100;

    /**
     * Number of idle polls between two snapshot requests. A poll is idle if it finds no snapshot in progress. The
     * request is repeated because its reply does not report whether the snapshot succeeds.
     */
    private static final int IDLE_POLLS_PER_REQUEST = 20;

    private static final int REQUESTS_MAX = 4;

    /**
     * Checks that the directory belongs to the server, then requests a snapshot and waits for it.
     *
     * @param allowsStale whether to continue if the server cannot confirm that it is up to date
     */
    void requestAndAwait(Path directory, boolean allowsStale) throws IOException, InterruptedException {
        long deadlineNanos = System.nanoTime() + server.timeout().toNanos();
        requireOwner(directory);
        Optional<String> obstacle = server.catchUp();
        if (obstacle.isPresent()) {
            String doubt = server + " cannot confirm that it is up to date";
            checkIo(
                    allowsStale,
                    doubt + " (" + obstacle.get()
                            + "); back up another node, or use --allow-stale if the majority is lost. If the node waits"
                            + " at a failed command, stop it, and omit --server");
            console.warning(doubt + "; the backup may lack recent writes");
        }
        long wanted = lastAppliedSlot(server.info());
        int idlePolls = 0;
        while (true) {
            Map<String, String> info = server.info();
            if (number(info, "snapshot_in_progress") == 0) {
                if (idlePolls > 0 && number(info, "snapshot_slot") >= Math.max(1, wanted)) {
                    return;
                }
                if (idlePolls % IDLE_POLLS_PER_REQUEST == 0) {
                    request(idlePolls / IDLE_POLLS_PER_REQUEST);
                }
                idlePolls++;
            } else if (number(info, "snapshot_slot") > wanted) {
                return;
            }
            if (System.nanoTime() - deadlineNanos > 0) {
                throw new IOException(server + " took no snapshot within "
                        + server.timeout().toSeconds() + " s; raise --wait-seconds");
            }
            console.onSnapshotWait(wanted);
            Thread.sleep(POLL_MILLIS);
        }
    }

    /** The field {@code applied_slot} can lag behind a read. {@code store_slot} cannot, but older servers lack it. */
    private long lastAppliedSlot(Map<String, String> info) throws IOException {
        long storeSlot = info.containsKey("store_slot") ? number(info, "store_slot") : 0;
        return Math.max(storeSlot, number(info, "applied_slot"));
    }

    private void request(int earlierRequests) throws IOException {
        checkIo(earlierRequests < REQUESTS_MAX, server + " fails to take a snapshot; see its log");
        Optional<String> refusal = server.requestSnapshot();
        if (refusal.isPresent()) {
            throw new IOException(server + " refuses to take a snapshot: " + refusal.get());
        }
    }

    /** Throws unless the server runs on this log, and has a state. */
    void requireOwner(Path directory) throws IOException {
        Map<String, String> info = server.info();
        String node = field(info, "node") + " of cluster " + field(info, "cluster");
        InspectedJournal journal = InspectedJournal.of(directory);
        InspectedJournal.Owner owner = journal.owner();
        if (owner == null
                || !journal.isRunning()
                || !node.equals(owner.member().node() + " of cluster " + owner.cluster())) {
            throw new IOException(server + " is " + node + ", which does not run on " + directory);
        }
        if (owner.member().incarnation().isWitness()) {
            throw new IOException(server + " is a witness, which has no state; use a full member");
        }
    }

    private long number(Map<String, String> info, String field) throws IOException {
        return Decimal.parse(field(info, field)).orElseThrow(() -> notReady(field));
    }

    private String field(Map<String, String> info, String field) throws IOException {
        return Optional.ofNullable(info.get(field)).orElseThrow(() -> notReady(field));
    }

    private IOException notReady(String field) {
        return new IOException(
                server + " reports no " + field + "; it is still starting, or is no Redis port of paxos-kv."
                        + " Write an admin port as http://HOST:PORT");
    }
}
