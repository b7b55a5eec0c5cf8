// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.client;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.paxos.ReadLevel;
import io.paxos.internal.facade.ReleaseQuery;
import io.paxos.internal.facade.SeenSlot;
import io.paxos.internal.model.EpochList.Match;
import io.paxos.internal.node.client.ClientSession;
import io.paxos.internal.session.SessionResult;
import io.paxos.model.FoundingId;
import io.paxos.model.Position;
import io.paxos.transport.netty.internal.wire.ClientMessage.Attached;
import io.paxos.transport.netty.internal.wire.ClientMessage.Epochs;
import io.paxos.transport.netty.internal.wire.ClientMessage.ReadAnswer;
import io.paxos.transport.netty.internal.wire.ClientMessage.ReadStatus;
import io.paxos.transport.netty.internal.wire.ClientMessage.Results;
import java.util.BitSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Checks that one log still has everything that the client has seen. Runs on the event loop.
 *
 * <p>A rewound log shows in one of two ways. While it is short, a linearizable answer lies below the {@link SeenSlot}.
 * Once it has grown, each answer contradicts the {@link SeenEpochs}.
 *
 * <p>A command must not reach such a log at all. A node can return from a snapshot of its volume only by a restart. So
 * a new link is <em>unchecked</em>, and gets no command until a <em>probe</em> has passed. The probe is a linearizable
 * read that the library answers itself. During a loss, probes find its end.
 *
 * <p>A probe also gets the slot and the epochs that a client lacks: after a write without a position, such as a
 * transaction, and after an answer of a node that still replays its store.
 *
 * <p>A log keeps only its latest epochs. So an idle client follows the reports of its nodes. If it has missed too many,
 * it cannot exclude a rewind, and fails as after a loss.
 */
final class HistoryCheck {
    /** The pause between two probes for missing positions, so that transactions cause few reads. */
    private static final int PLACING_PAUSE_MILLIS = 100;

    private static final String REPLAYS = "the node still replays its store, and cannot show what this client has seen";

    final SeenSlot seen = new SeenSlot();
    final SeenEpochs epochs = new SeenEpochs();
    private final RewindVerdict verdict = new RewindVerdict();
    private final BitSet unchecked = new BitSet();
    private final RemoteReads reads;
    private final ClientSession session;
    private final long timeoutMillis;

    private @Nullable PendingRead probe;
    private long nextProbeMillis = Long.MIN_VALUE;
    private long nextPlacingMillis = Long.MIN_VALUE;

    /** The last unplaced write that a linearizable read has followed. */
    private long probedWrite;

    /** The links that have answered without epochs since they have opened. */
    private final BitSet withoutEpochs = new BitSet();

    private boolean lacksEpochs;

    HistoryCheck(RemoteReads reads, ClientSession session, long timeoutMillis) {
        this.reads = reads;
        this.session = session;
        this.timeoutMillis = timeoutMillis;
    }

    /** Returns why all calls must fail, or null. */
    @Nullable
    String loss() {
        return verdict.loss();
    }

    boolean isChecked(int link) {
        return !unchecked.get(link);
    }

    boolean isProbe(PendingRead read) {
        return read == probe;
    }

    /** Begins a read that includes everything that the client has seen. */
    void offer(PendingRead read) {
        read.requireSeen(seen);
        if (read.level().equals(ReadLevel.LINEARIZABLE)) {
            probedWrite = Math.max(probedWrite, read.unplacedWrite());
        }
        reads.offer(read);
    }

    /** Begins a probe, unless one is in progress or has just ended without success. */
    void probe(long nowMillis) {
        if (probe == null && nowMillis >= nextProbeMillis) {
            probe = new PendingRead(
                    ReadLevel.LINEARIZABLE, ReleaseQuery.query(), nowMillis + timeoutMillis, new CompletableFuture<>());
            offer(probe);
            lacksEpochs = false;
            nextPlacingMillis = nowMillis + PLACING_PAUSE_MILLIS;
        }
    }

    /** Returns whether a probe is due, because the client could not notice the loss of something that it has seen. */
    boolean lacksPosition(long nowMillis) {
        return (lacksEpochs || seen.unplacedWrite() > probedWrite) && nowMillis >= nextPlacingMillis;
    }

