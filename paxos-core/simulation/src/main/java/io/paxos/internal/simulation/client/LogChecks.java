// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.client;

import io.paxos.internal.message.Message;
import io.paxos.internal.message.Message.SnapshotPiece;
import io.paxos.internal.message.Message.SnapshotRequest;
import io.paxos.internal.model.HoldName;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.node.apply.LogSlice;
import io.paxos.internal.node.driver.read.LogAnswer;
import io.paxos.internal.node.driver.read.LogRetention;
import io.paxos.internal.node.event.EventLog;
import io.paxos.internal.simulation.FaultClass;
import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.internal.simulation.node.SimulatedProcess;
import io.paxos.internal.simulation.world.EventRecorder;
import io.paxos.internal.simulation.world.SimulatedCluster;
import io.paxos.model.Entry;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.Position;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/** Checks the answers to readers of the log, the log that each node retains, and the snapshots that it offers. */
public final class LogChecks implements LogObserver {
    private static final String PAGES = "ReadersSeeTheLog";
    private static final String RETENTION = "LogIsRetained";
    private static final String HISTORY = "OldestSnapshotIsServed";
    private static final int LARGE_EVENT_ONE_IN = 100;
    private static final int LARGE_EVENT_BYTES = 24 << 10;

    private final EventRecorder recorder;
    private final LogRetention retention;
    private final AppliedLog log = new AppliedLog();

    /** The number of operations per operation with events, on average, or 0 in a run without events. */
    private final int emitsOneIn;

    private final Map<MemberId, RetentionPromises> promises = new HashMap<>();
    /** The slot that the snapshot must cover, for each request that names no snapshot. */
    private final Map<Long, Long> neededSlotsByNonce = new HashMap<>();

    LogChecks(SimulatedCluster cluster) {
        this.recorder = cluster.recorder();
        this.retention = cluster.driverOptions().retention();
        SplittableRandom random = cluster.scheduler().independentRandom("events");
        boolean mayEmit = cluster.config().has(FaultClass.LOG_READERS) && !retention.isLogTheState();
        this.emitsOneIn = !mayEmit || random.nextBoolean() ? 0 : 1 << random.nextInt(4);
    }

    /** Returns the promises of the node's current directory. */
    public RetentionPromises promisesOf(SimulatedNode node) {
        return promises.computeIfAbsent(node.member(), member -> new RetentionPromises(node, retention, log));
    }

    /** Releases a hold at the node, if that runs. */
    void release(SimulatedNode node, HoldName name) {
        SimulatedProcess process = node.process();
        if (process != null) {
            var _ = promisesOf(node).onHoldRequested(name, Long.MAX_VALUE);
            process.enqueue(driver -> driver.log().release(name, answer -> {}));
        }
    }

    // ---- answers --------------------------------------------------------------------------------------------

    /** Checks an answer during the iteration that gives it. */
    void checkAnswer(SimulatedNode node, long slot, LogAnswer answer, long firstSlot) {
        onFirstSlot(node, firstSlot);
        boolean isTrue = true;
        if (answer instanceof LogAnswer.Trimmed trimmed) {
            isTrue = slot < firstSlot && trimmed.firstSlot() == firstSlot;
        } else if (answer instanceof LogAnswer.AtEnd atEnd) {
            isTrue = slot > atEnd.appliedSlot();
        } else if (answer instanceof LogAnswer.Slots slots) {
            isTrue = slot >= firstSlot && slots.slice().next().slot() - 1 <= slots.appliedSlot();
        }
        if (!isTrue) {
            recorder.reportViolation(
                    PAGES,
                    node.id() + " answers a request for slot " + slot + " with "
                            + answer.getClass().getSimpleName() + ", and its log begins at slot " + firstSlot);
        }
    }

    /** Decodes and checks a page. Returns the position after it, or null if its events cannot be read. */
    @Nullable
    Position checkPage(SimulatedNode node, SimulatedProcess process, Position from, LogSlice slice) {
        EventLog events = process.events();
        LogSlice.Page page;
        try {
            page = slice.pageFrom(from, events, process.rules());
        } catch (IOException failure) {
            onEventsUnreadable(node, failure);
            return null;
        }
        if (page == null) {
            if (events.start() >= promisesOf(node).firstSlot()
                    && events.start() > promisesOf(node).receivedSlot()) {
                recorder.reportViolation(RETENTION, node.id() + " has deleted the events of slot " + events.start());
            }
            return null;
        }
        if (page.next().compareTo(from) <= 0) {
            reportWrongPage("the page of " + node.id() + " from " + from + " does not advance");
        } else {
            checkEntries(node.id(), from, page.entries(), page.next());
        }
        return page.next();
    }

