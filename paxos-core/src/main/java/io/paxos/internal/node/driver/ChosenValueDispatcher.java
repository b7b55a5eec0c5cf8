// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver;

import io.paxos.internal.message.Message;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.SlotRange;
import io.paxos.internal.node.driver.failure.FailureRecovery;
import io.paxos.internal.node.driver.failure.OwnAttendance;
import io.paxos.internal.node.driver.read.LogReads;
import io.paxos.internal.node.driver.state.SnapshotCoordinator;
import io.paxos.internal.node.driver.state.StateComparison;
import io.paxos.internal.protocol.Notice;
import io.paxos.internal.protocol.Replica;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Delivers chosen values to the state machine, to readers of the log, and to members that catch up. The state machine
 * gets them from the core, or from the journal if its backlog was full. Other members always get them from the journal.
 *
 * <p>Used only by the driver's thread.
 */
final class ChosenValueDispatcher {

    private final Replica replica;
    private final PauseAwareClock clock;
    private final FrameSender outbox;
    private final WorkerPorts workers;
    private final ApplyFeed feed;
    private final CommitTimeline timeline;
    private final SnapshotCoordinator snapshots;
    private final LogReads logReads;
    private final LostSlotProbe lostSlot;
    private final FailureRecovery failures;
    private final OwnAttendance attendance;
    private final StateComparison comparison;
    private final long retryMillis;
    private final int pageSlotsMax;

    /** Catch-up requests with a journal read in progress, by read id. */
    private final Map<Long, Notice.CatchUpRead> catchUpReads = new TreeMap<>();

    private long lastReadId;

    /** Id of the latest journal read for the state machine, or 0. */
    private long feedReadId;

    ChosenValueDispatcher(
            Replica replica,
            PauseAwareClock clock,
            FrameSender outbox,
            ApplyFeed feed,
            WorkerPorts workers,
            DriverOptions options,
            CommitTimeline timeline,
            SnapshotCoordinator snapshots,
            LogReads logReads,
            LostSlotProbe lostSlot,
            FailureRecovery failures,
            OwnAttendance attendance,
            StateComparison comparison) {
        this.replica = replica;
        this.clock = clock;
        this.outbox = outbox;
        this.workers = workers;
        this.feed = feed;
        this.timeline = timeline;
        this.snapshots = snapshots;
        this.logReads = logReads;
        this.lostSlot = lostSlot;
        this.failures = failures;
        this.attendance = attendance;
        this.comparison = comparison;
        this.retryMillis = options.timing().heartbeatMillis();
        this.pageSlotsMax = options.limits().pageSlotsMax();
    }

    /** Delivers newly chosen slots, which must continue the previous ones. */
    void onChosen(List<Proposal> chosen) {
        apply(feed.onChosen(chosen));
        failures.onChosen(chosen);
    }

    private void apply(List<Proposal> chosen) {
        queue(chosen);
        releaseWaiting();
    }

    /** Delivers the slots that have waited for their commit time, each after the reads at earlier times. */
    void releaseWaiting() {
        for (Proposal first = feed.firstWaiting(); first != null; first = feed.firstWaiting()) {
            timeline.runReadsBefore(first);
            List<Proposal> released = feed.release();
            if (released.isEmpty()) {
                return;
            }
            queue(released);
        }
    }

    private void queue(List<Proposal> chosen) {
        if (!chosen.isEmpty()) {
            logReads.onFed(chosen);
            failures.skips().beforeApply(chosen);
            comparison.applyAndHash(chosen);
        }
    }

    /** Reads the next page for the state machine, if it lags and its backlog has capacity. */
    void readForApply() {
        releaseWaiting();
        JournalRead read = feed.nextRead(lastReadId + 1, clock.iterationMillis());
        if (read != null) {
            feedReadId = ++lastReadId;
            workers.readChosen(read);
        }
    }

    /** Reads the next page for a reader of the log, if one waits for the journal. */
    void readForReaders() {
        begin(logReads.nextRead(lastReadId + 1));
    }

    /** Reads ahead of the state machine, to learn which commands are skipped. */
    void readForRecovery() {
        begin(failures.nextRead(lastReadId + 1));
        begin(attendance.nextRead(lastReadId + 1));
    }

    /** Reads a lost slot again, if a read error may have been temporary. */
    void readLostSlot() {
        begin(lostSlot.nextRead(lastReadId + 1));
    }

    private void begin(@Nullable JournalRead read) {
        if (read != null) {
            lastReadId++;
            workers.readChosen(read);
        }
    }

    /**
     * Reads a page for another member.
     *
     * @return false if a read for that member is in progress; its earlier request will still be answered
     */
    boolean readForCatchUp(Notice.CatchUpRead request) {
        for (Notice.CatchUpRead running : catchUpReads.values()) {
            if (running.to().equals(request.to())) {
                return false;
            }
        }
        long first = request.slots().first();
        long last = Math.min(request.slots().last(), first + pageSlotsMax - 1);
        snapshots.provider().onCatchUpRead(first);
        lastReadId++;
        catchUpReads.put(lastReadId, request);
        workers.readChosen(new JournalRead(lastReadId, new SlotRange(first, last), replica.pageBytes()));
        return true;
    }

    /** Ends a journal read whose first value is unreadable. */
    void onLost(JournalRead read, boolean isCertain) {
        if (!isCertain) {
            lostSlot.onReadError();
        }
        logReads.onLost(read);
        onPageRead(read, List.of());
    }

    /** Delivers the result of a journal read to the component or member that has requested it. */
    void onPageRead(JournalRead read, List<Proposal> chosen) {
        if (read.id() == feedReadId) {
            apply(feed.onPageRead(chosen, clock.iterationMillis() + retryMillis));
            return;
        }
        logReads.onPageRead(read, chosen);
        lostSlot.onPageRead(read, chosen);
        failures.onPageRead(read, chosen);
        attendance.onPageRead(read, chosen);
        Notice.CatchUpRead request = catchUpReads.remove(read.id());
        if (request != null && failures.skips().mayReceive(request.to(), chosen)) {
            long first = request.slots().first();
            outbox.send(
                    request.to(),
                    new Message.CatchUpPage(
                            request.nonce(), first, chosen, snapshots.saver().floor(), feed.knownChosen()));
        }
    }

    /**
     * Ignores the result of any journal read in progress for the state machine, because a snapshot has replaced its
     * state.
     */
    void onStateReplaced() {
        feedReadId = 0;
    }
}