    /**
     * Returns the answer, or a refusal if it might come from a rewound log and cannot be compared. The read is then
     * repeated, if possible at another node.
     *
     * @param log the log of the link
     */
    ReadAnswer screen(int link, FoundingId log, ReadAnswer answer) {
        if (answer.status() != ReadStatus.ANSWERED || answer.slot() == 0 || !epochs.isUnknownAt(link)) {
            return answer;
        }
        if (!isChecked(link) && epochs.existIn(log)) {
            return new ReadAnswer(answer.id(), ReadStatus.TIMED_OUT, 0, -1, REPLAYS.getBytes(US_ASCII));
        }
        lacksEpochs |= !log.isNone() && !withoutEpochs.get(link); // Once, because version 0.6.0 never has epochs.
        withoutEpochs.set(link);
        return answer;
    }

    /** Takes the failure of any read. If it should have found the slot of a write, a probe tries again. */
    void onFailed(PendingRead read, ReadAnswer failure) {
        if (read.unplacedWrite() == probedWrite && !(isProbe(read) && failure.status() == ReadStatus.THREW)) {
            probedWrite = 0;
        }
    }

    /** Takes the final answer to the probe, and the link that has sent it. */
    void onProbed(PendingRead read, ReadAnswer answer, int link, long nowMillis) {
        probe = null;
        nextProbeMillis = nowMillis + RewindVerdict.PAUSE_MILLIS;
        if (answer.status() == ReadStatus.THREW) {
            unchecked.clear(); // A user whom a group denies this read would otherwise never learn why commands fail.
        } else if (answer.status() == ReadStatus.ANSWERED) {
            if (loss() == null) {
                onAnswer(read, answer);
            } else {
                onProbedDuringLoss(link, answer.slot());
            }
            unchecked.clear(); // During a loss, the verdict alone keeps the calls from the links.
            nextProbeMillis = loss() == null ? Long.MIN_VALUE : nextProbeMillis;
        }
    }

    private void onProbedDuringLoss(int link, long slot) {
        Match match = epochs.compare(link, slot);
        if (match == Match.DIFFERENT || slot < epochs.slot() || epochs.isDroppedAt(link)) {
            verdict.onRewoundAnswer(slot);
        } else if (match == Match.SAME && epochs.slot() >= seen.slot()) {
            verdict.reset();
        } else {
            verdict.onAnswer(slot, unchecked.get(link), seen.slot());
        }
    }

    /** Takes the slot of any answer or result, before its receiver does. Returns false during a loss. */
    boolean admit(int link, long slot) {
        if (loss() != null || slot == 0) {
            return loss() == null;
        }
        if (epochs.compare(link, slot) == Match.DIFFERENT) {
            verdict.onLost("its log has other entries up to slot " + Math.min(slot, epochs.slot()), slot);
            return false;
        }
        if (epochs.isDroppedAt(link)) {
            verdict.onEvidenceDropped("its log", slot);
            return false;
        }
        epochs.observe(link, slot);
        return true;
    }

    void onReport(int link, Epochs report) {
        epochs.onReport(link, report);
        if (loss() == null && epochs.renew(link)) {
            seen.observe(
                    epochs.slot()); // The new list may lack the old slot, so a shorter log must show by its length.
        }
    }

    /** Takes the successful answer to a read. {@link RemoteReads} passes on an old one only if it is linearizable. */
    void onAnswer(PendingRead read, ReadAnswer answer) {
        if (loss() != null) {
            return;
        }
        if (read.isTooOld(answer) && answer.slot() < seen.slot()) { // The slot may be forgotten by now.
            verdict.onLost(
                    "its log ends at slot " + answer.slot() + ", but had reached slot " + seen.slot(), answer.slot());
        } else {
            seen.observe(answer.slot());
            seen.onPlaced(read.unplacedWrite());
        }
    }

    /** Call it before the session gets the message. Returns false if the results may come from a rewound log. */
    boolean admit(int link, Results results) {
        long highest = 0;
        for (SessionResult result : results.results()) {
            Position position = result.position();
            if (position == null) {
                seen.onUnplacedWrite();
            } else {
                highest = Math.max(highest, position.slot());
            }
        }
        if (!admit(link, highest)) {
            return false;
        }
        seen.observe(highest);
        return true;
    }

    /** Call it before the session gets the message. */
    void onAttached(Attached attached) {
        if (attached.session().equals(session.id()) && attached.due() > session.firstOpenSequence()) {
            seen.onUnplacedWrite(); // The session ends these commands without their positions.
        }
    }

    void onOpened(int link) {
        unchecked.set(link, seen.slot() > 0);
        withoutEpochs.clear(link);
    }

    /** Keeps the slot, because a restored log begins above all earlier slots. The epochs name their own log. */
    void onLogReplaced() {
        verdict.reset();
    }
}