    public void onEventsUnreadable(SimulatedNode node, IOException failure) {
        if (!node.disk().hasEverFailed() && !node.isDamaged()) {
            reportWrongPage(node.id() + " cannot read its events, without a fault: " + failure);
        }
    }

    /** Checks that a page has exactly the entries of its range. */
    void checkEntries(NodeId source, Position from, List<Entry> entries, Position next) {
        recorder.addToFingerprint(next.slot());
        recorder.addToFingerprint(entries.size());
        String difference = next.compareTo(from) < 0 ? "ends at " + next : log.findDifference(entries, from, next);
        if (difference != null) {
            reportWrongPage("the page of " + source + " from " + from + " " + difference);
        }
    }

    void reportWrongPage(String text) {
        recorder.reportViolation(PAGES, text);
    }

    // ---- observations ---------------------------------------------------------------------------------------

    @Override
    public void onSlot(Proposal applied) {
        log.add(applied);
    }

    /** Most events are small. Some are large enough to cause a write of their own. */
    @Override
    public List<byte[]> eventsOf(long operation) {
        SplittableRandom random = new SplittableRandom(operation);
        List<byte[]> events = new ArrayList<>();
        for (int left = emitsOneIn > 0 && random.nextInt(emitsOneIn) == 0 ? random.nextInt(1, 4) : 0;
                left > 0;
                left--) {
            byte[] event = new byte[random.nextInt(random.nextInt(LARGE_EVENT_ONE_IN) == 0 ? LARGE_EVENT_BYTES : 40)];
            random.nextBytes(event);
            events.add(event);
        }
        return events;
    }

    @Override
    public void onEntry(Entry applied) {
        log.add(applied);
    }

    @Override
    public void onFirstSlot(SimulatedNode node, long firstSlot) {
        String broken = promisesOf(node).moveFirstSlot(firstSlot);
        if (broken != null && !node.isWitness()) { // A witness serves no readers.
            recorder.reportViolation(
                    RETENTION, "the log of " + node.id() + " begins at slot " + firstSlot + ", but it " + broken);
        }
    }

    @Override
    public void onSnapshotReceived(SimulatedNode node, long slot) {
        promisesOf(node).onSnapshotReceived(slot);
    }

    @Override
    public void onLogFileUnusable(SimulatedNode node) {
        if (!node.disk().hasFailed() && !node.isDamaged()) {
            recorder.reportViolation(RETENTION, node.id() + " cannot use its index or its holds, without a fault");
        }
        promisesOf(node).onLogFileUnusable();
    }

    @Override
    public void onSent(SimulatedNode node, Message message) {
        if (!retention.isLogTheState()) {
            return;
        }
        if (message instanceof SnapshotRequest request && request.wanted().isNone()) {
            neededSlotsByNonce.put(request.nonce(), Math.max(1, request.offset()));
        } else if (message instanceof SnapshotPiece piece && !piece.id().isNone()) {
            Long neededSlot = neededSlotsByNonce.remove(piece.nonce());
            String better = neededSlot == null ? null : findOlder(node, neededSlot, piece);
            if (better != null) {
                recorder.reportViolation(
                        HISTORY, node.id() + " offers " + piece.id() + " for slot " + neededSlot + ", but " + better);
            }
        }
    }

    private @Nullable String findOlder(SimulatedNode node, long neededSlot, SnapshotPiece offer) {
        if (promisesOf(node).isDamaged() || node.disk().hasEverFailed()) {
            return null;
        }
        long floor = promisesOf(node).firstSlot() - 1;
        Long oldest = node.disk().snapshotSlots().ceiling(neededSlot);
        if (oldest != null && oldest < offer.id().slot()) {
            return "it has a snapshot of slot " + oldest;
        }
        return neededSlot <= floor && floor < offer.id().slot() ? "its log begins after slot " + floor : null;
    }
}
